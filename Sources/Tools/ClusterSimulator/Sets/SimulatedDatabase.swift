internal import Primitives
internal import Sync
internal import SyncPlanning
internal import Synchronization

/// The shop's rows, as the schema that they have. It also stands in for the backups of their claim.
final class SimulatedDatabase: Sendable {
    struct Backup: Sendable {
        let schema: Int
        /// The index of the newest commit when it was taken.
        let head: Int
    }

    struct State: Sendable {
        var schema: Int = 0
        var backups: [String: Backup] = [:]
        var failsBackups: Bool = false
        /// The index of the newest commit that the shop was seen to be Ready with.
        var readyCommit: Int = 0
    }

    let state = Mutex(State())
    private let git: SimulatedGit
    private let story: Story

    init(_ git: SimulatedGit, _ story: Story) { (self.git, self.story) = (git, story) }

    func migrate(to schema: Int) {
        let before: State = state.withLock { $0 }
        guard schema > before.schema else { return }
        story.tell("  the database migrates to schema \(schema)")
        guard
            before.schema == 0
                || before.backups.values.contains(where: { $0.head > before.readyCommit })
        else {
            story.fail(
                "rows", "no backup since commit \(before.readyCommit) precedes schema \(schema)")
        }
        state.withLock { $0.schema = schema }
    }

    @Sendable func backUp(_ set: ManifestSet, _ claims: [MemberID], _ isForObjects: Bool)
        async throws -> (name: String?, warnings: [String])
    {
        try await Task.sleep(for: .milliseconds(Scheduler.shared.random.below(4_000)))
        guard !state.withLock({ $0.failsBackups }) else {
            throw SyncFailure(.backupFailed, "the bucket is away")
        }
        let (name, head): (String, Int) = (
            "\(CommitBackup.prefix)\(Scheduler.shared.now / 1_000_000)", git.commits.count - 1
        )
        if claims.contains(MemberID("PersistentVolumeClaim", "shop", "data")) {
            state.withLock { $0.backups[name] = Backup(schema: $0.schema, head: head) }
            story.tell("  the database is backed up as \(name)")
        }
        return (name, [])
    }
}
