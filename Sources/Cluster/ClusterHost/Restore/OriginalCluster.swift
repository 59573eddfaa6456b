internal import BackupArchive
internal import HostNetwork
internal import HostSystem
internal import Logging

/// The cluster that this one is restored from, which may still run.
struct OriginalCluster: Sendable {
    private let location: String
    /// When each cluster of the location had last written before the restore, since 1970.
    private let written: [String: Int64]

    init(_ source: any RestoreSource) async throws {
        location = try await runBlocking { try source.directory() }
        written = try await Self.lastWrites(in: location)
    }

    /// Looks ever less often, for longer than the default interval of snapshots.
    func warnIfRunning(_ log: Logger) async {
        for seconds in (0...12).map({ 1 << $0 }) {
            guard (try? await Task.sleep(for: .seconds(seconds))) != nil else { return }
            // The next round tries again.
            let now: [String: Int64] = (try? await Self.lastWrites(in: location)) ?? [:]
            guard let cluster = written.first(where: { now[$0.key] ?? 0 > $0.value })?.key else {
                continue
            }
            return log.warning(
                "the original cluster is still writing backups",
                metadata: [
                    "cluster": "\(cluster)", "location": "\(location)",
                    "hint":
                        "both share their credentials and run the same workloads: stop one, or restore with --rehearsal",
                ])
        }
    }

    private static func lastWrites(in location: String) async throws -> [String: Int64] {
        try await runBlocking {
            Dictionary(
                uniqueKeysWithValues: try Timeline.all(
                    in: try openBackupStore(location, isPersistent: true)
                )
                .map { ($0.cluster, $0.newestMilliseconds) })
        }
    }
}
