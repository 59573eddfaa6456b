internal import ArgumentParser
internal import ClusterAccess
internal import Diagnosis
internal import HostSystem
internal import ResourceModel

/// `keelson plan`.
struct PlanCommand: ClusterCommand {
    static let configuration = CommandConfiguration(
        commandName: "plan",
        abstract: "Preview what `apply` would create, change and restart.",
        discussion: "keelson plan -f manifests/")
    @OptionGroup var files: FileOptions
    @OptionGroup var prune: PruneOptions
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    func run(_ session: Session) throws {
        guard !files.isEmpty else { throw CommandFailure("must specify -f") }
        let (objects, pruning) = try prune.plan(
            try files.objects(session, definesKinds: prune.allowsNewKinds), session)
        var counts = [0, 0, 0]
        let comparison = FileComparison(objects, session)
        var servers = ModelServerChanges()
        for object in objects {
            session.attempt {
                let before = try Application.before(object, session)
                let after = try comparison.tried(object, over: before)
                if let after, after != before { servers.note(after, at: object.place) }
                switch FileComparison.outcome(from: before, to: after) {
                case .created:
                    counts[0] += 1
                    Standard.say(Colour.green("+ \(object.place.printed)"))
                case .unchanged:
                    counts[2] += 1
                    Standard.say("= \(object.place.printed)")
                case .changed(let changes, let replacement):
                    counts[1] += 1
                    let note = replacement.map { "   " + $0 } ?? ""
                    Standard.say(Colour.yellow("~ \(object.place.printed)\(note)"))
                    Standard.say(changes.map { "    " + FileComparison.text($0) })
                }
            }
        }
        let pruned: PrunePlan = try pruning.plan(beside: objects)
        Standard.say(pruned.kept.map { Colour.yellow("! \($0.place.printed)   is not pruned: \($0.reason)") })
        var deleted = Set(pruned.deleted.map(\.place.identity))
        for (place, _) in pruned.deleted {
            Standard.say(Colour.red("- \(place.printed)"))
            servers.note(nil, at: place)
            let contents = try PrunePlan.contents(of: place, session)
            for inner in contents.places {
                let namespace: String = inner.namespace.isEmpty ? "" : " in " + inner.namespace
                Standard.say(Colour.red("    - \(inner.printed)\(namespace)"))
                deleted.insert(inner.identity)
            }
            Standard.say(contents.unreadable.map { Colour.red("    - any \($0.printedResource), which you cannot list") })
        }
        session.attempt { Standard.say(try servers.lines(session).map { Colour.yellow($0) }) }
        Standard.say(
            "\(counts[0]) to create, \(counts[1]) to change, \(counts[2]) unchanged"
                + (prune.prune ? ", \(deleted.count) to prune" : ""))
    }
}

/// `keelson drift`.
struct DriftCommand: ClusterCommand {
    static let configuration = CommandConfiguration(
        commandName: "drift",
        abstract: "Show where the cluster differs from manifests.",
        discussion: "Exits with 1 if it differs.\n\nkeelson drift -f manifests/")
    @OptionGroup var files: FileOptions
    @OptionGroup var prune: PruneOptions
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    func run(_ session: Session) throws {
        guard !files.isEmpty else { throw CommandFailure("must specify -f") }
        var driftCount = 0
        var unchanged: [ObjectPlace] = []
        let (objects, pruning) = try prune.plan(
            try files.objects(session, definesKinds: prune.allowsNewKinds), session)
        let comparison = FileComparison(objects, session)
        for object in objects {
            session.attempt {
                let from = "\(object.source):\(object.line)"
                let live = try Application.before(object, session)
                let member = ApplySet.keepingSet(of: live, object)
                let tried = try comparison.tried(member, over: live)
                switch FileComparison.outcome(from: live, to: tried) {
                case .created:
                    driftCount += 1
                    Standard.say(Colour.red("\(object.place.printed) is missing (\(from))"))
                case .changed(let changes, _):
                    driftCount += 1
                    Standard.say(Colour.yellow("\(object.place.printed) differs (\(from))"))
                    for change in changes {
                        let (there, wanted) = FileComparison.values(change)
                        Standard.say(
                            "    \(change.path): \(there) in the cluster, \(wanted) in the file")
                    }
                case .unchanged:
                    unchanged.append(object.place)
                }
            }
        }
        let findings: [Finding] = try Self.findings(about: unchanged, session)
        if !findings.isEmpty {
            driftCount += 1
            Standard.say([Colour.yellow("Objects that match their manifests do not work:")] + FindingText.lines(findings))
        }
        let pruned: PrunePlan = try pruning.plan(beside: objects)
        for place in pruned.deleted.map(\.place) + pruned.kept.map(\.place) {
            driftCount += 1
            Standard.say(Colour.red("\(place.printed) exists in the cluster but not in the manifests"))
        }
        guard driftCount > 0 else {
            if session.failureCount == 0 { Standard.say("no drift") }
            return
        }
        throw CommandFailure.told
    }

