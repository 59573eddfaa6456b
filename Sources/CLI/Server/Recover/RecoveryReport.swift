internal import BackupCatalog
internal import BackupRestore
internal import ClusterConnection
internal import ClusterHost
internal import CommandSupport
internal import Diagnosis
internal import HostSystem
internal import Messages
internal import Objects
internal import ResourceModel
internal import SyncPlanning
internal import VolumeProtocol

/// Waits for a recovered cluster, and says what runs and what was lost. The statuses in a backup are those of the
/// lost machines, so only what a connected node has reported since the restore counts.
struct RecoveryReport {
    private struct State: Equatable {
        var running: Int = 0
        /// The pods and workloads that do not run, each with the reason.
        var waiting: [String] = []
        /// The part of them that waits for another machine, or for a person.
        var strandedCount: Int = 0
        var claims: [KeelsonV1.ClaimStatus] = []
        var absentNodes: [String] = []

        /// The claims whose data is on its way.
        var filling: [KeelsonV1.ClaimStatus] {
            claims.filter {
                $0.isRestoring && $0.problem == nil && $0.node.map(absentNodes.contains) == false
            }
        }
    }

    /// Nothing more is expected of a cluster that has not changed for so long.
    private static let idleMax: Duration = .seconds(120)
    private static let workloads: [String] = [
        "deployments.apps", "statefulsets.apps", "modeldeployments.models.keelson.dev",
    ]

    private let session: Session
    private let place: RecoveredDirectory
    /// What `--to` has named.
    var moment: String?
    /// The requests that bring volumes here from lost nodes.
    private var moves: Set<String> = []

    init(_ session: Session, _ place: RecoveredDirectory) {
        self.session = session
        self.place = place
    }

    private var ownNode: String {
        get throws {
            try place.flags().last { $0.hasPrefix("--node-name=") }.map {
                String($0.dropFirst("--node-name=".count))
            } ?? ""
        }
    }

    /// A restore clears the addresses of all nodes, and each has one again when it has connected.
    private func absentNodes() throws -> [String] {
        let own: String = try ownNode
        return try session.client.items("/api/v1/nodes").map { Node($0.json) }.filter {
            $0.name != own && $0.status.addresses.isEmpty
        }.map(\.name)
    }

    /// - Parameter remove: returns whether it has removed the node.
    mutating func adoptLostNodes(remove: (String) throws -> Bool) throws {
        let own: String = try ownNode
        let lost: [String] = try absentNodes()
        for node in lost {
            try session.client.call(
                "POST", VolumeKeys.route + "/images/" + own, KeelsonV1.ImageList(from: node).json)
            guard try remove(node) else { throw LifecycleError("cannot remove node \(node)") }
            Standard.say("node/\(node) removed")
        }
        let deadline: ContinuousClock.Instant = .now + Self.idleMax
        while try session.client.items("/api/v1/nodes").map({ Node($0.json) }).contains(where: {
            $0.name == own && $0.isReady
        }) == false, .now < deadline {
            Standard.pause(.milliseconds(500))
        }
        let nodes: [String] = try session.client.items("/api/v1/nodes").map(\.name)
        for claim in try ClaimVolume.rows(session.client, in: nil)
        where claim.node.map(nodes.contains) == false {
            do {
                let volume = try ClaimVolume(
                    session.client, name: claim.name, namespace: claim.namespace)
                moves.insert(try volume.post("/move", .init(node: own)).request ?? "")
            } catch {
                session.tell(error)
            }
        }
    }

    /// - Parameter command: repeats the recovery.
    /// - Returns: whether everything runs, and has its data.
    func run(within limit: Duration?, command: String) throws -> Bool {
        let start: ContinuousClock.Instant = .now
        let since: Int64 =
            try KeelsonV1.LastRestore(session.client.call("GET", "/keelson/v1/restore")).time
            / 1_000
        let line = LiveLine(isSaidOnPipes: false)
        var state: State = try look(since: since)
        var changed: ContinuousClock.Instant = start
        while !state.filling.isEmpty || state.waiting.count > state.strandedCount,
            .now - changed < Self.idleMax, .now - start < limit ?? .seconds(Int.max >> 32)
        {
            line.show(
                PlainText.line(
                    "waiting: "
                        + (state.filling.first.map {
                            "volume \($0.namespace)/\($0.name): \($0.activity ?? "")"
                        } ?? state.waiting[0])))
            Standard.pause(.seconds(1))
            let next: State = try look(since: since)
            if next.running != state.running
                || next.filling.map(\.activity) != state.filling.map(\.activity)
            {
                changed = .now
            }
            state = next
        }
        line.end()
        Standard.say(try lines(state, command: command).map { PlainText.line($0) })
        let isNamed: Bool = moment.map(NamedBackup.isValid) == true
        return state.waiting.isEmpty && !(isNamed && state.claims.contains(where: hasOtherData))
            && !state.claims.contains(where: Self.lacksData)
            && session.failureCount == 0
    }

