internal import HostSystem
internal import Primitives
internal import ResourceModel
internal import Runtimes
internal import VolumeData

/// restic for volumes of a few text files. It asks its repository in restic's order, and takes its time for each file.
private struct SimulatedRestic {
    private struct Failure: Error {}

    let repository: VolumeTools.Repository
    let fault: BackupFault?

    func run(_ arguments: [String], in directory: String) async throws {
        func value(of flag: String) -> String? { arguments.drop { $0 != flag }.dropFirst().first }
        switch arguments[0] {
        case "backup":
            try await backUp(arguments.last ?? "", in: directory, parent: value(of: "--parent"))
        case "restore":
            let (name, files): (String, JSON) = try await read(arguments.last ?? "")
            let target: String = "\(value(of: "--target") ?? "")/\(name)"
            try HostFiles.makeFolder(target)
            for file in files.objectValue?.members ?? []
            where value(of: "--include") ?? "/*/" + file.name == "/*/" + file.name {
                await pass(.milliseconds(700))
                try HostFiles.write(
                    Bytes((file.value.stringValue ?? "").utf8), at: "\(target)/\(file.name)",
                    mode: 0o600)
            }
        // Packs are neither shared nor rewritten here.
        case "prune", "rebuild-index": break
        default: throw Failure()
        }
    }

    private func backUp(_ name: String, in directory: String, parent: String?) async throws {
        _ = try await send("GET", ["index"])
        var files: JSON = .emptyObject
        for file in HostFiles.names(in: "\(directory)/\(name)").sorted() {
            files[file] = HostFiles.text("\(directory)/\(name)/\(file)").map(JSON.string)
            await pass(.milliseconds(600))
        }
        if fault == .reusesLastBackup, let parent { files = try await read(parent).files }
        let pack: String = try await store(files, in: "data")
        _ = try await store(["pack": .string(pack)], in: "index")
        _ = try await store(
            ["name": .string(name), "pack": .string(pack), "time": .integer(Scheduler.shared.now)],
            in: "snapshots")
    }

    private func read(_ id: String) async throws -> (name: String, files: JSON) {
        let snapshot = try await JSON(parsing: send("GET", ["snapshots", id]))
        return (
            snapshot.string("name"),
            try await JSON(parsing: send("GET", ["data", snapshot.string("pack")]))
        )
    }

    private func store(_ content: JSON, in kind: String) async throws -> String {
        var digest = Digest()
        digest.update(content.encoded)
        let id: String = digest.text
        _ = try await send("POST", [kind, id], content.encoded)
        return id
    }

    private func send(_ method: String, _ path: [String], _ body: Bytes = []) async throws -> Bytes
    {
        let response: (status: Int, body: Bytes) = await repository(method, path, body)
        guard response.status == 200 else { throw Failure() }
        return response.body
    }
}

extension FakeRuntime: VolumeTools {
    func runRestic(_ arguments: [String], in directory: String, _ repository: Repository) async
        -> Int32
    {
        await withoutActuallyEscaping(repository) { repository in
            let restic = SimulatedRestic(repository: repository, fault: backupFault)
            return (try? await restic.run(arguments, in: directory)) == nil ? 1 : 0
        }
    }

    /// They thaw when the process that has frozen them dies, as the real freezer's watchdog sees to.
    func freeze(_ containers: [ContainerRecord]) -> @Sendable () -> Void {
        guard backupFault != .ignoresFreeze else { return {} }
        let (ids, process): ([String], SimulatedProcess) = (
            containers.map(\.id), Scheduler.shared.current
        )
        for id in ids { freezers[id] = process }
        return { for id in ids { self.freezers[id] = nil } }
    }

    func isFrozen(_ container: String) -> Bool {
        freezers[container].map { $0.state != .dead } == true
    }
}
