internal import Objects
internal import Primitives
internal import ResourceModel

/// `componentstatuses`. The scheduler and the controllers are healthy while a leader renews its
/// Lease, be it Keelson's or a stock one's.
extension ObjectReader {
    private static let components: [String] = ["controller-manager", "etcd-0", "scheduler"]

    func componentStatuses(_ call: ResourceCall, _ verb: String) async throws(APIFailure) -> Answer
    {
        guard call.address.subresource == nil else { throw .pageNotFound }
        guard call.resource.verbs.contains(verb) else { throw .methodNotAllowed(call.kind, verb) }
        let view: ObjectView = try encoder.view(call)
        if verb == "get" {
            guard Self.components.contains(call.name) else { throw .notFound(call.kind, call.name) }
            let object: VersionedObject = await status(ofComponent: call.name, call)
            return Answer(body: view.bytes(of: object) + [UInt8(ascii: "\n")])
        }
        let filter: WatchFilter = try self.filter(call, try ListOptions(call.request.query))
        var page: ListPage = ListPage(objects: [], revision: .zero)
        for name in Self.components where filter.covers(name) {
            let object: VersionedObject = await status(ofComponent: name, call)
            if filter.chooses(object) { page.objects.append(object) }
        }
        return Answer(body: view.bytes(of: page))
    }

    private func status(ofComponent name: String, _ call: ResourceCall) async -> VersionedObject {
        var condition: JSON = ["type": "Healthy", "status": "True", "message": "ok"]
        if let problem = await problem(ofComponent: name, call) {
            condition = ["type": "Healthy", "status": "False", "error": .string(problem)]
        }
        let object: JSON = [
            "apiVersion": "v1", "kind": "ComponentStatus", "metadata": ["name": .string(name)],
            "conditions": [condition],
        ]
        return VersionedObject(object)
    }

    private func problem(ofComponent name: String, _ call: ResourceCall) async -> String? {
        guard name != "etcd-0" else { return await call.store.problem() }
        let keys: RegistryKeys = RegistryKeys(
            group: "coordination.k8s.io", resource: "leases", isNamespaced: true)
        let names: [String] = ["keelson-controllers", "kube-" + name]
        let leases: [VersionedObject?]
        do throws(APIFailure) {
            leases = try await call.store.objects(
                names.map { keys.key(namespace: "kube-system", name: $0) })
        } catch {
            return error.message
        }
        for case let lease? in leases {
            let spec = CoordinationV1.LeaseSpec(
                StoredObject(lease.bytes)?.value(at: "spec") ?? .null)
            guard spec.holderIdentity?.isEmpty == false,
                let renewal = Timestamp.seconds(spec.renewTime ?? ""),
                let duration = spec.leaseDurationSeconds.map({ Int64($0.count) })
            else { continue }
            if surroundings.now() - renewal <= duration { return nil }
        }
        return "no leader holds the Lease \(names[0]) or \(names[1]) in kube-system"
    }
}

extension ServedResource {
    package var isComponentStatuses: Bool { isVirtual && kind.resource == "componentstatuses" }
}
