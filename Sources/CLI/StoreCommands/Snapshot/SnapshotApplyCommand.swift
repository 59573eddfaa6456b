internal import ArgumentParser
internal import BackupArchive
internal import Backups
internal import EtcdClient
internal import ModelKinds
internal import Primitives
internal import ResourceModel
internal import StoreModel
internal import VolumeBackups

struct SnapshotApplyCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "apply",
        abstract: "Restore objects from a backup into a running store.",
        discussion: """
            KIND/NAME names an object, as in configmaps/a or deployments.apps/web. Without names, \
            all objects of --namespace are restored, or all with --all; objects that Keelson's controllers \
            recreate from their owners, Events and Leases are then skipped unless --include-owned \
            is given. Claims and volumes are always restored. Nothing is deleted, and an object \
            that changes during the run is left alone. Exits with 1 if that happens, or if a claim \
            does not get its data.

            keelson snapshot apply before.snapshot -n shop --dry-run
            """)
    @Argument(help: "A snapshot, a backup directory or s3://BUCKET/PREFIX.") var file: String
    @Argument(help: "Objects, as KIND/NAME.") var objects: [String] = []
    @Option(name: .shortAndLong, help: "Only objects of this namespace.") var namespace: String?
    @Option(help: "Restore copies of the objects of --namespace into this one.")
    var toNamespace: String?
    @Flag(help: "All objects of the backup.") var all = false
    @Flag(help: "Also objects that have an owner, Events and Leases.") var includeOwned = false
    @Flag(help: "Replace the data of volumes that exist with their backups.")
    var overwriteVolumes = false
    @Flag(help: "Print the changes without making them.") var dryRun = false
    @OptionGroup var moment: MomentOptions
    @OptionGroup var key: KeyOptions
    @OptionGroup var connection: ConnectionOptions

    func run() throws {
        let command = self
        try runOnBackups { try await command.apply() }
    }

    private func selection() throws -> RestoreSelection {
        guard all || namespace != nil || !objects.isEmpty else {
            throw CommandFailure.badArguments("name objects, or give --namespace or --all")
        }
        guard !all || (namespace == nil && objects.isEmpty) else {
            throw CommandFailure.badArguments("--all cannot be combined with names or --namespace")
        }
        if let toNamespace {
            guard namespace != nil else {
                throw CommandFailure.badArguments("--to-namespace needs --namespace")
            }
            guard toNamespace.wholeMatch(of: #/[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?/#) != nil else {
                throw CommandFailure.badArguments(
                    "invalid --to-namespace \"\(toNamespace)\": expected a DNS label")
            }
        }
        var selection = RestoreSelection()
        selection.addedKinds = ModelAPI.kinds
        selection.namespace = namespace
        selection.includesOwned = includeOwned
        selection.objects = try objects.map { text in
            let parts = text.split(separator: "/", omittingEmptySubsequences: false)
            guard parts.count == 2, !parts.contains("") else {
                throw CommandFailure.badArguments("\"\(text)\" is not KIND/NAME")
            }
            return (parts[0].lowercased(), String(parts[1]))
        }
        return selection
    }

    private func apply() async throws {
        var named = try selection()
        let settings = try connection.settings(processEnvironment)
        let (opener, target) = (BackupOpener(keys: try key.keys()), try moment.target())
        let local = try opener.snapshot(file, at: target, cluster: moment.cluster)
        var saved = try opener.image(of: local)
        named.moment = ArchiveTime.text(local.moment(asked: target))
        named.objects = try named.objects.map {
            (try builtInResource($0.kind) ?? saved.customKind($0.kind), $0.name)
        }
        if let namespace, let toNamespace, toNamespace != namespace {
            saved = try saved.moving(namespace, to: toNamespace, onFault: endOnFault())
            (named.namespace, named.isCopy) = (toNamespace, true)
        }
        let (image, selection) = (saved, named)
        try await withClient(settings) { client in
            let plan = RestorePlan(image, selection, client: client)
            if !selection.objects.isEmpty { try await checkNames(plan, selection) }
            var counts = ApplyCounts()
            var raced: Set<String> = []
            var volumes = VolumeRestores(
                store: client, moment: selection.moment, overwrites: overwriteVolumes,
                isDryRun: dryRun)
            try await plan.forEachStep { step in
                var step = step
                let volume = try await volumes.prepare(&step, origin: plan.origin(of: step))
                show(step)
                if let volume { print("    " + volume) }
                let isDone = dryRun ? true : try await plan.perform(step)
                if !isDone, Self.isNamespaceDefault(step.name) {
                    raced.insert(step.name.description)
                    return
                }
                counts.add(step, isDone)
                if !isDone {
                    complain(error: "\(step.name) changed during the restore and was left as it is")
                }
            }
            if !raced.isEmpty {
                let again: RestorePlan = RestorePlan(image, selection, client: client)
                try await again.forEachStep { step in
                    guard raced.remove(step.name.description) != nil else { return }
                    let isDone: Bool = try await again.perform(step)
                    counts.add(step, isDone)
                    if !isDone {
                        complain(error: "\(step.name) changed during the restore and was left as it is")
                    }
                }
            }
            guard counts.all > 0 else {
                throw CommandFailure(
                    message: "\(file) has no objects" + (namespace.map { " in namespace \($0)" } ?? ""))
            }
            print(counts.line(dryRun))
            for warning in counts.warnings { complain("Warning: \(warning)") }
            let failures = try await volumes.wait { print($0) }
            for failure in failures { complain(error: "\(failure)") }
            if counts.missed > 0 || !failures.isEmpty || (!dryRun && !counts.warnings.isEmpty) {
                throw CommandFailure(message: "")
            }
        }
    }

    /// A controller creates these as soon as their namespace is back, and may be faster.
    private static func isNamespaceDefault(_ name: ObjectName) -> Bool {
        (name.kind == "configmaps" && name.name == "kube-root-ca.crt")
            || (name.kind == "serviceaccounts" && name.name == "default")
    }

    /// What is skipped is only counted, and a tie belongs to a step that has been shown.
    private func show(_ step: RestoreStep) {
        let would = dryRun ? "would " : ""
        switch step.action {
        case .skip, .tie: break
        case .none: print(step.line)
        case .create: print(would + step.line)
        case .change(let fields):
            print(would + step.line)
            for field in fields { print("    \(field)") }
            if fields.isEmpty { print("    (the value is not JSON)") }
        }
    }

    /// Every name must mean one object of the backup before anything is written.
    private func checkNames(_ plan: RestorePlan, _ selection: RestoreSelection) async throws {
        var names: [ObjectName] = []
        plan.forEachName { names.append($0) }
        for (kind, name) in selection.objects {
            let meant = names.filter { $0.isOfKind(kind) && $0.name == name }
            guard !meant.isEmpty else {
                throw CommandFailure(
                    message: "\(file) has no \(kind)/\(name)"
                        + (namespace.map { " in namespace \($0)" } ?? ""))
            }
            guard meant.count == 1 else {
                let choice = Set(meant.map(\.kind)).count > 1 ? "its group" : "--namespace"
                throw CommandFailure(
                    message: "\(kind)/\(name) may be "
                        + meant.map(\.description).joined(separator: " or ")
                        + ": choose one with \(choice)")
            }
        }
    }
}