    private static func findings(about places: [ObjectPlace], _ session: Session) throws -> [Finding] {
        do {
            return try session.findings(about: places.map(\.id))
        } catch let failure as APIFailure where failure.reason == .forbidden {
            Standard.complain("Warning: cannot check whether the objects work: " + failure.message)
            return []
        }
    }
}

/// What becomes of objects of files if they are applied.
struct FileComparison {
    enum Outcome {
        case created
        case unchanged
        /// And which pods are replaced by it, in words.
        case changed([FieldChanges.Change], replacement: String?)
    }

    /// How many characters of a value are shown.
    private static let widthMax = 60
    /// How many of them stand before the first that differs, where the beginning is left out.
    private static let contextWidth = 15

    private let session: Session
    /// Namespaces that the files make.
    private let namespaces: Set<String>
    /// Names of definitions that the files make.
    private let definitions: Set<String>

    init(_ objects: [ManifestObject], _ session: Session) {
        self.session = session
        namespaces = Set(objects.filter(\.isNamespace).map(\.place.name))
        definitions = Set(objects.filter(\.isDefinition).map(\.place.name))
    }

    /// Asks the server, which keeps nothing of it.
    /// - Parameter before: the object as it is; nil if there is none.
    /// - Returns: the object as it would be; nil if it is new and cannot be tried.
    func tried(_ object: ManifestObject, over before: JSON?) throws -> JSON? {
        do {
            return try Application(session: session, dryRun: .server, isNoted: false)
                .apply(object, over: before)
        } catch let failure as APIFailure
            where failure.reason == .notFound
            && (namespaces.contains(object.place.namespace)
                || definitions.contains(object.place.kind.printedResource))
        {
            // What is in a namespace or of a kind that is to come cannot be tried before.
            return nil
        } catch {
            // A dry run takes the permission to write.
            guard session.text(error).contains(#/cannot (patch|create) resource/#) else { throw error }
            Standard.complain(
                "Warning: you may not write \(object.place.printed), so it is compared without validation and webhooks")
            return try before.map { try Self.merged(object, into: $0) }
        }
    }

    private static func merged(_ object: ManifestObject, into live: JSON) throws -> JSON {
        let kind: ResourceKind = object.place.kind
        let (patch, type) = kind.threeWayPatch(
            last: try ClientSideApply.last(in: live, object.place),
            wanted: ClientSideApply.configuration(object.value, over: live, isNoted: false), live: live)
        return try kind.withDefaults(kind.applying(patch, type: type, to: live))
    }

    /// What it comes to if an object that is one way, or not there, becomes another.
    static func outcome(from before: JSON?, to after: JSON?) -> Outcome {
        guard let before, let after else { return .created }
        let shown = DiffCommand.masked(before, after)
        let changes = FieldChanges.between(shown.before ?? .null, shown.after)
        guard !changes.isEmpty else { return .unchanged }
        let isTemplateNew = changes.contains { $0.path.hasPrefix("spec.template.") }
        let replacement = PodReplacement.text(from: before, to: after, isTemplateNew: isTemplateNew)
        return .changed(changes, replacement: replacement)
    }

    static func text(_ change: FieldChanges.Change) -> String {
        let (before, after) = values(change)
        return "\(change.path): \(before) → \(after)"
    }

    /// Both values, each on one line and not too long; of long ones the part where they differ.
    static func values(_ change: FieldChanges.Change) -> (before: String, after: String) {
        let before = change.before?.encodedText ?? "nothing"
        let after = change.after?.encodedText ?? "nothing"
        let sameCount = zip(before, after).prefix { $0 == $1 }.count
        let isCut = max(before.count, after.count) > widthMax && sameCount > 2 * contextWidth
        func shortened(_ whole: String) -> String {
            let text = isCut ? "…" + whole.dropFirst(sameCount - contextWidth) : whole
            return text.count > widthMax ? text.prefix(widthMax - 1) + "…" : text
        }
        return (shortened(before), shortened(after))
    }
}
