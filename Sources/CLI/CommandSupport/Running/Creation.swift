internal import ArgumentParser
internal import ClusterAccess
internal import HostSystem
package import ResourceModel

/// What the server does about fields that it does not know.
package enum FieldValidation: String, ExpressibleByArgument, CaseIterable {
    case strict
    case warn
    case ignore

    init?(argument: String) {
        switch argument.lowercased() {
        case "true", "strict": self = .strict
        case "warn": self = .warn
        case "false", "ignore": self = .ignore
        default: return nil
        }
    }

    /// In queries.
    package var parameter: String { rawValue.prefix(1).uppercased() + rawValue.dropFirst() }
}

package enum Creation {
    /// Creates an object of a file and answers with it as it is stored.
    package static func create(
        _ object: ManifestObject, manager: String, validation: FieldValidation, dryRun: DryRun,
        _ session: Session
    ) throws -> JSON {
        do {
            return try object.sending(session) {
                try create(
                    object.value, object.place, manager: manager, validation: validation,
                    dryRun: dryRun, session)
            }
        } catch let failure as APIFailure {
            guard failure.reason != .invalid else { throw object.withPlaces(failure) }
            let what = "error when creating \(GoText.quoted(object.source))"
            throw object.located(failure, as: failure.adding(what), session)
        }
    }

    /// Creates an object and answers with it as it is stored.
    package static func create(
        _ object: JSON, _ place: ObjectPlace, manager: String, validation: FieldValidation,
        dryRun: DryRun, _ session: Session
    ) throws -> JSON {
        var request = ClusterClient.Request("POST", place.kind.path(namespace: place.namespace))
        request.query = [
            ("fieldManager", manager), ("fieldValidation", validation.parameter),
            ("dryRun", dryRun.parameter),
        ]
        // What `get -o yaml` has shown can be made again.
        var object = object
        if object["metadata"]["resourceVersion"] != nil {
            object["metadata"]["resourceVersion"] = nil
        }
        request.body = object.encoded
        return try session.client.json(request)
    }
}
