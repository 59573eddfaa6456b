package import ClusterPlanning
package import Diagnosis
package import Objects
internal import Primitives
internal import ResourceModel

extension Problem {
    /// What the receiver has been told.
    package enum Notification: String, Sendable {
        /// A message was due, and could not be delivered.
        case pending = "Pending"
        case opened = "Opened"
        case ended = "Ended"
    }

    /// Holds the problems of cluster-scoped objects, servers and backups, and the receiver's Secret.
    package static let systemNamespace: String = "kube-system"
    private static let linesMax: Int = 8
    /// A finding can lag so long behind the requests, as while the last pods start.
    private static let settlingSeconds: Int64 = 45
    private static let notePrefix: String = "Note: "

    /// The lines of the evidence that belong to the undo, and are sent with it.
    var undoNotes: [String] { status.evidence.filter { $0.hasPrefix(Self.notePrefix) } }
    package var subject: ObjectID {
        ObjectID(status.object.kind, status.object.namespace, status.object.name)
    }
    package var identity: String { Finding.key(subject, status.reason) }
    /// As `Finding.failingObjects` was at its opening.
    var failingObjects: [String] {
        [subject.description]
            + status.affects.map {
                $0.contains(" in ") || subject.namespace.isEmpty
                    ? $0 : "\($0) in \(subject.namespace)"
            }
    }
    /// Whether it is the outage of a host, as opposed to a finding about an object.
    package var isOfHost: Bool { status.object.kind == "Host" }
    package var isOpen: Bool { status.endTime == nil }
    package var start: WallTime { status.startTime ?? creation }
    package var severity: Finding.Severity { Finding.Severity(rawValue: status.severity) ?? .note }
    package var notification: Notification? {
        get { Notification(rawValue: status.notification) }
        set { status[optional: \.notification] = newValue?.rawValue }
    }

    package func isSilenced(at now: WallTime) -> Bool {
        spec.silenced || now < spec.silencedUntil ?? now
    }

    /// Whether the messages about this outage tell what is to be told of another problem.
    func stands(for cause: Problem, at now: WallTime) -> Bool {
        guard !cause.isOfHost, cause.severity == .outage, cause.namespace == namespace,
            cause.identity == status.causeKey || cause.status.hosts.contains(subject.name)
        else { return false }
        guard let end = status.endTime else { return cause.status.endTime ?? start >= start }
        // A cause that outlasts the outage is told by itself.
        return cause.status.endTime.map {
            $0 >= start && $0.seconds(since: end) <= Self.settlingSeconds
        }
            ?? (now.seconds(since: end) <= Self.settlingSeconds)
    }

    init(opening finding: Finding, at start: WallTime) {
        var digest = Digest()
        digest.update(Bytes("\(finding.key) \(start.seconds)".utf8))
        // A missing object can have any text as its name.
        let readable: String = finding.object.shortName.lowercased().split {
            !$0.isASCII || !$0.isLetter && !$0.isNumber
        }.joined(separator: "-")
        self = .with {
            $0.metadata.name = "\(readable.prefix(50))-\(digest.text.suffix(8))"
            $0.metadata.namespace = finding.problemNamespace
            $0.status.object.kind = finding.object.kind
            $0.status.object.namespace = finding.object.namespace
            $0.status.object.name = finding.object.name
            $0.status.reason = finding.reason
            $0.status.startTime = start
        }
    }

    /// Notes the hosts of the Ingresses that a finding is about or affects. Those of a deleted one stay as they were.
    package mutating func recordHosts(of finding: Finding, among ingresses: [NetworkingV1.Ingress])
    {
        let affected = Set([finding.object] + finding.affects)
        let hosts: [String] =
            ingresses.filter { affected.contains(ObjectID($0)) }.flatMap {
                $0.spec.rules.map(\.host).filter { !$0.isEmpty }
            } + finding.outages.map(\.id.name)
        if !hosts.isEmpty { status.hosts = Array(Set(hosts).sorted().prefix(Self.linesMax)) }
    }

