public import Objects
public import ResourceModel

/// Changes or refuses objects of a kind when they are created or updated. An error refuses the
/// request, with its text as the reason.
public struct AdmissionWebhook: Sendable {
    package let kind: GroupVersionKind
    package let isMutating: Bool
    /// Gives the object as it is to be stored.
    package let admit: @Sendable (_ object: JSON, _ old: JSON?) async throws -> JSON

    /// Only changes of the spec are kept.
    public static func mutate<Kind: ResourceType>(
        _ type: Kind.Type, _ change: @escaping @Sendable (inout Object<Kind>) async throws -> Void
    ) -> AdmissionWebhook {
        mutate(Kind.groupVersionKind) { json in
            var object: Object<Kind> = try Object(Resource(json))
            try await change(&object)
            json["spec"] = try object.encoded()["spec"]
        }
    }

    public static func mutate(
        _ kind: GroupVersionKind, _ change: @escaping @Sendable (inout JSON) async throws -> Void
    ) -> AdmissionWebhook {
        AdmissionWebhook(kind: kind, isMutating: true) { given, _ in
            var object: JSON = given
            try await change(&object)
            return object
        }
    }

    /// - Parameter check: gets the object, and for an update the one that it replaces.
    public static func validate<Kind: ResourceType>(
        _ type: Kind.Type,
        _ check: @escaping @Sendable (Object<Kind>, _ old: Object<Kind>?) async throws -> Void
    ) -> AdmissionWebhook {
        validate(Kind.groupVersionKind) { object, old in
            // A stored object that does not decode must not keep its correction out.
            try await check(try Object(object), old.flatMap { try? Object($0) })
        }
    }

    public static func validate(
        _ kind: GroupVersionKind,
        _ check: @escaping @Sendable (Resource, _ old: Resource?) async throws -> Void
    ) -> AdmissionWebhook {
        AdmissionWebhook(kind: kind, isMutating: false) { object, old in
            try await check(Resource(object), old.map(Resource.init))
            return object
        }
    }
}

/// The webhooks and conversions of an operator's controllers.
package struct WebhookSet: Sendable {
    package let admission: [AdmissionWebhook]
    /// The custom resources that have several versions.
    package let converted: [any CustomResource.Type]

    package init(_ controllers: [any Controller]) {
        func type<Driver: Controller>(_ controller: Driver) -> (any CustomResource.Type)? {
            Driver.Kind.self as? any CustomResource.Type
        }
        func hasVersions<Kind: CustomResource>(_ type: Kind.Type) -> Bool {
            !Kind.otherVersions.isEmpty
        }
        admission = controllers.flatMap(\.webhooks)
        converted = controllers.compactMap { type($0) }.filter { hasVersions($0) }
    }

    package var isEmpty: Bool { admission.isEmpty && converted.isEmpty }

    /// Passes an object through the mutating or the validating webhooks of its kind. One that is being
    /// deleted passes unseen, so that its finalizers can be removed.
    package func admit(_ given: JSON, old: JSON?, mutating: Bool) async throws -> JSON {
        var object: JSON = given
        guard old.map(Resource.init)?.isTerminating != true else { return object }
        for webhook in admission
        where webhook.isMutating == mutating && webhook.kind == Resource(given).kind {
            object = try await webhook.admit(object, old)
        }
        return object
    }

    package func convert(_ object: JSON, to apiVersion: String) throws -> JSON {
        let kind: GroupName = Resource(object).kind.groupKind
        guard let type = converted.first(where: { $0.groupVersionKind.groupKind == kind }) else {
            return object
        }
        return try type.converted(object, to: apiVersion)
    }
}
