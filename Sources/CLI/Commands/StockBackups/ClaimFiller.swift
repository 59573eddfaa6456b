internal import Backups
internal import ClusterAccess
internal import Objects
internal import ResourceModel
internal import Restoring
internal import VolumeBackups
internal import VolumeProtocol

/// Fills claims on a stock Kubernetes, with workers that run under the user's own permissions.
final class ClaimFiller: VolumeFiller {
    struct Settings: Sendable {
        let source: VolumeSource
        let endpoint: ClusterEndpoint
        let image: RecorderInstallation.Image
        let overwrites: Bool
        /// For a pod to start or to end; nil for none.
        let timeout: Duration?
        let isQuiet: Bool

        func say(_ line: String) { if !isQuiet { Standard.say(PlainText.line(line)) } }
    }

    /// The scheduler can spread only those that exist at the same time.
    private static let workersMax: Int = 8

    let claims: SavedClaims
    private let settings: Settings
    private let client: ClusterClient
    private var pending: [ObjectName: GroupRestore.Claim] = [:]

    init(_ claims: SavedClaims, _ settings: Settings) {
        (self.claims, self.settings, client) = (
            claims, settings, ClusterClient(quiet: settings.endpoint)
        )
    }

    /// A fill ends before the writes do, so nothing is waited for after them.
    var volumes: [JSON] {
        pending.map {
            [
                "namespace": .string($0.namespace ?? ""), "name": .string($0.name),
                "overwrites": .bool($1.overwrites),
            ]
        }
    }

    func plan(_ record: inout RestoreRecord, saved: JSON, present: JSON?, isWriting: Bool)
        async throws -> [String: String]
    {
        let name: ObjectName = record.name
        let isFilling: Bool = VolumeKeys.annotation(VolumeKeys.filling, of: present) != nil
        let hasData: Bool = present != nil && !isFilling
        pending[name] = nil
        guard
            let (origin, backup) = try await claims.choose(
                &record, saved: saved, present: hasData ? present : nil,
                find: { [settings, seconds = claims.seconds] claim in
                    try await Blocking.run {
                        try settings.source.find(
                            claim, atOrBefore: seconds, ClusterClient(quiet: settings.endpoint))?
                            .backup
                    }
                })
        else {
            guard isFilling else { return [:] }
            throw VolumeError(
                "an earlier restore has not filled it, and there is no backup at or before this time"
            )
        }
        let model: Pod? =
            try claims.pods(of: name).first
            ?? client.users(of: [name.name], in: name.namespace ?? "").first
        // A pod that waits for a missing claim would start on it at once.
        let paused: Set<String> = try PausedWorkloads(
            namespace: name.namespace ?? "", client: client
        ).pause(
            usersOf: name.name, isDryRun: !isWriting || present != nil)
        record.volume? += paused.sorted().map {
            "; \($0) is scaled to zero until this command completes"
        }.joined()
        pending[name] = GroupRestore.Claim(
            name: name, origin: origin, backup: backup, overwrites: hasData, model: model)
        return present == nil ? [VolumeKeys.filling: "new"] : [:]
    }

    func fill(_ names: [ObjectName]) async -> [ObjectName: String] {
        let due: [GroupRestore.Claim] = names.compactMap { pending[$0] }
        pending = [:]
        let groups: [GroupRestore] = Dictionary(grouping: due) { $0.model?.uid ?? $0.name.key }
            .values
            .sorted { $0[0].name.key < $1[0].name.key }.map {
                GroupRestore(claims: $0, settings: settings)
            }
        var errors: [ObjectName: String] = [:]
        await withTaskGroup(of: [ObjectName: String].self) { tasks in
            for (index, group) in groups.enumerated() {
                if index >= Self.workersMax { errors.merge(await tasks.next() ?? [:]) { $1 } }
                tasks.addTask {
                    do { return try await Blocking.run(group.run) } catch {
                        return [group.claims[0].name: "\(error)"]
                    }
                }
            }
            for await more in tasks { errors.merge(more) { $1 } }
        }
        for (namespace, own) in Dictionary(grouping: due, by: \.name.namespace) {
            do {
                try PausedWorkloads(namespace: namespace ?? "", client: client).resume()
            } catch {
                errors[own[0].name] =
                    errors[own[0].name] ?? "its workload is still scaled down: "
                    + VolumeError.text(of: error)
            }
        }
        return errors
    }
}
