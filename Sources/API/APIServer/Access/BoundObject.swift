internal import Objects
internal import Primitives
internal import ResourceModel

/// The Pod, Secret or Node without which a ServiceAccount token is no longer valid.
package struct BoundObject: Sendable, Equatable {
    enum Kind: String, CaseIterable {
        case pod = "Pod"
        case secret = "Secret"
        case node = "Node"

        var claim: String { rawValue.lowercased() }
        var resource: GroupName { GroupName(claim + "s", group: "") }
    }

    var kind: Kind
    var name: String
    var uid: String

    /// A token outlasts the deletionTimestamp of its object by so long, as in Kubernetes. A pod's
    /// deletionTimestamp is the end of its grace period.
    private static let graceSeconds: Int64 = 60

    init(kind: Kind, name: String, uid: String) {
        self.kind = kind
        self.name = name
        self.uid = uid
    }

    /// From a token's `kubernetes.io` claim; nil if the token is not bound.
    init?(claims: JSON?) {
        guard let kind = Kind.allCases.first(where: { claims[$0.claim] != nil }) else { return nil }
        self.init(
            kind: kind, name: claims[kind.claim]["name"].stringValue ?? "",
            uid: claims[kind.claim]["uid"].stringValue ?? "")
    }

    var claim: JSON { ["name": .string(name), "uid": .string(uid)] }

    var reference: JSON {
        [
            "kind": .string(kind.rawValue), "apiVersion": "v1", "name": .string(name),
            "uid": .string(uid),
        ]
    }

    /// What TokenReview and SelfSubjectReview show in `extra` for a token's claims.
    static func extra(of claims: JSON) -> JSON {
        var extra: JSON = .emptyObject
        func add(_ key: String, _ value: String?, prefix: String = "") {
            guard let value, !value.isEmpty else { return }
            extra["authentication.kubernetes.io/" + key] = [.string(prefix + value)]
        }
        add("credential-id", claims["jti"].stringValue, prefix: "JTI=")
        for kind in [Kind.node, .pod] {
            for field in ["name", "uid"] {
                add(
                    "\(kind.claim)-\(field)", claims["kubernetes.io"][kind.claim][field].stringValue
                )
            }
        }
        return extra
    }

    func isHeld(by stored: VersionedObject?, nowSeconds: Int64) -> Bool {
        guard let stored, let object = StoredObject(stored.bytes),
            object.value(at: "metadata.uid").stringValue == uid
        else { return false }
        guard let deletion = object.value(at: "metadata.deletionTimestamp").stringValue else {
            return true
        }
        return nowSeconds < (Timestamp.seconds(deletion) ?? 0) + Self.graceSeconds
    }
}

extension TokenIssuer {
    /// The node of a token's pod. The token only names it, and does not end with it.
    func node(of bound: BoundObject?, in namespace: String) async throws(APIFailure) -> BoundObject?
    {
        func field(_ path: String, of kind: BoundObject.Kind, _ name: String)
            async throws(APIFailure) -> String?
        {
            guard let keys = registry.contents.stored(kind.resource)?.keys,
                let stored = try await store.object(keys.key(namespace: namespace, name: name))
            else { return nil }
            return StoredObject(stored.bytes)?.value(at: path).stringValue
        }
        guard let bound, bound.kind == .pod,
            let name = try await field("spec.nodeName", of: .pod, bound.name)
        else { return nil }
        return BoundObject(
            kind: .node, name: name, uid: try await field("metadata.uid", of: .node, name) ?? "")
    }

    /// Looks up the `boundObjectRef` of a TokenRequest; nil if it has none.
    func boundObject(
        _ reference: JSON?, of account: ServiceAccountName
    ) async throws(APIFailure) -> BoundObject? {
        guard reference.objectValue != nil else { return nil }
        let reference = AuthenticationV1.BoundObjectReference(reference ?? .null)
        let version: String = reference.apiVersion
        let kindName: String = reference.kind
        guard ["", "v1"].contains(version), let kind = BoundObject.Kind(rawValue: kindName),
            let resource = registry.contents.stored(kind.resource)
        else {
            throw .badRequest("cannot bind token to object of type \(version), Kind=\(kindName)")
        }
        let name: String = reference.name
        let key: Bytes = resource.keys.key(namespace: account.namespace, name: name)
        guard let stored = try await store.object(key), let object = StoredObject(stored.bytes)
        else { throw .notFound(kind.resource, name) }
        if kind == .pod {
            let named: String = object.value(at: "spec.serviceAccountName").stringValue ?? ""
            let runsAs: String = named.isEmpty ? "default" : named
            guard runsAs == account.name else {
                throw .badRequest(
                    "cannot bind token for serviceaccount \(GoText.quoted(account.name)) to pod "
                        + "running with different serviceaccount name \(GoText.quoted(runsAs)).")
            }
        }
        let uid: String = object.value(at: "metadata.uid").stringValue ?? ""
        if case let wanted = reference.uid, !wanted.isEmpty, wanted != uid {
            throw .conflict(
                GroupName(kindName, group: ""), name,
                "the UID in the bound object reference (\(wanted)) does not match the UID in "
                    + "record. The object might have been deleted and then recreated")
        }
        return BoundObject(kind: kind, name: name, uid: uid)
    }
}
