internal import APIClient
internal import ClusterConnection
internal import Glibc
internal import HTTPClient
internal import HostSystem
internal import Messages
internal import Primitives
internal import ResourceModel
internal import VolumeProtocol

/// `keelson volume-worker`: reads or fills claims in a pod of a stock Kubernetes. The container only waits.
/// The work is an exec into it, so its pod's spec has no secret, and it ends when its driver goes.
package struct VolumeWorker: Sendable {
    /// The work removes it when its driver goes.
    static let heartbeatFile: String = "/tmp/heartbeat"
    /// The checksum of the files that a restore has decided to replace.
    private static let inspectedFile: String = "/tmp/inspected"
    private static let idleSecondsMax: Int = 120

    private let path: String
    private let restic: Restic

    /// Returns once no work has run for a while.
    package static func wait() async throws {
        try HostFiles.write([], at: heartbeatFile, mode: 0o600)
        while Int(HostClock.unixSeconds) - (HostFiles.status(heartbeatFile)?.st_mtim.tv_sec ?? 0)
            < idleSecondsMax
        {
            try await Task.sleep(for: .seconds(1))
        }
        guard HostFiles.status(heartbeatFile) == nil else { return }
        // A download that was cut off would keep the application's volume full. A reader may not remove it.
        try await Task.sleep(for: .milliseconds(500))
        try? VolumeFiles.remove(RestoreInPlace(root: "/volumes/0").staging)
    }

    package static func serve() async {
        let streams = WorkerStreams()
        await withDiscardingTaskGroup { group in
            group.addTask {
                repeat {
                    HostFiles.touch(heartbeatFile)
                    streams.write(WorkerFrame(.init()))
                } while (try? await Task.sleep(for: .seconds(5))) != nil
            }
            var worker: VolumeWorker?
            for await command in streams.commands() {
                do {
                    if command.do == "open" { worker = try await VolumeWorker(command, streams) }
                    streams.write(
                        WorkerFrame(
                            KeelsonV1.WorkerMessage(
                                result: try await worker?.perform(command) ?? .null)))
                } catch {
                    streams.write(
                        WorkerFrame(
                            KeelsonV1.WorkerMessage(
                                error: VolumeError.text(of: error),
                                cause: (error as? VolumeError)?.cause?.rawValue)))
                }
            }
        }
    }

    private init(_ command: KeelsonV1.WorkerMessage, _ streams: WorkerStreams) async throws {
        path = command.path
        restic = Restic(
            transport: try await Self.direct(command.relay) ?? streams, route: "",
            password: command.password, directory: "/tmp/restic"
        ) { streams.write(WorkerFrame(KeelsonV1.WorkerMessage(transferred: $0))) }
    }

    /// Nil where there is no recorder, or a NetworkPolicy is in the way.
    private static func direct(_ relay: KeelsonV1.Relay?) async throws -> (any APITransport)? {
        guard let relay, let url = relay[optional: \.url] else { return nil }
        var endpoint = ClusterEndpoint(server: url)
        endpoint.identity.authorities = Bytes(relay.authority.utf8)
        (endpoint.identity.serverName, endpoint.proxy) = (relay.name, "")
        return await runBlocking { [endpoint] in
            var probe = HTTPRequest("GET", url, timeout: .seconds(3))
            probe.proxy = ""
            return (try? HTTPConnection(endpoint.identity).answer(to: probe)) == nil
                ? nil : ClusterTransport(endpoint)
        }
    }

    private func perform(_ command: KeelsonV1.WorkerMessage) async throws -> JSON {
        let place = RestoreInPlace(root: path)
        switch (command.do, VolumeBackup(name: command.backup))
        {
        case ("open", let backup):
            var facts = KeelsonV1.WorkerResult(isDirect: !(restic.transport is WorkerStreams))
            // What cannot be read must not be replaced.
            facts.hasData = (try? place.hasData()) ?? true
            facts.isPartial = place.isPartial
            facts.owner = VolumeFiles.firstUnreadable(in: path).map {
                KeelsonV1.FileOwner(uid: Int($0.st_uid), gid: Int($0.st_gid))
            }
            if let age = command.ageMilliseconds {
                let since: Int64 = HostClock.now() - age * 1_000_000
                facts.hasChanged = try await runBlocking {
                    try place.changes(sinceNanoseconds: since) != 0
                }
            }
            if let backup {
                facts.room = try await place.room(for: backup).rawValue
                try await runBlocking {
                    try HostFiles.replace(
                        Self.inspectedFile, with: Bytes("\(place.changes())".utf8))
                }
            }
            return facts.json
        case ("prepare", _): try await restic.prepare(KeelsonV1.Repository(command.json))
        case ("backup", let parent):
            do {
                return try await backUp(after: parent, isLive: command.isLive).json
            } catch {
                // restic has the same exit code for a file that has vanished and one that it may not read.
                let denied: Bool = await runBlocking {
                    VolumeFiles.firstUnreadable(in: path, depth: .max, width: .max) != nil
                }
                throw denied
                    ? VolumeError(VolumeError.text(of: error), cause: .accessDenied) : error
            }
        case ("prune", _): try await restic.run(["prune"])
        case ("owner", let backup?):
            let listing: String = try await restic.run([
                "ls", "--no-lock", "--json", backup.snapshot,
            ]).output
            // The first line is the snapshot's, and the last may be cut.
            return listing.split(separator: "\n").dropFirst().compactMap {
                try? JSON(parsing: String($0))
            }
            .first { KeelsonV1.FileOwner($0).uid ?? 0 != 0 } ?? .null
        case ("fetch", let backup?):
            return try await place.staged {
                KeelsonV1.WorkerResult(
                    warning: try await restic.restore(backup, into: place.staging, on: "volume")
                ).json
            }
        // These have verbs of their own, so that the worker of an earlier release does not replace the whole volume.
        case ("fetch-path", let backup?):
            let placement = PathPlacement(command.path, in: path)
            return try await place.staged {
                if !command.replaces { try await runBlocking { try placement.requireAbsence() } }
                return KeelsonV1.WorkerResult(
                    warning: try await placement.fetch(
                        from: backup, with: restic, into: place.staging)
                ).json
            }
        case ("install-path", _):
            try await runBlocking {
                // What is left is removed at the next restore.
                defer { try? VolumeFiles.remove(place.staging) }
                if command.replaces { try Self.requireNoWrites(to: place) }
                try PathPlacement(command.path, in: path).move(
                    from: place.staging, replaces: command.replaces)
            }
        case ("clear", let backup), ("install", let backup):
            if let backup { try await restic.verify(backup) }
            try await runBlocking {
                try Self.requireNoWrites(to: place)
                try command.do == "clear"
                    ? place.clear() : place.install(RestoreJob.directory(in: place.staging))
            }
        default:
            throw VolumeError(
                "the worker's image and the keelson command are of different releases")
        }
        return .null
    }

    private static func requireNoWrites(to place: RestoreInPlace) throws {
        if let inspected = HostFiles.text(inspectedFile), try inspected != "\(place.changes())" {
            throw VolumeError("a pod has written to the volume during the restore")
        }
    }

    /// - Parameter isLive: files may vanish meanwhile, so the backup only serves as the parent of another.
    private func backUp(after parent: VolumeBackup?, isLive: Bool) async throws
        -> KeelsonV1.WorkerResult
    {
        // File times lag by up to a tick.
        let start: Int64 = HostClock.now() - 20_000_000
        // After this, a write through a mapping changes the file's time again.
        try await runBlocking { try HostFiles.syncFileSystem(of: path) }
        let snapshot: String = try await restic.backUp(
            path, parent?.snapshot, isLive: isLive,
            options: RestoreInPlace.kept.map { "--exclude=\(path)/\($0)" })
        return try await runBlocking {
            let (bytes, dataBytes): (Int64, Int64) = try VolumeFiles.sizes(path)
            let backup = VolumeBackup(
                milliseconds: 0, snapshot: snapshot, bytes: bytes, dataBytes: dataBytes)
            return KeelsonV1.WorkerResult(
                backup: backup.name,
                hasChanged: try VolumeFiles.changes(path, since: start) != 0)
        }
    }
}