/// What became of the steps of a plan.
private struct ApplyCounts {
    private var created = 0
    private var changed = 0
    private var same = 0
    private var skippedByKind: [String: Int] = [:]
    private(set) var missed = 0
    /// Of claims that have not the data of then, which is not to be overlooked among many lines.
    private(set) var warnings: [String] = []

    private var skipped: Int { skippedByKind.values.reduce(0, +) }
    var all: Int { created + changed + same + skipped + missed }

    mutating func add(_ step: RestoreStep, _ isDone: Bool) {
        guard isDone else {
            missed += 1
            return
        }
        if step.name.kind == "persistentvolumeclaims", let note = step.note {
            warnings.append("\(step.name): \(note)")
        }
        switch step.action {
        case .tie: break
        case .create: created += 1
        case .change: changed += 1
        case .none: same += 1
        case .skip: skippedByKind[step.name.kind, default: 0] += 1
        }
    }

    func line(_ dryRun: Bool) -> String {
        let kinds = skippedByKind.sorted { $0.key < $1.key }.map { "\($0.key) \($0.value)" }
        return "\(dryRun ? "to create" : "created") \(created), "
            + "\(dryRun ? "to change" : "changed") \(changed), same \(same), skipped \(skipped)"
            + (kinds.isEmpty ? "" : " (\(kinds.joined(separator: ", ")))")
    }
}
