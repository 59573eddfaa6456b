internal import ArgumentParser
internal import Backups
internal import EtcdClient
internal import Kinds
internal import Primitives
internal import ResourceModel
internal import StoreModel

struct SnapshotApplyCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "apply",
        abstract: "Put objects of a backup back into a running store.",
        discussion: """
            KIND/NAME names an object, as in configmaps/a or deployments.apps/web; without any, \
            all objects of --namespace are meant, or all with --all. Objects that others make \
            again from their owners, events and leases are only counted then, unless \
            --include-owned is given; claims and volumes always go back. Nothing is removed. Each \
            object is written only if it is still as the plan saw it. --dry-run prints the plan \
            alone.
            """)
    @Argument(help: "The backup.") var file: String
    @Argument(help: "Objects, as KIND/NAME.") var objects: [String] = []
    @Option(name: .shortAndLong, help: "Only objects of this namespace.") var namespace: String?
    @Flag(help: "All objects of the backup.") var all = false
    @Flag(help: "Objects that have an owner, events and leases too.") var includeOwned = false
    @Flag(help: "Only say what would be done.") var dryRun = false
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
            throw CommandFailure.badArguments("--all means everything: give no names with it")
        }
        var selection = RestoreSelection()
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

    /// A kind in the plural, however kubectl lets it be named; an unknown one as it is.
    private static func resource(_ text: String, in image: BackupImage) throws -> String {
        let name = String(text.prefix { $0 != "." })
        let group = text.dropFirst(name.count)
        let known = BuiltInKinds.all.first {
            ($0.resource == name || $0.singular == name || $0.shortNames.contains(name))
                && (group.isEmpty || group == "." + $0.group)
        }
        return try known.map { $0.resource + group } ?? image.customKind(text)
    }

    private func apply() async throws {
        var named = try selection()
        let settings = try connection.settings(processEnvironment)
        let image = try BackupImage.open(file)
        named.objects = try named.objects.map { (try Self.resource($0.kind, in: image), $0.name) }
        let selection = named
        try await withClient(settings) { client in
            let plan = RestorePlan(image, selection, client: client)
            if !selection.objects.isEmpty { try await checkNames(plan, selection) }
            var counts = ApplyCounts()
            var raced: Set<String> = []
            try await plan.forEachStep { step in
                show(step)
                let isDone = dryRun ? true : try await plan.perform(step)
                if !isDone, Self.isNamespaceDefault(step.name) {
                    raced.insert(step.name.description)
                    return
                }
                counts.add(step, isDone)
                if !isDone {
                    complain("Error: \(step.name) was changed meanwhile and is left as it is")
                }
            }
            if !raced.isEmpty {
                let again: RestorePlan = RestorePlan(image, selection, client: client)
                try await again.forEachStep { step in
                    guard raced.remove(step.name.description) != nil else { return }
                    let isDone: Bool = try await again.perform(step)
                    counts.add(step, isDone)
                    if !isDone {
                        complain("Error: \(step.name) was changed meanwhile and is left as it is")
                    }
                }
            }
            guard counts.all > 0 else {
                throw CommandFailure(message: "\(file) has no such object")
            }
            print(counts.line(dryRun))
            for warning in counts.warnings { complain("Warning: \(warning)") }
            if counts.missed > 0 { throw CommandFailure(message: "") }
        }
    }

    /// What is skipped is only counted, and a tie belongs to a step that has been shown.
    /// A controller creates these as soon as their namespace is back, and may be faster.
    private static func isNamespaceDefault(_ name: ObjectName) -> Bool {
        (name.kind == "configmaps" && name.name == "kube-root-ca.crt")
            || (name.kind == "serviceaccounts" && name.name == "default")
    }

    private func show(_ step: RestoreStep) {
        let would = dryRun ? "would " : ""
        switch step.action {
        case .skip, .tie: break
        case .none: print(step.line)
        case .create: print(would + step.line)
        case .change(let fields):
            print(would + step.line)
            for field in fields { print("    \(field)") }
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
                        + (selection.namespace.map { " in namespace \($0)" } ?? ""))
            }
            guard meant.count == 1 else {
                let choice = Set(meant.map(\.kind)).count > 1 ? "its group" : "--namespace"
                throw CommandFailure(
                    message: "\(kind)/\(name) may be "
                        + meant.map(\.description).joined(separator: " or ")
                        + ": say which with \(choice)")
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
