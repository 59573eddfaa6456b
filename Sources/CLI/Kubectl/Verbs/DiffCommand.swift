package import ArgumentParser
internal import ClusterAccess
internal import CommandSupport
internal import FoundationEssentials
internal import HostSystem
internal import Manifests
internal import ResourceModel
internal import SyncPlanning

/// `keelson diff`.
package struct DiffCommand: ClusterCommand {
    package static let configuration = CommandConfiguration(
        commandName: "diff",
        abstract: "Diff the live objects against manifests.",
        discussion: """
            Exits with 1 if there are differences and above 1 on an error. KUBECTL_EXTERNAL_DIFF \
            replaces diff -u -N. Secret values are masked.

            keelson diff -f web.yaml
            """)
    @OptionGroup var files: FileOptions
    @Flag(help: "Use server-side apply.") var serverSide = false
    @Flag(help: "With --server-side: take ownership of conflicting fields.")
    var forceConflicts = false
    @Option(help: "Field manager name for the dry run.")
    var fieldManager: String?
    @Flag(help: "Keep managedFields in JSON and YAML output.") var showManagedFields = false
    @OptionGroup var prune: PruneOptions
    @OptionGroup(title: "Connection") var cluster: ClusterOptions
    /// 1 would say that there are differences.
    package static let failureCode: Int32 = 2

    package init() {}

    func run(_ session: Session) throws {
        do {
            try compare(session)
        } catch let failure as CommandFailure where failure.message.isEmpty {
            throw failure
        } catch {
            session.tell(error)
            throw CommandFailure("", exitCode: Self.failureCode)
        }
    }

    private func compare(_ session: Session) throws {
        guard !files.isEmpty else { throw CommandFailure("must specify -f") }
        let folder = FileManager.default.temporaryDirectory
            .appending(path: "keelson-diff-\(UUID().uuidString)")
        // What stays behind stays in the folder for temporary files.
        defer { try? FileManager.default.removeItem(at: folder) }
        let (live, merged) = (folder.appending(path: "LIVE"), folder.appending(path: "MERGED"))
        for side in [live, merged] {
            try FileManager.default.createDirectory(
                at: side, withIntermediateDirectories: true,
                attributes: [.posixPermissions: 0o700])
        }
        let (objects, pruning) = try prune.plan(try files.objects(session), session)
        let trial = Application(
            session: session, isServerSide: serverSide, forcesConflicts: forceConflicts,
            fieldManager: fieldManager, dryRun: .server, isNoted: false)
        for object in objects {
            let before = try Application.before(object, session)
            let after = try trial.apply(object, over: before)
            let name = Self.fileName(object.place)
            let (old, new) = ObjectComparison.masked(before, after)
            if let old { try write(old, to: live.appending(path: name)) }
            try write(new, to: merged.appending(path: name))
        }
        for (place, _) in try pruning.plan(beside: objects).deleted {
            guard let gone = try session.find(place) else { continue }
            let shown = ObjectComparison.masked(gone, gone).after
            try write(shown, to: live.appending(path: Self.fileName(place)))
        }
        let status = try run(on: [live.path, merged.path])
        guard status <= 1 else { throw CommandFailure("the diff program failed") }
        if status == 1 { throw CommandFailure.told }
    }

    private static func fileName(_ place: ObjectPlace) -> String {
        let kind = place.kind
        return [kind.group, kind.version, kind.kind, place.namespace, place.name]
            .filter { !$0.isEmpty }.joined(separator: ".")
    }

    private func write(_ object: JSON, to file: URL) throws {
        var shown = showManagedFields ? object : object.withoutManagedFields
        // Each dry run has a moment of its own.
        if let entries = shown["metadata"]["managedFields"].arrayValue {
            shown["metadata"]["managedFields"] = .array(
                entries.map { entry in
                    var entry = entry
                    entry["time"] = nil
                    return entry
                })
        }
        try Data(Manifest.text(of: shown).utf8).write(to: file)
    }

    private func run(on folders: [String]) throws -> Int32 {
        let usual = "diff -u -N" + (Standard.isColoured ? " --color=always" : "")
        let words = (Standard.variable("KUBECTL_EXTERNAL_DIFF") ?? usual)
            .split(separator: " ").map(String.init)
        guard !words.isEmpty else { throw CommandFailure("KUBECTL_EXTERNAL_DIFF names no program") }
        do {
            var spawn = Spawn(path: Spawn.find(words[0]) ?? "", arguments: words + folders)
            spawn.keepsSession = true
            return Spawn.wait(for: try spawn.start())
        } catch {
            throw CommandFailure("failed to run \"\(words[0])\": \(HostCalls.words(error.code))")
        }
    }
}
