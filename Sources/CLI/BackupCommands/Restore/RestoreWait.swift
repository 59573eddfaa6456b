internal import BackupPlan
internal import ClusterAccess
internal import CommandSupport
internal import Diagnosis
internal import HostSystem
internal import Messages
internal import Objects
internal import ResourceModel

/// Waits for the volumes and workloads of a restore. What fails is told to the session.
struct RestoreWait {
    private static let workloads: Set<String> = [
        "deployments.apps", "statefulsets.apps", "daemonsets.apps",
        "modeldeployments.models.keelson.dev",
    ]

    let session: Session
    let waiting: Waiting
    let isQuiet: Bool

    /// - Parameter volumes: claims with the `id` of the outcome that they await.
    func run(_ records: [RestoreRecord], volumes: [KeelsonV1.RestoredVolume]) throws {
        var claims: [KeelsonV1.RestoredVolume] = volumes
        var workloads: [ObjectName] = records.filter {
            $0.action != .skip && $0.action != .delete && $0.error == nil
                && $0.expectation != .unready
                && (Self.workloads.contains($0.name.kind)
                    || ($0.expectation == .ready && $0.writes))
        }.map(\.name)
        let line: LiveLine? = isQuiet ? nil : LiveLine(isSaidOnPipes: true)
        defer { line?.end() }
        while true {
            // Until its volume is replaced, a workload is ready on the old data.
            var state: String? = try check(&claims, line)
            if state == nil { state = try check(&workloads, line) }
            if state == nil {
                state = try startingPod(on: volumes.filter { $0.overwrites })
            }
            guard let state else { break }
            guard !waiting.isOver else {
                line?.end()
                session.tell(
                    PlainText.line(
                        "error: the objects are restored, but the wait timed out at: " + state))
                return session.explain(try workloads.map(place))
            }
            line?.show(PlainText.line(state))
            Standard.pause(.milliseconds(500))
        }
        for claim in claims where !isQuiet {
            Standard.say(Self.label(claim) + "gets its data before its first pod starts")
        }
    }

    /// The pods of an overwritten volume start again, also if their workload is not restored.
    private func startingPod(on claims: [KeelsonV1.RestoredVolume]) throws -> String? {
        for claim in claims {
            guard let pod = try pods(on: claim, "status.phase=Pending").first else { continue }
            return Self.label(claim) + "waiting for pod " + pod.name
        }
        return nil
    }

    private func pods(on claim: KeelsonV1.RestoredVolume, _ fields: String) throws -> [Pod] {
        try session.list(
            try session.directory.kind(named: "pods"), namespace: claim.namespace, fields: fields
        )
        .items.map { Pod($0) }.filter { $0.claimsByVolume.values.contains(claim.name) }
    }

    private func place(of name: ObjectName) throws -> ObjectPlace {
        ObjectPlace(
            try session.directory.kind(named: name.kind), namespace: name.namespace ?? "",
            name: name.name)
    }

    private static func label(_ claim: KeelsonV1.RestoredVolume) -> String {
        "volume \(claim.namespace)/\(claim.name): "
    }

    /// Leaves those that are not done. One without a volume waits for a pod, and is not waited for.
    /// - Returns: the state of one that is waited for.
    private func check(_ claims: inout [KeelsonV1.RestoredVolume], _ line: LiveLine?) throws
        -> String?
    {
        let rows: [KeelsonV1.ClaimStatus] = try Set(claims.map(\.namespace))
            .flatMap { try ClaimVolume.rows(session.client, in: $0) }
        var state: String?
        try claims.removeAll { claim in
            let row: KeelsonV1.ClaimStatus =
                rows.first {
                    $0.namespace == claim.namespace && $0.name == claim.name
                } ?? .absent
            let isOver: Bool = row.outcome.id == claim.id
            if isOver, let error = row.outcome.error {
                session.tell(PlainText.line("error: " + Self.label(claim) + error))
            } else if isOver || row.settled == claim.id {
                let message: String? = isOver ? row.outcome.message : nil
                line?.end(PlainText.line(Self.label(claim) + (message ?? "has its data")))
            } else if try isReplaced(claim, row) {
                session.tell(
                    PlainText.line(
                        "error: " + Self.label(claim) + "another request has replaced this one"))
            } else {
                if let node = try row.node
                    ?? pods(on: claim, "status.phase!=Succeeded,status.phase!=Failed").compactMap(
                        \.nodeName
                    ).first
                {
                    state =
                        state ?? Self.label(claim)
                        + (row.activity ?? "waiting for node \(node)")
                }
                return false
            }
            return true
        }
        return state
    }

    /// An outcome is written just after its request is removed, so it takes two looks to know that neither exists.
    private func isReplaced(_ claim: KeelsonV1.RestoredVolume, _ row: KeelsonV1.ClaimStatus) throws
        -> Bool
    {
        guard row.outcome.id != nil, claim.id?.contains("@") == false else { return false }
        return try [0, 2].allSatisfy { seconds in
            Standard.pause(.seconds(seconds))
            let now: KeelsonV1.ClaimStatus = try ClaimVolume(
                session, name: claim.name, namespace: claim.namespace
            ).get()
            return now.request != claim.id && now.outcome.id != claim.id
        }
    }

    private func check(_ workloads: inout [ObjectName], _ line: LiveLine?) throws -> String? {
        while let name = workloads.first {
            let place: ObjectPlace = try place(of: name)
            switch try session.find(place).map(Readiness.progress) ?? .failed("it has been deleted")
            {
            case .waiting(let text): return "\(name): \(text)"
            case .failed(let reason):
                session.tell(PlainText.line("error: \(name): \(reason)"))
                session.explain([place])
            case .done, .none: line?.end("\(name) is ready")
            }
            workloads.removeFirst()
        }
        return nil
    }
}
