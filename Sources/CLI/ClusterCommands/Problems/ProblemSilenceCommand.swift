internal import ArgumentParser
internal import ClusterAccess
internal import ClusterPlanning
internal import CommandSupport
internal import Diagnosis
internal import HostSystem
internal import Objects
internal import ProblemPlanning
internal import ResourceModel

struct ProblemSilenceCommand: ClusterCommand {
    static let configuration = CommandConfiguration(
        commandName: "silence",
        abstract: "Send no messages or alerts about a problem, even if it recurs.",
        discussion: """
            The problem is still recorded, and keelson status still reports it. With --for, the \
            silence also covers new problems of the object during that time, so you can set it \
            before maintenance.

            keelson problem silence deployment/web -n shop --for 2h
            keelson problem silence namespace/shop --for 30m
            keelson problem silence all --for 30m
            """)
    @Argument(
        help: "A name from keelson get problems, TYPE/NAME for the problems of that object, or all."
    )
    var name: String
    @Option(name: .customLong("for"), help: "How long, such as 2h or 7d (default: forever).")
    var duration: String?
    @Flag(help: "End the silence.") var off: Bool = false
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    func run(_ session: Session) throws {
        guard !off || duration == nil else {
            throw CommandFailure("--off cannot be combined with --for")
        }
        let now = WallTime(seconds: Standard.nowSeconds)
        let end: JSON? = try duration.map {
            WallTime(seconds: now.seconds + (try RecordedProblems.seconds($0, flag: "for"))).json
        }
        let planned: ClusterV1alpha1.Silence? = plannedSilence(session)
        let isWide: Bool = planned.map { ["", "Namespace"].contains($0.kind) } ?? false
        let all: [Problem] =
            isWide
            ? try RecordedProblems.all(in: "", session)
            : try RecordedProblems.all(in: session.namespace, session)
                + RecordedProblems.visible(in: Problem.systemNamespace, session).filter(
                    \.subject.namespace.isEmpty)
        let named: [Problem] =
            (isWide
            ? all.filter { planned?.covers($0.subject) == true } : problems(among: all, session))
            .filter {
                !off || $0.isSilenced(at: now)
            }
        var hasPlanned: Bool = false
        if let planned, off || end != nil {
            hasPlanned = try save(planned, until: end, isKnown: !named.isEmpty, at: now, session)
        }
        // A problem that has ended is silenced for its return.
        let meant = Set(
            (off || !named.contains(where: \.isOpen) ? named : named.filter(\.isOpen)).map(
                \.identity))
        guard !meant.isEmpty || hasPlanned else {
            throw CommandFailure(
                "\(GoText.quoted(name)) has no \(off ? "silenced" : "recorded") problem in namespace \(session.namespace); see keelson get problems -A"
                    + (off || planned == nil ? "" : ". To silence its future problems, give --for")
            )
        }
        let patch: JSON = [
            "spec": ["silenced": !off && end == nil ? true : .null, "silencedUntil": end ?? .null]
        ]
        // The latest Problem of each identity carries the silence.
        for identity in meant.sorted() {
            guard let problem = all.last(where: { $0.identity == identity }) else { continue }
            let place = ObjectPlace(
                try session.directory.kind(named: "problems.keelson.dev"),
                namespace: problem.namespace, name: problem.name)
            _ = try session.patch(place, patch, type: .merge, manager: "keelson")
            Standard.say(
                "problem/\(problem.name) "
                    + (off
                        ? "is no longer silenced"
                        : "silenced " + (end?.stringValue.map { "until " + $0 } ?? "for good")))
        }
    }

    /// Nil if the argument names a problem, or no kind of the API.
    private func plannedSilence(_ session: Session) -> ClusterV1alpha1.Silence? {
        guard name != "all" else { return ClusterV1alpha1.Silence(.emptyObject) }
        let words: [String] = name.split(separator: "/", maxSplits: 1).map(String.init)
        guard words.count == 2, let kind = try? session.directory.kind(named: words[0]),
            kind.kind != "Problem"
        else { return nil }
        return .with {
            ($0.kind, $0.name) = (kind.kind, words[1])
            if kind.isNamespaced { $0.namespace = session.namespace }
        }
    }

    /// Replaces the object's silence in the settings, and removes those that have ended.
    /// - Parameter isKnown: whether the object has problems, so that it need not exist.
    /// - Returns: whether a silence was set or ended.
    private func save(
        _ silence: ClusterV1alpha1.Silence, until end: JSON?, isKnown: Bool, at now: WallTime,
        _ session: Session
    ) throws -> Bool {
        if end != nil, !isKnown, !silence.kind.isEmpty {
            let type = String(name.prefix { $0 != "/" })
            _ = try session.get(
                ObjectPlace(
                    try session.directory.kind(named: type), namespace: silence.namespace,
                    name: silence.name))
        }
        let place = ObjectPlace(
            try session.directory.kind(named: "clustersettings"), namespace: "",
            name: ClusterKinds.objectName)
        let settings = ClusterSettings(try session.get(place))
        let active: [ClusterV1alpha1.Silence] = settings.spec.silences.filter {
            now < $0.until ?? now
        }
        var kept: [JSON] = active.filter { $0.object != silence.object }.map(\.json)
        if let end {
            var added: JSON = silence.json
            added["until"] = end
            kept.append(added)
        } else if kept.count == active.count {
            return false
        }
        let patch: JSON = [
            "metadata": ["resourceVersion": .string(settings.resourceVersion)],
            "spec": ["silences": kept.isEmpty ? .null : .array(kept)],
        ]
        _ = try session.patch(place, patch, type: .merge, manager: "keelson")
        Standard.say(
            "New problems of \(silence.kind.isEmpty ? "the cluster" : name) are "
                + (end?.stringValue.map { "silenced until \($0)." } ?? "no longer silenced."))
        return true
    }

    private func problems(among all: [Problem], _ session: Session) -> [Problem] {
        guard let slash = name.firstIndex(of: "/") else { return all.filter { $0.name == name } }
        let (type, object): (String, String) = (
            String(name[..<slash]), String(name[slash...].dropFirst())
        )
        // A server, for one, is no kind of the API.
        let kind: String = ((try? session.directory.kind(named: type))?.kind ?? type).lowercased()
        return all.filter {
            kind == "problem"
                ? $0.name == object
                : $0.subject.kind.lowercased() == kind && $0.subject.name == object
        }
    }
}
