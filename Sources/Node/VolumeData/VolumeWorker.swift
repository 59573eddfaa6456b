internal import APIClient
internal import ClusterConnection
internal import Glibc
internal import HTTPClient
internal import HostSystem
internal import Primitives
internal import ResourceModel
internal import VolumeProtocol

/// `keelson volume-worker`: reads or fills claims in a pod of a stock Kubernetes. The container only waits.
/// The work is an exec into it, so its pod's spec has no secret, and it ends when its driver goes.
package struct VolumeWorker: Sendable {
    private static let heartbeatFile: String = "/tmp/heartbeat"
    private static let idleSecondsMax: Int = 120

    private let path: String
    private let restic: Restic

    /// Returns once no work has run for a while.
    package static func wait() async throws {
        try HostFiles.write([], at: heartbeatFile, mode: 0o600)
        while Int(HostClock.unixSeconds) - (HostFiles.status(heartbeatFile)?.st_mtim.tv_sec ?? 0)
            < idleSecondsMax
        {
            try await Task.sleep(for: .seconds(5))
        }
    }

    package static func serve() async {
        let streams = WorkerStreams()
        await withDiscardingTaskGroup { group in
            group.addTask {
                repeat {
                    HostFiles.touch(heartbeatFile)
                    streams.write(WorkerFrame(.emptyObject))
                } while (try? await Task.sleep(for: .seconds(5))) != nil
            }
            var worker: VolumeWorker?
            for await command in streams.commands() {
                do {
                    if command["do"] == "open" { worker = try await VolumeWorker(command, streams) }
                    streams.write(
                        WorkerFrame(["result": try await worker?.perform(command) ?? .null]))
                } catch {
                    streams.write(WorkerFrame(["error": .string(VolumeError.text(of: error))]))
                }
            }
        }
    }

    private init(_ command: JSON, _ streams: WorkerStreams) async throws {
        path = command["path"].stringValue ?? ""
        restic = Restic(
            transport: try await Self.direct(command["relay"]) ?? streams, route: "",
            password: command["password"].stringValue ?? "", directory: "/tmp/restic"
        ) { streams.write(WorkerFrame(["transferred": .integer($0)])) }
    }

    /// Nil where there is no recorder, or a NetworkPolicy is in the way.
    private static func direct(_ relay: JSON?) async throws -> (any APITransport)? {
        guard let url = relay["url"].stringValue else { return nil }
        var endpoint = ClusterEndpoint(server: url)
        endpoint.identity.authorities = Bytes((relay["authority"].stringValue ?? "").utf8)
        (endpoint.identity.serverName, endpoint.proxy) = (relay["name"].stringValue, "")
        return await runBlocking { [endpoint] in
            var probe = HTTPRequest("GET", url, timeout: .seconds(3))
            probe.proxy = ""
            return (try? HTTPConnection(endpoint.identity).answer(to: probe)) == nil
                ? nil : ClusterTransport(endpoint)
        }
    }

    private func perform(_ command: JSON) async throws -> JSON {
        let place = RestoreInPlace(root: path)
        switch (command["do"].stringValue, VolumeBackup(name: command["backup"].stringValue ?? ""))
        {
        case ("open", _):
            var facts: JSON = ["isDirect": .bool(!(restic.transport is WorkerStreams))]
            // What cannot be read must not be replaced.
            facts["hasData"] = .bool((try? place.hasData()) ?? true)
            facts["isPartial"] = .bool(place.isPartial)
            facts["owner"] = VolumeFiles.firstUnreadable(in: path).map {
                ["uid": .integer(Int64($0.st_uid)), "gid": .integer(Int64($0.st_gid))]
            }
            return facts
        case ("prepare", _): try await restic.prepare(command)
        case ("backup", let parent):
            return try await backUp(after: parent, isLive: command["isLive"] == true)
        case ("prune", _): try await restic.run(["prune"])
        case ("owner", let backup?):
            let listing: String = try await restic.run([
                "ls", "--no-lock", "--json", backup.snapshot,
            ]).output
            // The first line is the snapshot's, and the last may be cut.
            return listing.split(separator: "\n").dropFirst().compactMap {
                try? JSON(parsing: String($0))
            }
            .first { $0["uid"].integerValue ?? 0 != 0 } ?? .null
        case ("fetch", let backup?):
            try await runBlocking { try VolumeFiles.remove(place.staging) }
            do {
                try await restic.restore(backup, into: place.staging, on: "volume")
            } catch {
                // What is left is removed at the next attempt.
                try? await runBlocking { try VolumeFiles.remove(place.staging) }
                throw error
            }
        case ("install", _):
            try await runBlocking { try place.install(try RestoreJob.directory(in: place.staging)) }
        default: throw VolumeError("the image is of another release than the command")
        }
        return .null
    }

    /// - Parameter isLive: files may vanish meanwhile, so the backup only serves as the parent of another.
    private func backUp(after parent: VolumeBackup?, isLive: Bool) async throws -> JSON {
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
            return [
                "backup": .string(backup.name),
                "hasChanged": .bool(try VolumeFiles.hasChanged(path, sinceNanoseconds: start)),
            ]
        }
    }
}
