internal import Primitives
internal import ResourceModel

/// The APIServices of the groups and versions that this server serves itself. They are computed
/// for each read, and a stored APIService of the same name takes the place of one.
extension ObjectReader {
    /// - Returns: nil if the request is to be served from the store, like that of any other kind.
    func localAPIServices(_ call: ResourceCall, _ verb: String) async throws(APIFailure) -> Answer?
    {
        if verb == "list" { return try await listWithLocalAPIServices(call) }
        guard ["get", "update", "patch", "delete"].contains(verb),
            let local = try await computedAPIServices(call)[call.name],
            try await call.store.object(call.key) == nil
        else { return nil }
        if verb == "get" {
            return Answer(body: try encoder.view(call).bytes(of: local) + [UInt8(ascii: "\n")])
        }
        guard call.request.query["dryRun"] == nil else { return nil }
        // A write needs a stored object. By its UID, a client sees that its deletion is complete.
        var copy: JSON = try call.resource.parse(local)
        copy["metadata"]["uid"] = .string(surroundings.uid())
        _ = try await call.store.write(VersionedObject(copy), to: call.key, expecting: .zero)
        return nil
    }

    /// All in one page, whatever the limit.
    private func listWithLocalAPIServices(_ call: ResourceCall) async throws(APIFailure) -> Answer?
    {
        var options: ListOptions = try ListOptions(call.request.query)
        guard options.continueToken == nil else { return nil }
        options.limit = 0
        let view: ObjectView = try encoder.view(call)
        let filter: WatchFilter = try self.filter(call, options)
        var page: ListPage = try await self.page(call, options, WatchFilter())
        var all: [String: VersionedObject] = try await computedAPIServices(call)
        for object in page.objects {
            let name: JSON? = StoredObject(object.bytes)?.value(at: "metadata.name")
            all[name.stringValue ?? ""] = object
        }
        page.objects = all.filter { filter.covers($0.key) && filter.chooses($0.value) }
            .sorted { $0.key < $1.key }.map(\.value)
        return Answer(body: view.bytes(of: page))
    }

    /// By name. Identity and age derive from `kube-system`, so all servers show the same.
    private func computedAPIServices(_ call: ResourceCall) async throws(APIFailure)
        -> [String: VersionedObject]
    {
        let key: Bytes = AdmissionState.Source.namespaces.keys.key(
            namespace: nil, name: "kube-system")
        guard let namespace = try await call.store.object(key) else { return [:] }
        let origin: JSON? = StoredObject(namespace.bytes)?.value(at: "metadata")
        var services: [String: VersionedObject] = [:]
        for resource in registry.contents.resources {
            let kind: KindDefinition = resource.kind
            let name: String = "\(kind.version).\(kind.group)"
            guard services[name] == nil else { continue }
            let definition: JSON? = registry.definition(named: "\(kind.resource).\(kind.group)")
            let created: JSON =
                (definition["metadata"] ?? origin)["creationTimestamp"] ?? .null
            // FNV-1a, cut to the last group of a UUID.
            let hash: UInt64 = name.utf8.reduce(0xCBF2_9CE4_8422_2325) {
                ($0 ^ UInt64($1)) &* 0x100_0000_01B3
            }
            let uid: String =
                String((origin["uid"].stringValue ?? "").prefix(24))
                + String(hash | 1 << 63, radix: 16).suffix(12)
            var spec: JSON = [
                "version": .string(kind.version),
                "groupPriorityMinimum": resource.isCustom ? 1_000 : 18_000,
                "versionPriority": resource.isCustom ? 100 : 15,
            ]
            if !kind.group.isEmpty { spec["group"] = .string(kind.group) }
            var condition: JSON = AggregatedAPIs.localCondition
            condition["lastTransitionTime"] = created
            let labels: JSON = [
                "kube-aggregator.kubernetes.io/automanaged": resource.isCustom ? "true" : "onstart"
            ]
            let metadata: JSON = [
                "name": .string(name), "uid": .string(uid), "creationTimestamp": created,
                "labels": labels,
            ]
            let object: JSON = [
                "apiVersion": .string(call.kind.apiVersion), "kind": "APIService",
                "metadata": metadata, "spec": spec, "status": ["conditions": [condition]],
            ]
            services[name] = VersionedObject(object, revision: namespace.revision)
        }
        return services
    }
}

extension ServedResource {
    var isAPIService: Bool {
        kind.resource == "apiservices" && kind.group == "apiregistration.k8s.io"
    }
}
