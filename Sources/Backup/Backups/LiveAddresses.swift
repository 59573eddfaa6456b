internal import Primitives
internal import ResourceModel
internal import StoreModel

/// The addresses that the services of a running store have, for services that go back into it: no
/// two may have the same. The API server holds to that by itself, but what goes back passes it by.
actor LiveAddresses {
    private static let services = KeyRange.prefix(ObjectName.root + "core/services/")
    private static let pageKeys: Int64 = 500
    /// Attempts at a write that changes of other services come in between of.
    private static let attemptsMax = 100

    private let client: any KeyValueClient
    /// Who has an address, those that went back too; nil until one is to be taken.
    private var holders: [String: ObjectName]?
    /// Since then only `write` has changed a service.
    private var revision = Revision.zero

    init(client: any KeyValueClient) {
        self.client = client
    }

    /// A step as it can be done: a service whose address another one has by now leaves it to that.
    /// - Parameter present: what is in its place now.
    func fit(
        _ step: RestoreStep, over present: Bytes?
    ) async throws(KeyValueFailure) -> RestoreStep {
        // What is no object has no address.
        guard step.name.kind == "services", var service = try? JSON(parsing: step.value),
            let address = service["spec"]["clusterIP"].stringValue, !address.isEmpty,
            address != "None"
        else { return step }
        // The same holds of what is there.
        let there = try? JSON(parsing: present ?? [])
        guard there["spec"]["clusterIP"].stringValue != address else { return step }
        var step = step
        let holder = try await holder(of: address, or: step.name)
        if holder == step.name {
            step.newAddress = address
        } else {
            // Without any, a controller gives it another one.
            service["spec"]["clusterIP"] = there["spec"]["clusterIP"]
            service["spec"]["clusterIPs"] = there["spec"]["clusterIPs"]
            step.value = service.encoded
            step.note = "\(holder) has its address \(address), so it gets a new one"
        }
        return step
    }

    /// Writes a service, provided that nobody else has got its address since the step was made.
    /// - Returns: false if the service itself was changed since; nothing was done then.
    /// - Throws: `BackupError` if another service has its address.
    func write(_ put: PutRequest, for step: RestoreStep) async throws -> Bool {
        let itself = KeyRange(key: put.key)
        for _ in 0..<Self.attemptsMax {
            var compares = [Compare(itself, .equal, .mod(step.modRevision))]
            if let address = step.newAddress {
                let holder = try await holder(of: address, or: step.name)
                guard holder == step.name else {
                    throw BackupError(
                        description: "\(step.name) was not restored: \(holder) took its address"
                            + " \(address) during the restore")
                }
            }
            if holders != nil {
                compares.append(Compare(Self.services, .less, .mod(revision.next)))
            }
            let answer = try await client.transaction(
                TransactionRequest(
                    compares: compares, success: [.put(put)],
                    failure: [.range(RangeRequest(itself))]))
            if answer.answer.succeeded {
                revision = answer.revision
                return true
            }
            guard case .range(let found)? = answer.answer.parts.first,
                found.keyValues.first?.modRevision ?? .zero == step.modRevision
            else { return false }
            // Some other service has changed: it may have the address.
            holders = nil
        }
        return false
    }

    /// Who has an address; a service that asks for one that is free has it from now on.
    private func holder(
        of address: String, or service: ObjectName
    ) async throws(KeyValueFailure) -> ObjectName {
        if holders == nil { try await read() }
        let holder = holders?[address] ?? service
        holders?[address] = holder
        return holder
    }

    private func read() async throws(KeyValueFailure) {
        var found: [String: ObjectName] = [:]
        var request = RangeRequest(Self.services, limit: Self.pageKeys)
        while true {
            let page = try await client.range(request, isSerializable: false)
            if request.revision == .zero { request.revision = page.revision }
            for service in page.answer.keyValues {
                // What is no object has no address.
                let there = try? JSON(parsing: service.value)
                guard let name = ObjectName(key: service.key),
                    let address = there["spec"]["clusterIP"].stringValue
                else { continue }
                found[address] = found[address] ?? name
            }
            guard page.answer.hasMore, let last = page.answer.keyValues.last else { break }
            // The first key behind the last one.
            request.range.key = last.key + [0]
        }
        holders = found
        revision = request.revision
    }
}
