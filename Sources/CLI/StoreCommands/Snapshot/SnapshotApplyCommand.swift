internal import ArgumentParser
internal import BackupArchive
internal import BackupCatalog
internal import BackupPlan
internal import BackupRestore
internal import EtcdClient
internal import ModelKinds
internal import Primitives
internal import ResourceModel
internal import StoreModel

struct SnapshotApplyCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "apply",
        abstract: "Restore objects from a backup into a running store.",
        discussion: """
            KIND/NAME names an object, as in configmaps/a or deployments.apps/web. Without names, \
            all objects of --namespace are restored, or all with --all; objects that Keelson's controllers \
            recreate from their owners, Events and Leases are then skipped unless --include-owned \
            is given. Claims, volumes and missing cluster-scoped dependencies are always \
            restored. Nothing is deleted, and an object \
            that changes during the run is left alone. Exits with 1 if that happens, or if a claim \
            does not get its data.

            keelson snapshot apply before.snapshot -n shop --dry-run
            """, shouldDisplay: false)
    @Argument(help: "A snapshot, a backup directory or s3://BUCKET/PREFIX.") var file: String
    @Argument(help: "Objects, as KIND/NAME.") var objects: [String] = []
    @Option(name: .shortAndLong, help: "Only objects of this namespace.") var namespace: String?
    @Option(help: "Restore copies of the objects of --namespace into this one.")
    var toNamespace: String?
    @Flag(help: "All objects of the backup.") var all = false
    @Flag(help: "Also objects that have an owner, Events and Leases.") var includeOwned = false
    @Flag(help: "Replace the data of existing volumes with their backups.")
    var overwriteVolumes = false
    @Flag(help: "Overwrite a volume even if its present data cannot be backed up.")
    var allowDataLoss: Bool = false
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
        guard overwriteVolumes || !allowDataLoss else {
            throw CommandFailure.badArguments("--allow-data-loss needs --overwrite-volumes")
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

    private func show(_ record: RestoreRecord) {
        for line in record.lines(isDryRun: dryRun) { print(line) }
        if let error = record.error { complain(error: "\(record.name) \(error)") }
    }

    private func summarize(_ records: [RestoreRecord]) {
        print(records.summary(isDryRun: dryRun))
        for warning in records.compactMap(\.warning) { complain("Warning: \(warning)") }
    }

    private func apply() async throws {
        var named = try selection()
        let settings = try connection.settings(processEnvironment)
        let (opener, target) = (BackupOpener(keys: try key.keys()), try moment.target())
        let local = try opener.snapshot(file, at: target, cluster: moment.cluster)
        var saved: any SavedObjects = try opener.image(of: local)
        let stock = StockObjects(saved)
        if let stock {
            guard toNamespace == nil else {
                throw CommandFailure.badArguments(
                    "a copy in a stock Kubernetes needs its API: use keelson restore --from with --to-namespace")
            }
            // What is encrypted at rest goes back as it is.
            for problem in stock.problems() where !problem.contains(": encrypted ") {
                complain("Warning: not decoded: \(problem)")
            }
            saved = stock
        }
        named.moment = ArchiveTime.text(local.moment(asked: target))
        named.objects = try named.objects.map {
            (try builtInResource($0.kind) ?? saved.customKind($0.kind), $0.name)
        }
        if let namespace, let toNamespace, toNamespace != namespace {
            saved = try saved.copying(namespace, to: toNamespace, &named)
        }
        let (image, selection) = (saved, named)
        try selection.checkNames(in: image, called: file)
        let isStock = stock != nil
        try await withClient(settings) { client in
            let stockStore = try await StockStore(client)
            guard isStock == (stockStore != nil) else {
                throw CommandFailure(
                    message: (isStock
                        ? "\(file) is a backup of a stock Kubernetes, and the store is not one's"
                        : "the store is that of a stock Kubernetes, and \(file) is not a backup of its etcd")
                        + ": keelson restore --from writes the objects through the API")
            }
            var spec = RestoreSpec(.objects(image))
            (spec.selection, spec.overwritesVolumes, spec.keys) = (selection, overwriteVolumes, opener.keys)
            (spec.options.isDryRun, spec.options.allowsDataLoss) = (dryRun, allowDataLoss)
            // A restore from the cluster's history has no Events and Leases.
            try await restore(spec, on: .store(stockStore ?? client, hasHistory: !isStock && !includeOwned))
        }
    }

    private func restore(_ spec: RestoreSpec, on target: RestoreExecutor.Target) async throws {
        var (hasFailed, shown): (Bool, String) = (false, "")
        func label(_ claim: ObjectName) -> String { "volume \(claim.namespace ?? "")/\(claim.name): " }
        let console = RestoreConsole { preview in
            guard !preview.records.isEmpty else {
                throw CommandFailure(
                    message: "\(file) has no objects" + (namespace.map { " in namespace \($0)" } ?? ""))
            }
            guard dryRun || !preview.changesAnything else { return }
            preview.records.forEach(show)
            summarize(preview.records)
        } show: { event in
            switch event {
            case .savedPoint(let path):
                let flags: KeyValuePairs<String, String?> = ["--encryption-key-file": key.encryptionKeyFile]
                complain("To undo this, run: " + RestorePoint.undoCommand(path, flags: flags))
            case .wrote(let record): show(record)
            case .wroteAll(let records): summarize(records)
            case .waiting(let text): if exchange(&shown, with: text) != text { print(text) }
            case .volumeRestored(let claim, let message): print(label(claim) + message)
            case .volumeDeferred(let claim):
                print(label(claim) + "will be restored before its pod starts; see keelson volume list")
            case .volumeFailed(let claim, let reason):
                hasFailed = true
                complain(error: label(claim) + reason)
            case .error(let text):
                hasFailed = true
                complain(error: text)
            case .note(let text), .warning(let text): complain("Warning: " + text)
            case .saving, .saved, .workloadReady, .unready: break
            }
        }
        let result = try await RestoreExecutor.run(spec, on: target, console)
        guard !dryRun else { return }
        for line in result.findings.flatMap(\.lines) { complain(line) }
        if (result.written ?? result.plan).contains(where: { $0.error != nil || $0.warning != nil })
            || hasFailed || result.findings.contains(where: \.isFailure)
        {
            throw CommandFailure(message: "")
        }
    }
}
