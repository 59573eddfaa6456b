internal import Primitives
internal import ResourceModel
internal import StoreModel

extension SavedObjects {
    /// The objects of one namespace, as copies that can live in another beside the originals, and
    /// the cluster-scoped objects that they need. The copies' UIDs derive from the old ones, so
    /// that applying twice changes nothing.
    package func moving(_ namespace: String, to target: String) throws -> ObjectList {
        var selection: RestoreSelection = RestoreSelection()
        (selection.namespace, selection.isCopy) = (namespace, true)
        var move: NamespaceMove = NamespaceMove(
            references: NamespaceReferences(source: namespace, target: target))
        func parsed(_ saved: KeyValue, _ name: ObjectName) throws -> JSON {
            // The error of the parser would not name the object.
            guard let object = try? JSON(parsing: saved.value) else {
                throw BackupError(
                    description: "\(name) cannot be copied: it is encrypted or not JSON")
            }
            return object
        }
        try forEachObject(of: selection) { move.include(try parsed($1, $0), $0) }
        var copies: [KeyValue] = ClusterDependencies(self, selection).required.compactMap(entry)
        var ttls: [LeaseID: Int64] = [:]
        try forEachObject(of: selection) { original, saved in
            var name: ObjectName = original
            if name.namespace == nil { name.name = target } else { name.namespace = target }
            ttls[saved.lease] = ttlSeconds(of: saved.lease)
            let copy: JSON = try move.copy(try parsed(saved, original), name)
            copies.append(KeyValue(name, copy.encoded, lease: saved.lease))
        }
        return ObjectList(copies, ttls: ttls)
    }
}

/// The same UID for the same text.
func derivedUID(_ text: String) -> String {
    var digest: Digest = Digest()
    digest.update(Bytes(text.utf8))
    var rest: Substring = digest.text[...]
    return [8, 4, 4, 4, 12].map { count in
        defer { rest = rest.dropFirst(count) }
        return String(rest.prefix(count))
    }.joined(separator: "-")
}

private struct NamespaceMove {
    var references: NamespaceReferences
    var uids: [String: String] = [:]
    /// `KIND/NAME` of what is copied from within the namespace.
    var members: Set<String> = []

    private var target: String { references.target }

    private static func member(_ object: JSON) -> String {
        [object["kind"], object["metadata"]["name"]].compactMap(\.stringValue).joined(
            separator: "/")
    }

    mutating func include(_ object: JSON, _ name: ObjectName) {
        if name.namespace != nil { members.insert(Self.member(object)) }
        references.names.insert(name.name)
        if name.kind == "services" { references.services.insert(name.name) }
        guard let uid = object["metadata"]["uid"].stringValue else { return }
        uids[uid] = derivedUID("\(uid)/\(target)")
    }

    /// - Parameter name: the new one.
    func copy(_ original: JSON, _ name: ObjectName) throws(BackupError) -> JSON {
        var object: JSON = rewritten(original)
        if HelmRelease.isRecord(original, name) {
            object["data"]["release"] = try release(original["data"]["release"] ?? "", name)
        }
        // Owner references, and the labels by which a Job knows its pods.
        object["metadata"] = object["metadata"].map(renamed)
        if name.kind == "jobs.batch" { object["spec"] = object["spec"].map(renamed) }
        object["metadata"][name.namespace == nil ? "name" : "namespace"] = .string(target)
        switch name.kind {
        case "namespaces":
            object["metadata"]["labels"]["kubernetes.io/metadata.name"] = .string(target)
        case "services":
            // The original keeps its addresses and its node ports.
            var spec: JSON = object["spec"] ?? .emptyObject
            if spec["clusterIP"] != "None" {
                spec["clusterIP"] = nil
                spec["clusterIPs"] = nil
            }
            for field in ["healthCheckNodePort", "externalIPs", "loadBalancerIP"] {
                spec[field] = nil
            }
            spec["ports"] = spec["ports"].arrayValue.map { ports in
                .array(ports.map { Self.removing("nodePort", from: $0) })
            }
            object["spec"] = spec
        case "persistentvolumeclaims":
            // A volume serves one claim; the copy gets a new one.
            object["spec"]["volumeName"] = nil
            object["status"] = ["phase": "Pending"]
            if var annotations = object["metadata"]["annotations"].objectValue {
                annotations.removeAll {
                    $0.name.hasPrefix("pv.kubernetes.io/")
                        || $0.name == "volume.kubernetes.io/selected-node"
                }
                object["metadata"]["annotations"] = .object(annotations)
            }
            let hasData: Bool = original["spec"]["volumeName"] != nil
            ClaimOrigin.set(
                ClaimOrigin.source, to: hasData ? ClaimOrigin.name(of: original) : nil, in: &object)
        case "pods":
            object["spec"]["nodeName"] = nil
            if !APIRestore.hasFinished(object, name) { object["status"] = ["phase": "Pending"] }
        case "secrets" where object["type"] == "kubernetes.io/service-account-token":
            // It would act as the original's account.
            object["data"]?["token"] = nil
        default: break
        }
        return object
    }

    private func rewritten(_ original: JSON) -> JSON {
        var object: JSON = references.rewritten(original)
        guard original["kind"] == "Secret" else { return object }
        for member in original["data"].objectValue?.members ?? [] {
            let text: String? = member.value.stringValue.flatMap(Base64.decode)
                .flatMap { String(validating: $0, as: UTF8.self) }
            object["data"][member.name] =
                text.map {
                    .string(Base64.encode(references.rewritten(text: $0, field: member.name).utf8))
                }
                ?? member.value
        }
        return object
    }

    private func release(_ record: JSON, _ name: ObjectName) throws(BackupError) -> JSON {
        let copied: JSON? = HelmRelease.copied(record, isSecret: name.kind == "secrets", to: target)
        {
            let namespace: String = $0["metadata"]["namespace"].stringValue ?? ""
            let isCopied: Bool =
                ["", references.source].contains(namespace) && members.contains(Self.member($0))
            return isCopied ? rewritten($0) : nil
        }
        guard let copied else {
            throw BackupError(
                description: "the Helm release \(name.name) cannot be read, and a copy of it would "
                    + "act on the objects of \(references.source)")
        }
        return copied
    }

    private static func removing(_ name: String, from value: JSON) -> JSON {
        var value: JSON = value
        value[name] = nil
        return value
    }

    private func renamed(_ value: JSON) -> JSON {
        switch value {
        case .string(let text): .string(uids[text] ?? text)
        case .array(let items): .array(items.map(renamed))
        case .object(let object):
            .object(
                JSONObject(
                    uniqueMembers: object.members.map {
                        JSONObject.Member($0.name, renamed($0.value))
                    }))
        default: value
        }
    }
}
