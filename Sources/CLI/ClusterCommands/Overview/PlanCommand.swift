internal import ArgumentParser
internal import ClusterAccess
internal import CommandSupport
internal import Diagnosis
internal import HostSystem
internal import ResourceModel
internal import SyncPlanning

/// `keelson plan`.
package struct PlanCommand: ClusterCommand {
    static let configuration = CommandConfiguration(
        commandName: "plan",
        abstract: "Preview what `apply` or a ManifestSet would create, change and restart.",
        discussion: "keelson plan -f manifests/\nkeelson plan --set shop --checkout .")
    @Option(
        help: ArgumentHelp(
            "Preview what this ManifestSet would do with the newest commit of its source.",
            valueName: "name"))
    var set: String?
    @Option(
        help: ArgumentHelp(
            "With --set: read this local checkout instead of fetching the source.", valueName: "dir"),
        completion: .directory)
    var checkout: String?
    @OptionGroup var files: FileOptions
    @OptionGroup var prune: PruneOptions
    @OptionGroup var format: JSONOption
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    package init() {}

    func run(_ session: Session) throws {
        if let set {
            guard files.isEmpty, !prune.prune, prune.applyset == nil, prune.selector == nil,
                !format.isJSON
            else {
                throw CommandFailure(
                    "--set cannot be combined with files, selectors, --prune or -o. For local files, give --checkout"
                )
            }
            return try session.printPreview(
                of: ManifestSet(session.get(session.manifestSet(set))), directory: checkout)
        }
        guard checkout == nil else { throw CommandFailure("--checkout needs --set") }
        guard !files.isEmpty else { throw CommandFailure("must specify -f") }
        let (objects, pruning) = try prune.plan(
            try files.objects(session, definesKinds: prune.allowsNewKinds), session)
        let comparison = FileComparison(objects, session)
        var servers = ModelServerChanges()
        var entries: [JSON] = []
        for object in objects {
            session.attempt {
                let before = try Application.before(object, session)
                let after = try comparison.tried(object, over: before)
                if let after, after != before { servers.note(after, at: object.place) }
                entries.append(try report(object, from: before, to: after, comparison))
            }
        }
        let pruned: PrunePlan = try pruning.plan(beside: objects)
        for (place, reason) in pruned.kept {
            say([Colour.yellow("! \(place.printed)   is not pruned: \(reason)")])
            entries.append(["object": place.id.json, "action": "keep", "notes": [.string(reason)]])
        }
        var deleted = Set(pruned.deleted.map(\.place.member))
        for (place, _) in pruned.deleted {
            say([Colour.red("- \(place.printed)")])
            servers.note(nil, at: place)
            let contents = try PrunePlan.contents(of: place, session)
            let notes: [String] = contents.unreadable.map {
                "any \($0.printedResource), which you cannot list"
            }
            say(
                (contents.places.map {
                    $0.printed + ($0.namespace.isEmpty ? "" : " in " + $0.namespace)
                } + notes).map { Colour.red("    - " + $0) })
            deleted.formUnion(contents.places.map(\.member))
            entries.append([
                "object": place.id.json, "action": "prune",
                "contents": .array(contents.places.map(\.id.json)),
                "notes": .array(notes.map(JSON.string)),
            ])
        }
        var notes: [String] = []
        session.attempt { notes = try servers.lines(session) }
        guard !format.isJSON else {
            return try format.print([
                "objects": .array(entries), "notes": .array(notes.map(JSON.string)),
            ])
        }
        func count(_ action: JSON) -> Int { entries.count { $0["action"] == action } }
        Standard.say(notes.map { Colour.yellow($0) })
        Standard.say(
            "\(count("create")) to create, \(count("change")) to change, \(count("none")) unchanged"
                + (prune.prune ? ", \(deleted.count) to prune" : ""))
    }

    private func report(
        _ object: ManifestObject, from before: JSON?, to after: JSON?, _ comparison: FileComparison
    ) throws -> JSON {
        let place: ObjectPlace = object.place
        guard let before, let after else {
            say([Colour.green("+ \(place.printed)")])
            return ["object": place.id.json, "action": "create"]
        }
        let changes: [FieldChanges.Change] = ObjectComparison.changes(from: before, to: after)
        let isTemplateNew: Bool = changes.contains { $0.path.hasPrefix("spec.template.") }
        let replacement: String? =
            changes.isEmpty
            ? nil : PodReplacement.text(from: before, to: after, isTemplateNew: isTemplateNew)
        var notes: [String] = try ObjectComparison.changes(
            from: after, to: comparison.withoutAdditions(after, object, before)
        )
        .map {
            "apply leaves what was set by hand, and a ManifestSet that corrects drift removes it: \($0.path): \($0.shortValues.before)"
        }
        if changes.contains(where: { $0.path == IgnoredFields.replicas }),
            comparison.isAutoscaled(object, before)
        {
            notes.append(
                "apply resets the replicas that an autoscaler has chosen: leave spec.replicas out of the manifest"
            )
        }
        say([
            changes.isEmpty
                ? "= \(place.printed)"
                : Colour.yellow("~ \(place.printed)" + (replacement.map { "   " + $0 } ?? ""))
        ])
        say((changes.map(\.text) + notes.map { "Note: " + $0 }).map { PlainText.line("    " + $0) })
        return [
            "object": place.id.json, "action": changes.isEmpty ? "none" : "change",
            "differences": .array(changes.map { Difference($0).json }),
            "notes": .array(([replacement].compactMap(\.self) + notes).map(JSON.string)),
        ]
    }

    private func say(_ lines: [String]) { if !format.isJSON { Standard.say(lines) } }
}
