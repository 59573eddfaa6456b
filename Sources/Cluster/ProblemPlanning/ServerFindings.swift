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
}

/// The health rules of the servers and their store.
package struct ServerFindings: Sendable {
    /// Any server may report these about the whole cluster or its agents, so they move with the leader.
    private static let clusterReasons: Set<String> = [
        "AwaitedMachine", "CertificateExpiring", "DuplicateNode", "UpgradeFailed",
    ]

    /// No server may be restarted while there is one of these.
    package private(set) var ofStore: [Finding] = []
    package private(set) var others: [Finding] = []
    package private(set) var warnings: Set<String> = []

    package init(_ readings: [ServerReading]) {
        var divergences: Set<String> = []
        for reading in readings {
            for problem in reading.status?.problems ?? [] {
                switch problem.reason {
                case "LoopbackNetwork": warnings.insert(problem.message)
                case "MemberDiverged": divergences.insert(problem.message)
                case "NoLeader":
                    ofStore.append(Self.finding(reading, problem.reason, problem.message))
                default: others.append(Self.finding(reading, problem.reason, problem.message))
                }
            }
            if let failure = reading.readFailure {
                ofStore.append(
                    Self.finding(
                        reading, "ReadFails", "a read through it fails: \(failure). See its log"))
            }
        }
        // A diverged server has stopped itself, so starting it would not help.
        for reading in readings
        where reading.status == nil
            && !divergences.contains(where: { $0.contains(" member \(reading.memberName) (") })
        {
            let remedy: String =
                "Start it, or run: keelson node remove \(reading.name). If its address has changed, restart it with --advertise-address"
            ofStore.append(Self.finding(reading, "Unreachable", "unreachable. " + remedy))
        }
        ofStore += divergences.sorted().map { Finding(.cluster, "MemberDiverged", line: $0) }
        let skews: [(name: String, skew: ClockSkew)] = readings.compactMap { reading in
            reading.skew.map { (reading.name, $0) }
        }
        others += ClockSkew.problems(ofServers: skews).map {
            Finding(.cluster, "ClockSkew", line: $0)
        }
    }

    private static func finding(_ reading: ServerReading, _ reason: String, _ message: String)
        -> Finding
    {
        Finding(
            clusterReasons.contains(reason) ? .cluster : ObjectID("Server", "", reading.name),
            reason,
            line: "server \(reading.name): \(message)",
            isLatent: !["NoLeader", "ReadFails", "StoreAlarm"].contains(reason))
    }
}
