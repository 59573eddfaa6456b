internal import ArgumentParser
internal import ClusterAccess
internal import CommandSupport
internal import Diagnosis
internal import HostSystem
internal import ResourceModel

/// `keelson plan`.
package struct PlanCommand: ClusterCommand {
    static let configuration = CommandConfiguration(
        commandName: "plan",
        abstract: "Preview what `apply` would create, change and restart.",
        discussion: "keelson plan -f manifests/")
    @OptionGroup var files: FileOptions
    @OptionGroup var prune: PruneOptions
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    package init() {}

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
package struct DriftCommand: ClusterCommand {
    static let configuration = CommandConfiguration(
        commandName: "drift",
        abstract: "Show where the cluster differs from manifests.",
        discussion: "Exits with 1 if it differs.\n\nkeelson drift -f manifests/")
    @OptionGroup var files: FileOptions
    @OptionGroup var prune: PruneOptions
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    package init() {}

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
