package import SyncPlanning

/// What a set's loop steps.
package protocol SetPlanning: Sendable {
    mutating func plan(_ events: [SetEvent], at time: SetTime) -> [SetAction]
}

extension SetPlanner: SetPlanning {}

/// Has git repositories, without the program git.
package protocol GitServer: Sendable {
    func head(of url: String) async throws -> String
    /// - Returns: the commit whose files it has written.
    func checkOut(_ url: String, to directory: String) async throws -> String
}

/// The parts of the controller that the cluster simulator replaces.
package struct SyncEnvironment: Sendable {
    /// Takes the backup before a commit, as `CommitBackup.take` does.
    package typealias BackUp =
        @Sendable (ManifestSet, _ claims: [MemberID], _ isForObjects: Bool) async throws -> (
            name: String?, warnings: [String]
        )

    package var git: (any GitServer)?
    package var backUp: BackUp?
    package var makePlanner:
        @Sendable (ManifestSet, [Int: RenderedCommit], SetTime) -> any SetPlanning = {
            SetPlanner($0, commits: $1, at: $2)
        }

    package init() {}
}