    private func look(since: Int64) throws -> State {
        var state = State(
            claims: try ClaimVolume.rows(session.client, in: nil), absentNodes: try absentNodes())
        let own: String = try ownNode
        var stranded: Set<String> = []
        for pod in try session.client.items("/api/v1/pods").map({ Pod($0.json) })
        where !pod.isFinished && !pod.isTerminating {
            let label: String = "pod \(pod.namespace)/\(pod.name): "
            let isNew: Bool =
                pod.nodeName != own
                || pod.status.containerStatuses.contains {
                    $0.state.running?.startedAt?.seconds ?? 0 >= since
                }
            let claims: [KeelsonV1.ClaimStatus] = state.claims.filter {
                $0.namespace == pod.namespace && pod.claimsByVolume.values.contains($0.name)
            }
            if let node = pod.nodeName ?? claims.first?.node, state.absentNodes.contains(node) {
                state.waiting.append(label + "its node \(node) has not come back")
                state.strandedCount += 1
                stranded.insert(pod.namespace)
            } else if let claim = claims.first(where: {
                Self.lacksData($0) && $0.failure == VolumeResult.noBackup.rawValue
            }) {
                state.waiting.append(label + "its claim \(claim.name) has no data")
                state.strandedCount += 1
                stranded.insert(pod.namespace)
            } else if pod.isReady, isNew {
                state.running += 1
            } else {
                let reason: String? = pod.status.containerStatuses.compactMap(
                    \.state.waiting?.reason
                ).first
                state.waiting.insert(label + (reason ?? "it is not ready"), at: 0)
            }
        }
        for resource in Self.workloads {
            for json in try session.list(session.directory.kind(named: resource), namespace: "")
                .items
            {
                let object = Resource(json)
                switch Readiness.progress(json) {
                case .waiting(let text), .failed(let text):
                    state.waiting.append("\(resource) \(object.namespace)/\(object.name): \(text)")
                    if stranded.contains(object.namespace) { state.strandedCount += 1 }
                case .done, .none: break
                }
            }
        }
        return state
    }

    private static func lacksData(_ claim: KeelsonV1.ClaimStatus) -> Bool {
        claim.node != nil && claim.isRestoring
    }

    /// The directory of a claim on this machine has outlived the store, and a recovery replaces no data.
    private func hasOtherData(_ claim: KeelsonV1.ClaimStatus) -> Bool {
        moment != nil && claim.node == (try? ownNode) && !claim.isRestoring
            && claim.lastBackup != nil
            && restoration(of: claim)?.result != VolumeResult.fromBackup.rawValue
    }

    /// Without a request, the ID is that of an earlier restore of the claim, or there is none.
    private func restoration(of claim: KeelsonV1.ClaimStatus) -> KeelsonV1.VolumeOutcome? {
        claim.outcome.id.map { moves.contains($0) || $0.contains("@") } != false
            ? claim.outcome : nil
    }

    private func lines(_ state: State, command: String) throws -> [String] {
        var lines: [String] = [
            "", "Running: \(state.running) \(state.running == 1 ? "pod" : "pods").",
        ]
        if !state.waiting.isEmpty {
            lines += ["Not running:"] + state.waiting.sorted().map { "  " + $0 }
        }
        var lost: [String] = place.losses
        for claim in state.claims {
            let label: String = "volume \(claim.namespace)/\(claim.name)"
            guard let node = claim.node else { continue }
            if Self.lacksData(claim) {
                let reason: String =
                    state.absentNodes.contains(node)
                    ? "its node \(node) has not come back"
                    : claim.problem ?? claim.activity ?? "it is still being restored"
                lost.append("The \(label) has no data: \(reason).")
            } else if hasOtherData(claim), let moment {
                lost.append(
                    "The \(label) keeps its newer data. For that of \(moment), run: keelson restore pvc/\(claim.name) -n \(claim.namespace) --to \(moment) --overwrite-volumes"
                )
            } else if let outcome = restoration(of: claim), let message = outcome.message {
                lost.append(
                    [.fromBackup, .fromKept].contains(outcome.result.flatMap(VolumeResult.init))
                        ? "The \(label) is \(message). Later writes to it are lost."
                        : "The \(label): \(message).")
            }
        }
        lines += ["Lost:"] + lost.map { "  " + $0 }
        for set in try session.client.items("/apis/keelson.dev/v1alpha1/manifestsets") {
            if let notice = ManifestSet(set.json).restoreNotice {
                lines.append("manifestset/\(set.name): \(notice)")
            }
        }
        if !state.absentNodes.isEmpty {
            lines.append(
                "The nodes \(state.absentNodes.joined(separator: ", ")) have not come back. To join them again, run: keelson token create"
            )
            lines.append(
                "If they are lost, bring their volumes and images here with: \(command) --alone")
        }
        return lines
    }
}
