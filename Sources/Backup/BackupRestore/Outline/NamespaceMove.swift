package import BackupPlan
internal import Objects
internal import Primitives
internal import ResourceModel
internal import StoreModel

extension SavedObjects {
    /// The objects of one namespace, as copies that can live in another beside the originals, and
    /// the cluster-scoped objects that they need. The copies' UIDs derive from the old ones, so
    /// that applying twice changes nothing.
    /// - Parameter asked: from then on selects the copies.
    package func copying(_ namespace: String, to target: String, _ asked: inout RestoreSelection)
        throws -> ObjectList
    {
        var isolation = try CopyIsolation(namespace: target, asked.filter)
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
            let copy: JSON = isolation.isolated(
                try move.copy(try parsed(saved, original), name), name)
            copies.append(KeyValue(name, copy.encoded, lease: saved.lease))
        }
        try isolation.checkMapping()
        asked.namespace = target
        asked.isCopy = true
        asked.copyNotes = isolation.notes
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
        guard let uid = Resource(object)[optional: \.metadata.uid] else { return }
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
            var namespace = CoreV1.Namespace(object)
            namespace.metadata.labels["kubernetes.io/metadata.name"] = target
            return namespace.json
        case "services":
            // The original keeps its addresses and its node ports.
            if CoreV1.Service(object).spec.clusterIP != "None" {
                object = AssignedFields.withoutAllocations(object, address: true)
            }
            var service = CoreV1.Service(AssignedFields.withoutAllocations(object, address: false))
            service.spec[optional: \.externalIPs] = nil
            service.spec[optional: \.loadBalancerIP] = nil
            return service.json
        case "persistentvolumeclaims":
            // A volume serves one claim; the copy gets a new one.
            var claim = PersistentVolumeClaim(object)
            let hasData: Bool = claim.spec[optional: \.volumeName] != nil
            claim.spec[optional: \.volumeName] = nil
            claim.status = .with { $0.phase = "Pending" }
            for (key, _) in claim.metadata.annotations.entries
            where key.hasPrefix("pv.kubernetes.io/") || key == "volume.kubernetes.io/selected-node"
            {
                claim.metadata.annotations[key] = nil
            }
            claim.metadata.annotations[ClaimOrigin.source] =
                hasData ? ClaimOrigin.name(of: PersistentVolumeClaim(original)) : nil
            return claim.json
        case "pods":
            var pod = Pod(object)
            pod.spec[optional: \.nodeName] = nil
            if !pod.isFinished { pod.status = .with { $0.phase = .pending } }
            return pod.json
        case "secrets" where CoreV1.Secret(object).type == "kubernetes.io/service-account-token":
            // It would act as the original's account.
            var secret = CoreV1.Secret(object)
            secret.data["token"] = nil
            return secret.json
        default: return object
        }
    }

    private func rewritten(_ original: JSON) -> JSON {
        let object: JSON = references.rewritten(original)
        guard Resource(original).kind.kind == "Secret" else { return object }
        var secret = CoreV1.Secret(object)
        for (key, value) in CoreV1.Secret(original).data.entries {
            let text: String? = Base64.decode(value).flatMap {
                String(validating: $0, as: UTF8.self)
            }
            secret.data[key] =
                text.map { Base64.encode(references.rewritten(text: $0, field: key).utf8) } ?? value
        }
        return secret.json
    }

    private func release(_ record: JSON, _ name: ObjectName) throws(BackupError) -> JSON {
        let copied: JSON? = HelmRelease.copied(record, isSecret: name.kind == "secrets", to: target)
        {
            let namespace: String = Resource($0).namespace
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