    /// Takes the facts of an outage, and those of its cause that a tenant of its namespace may read.
    package mutating func record(_ outage: Outage, cause: Finding) {
        (status.changes, status.log, status.undo) = ([], [], "")
        status.evidence = status.evidence.filter { !$0.hasPrefix(Self.notePrefix) }
        let isOwn: Bool = subject.namespace.isEmpty || cause.object.namespace == subject.namespace
        if isOwn { record(cause) }
        status.cause =
            !isOwn
            ? "something outside this namespace"
            : cause.object.kind != "Host"
                ? status.message : cause.evidence.isEmpty ? "" : "its Ingress or namespace is gone"
        // The outage has one start.
        status.cause = status.cause.replacing(
            " since " + (cause.since ?? outage.since).text, with: "")
        (status.causeKey, status.severity) = (cause.key, Finding.Severity.outage.rawValue)
        (status.message, status.hosts) = (String(outage.symptom.prefix(500)), [subject.name])
        (status.affects, status.awaitsSuccess) = ([], false)
    }

    /// Takes the facts of a finding, each cut to a bound. Details that it lacks stay as they were.
    package mutating func record(_ finding: Finding) {
        func cut(_ text: String, _ count: Int) -> String {
            String(
                decoding: text.utf8.prefix(count).map { $0 < 0x20 || $0 == 0x7F ? 0x20 : $0 },
                as: UTF8.self)
        }
        func bounded(_ lines: [String]) -> [String] {
            lines.prefix(Self.linesMax).map { cut($0, 300) }
        }
        // The further lines of a message quote a program's output.
        let lines: [String] = finding.summary.split(separator: "\n").map(String.init)
        if severity != .outage, finding.severity != .note || status.severity.isEmpty {
            status.severity = finding.severity.rawValue
        }
        status.message = cut(lines.first ?? "", 1_000)
        status.affects = bounded(
            finding.affects.map {
                $0.namespace == finding.object.namespace ? $0.shortName : $0.description
            })
        let notes: [String]? = finding.change?.notes.prefix(Self.linesMax).map {
            cut(Self.notePrefix + $0, 1_000)
        }
        let kept: [String] = notes ?? undoNotes
        status.evidence = bounded(finding.evidence + lines.dropFirst()) + kept
        let log: [String] = (finding.output.isEmpty ? [] : [finding.output]) + finding.logLines
        if !log.isEmpty { status.log = bounded(log) }
        guard let change = finding.change else { return }
        status.changes = bounded(
            ([change] + change.others).map {
                $0.summary + ($0.fields.isEmpty ? "" : ": ")
                    + $0.fields.map(\.path).joined(separator: ", ")
            })
        status[optional: \.undo] = change.undo.flatMap { $0.utf8.count <= 2_000 ? $0 : nil }
    }
}

extension Finding {
    package var problemNamespace: String {
        object.namespace.isEmpty ? Problem.systemNamespace : object.namespace
    }

    /// The workloads, Services and Ingresses that do not work because of it.
    var failingObjects: [String] {
        ([object] + affects).filter { !$0.namespace.isEmpty }.map(\.description)
    }

    /// The finding without what a tenant of its object's namespace could not read.
    package var confined: Finding {
        let home: String = object.namespace
        guard !home.isEmpty else { return self }
        var finding: Finding = self
        let own = Set(([object] + affects).filter { $0.namespace == home }.map(\.shortName))
        let foreign: [String] = affects.map(\.shortName).filter { !own.contains($0) }
        for name in foreign {
            finding.message.replace(name, with: "an object outside this namespace")
            finding.output.replace(name, with: "an object outside this namespace")
        }
        finding.evidence.removeAll { line in
            outsideEvidence.contains(line) || foreign.contains { line.contains($0) }
        }
        finding.outages.removeAll { $0.service.namespace != home }
        finding.affects.removeAll { $0.namespace != home }
        finding.path.removeAll { $0.namespace != home }
        finding.suspects.removeAll { $0.object.namespace != home }
        return finding
    }
}
