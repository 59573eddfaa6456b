internal import ClusterConnection
internal import ResourceModel

/// Adds and removes the context of one data directory in a kubeconfig, and leaves all other entries alone.
struct ContextEditor {
    let directory: String
    /// As `AddedContext` has it.
    let machine: String

    /// The name of the directory's context, which the user may have changed.
    func contextName(in document: JSON) -> String? {
        (document["contexts"].arrayValue ?? []).first(where: isOwn)["name"].stringValue
    }

    /// Adds the context, or renews its address and credentials unless the user has edited them.
    /// - Parameters:
    ///   - source: The data directory's kubeconfig.
    ///   - name: For new entries. A number is added where one of `files` has it already.
    ///   - files: All that the user's clients merge.
    func adding(_ source: JSON, as name: String, to document: JSON, among files: [JSON]) -> JSON {
        guard let cluster = Self.entry("cluster", .string(AddedContext.serverCluster), in: source),
            let user = Self.entry("user", .string(AddedContext.serverUser), in: source)
        else { return document }
        func free(_ kind: String) -> JSON {
            var (candidate, number): (JSON, Int) = (.string(name), 1)
            while files.contains(where: { Self.entry(kind, candidate, in: $0) != nil }) {
                number += 1
                candidate = .string("\(name)-\(number)")
            }
            return candidate
        }
        let own: JSON? = (document["contexts"].arrayValue ?? []).first(where: isOwn)
        var context: JSON = own["context"] ?? ["cluster": free("cluster"), "user": free("user")]
        if let added = AddedContext(of: context),
            !added.isUnchanged(
                cluster: Self.entry("cluster", context["cluster"], in: document),
                user: Self.entry("user", context["user"], in: document))
        {
            return document
        }
        let mark: JSON = AddedContext(
            directory: directory, machine: machine, cluster: cluster, user: user
        ).json
        context["extensions"] = .array(
            (context["extensions"].arrayValue ?? []).filter { $0["name"] != mark["name"] } + [mark])
        var result: JSON = document
        Self.put("cluster", context["cluster"], cluster, in: &result)
        Self.put("user", context["user"], user, in: &result)
        Self.put("context", own["name"] ?? free("context"), context, in: &result)
        return result
    }

    /// Notes in the directory's context that `keelson up` has selected it.
    func markingSelected(in document: JSON) -> JSON {
        var contexts: [JSON] = document["contexts"].arrayValue ?? []
        guard let index = contexts.firstIndex(where: isOwn),
            !AddedContext.wasSelected(contexts[index]["context"] ?? .null)
        else { return document }
        let extensions: [JSON] = contexts[index]["context"]["extensions"].arrayValue ?? []
        contexts[index]["context"]["extensions"] = .array(extensions + [AddedContext.selectedMark])
        var result: JSON = document
        result["contexts"] = .array(contexts)
        return result
    }

    /// Removes the context, with its cluster and its user unless another context has them. It stays
    /// the current context, so that later commands fail and reach no other cluster.
    func removing(from document: JSON) -> JSON {
        let all: [JSON] = document["contexts"].arrayValue ?? []
        let others: [JSON] = all.filter { !isOwn($0) }
        var result: JSON = document
        for own in all.filter(isOwn) {
            result["contexts"] = .array(others)
            for kind in ["cluster", "user"] {
                let name: JSON? = own["context"][kind]
                guard !others.contains(where: { $0["context"][kind] == name }) else { continue }
                result[kind + "s"] = .array(
                    (result[kind + "s"].arrayValue ?? []).filter { $0["name"] != name })
            }
        }
        return result
    }

    static func entry(_ kind: String, _ name: JSON?, in document: JSON) -> JSON? {
        (document[kind + "s"].arrayValue ?? []).first { $0["name"] == name }.map {
            $0[kind] ?? .emptyObject
        }
    }

    private func isOwn(_ item: JSON) -> Bool {
        guard let added = AddedContext(of: item["context"]) else { return false }
        return added.directory == directory && added.machine == machine
    }

    private static func put(_ kind: String, _ name: JSON?, _ value: JSON, in document: inout JSON) {
        var items: [JSON] = document[kind + "s"].arrayValue ?? []
        let index: Int = items.firstIndex { $0["name"] == name } ?? items.count
        if index == items.count { items.append(["name": name ?? ""]) }
        items[index][kind] = value
        document[kind + "s"] = .array(items)
    }
}
