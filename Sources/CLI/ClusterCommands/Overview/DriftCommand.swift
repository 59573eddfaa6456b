package import ArgumentParser
internal import ClusterAccess
package import CommandSupport
internal import Diagnosis
internal import HostSystem
internal import Objects
internal import ResourceModel
internal import Sync
internal import SyncPlanning

/// `keelson drift`.
package struct DriftCommand: ClusterCommand {
    package static let configuration = CommandConfiguration(
        commandName: "drift", abstract: "Show where the cluster differs from manifests.",
        discussion: """
            Shows manual additions, removals and changes, with who made them and when. Also \
            shows what is declared but not running. It changes nothing. Exits with 1 if the \
            cluster differs, and with 2 after an error.

            keelson drift -f manifests/
            """)
    package static let failureCode: Int32 = 2

    @OptionGroup var files: FileOptions
    @OptionGroup var prune: PruneOptions
    @OptionGroup var format: JSONOption
    @OptionGroup(title: "Connection") package var cluster: ClusterOptions

    package init() {}

    package func run(_ session: Session) throws {
        var hasDrift: Bool = false
        session.attempt { hasDrift = try compare(session) }
        guard session.failureCount == 0 else { throw ExitCode(Self.failureCode) }
        if hasDrift { throw CommandFailure.told }
        say(["no drift"])
    }

    private func compare(_ session: Session) throws -> Bool {
        guard !files.isEmpty else { throw CommandFailure("must specify -f") }
        let (objects, pruning) = try prune.plan(
            try files.objects(session, definesKinds: prune.allowsNewKinds), session)
        let comparison = FileComparison(objects, session)
        var entries: [JSON] = []
        var unchanged: [(place: ObjectPlace, live: JSON)] = []
        for object in objects {
            session.attempt {
                let live: JSON? = try Application.before(object, session)
                let differences: [Difference] = try comparison.drift(
                    of: ApplySet.keepingSet(of: live, object), over: live)
                if let live, differences.isEmpty { return unchanged.append((object.place, live)) }
                entries.append(
                    report(
                        try Self.attributed(differences, object.place, live, session), of: object))
            }
        }
        let findings: [Finding] = try Self.findings(about: unchanged.map(\.place), session)
        if !findings.isEmpty {
            say(
                [Colour.yellow("Objects that match their manifests do not work:")]
                    + FindingText.lines(try session.maskingSecrets(in: findings)))
        }
        let explained = Set(findings.flatMap { [$0.object] + $0.affects })
        for (place, live) in unchanged where !explained.contains(place.id) {
            guard let reason = MemberHealth.outdatedPods(of: live) ?? Self.reasonNotStarted(live)
            else { continue }
            say([Colour.yellow("\(place.printed) does not run its declared version: \(reason)")])
            entries.append([
                "object": place.id.json, "state": "outdated", "message": .string(reason),
            ])
        }
        let pruned: PrunePlan = try pruning.plan(beside: objects)
        for place in pruned.deleted.map(\.place) + pruned.kept.map(\.place) {
            say([Colour.red("\(place.printed) exists in the cluster but not in the manifests")])
            entries.append(["object": place.id.json, "state": "undeclared"])
        }
        if format.isJSON {
            try format.print(["objects": .array(entries), "findings": .array(findings.map(\.json))])
        }
        return !entries.isEmpty || !findings.isEmpty
    }

    private func report(_ differences: [Difference], of object: ManifestObject) -> JSON {
        let origin: String = "\(object.source):\(object.line)"
        let isMissing: Bool = differences[0].change == nil
        say([
            isMissing
                ? Colour.red("\(object.place.printed) is missing (\(origin))")
                : Colour.yellow("\(object.place.printed) differs (\(origin))")
        ])
        for difference in differences {
            if let change = difference.change {
                say([
                    PlainText.line(
                        "    \(change.path): \(change.shortValues.before) in the cluster, \(change.shortValues.after) in the file"
                    )
                ])
            }
            let verb: String =
                isMissing ? "deleted" : difference.change?.before == nil ? "  removed" : "  set"
            if !difference.authorship.isEmpty {
                say([PlainText.line("    \(verb) \(difference.authorship)")])
            }
        }
        return [
            "object": object.place.id.json, "source": .string(origin),
            "state": isMissing ? "missing" : "changed",
            "differences": .array(differences.map(\.json)),
        ]
    }

    /// The diagnosis gives a new pod some time before it reports it.
    private static func reasonNotStarted(_ live: JSON) -> String? {
        MemberID(live).groupKind == "Pod" && Pod(live).status.phase == .pending
            ? "the pod has not started" : nil
    }

    private func say(_ lines: [String]) { if !format.isJSON { Standard.say(lines) } }

    /// Looks back a day, but for a missing object only an hour: most were never applied.
    private static func attributed(
        _ differences: [Difference], _ place: ObjectPlace, _ live: JSON?, _ session: Session
    ) throws -> [Difference] {
        try session.withClient {
            [id = place.member, resource = place.kind.printedResource] client in
            var result: [Difference] = differences
            for window in [DriftAuthors.recentSeconds, live == nil ? 3_600 : 86_400]
            where result.contains(where: { $0.user == nil }) {
                result = await DriftAuthors.adding(
                    to: result, of: id, resource: resource,
                    version: live.flatMap { Int64(Resource($0).resourceVersion) },
                    since: WallTime(seconds: HostClock.unixSeconds - window), client)
            }
            return result
        }
    }

    private static func findings(about places: [ObjectPlace], _ session: Session) throws
        -> [Finding]
    {
        do {
            return try session.findings(about: places.map(\.id))
        } catch let failure as APIFailure where failure.reason == .forbidden {
            Standard.complain("Warning: cannot check whether the objects work: " + failure.message)
            return []
        }
    }
}
