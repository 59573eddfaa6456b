internal import ClusterRecords
package import Diagnosis
package import MachineChecks
package import Messages

/// What one server has answered.
package struct ServerReading: Sendable {
    package let server: KeelsonV1.Server
    /// Nil if it did not answer.
    package var status: KeelsonV1.ServerStatus?
    package var skew: ClockSkew?
    /// A server can report on itself and still fail every request that needs the other members.
    package var readFailure: String?

    package init(_ server: KeelsonV1.Server) { self.server = server }

    package var name: String { server.node ?? server.name ?? server.url ?? "" }
    package var memberName: String { server.name ?? name }
    var id: ObjectID { ObjectID("Server", "", name) }
}

/// The health rules of the servers and their store.
package struct ServerFindings: Sendable {
    /// Any server may report these about the whole cluster, so they move with the leader.
    private static let clusterReasons: Set<ClusterProblem.Reason?> = [
        .awaitedMachine, .certificateExpiring, .duplicateNode, .upgradeFailed,
    ]
    private static let outageReasons: Set<ClusterProblem.Reason?> = [
        .noLeader, .privilegedPort, .storeAlarm,
    ]

    /// No server may be restarted while there is one of these.
    package private(set) var ofStore: [Finding] = []
    package private(set) var others: [Finding] = []
    package private(set) var warnings: Set<String> = []

    package init(_ readings: [ServerReading]) {
        var divergences: Set<String> = []
        for reading in readings {
            for problem in reading.status?.problems ?? [] {
                switch ClusterProblem.Reason(rawValue: problem.reason) {
                case .loopbackNetwork: warnings.insert(problem.message)
                case .memberDiverged: divergences.insert(problem.message)
                case .noLeader: ofStore.append(Self.finding(of: problem, reading))
                default: others.append(Self.finding(of: problem, reading))
                }
            }
            if let failure = reading.readFailure {
                let line: String =
                    "server \(reading.name): a read through it fails: \(failure). See its log"
                ofStore.append(
                    Finding(reading.id, ClusterReason.readFails, line: line, isLatent: false))
            }
        }
        // A diverged server has stopped itself, so starting it would not help.
        for reading in readings
        where reading.status == nil
            && !divergences.contains(where: { $0.contains(" member \(reading.memberName) (") })
        {
            let remedy: String =
                "Start it, or run: keelson node remove \(reading.name). If its address has changed, restart it with --advertise-address"
            ofStore.append(
                Finding(
                    reading.id, ClusterReason.unreachable,
                    line: "server \(reading.name): unreachable. " + remedy))
        }
        ofStore += divergences.sorted().map {
            Finding(.cluster, ClusterReason.memberDiverged, line: $0)
        }
        let skews: [(name: String, skew: ClockSkew)] = readings.compactMap { reading in
            reading.skew.map { (reading.name, $0) }
        }
        others += ClockSkew.problems(ofServers: skews).map {
            Finding(.cluster, ClusterReason.clockSkew, line: $0)
        }
    }

    /// An agent checks in at any server, so its problems belong to its Node.
    private static func finding(of problem: KeelsonV1.Problem, _ reading: ServerReading) -> Finding
    {
        // A server of a later release may have further reasons.
        let reason = ClusterProblem.Reason(rawValue: problem.reason)
        let object: ObjectID =
            problem.node.map { ObjectID("Node", "", $0) }
            ?? (clusterReasons.contains(reason) ? .cluster : reading.id)
        return Finding(
            object, Finding.ReportedReason(rawValue: problem.reason),
            line: "server \(reading.name): \(problem.message)",
            isLatent: !outageReasons.contains(reason))
    }
}
