internal import APIClient
internal import HostSystem
internal import Logging
internal import Messages
internal import PodModel
internal import ResourceModel
internal import Runtimes
internal import VolumeProtocol

/// Removes kept directories when their time is over or their disk is short, and tells the server of
/// the others, so that a restore finds them.
actor RetainedVolumeGC {
    private static let settingsChecks: Int = 15

    private let kept: RetainedVolumes
    private let node: String
    private let directory: String
    private let client: ObjectClient
    private let log: Logger
    /// Nil while the server may have another list.
    private var published: JSON? = .emptyObject
    /// The Node's annotation; empty while that is unknown.
    private var annotated: String? = ""
    /// Directories without a PersistentVolume, as a restore of the cluster leaves them.
    private var orphans: [String] = []
    /// In a row, without those of an outage.
    private var failures: (count: Int, reason: String) = (0, "")

    /// For `keelson status`.
    var problem: String? {
        failures.count < Self.settingsChecks
            ? nil
            : "kept volumes cannot be reported, so a restore may miss them: \(failures.reason)"
    }

    init(kept: RetainedVolumes, node: String, directory: String, client: ObjectClient, log: Logger)
    {
        (self.kept, self.node, self.directory) = (kept, node, directory)
        (self.client, self.log) = (client, log)
    }

    /// Runs until the task is cancelled.
    /// - Parameter volumes: the names of this node's volumes.
    func run(_ eviction: Eviction, volumes: @Sendable () async -> Set<String>) async {
        // The server may still list what was removed just before a restart.
        if HostFiles.isFolder(directory + "/volumes") { published = nil }
        var checks: Int = 0
        var hasVolumes: Bool = false
        while await Ticks.next(every: .seconds(2)) {
            checks += 1
            let own: Set<String> = await volumes()
            // After a recovery on a blank disk, the server lists what the lost one kept.
            if !own.isEmpty, !exchange(&hasVolumes, with: true) { published = nil }
            orphans = Set(HostFiles.names(in: directory + "/volumes")).subtracting(own)
                .filter(NameRule.dns1123Subdomain.allows).sorted()
            // Volumes may have a disk of their own, which eviction does not watch.
            while let space = VolumeFiles.space(at: directory + "/volumes"),
                space.available < eviction.threshold(of: .disk, capacity: space.capacity),
                await kept.removeOldest()
            {
                log.warning("removed the directory of a deleted claim to free disk space")
            }
            do {
                if checks % Self.settingsChecks == 0 {
                    try await removeCaches(except: volumes())
                    if await !kept.isEmpty || !orphans.isEmpty {
                        // A restore of the cluster may have taken the list.
                        published = nil
                        try await expire()
                    } else if checks % (10 * Self.settingsChecks) == 0,
                        HostFiles.isFolder(directory + "/volumes")
                    {
                        // Or it may have brought an old one back.
                        published = nil
                    }
                }
                try await publish()
                failures.count = 0
            } catch {
                let failure: APIFailure? = error as? APIFailure
                if ![401, 503, 504].contains(failure?.code) {
                    failures = (failures.count + 1, failure?.message ?? "\(error)")
                }
                log.debug("failed to expire kept volumes", metadata: ["reason": "\(error)"])
            }
        }
    }

    func publish() async throws {
        var summary: JSON = try await kept.summary()
        if !orphans.isEmpty {
            summary[VolumeKeys.orphans] = .array(orphans.prefix(500).map(JSON.string))
        }
        guard summary != published else { return }
        var annotation: String?
        do throws(APIFailure) {
            _ = try await client.call(
                APIRequest(
                    "PUT", VolumeKeys.route + "/kept/" + node, contentType: "application/json",
                    body: summary.encoded))
        } catch {
            guard error.code == 404 else { throw error }
            // A server of release a6afa5f reads the Node.
            annotation = summary.encodedText
        }
        if annotation != nil || annotated != nil {
            _ = try await client.call(
                APIRequest(
                    "PATCH", "/api/v1/nodes/" + node, contentType: "application/merge-patch+json",
                    body: VolumeKeys.patch([VolumeKeys.kept: annotation]).encoded))
        }
        (published, annotated) = (summary, annotation)
    }

    func expire() async throws {
        let settings: JSON = try await client.call(
            APIRequest("GET", VolumeKeys.route + "/settings"))
        guard let seconds = KeelsonV1.VolumeSettings(settings).keepDeletedSeconds else { return }
        try await kept.protect(stranded: KeelsonV1.VolumeSettings(settings).stranded)
        try await kept.expire(through: HostClock.now() / 1_000_000_000 - seconds)
    }

    /// Removes restic's cache of each volume that is gone. A running restic fails without its cache,
    /// and a CSI or NFS volume has no directory on the node that would show that it exists.
    func removeCaches(except volumes: Set<String>) async throws {
        for name in HostFiles.names(in: directory + "/restic") where !volumes.contains(name) {
            let path: String = "\(directory)/restic/\(name)"
            if HostFiles.isFolder(path), !HostFiles.isFolder("\(directory)/volumes/\(name)") {
                try await VolumeFolders().remove(path)
            }
        }
    }
}
