internal import ArgumentParser
internal import ClusterAccess
internal import CommandSupport
internal import Diagnosis
internal import HostSystem
internal import Printing
internal import ResourceModel

/// `keelson apply`.
package struct ApplyCommand: ClusterCommand {
    static let configuration = CommandConfiguration(
        commandName: "apply", abstract: "Create or update objects from manifests.",
        discussion: """
            Sets the fields that the manifests specify. Fields from an earlier apply are removed \
            if the manifests no longer have them. Fields that other clients set are kept. \
            Namespaces and CRDs are applied first.

            keelson apply -f web.yaml
            keelson apply -f manifests/ -R --dry-run=server
            keelson apply -f manifests/ --prune --applyset=site -n default
            """)
    @OptionGroup var files: FileOptions
    @Flag(help: "Use server-side apply.") var serverSide = false
    @Flag(help: "With --server-side: take ownership of conflicting fields.")
    var forceConflicts = false
    @Option(help: "How to treat unknown and duplicate fields.")
    var validate: FieldValidation = .strict
    @OptionGroup var prune: PruneOptions
    @Flag(help: "Wait until the applied objects are ready.") var wait = false
    @Option(help: "Timeout, such as 30s; 0 for none.") var timeout: String?
    @OptionGroup var change: ChangeOptions
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    package init() {}

    func run(_ session: Session) throws {
        guard !files.isEmpty else { throw CommandFailure("must specify -f") }
        guard !forceConflicts || serverSide else {
            throw CommandFailure("--force-conflicts only works with --server-side")
        }
        guard !serverSide || change.dryRun != .client else {
            throw CommandFailure(
                "--dry-run=client doesn't work with --server-side (did you mean --dry-run=server"
                    + " instead?)")
        }
        let limit = try timeout.flatMap { try ShortDuration.parse($0, flag: "timeout") }
        // All files are read before anything is done.
        // A server that is only to try things does not get to know any kind by it.
        let definesKinds = prune.allowsNewKinds && change.dryRun != .server
        let read = try files.objects(session, definesKinds: definesKinds)
        let (objects, pruning) = try prune.plan(read, session)
        // The record of a set may belong into a namespace that comes with it.
        let home = objects.firstIndex { $0.isNamespace && $0.place.name == session.namespace }
        var others = objects
        var report = try ApplyReport(change, objectCount: objects.count, session)
        if let home, prune.applyset != nil { try apply(others.remove(at: home), &report, session) }
        try pruning.begin(objects, change.dryRun)
        var applied: [ObjectPlace] = []
        var newKinds = NewKinds(session)
        for object in NewKinds.inOrderOfNeed(others) {
            session.attempt {
                if change.dryRun == .none { try newKinds.wait(for: object.place.kind) }
                try apply(object, &report, session)
                applied.append(object.place)
                if object.isDefinition { newKinds.add(definition: object.place.name) }
            }
        }
        report.finish()
        if session.failureCount == 0 { try pruning.finish(objects, change) }
        guard wait, change.dryRun == .none else { return }
        let waiting = Waiting(session, timeout: limit)
        let failureCount: Int = session.failureCount
        for place in applied {
            session.attempt {
                try Readiness.wait(for: place, waiting, isSaid: change.output == nil)
            }
        }
        if session.failureCount > failureCount { session.explain(applied) }
    }

    private func apply(
        _ object: ManifestObject, _ report: inout ApplyReport, _ session: Session
    ) throws {
        let place = object.place
        let before = try Application.before(object, session)
        if change.dryRun == .client {
            let isSame = try before.map { try Application.changesNothing(object, over: $0) }
            return try report.say(Self.word(isSame: isSame), place, object.value)
        }
        let keepsUp = serverSide && change.dryRun == .none && change.fieldManager == nil
        if let before, keepsUp { try ClientSideApply.takeOver(before, place, session) }
        let application = Application(
            session: session, isServerSide: serverSide, forcesConflicts: forceConflicts,
            fieldManager: change.fieldManager, validation: validate, dryRun: change.dryRun)
        let after = try application.apply(object, over: before)
        if let before, keepsUp { try ClientSideApply.keepUp(before, object, session) }
        if serverSide { return try report.say("serverside-applied", place, after) }
        let isSame = before.map { application.isSame($0, after, by: object) }
        try report.say(Self.word(isSame: isSame), place, after)
    }

    /// - Parameter isSame: nil if there was no such object.
    private static func word(isSame: Bool?) -> String {
        isSame.map { $0 ? "unchanged" : "configured" } ?? "created"
    }
}

/// What `apply` says of its objects: of each at once, but where `-o` shows several whole, of all
/// as one List, as kubectl does.
private struct ApplyReport {
    private let change: ChangeOptions
    private let session: Session
    /// Nil if there is to be no list.
    private var listFormat: ObjectOutput?
    private var items: [JSON] = []

    init(_ change: ChangeOptions, objectCount: Int, _ session: Session) throws {
        self.change = change
        self.session = session
        guard objectCount > 1, change.output != nil else { return }
        let format = try ObjectOutput(change.output, allowsTable: false)
        if case .name = format { return }
        listFormat = format
    }

    mutating func say(_ what: String, _ place: ObjectPlace, _ object: JSON) throws {
        guard listFormat != nil else { return try change.say(what, place, object, session) }
        items.append(object.withoutManagedFields)
    }

    func finish() {
        guard let listFormat, !items.isEmpty else { return }
        session.hasShownObject = true
        if case .columns(let columns) = listFormat {
            return Standard.say(columns.plainTable(of: items).lines)
        }
        let list: JSON = [
            "apiVersion": "v1", "items": .array(items), "kind": "List", "metadata": .emptyObject,
        ]
        Standard.write(listFormat.text(of: list, nil))
    }
}
