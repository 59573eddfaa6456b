internal import BackupPlan
internal import ClusterAccess
internal import Messages
internal import Objects
internal import ResourceModel

/// Waits for the volumes and workloads of a restore. What fails is shown as an error.
struct RestoreWait {
    /// The work goes on while a server restarts.
    private static let serverTimeout: Duration = .seconds(120)
    /// A claim gets no volume until a pod uses it. Where no workload is waited for, its pod has so long to come.
    private static let schedulingTimeout: Duration = .seconds(30)
    /// Through the store, nothing else tells that no API server runs, without which no node works.
    private static let storeStallTimeout: Duration = .seconds(600)

    private let spec: RestoreSpec
    private let parts: RestoreParts
    private let show: (RestoreConsole.Event) -> Void
    private let overwritten: [KeelsonV1.RestoredVolume]
    private let start: ContinuousClock.Instant = .now
    /// Those that are not done, each with the `id` of the outcome that it awaits.
    private var claims: [KeelsonV1.RestoredVolume]
    private var workloads: [ObjectName]

    init(
        _ spec: RestoreSpec, _ parts: RestoreParts, _ machine: RestoreMachine,
        show: @escaping (RestoreConsole.Event) -> Void
    ) {
        (self.spec, self.parts, self.show, claims) = (spec, parts, show, machine.volumes)
        overwritten = spec.awaitsWorkloads ? machine.volumes.filter(\.overwrites) : []
        workloads = (machine.written ?? machine.plan).filter {
            spec.awaitsWorkloads && $0.action != .skip && $0.action != .delete && $0.error == nil
                && $0.expectation != .unready
                && (spec.workloadKinds.contains($0.name.kind)
                    || ($0.expectation == .ready && $0.writes))
        }.map(\.name)
    }

    mutating func run(isInterrupted: () -> Bool) async {
        var (answered, changed): (ContinuousClock.Instant, ContinuousClock.Instant) = (.now, .now)
        var state: String = "the server does not respond"
        while !isInterrupted() {
            do {
                guard let obstacle = try await obstacle() else {
                    for claim in claims { show(.volumeDeferred(ObjectName(claim: claim))) }
                    return
                }
                if obstacle != state { changed = .now }
                (state, answered) = (obstacle, .now)
            } catch {
                guard ClaimVolume.isTransient(error), .now < answered + Self.serverTimeout else {
                    return show(.error(parts.describe(error)))
                }
            }
            guard spec.timeout.map({ .now < start + $0 }) != false,
                parts.connection != nil || .now < changed + Self.storeStallTimeout
            else {
                show(.error("the objects are restored, but the wait timed out at: " + state))
                return show(.unready(workloads))
            }
            show(.waiting(state))
            guard (try? await Task.sleep(for: .milliseconds(250))) != nil else { return }
        }
    }

    /// Nil if nothing is left to wait for.
    private mutating func obstacle() async throws -> String? {
        // Until its volume is replaced, a workload is ready on the old data.
        if let state = try await checkClaims() ?? checkWorkloads() { return state }
        // The pods of an overwritten volume start again, also if their workload is not restored.
        for claim in overwritten {
            guard let pod = try pods(on: claim, "status.phase=Pending").first else { continue }
            return Self.label(claim) + "waiting for pod " + pod.name
        }
        return nil
    }

    private static func label(_ claim: KeelsonV1.RestoredVolume) -> String {
        "volume \(claim.namespace)/\(claim.name): "
    }

    private func pods(on claim: KeelsonV1.RestoredVolume, _ fields: String) throws -> [Pod] {
        var request = ClusterClient.Request("GET", ClusterClient.path("pods", in: claim.namespace))
        request.query = [("fieldSelector", fields)]
        return (try parts.connection?.client.json(request)["items"].arrayValue ?? []).map {
            Pod($0)
        }
        .filter { $0.claimsByVolume.values.contains(claim.name) }
    }

    private mutating func checkClaims() async throws -> String? {
        let rows: [KeelsonV1.ClaimStatus] = try await parts.claims.rows(
            of: claims.map(ObjectName.init(claim:)))
        var state: String?
        for claim in claims {
            let name = ObjectName(claim: claim)
            let row: KeelsonV1.ClaimStatus =
                rows.first { $0.namespace == claim.namespace && $0.name == claim.name } ?? .absent
            let isOver: Bool = row.outcome.id == claim.id
            if isOver, let error = row.outcome.error {
                show(.volumeFailed(name, reason: error))
            } else if isOver || row.settled == claim.id {
                show(
                    .volumeRestored(
                        name, message: (isOver ? row.outcome.message : nil) ?? "has its data"))
            } else if try await isReplaced(claim, row) {
                show(.volumeFailed(name, reason: "another request has replaced this one"))
            } else if !spec.awaitsNodes,
                try await parts.claims.status(of: name).isNodeReady == false
            {
                show(.volumeFailed(name, reason: ClaimVolume.interruption(by: row.node ?? "")))
            } else {
                state = try state ?? activity(of: claim, row).map { Self.label(claim) + $0 }
                continue
            }
            claims.removeAll { $0 == claim }
        }
        return state
    }

    /// Nil for a claim that waits for a pod, and is not waited for.
    private func activity(of claim: KeelsonV1.RestoredVolume, _ row: KeelsonV1.ClaimStatus) throws
        -> String?
    {
        let node: String? =
            try row.node
            ?? pods(on: claim, "status.phase!=Succeeded,status.phase!=Failed").compactMap(
                \.nodeName
            ).first
        if let node { return row.activity ?? "waiting for node \(node)" }
        guard !spec.awaitsWorkloads else { return nil }
        return row.activity
            ?? (claim.overwrites || .now < start + Self.schedulingTimeout
                ? "waiting for its pod" : nil)
    }

    /// An outcome is written just after its request is removed, so it takes two looks to know that neither exists.
    private func isReplaced(_ claim: KeelsonV1.RestoredVolume, _ row: KeelsonV1.ClaimStatus)
        async throws -> Bool
    {
        guard row.outcome.id != nil, claim.id?.contains("@") == false else { return false }
        for seconds in [0, 2] {
            try await Task.sleep(for: .seconds(seconds))
            let now: KeelsonV1.ClaimStatus = try await parts.claims.status(
                of: ObjectName(claim: claim))
            if now.request == claim.id || now.outcome.id == claim.id { return false }
        }
        return true
    }

    private mutating func checkWorkloads() throws -> String? {
        while let name = workloads.first, let connection = parts.connection {
            let path: String = try connection.directory.kind(named: name.kind).path(
                namespace: name.namespace ?? "", name: name.name, subresource: "")
            switch try connection.client.callIfFound("GET", path).map(connection.state(ofWorkload:))
                ?? .failed("it has been deleted")
            {
            case .waiting(let text): return "\(name): \(text)"
            case .failed(let reason):
                show(.error("\(name): \(reason)"))
                show(.unready([name]))
            case .ready: show(.workloadReady(name))
            }
            workloads.removeFirst()
        }
        return nil
    }
}
