internal import BackupPlan
internal import ClusterRecords
internal import Primitives
internal import ResourceModel
internal import ServiceModel
internal import StoreModel

/// The addresses that the services of a running store have, for services that go back into it: no
/// two may have the same. The API server holds to that by itself, but what goes back passes it by.
actor LiveAddresses {
    private static let services = KeyRange.prefix(ObjectName.root + "core/services/")
    private static let pageKeys: Int64 = 500
    /// Attempts at a write that changes of other services come in between of.
    private static let attemptsMax = 100

    private let client: any KeyValueClient
    /// Who has an address or a node port, those that went back too; nil until one is to be taken.
    private var holders: [String: ObjectName]?
    /// Since then only `write` has changed a service.
    private var revision = Revision.zero

    init(client: any KeyValueClient) {
        self.client = client
    }

    /// A step as it can be done: a service leaves its address and its node ports to others that
    /// have them by now.
    /// - Parameter present: what is in its place now.
    func fit(_ step: RestoreStep, over present: Bytes?) async throws -> RestoreStep {
        // What is no object has no address.
        guard step.name.kind == "services", var service = try? JSON(parsing: step.value),
            var spec = service["spec"]
        else { return step }
        // The same holds of what is there.
        let there: JSON? = (try? JSON(parsing: present ?? []))["spec"]
        var step = step
        var notes: [String] = []
        if let address = spec["clusterIP"].stringValue, !address.isEmpty, address != "None",
            there["clusterIP"].stringValue != address
        {
            let holder = try await holder(of: address, or: step.name)
            if holder != step.name {
                notes.append("\(holder) has its address \(address), so it gets a new one")
            } else if let range = try await range(), IPv4Address(address).map(range.contains) != true {
                notes.append("its address \(address) is not in \(range), so it gets a new one")
            } else {
                step.newAddress = address
            }
            // Without any, a controller gives it another one.
            for field in ["clusterIP", "clusterIPs"] where step.newAddress == nil {
                spec[field] = there[field]
            }
        }
        for port in Self.nodePorts(of: spec).subtracting(Self.nodePorts(of: there)).sorted() {
            let holder = try await holder(of: "\(port)", or: step.name)
            guard holder != step.name else {
                step.newPorts.append(port)
                continue
            }
            let other: Int64 = try await freePort(for: step.name, spec, present: there)
            Self.replace(port, by: other, in: &spec)
            step.newPorts.append(other)
            notes.append("\(holder) has its node port \(port), so it gets \(other)")
        }
        guard !notes.isEmpty else { return step }
        service["spec"] = spec
        (step.value, step.note) = (service.encoded, notes.joined(separator: "; "))
        return step
    }

    private static func nodePorts(of spec: JSON?) -> Set<Int64> {
        let ports: [JSON?] = (spec["ports"].arrayValue ?? []).map { $0["nodePort"] }
        return Set((ports + [spec["healthCheckNodePort"]]).compactMap(\.integerValue))
            .subtracting([0])
    }

    private static func replace(_ port: Int64, by other: Int64, in spec: inout JSON) {
        if spec["healthCheckNodePort"] == .integer(port) {
            spec["healthCheckNodePort"] = .integer(other)
        }
        guard var ports = spec["ports"].arrayValue else { return }
        for index in ports.indices where ports[index]["nodePort"] == .integer(port) {
            ports[index]["nodePort"] = .integer(other)
        }
        spec["ports"] = .array(ports)
    }

    /// One that the service has now, so that applying twice changes nothing; else from the top of
    /// the range, since manifests name the lowest.
    private func freePort(for service: ObjectName, _ spec: JSON, present: JSON?) async throws
        -> Int64
    {
        let named: Set<Int64> = Self.nodePorts(of: spec)
        let all: [Int64] = ClusterNetwork.nodePorts.reversed().map { Int64($0) }
        for port in Self.nodePorts(of: present).sorted(by: >) + all where !named.contains(port) {
            if try await holder(of: "\(port)", or: service) == service { return port }
        }
        throw BackupError(description: "\(service) was not restored: no node port is free")
    }

    /// The cluster's Service range, if the store has a record of its network.
    private func range() async throws -> IPv4Range? {
        try await client.object(at: RecordKey.network)["services"].stringValue
            .flatMap { IPv4Range(cidr: $0) }
    }

    /// Writes a service, provided that nobody else has got its address since the step was made.
    /// - Returns: false if the service itself was changed since; nothing was done then.
    /// - Throws: `BackupError` if another service has its address.
    func write(_ put: PutRequest, for step: RestoreStep) async throws -> Bool {
        let itself = KeyRange(key: put.key)
        for _ in 0..<Self.attemptsMax {
            var compares = [Compare(itself, .equal, .mod(step.modRevision))]
            let wanted: [(what: String, value: String)] =
                step.newPorts.map { ("node port", "\($0)") }
                + (step.newAddress.map { [("address", $0)] } ?? [])
            for (what, address) in wanted {
                let holder = try await holder(of: address, or: step.name)
                guard holder == step.name else {
                    throw BackupError(
                        description: "\(step.name) was not restored: \(holder) took its \(what)"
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
                guard let name = ObjectName(key: service.key) else { continue }
                let ports: [String?] = Self.nodePorts(of: there["spec"]).map { "\($0)" }
                for case let value? in ports + [there["spec"]["clusterIP"].stringValue] {
                    found[value] = found[value] ?? name
                }
            }
            guard page.answer.hasMore, let last = page.answer.keyValues.last else { break }
            // The first key behind the last one.
            request.range.key = last.key + [0]
        }
        holders = found
        revision = request.revision
    }
}
