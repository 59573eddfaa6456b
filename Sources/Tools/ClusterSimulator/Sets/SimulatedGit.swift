internal import HostSystem
internal import Primitives
internal import ResourceModel
internal import Sync
internal import SyncPlanning
internal import Synchronization

/// One repository, on a server that may refuse or hang.
final class SimulatedGit: GitServer {
    enum Condition: Sendable { case up, refusing, hanging }

    let condition = Mutex<Condition>(.up)
    private let trees = Mutex<[TeamTree]>([])

    /// The oldest first.
    var commits: [TeamTree] { trees.withLock { $0 } }

    /// It begins with the commit's index, so that a story shows that.
    static func hash(of index: Int) -> String {
        String(("\(index)" + String(repeating: "f", count: 40)).prefix(40))
    }

    static func index(of hash: String) -> Int? { Int(hash.prefix { $0 != "f" }) }

    func push(_ tree: TeamTree) { trees.withLock { $0.append(tree) } }

    func head(of url: String) async throws -> String {
        try await connect()
        return Self.hash(of: commits.count - 1)
    }

    func checkOut(_ url: String, to directory: String) async throws -> String {
        try await connect()
        let all: [TeamTree] = commits
        for team in TeamTree.Team.allCases {
            try HostFiles.makeFolder("\(directory)/\(team)")
            try HostFiles.write(
                all[all.count - 1].objects(of: team).flatMap {
                    Bytes("---\n".utf8) + $0.encoded + [0x0A]
                },
                at: "\(directory)/\(team)/all.yaml", mode: 0o600)
        }
        return Self.hash(of: all.count - 1)
    }

    private func connect() async throws {
        let state: Condition = condition.withLock { $0 }
        try await Task.sleep(
            for: state == .hanging
                ? .seconds(30) : .milliseconds(Scheduler.shared.random.below(500)))
        guard state == .up else { throw SyncFailure(.sourceUnavailable, "git is away") }
    }
}
