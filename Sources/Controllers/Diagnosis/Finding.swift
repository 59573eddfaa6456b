package import Objects
package import ResourceModel

/// One cause of trouble, with everything that it affects.
package struct Finding: Sendable {
    package enum Severity: String, CaseIterable, Sendable {
        /// Users are affected now.
        case outage = "Outage"
        /// Everything still runs, but a later restart, drain, restore or rise in load will fail.
        case atRisk = "AtRisk"
        /// It is only untidy.
        case note = "Note"
    }

    /// An object whose change may have begun the trouble.
    package struct Suspect: Sendable {
        package let object: ObjectID
        /// A change counts if the path of a changed field, without `metadata.`, contains one of these.
        package let fields: [String]

        package init(_ object: ObjectID, _ fields: [String] = ["spec"]) {
            self.object = object
            self.fields = fields
        }
    }

    /// The container whose last lines are evidence.
    package struct LogSource: Sendable {
        package let pod: ObjectID
        package let container: String
        package let isPrevious: Bool
        /// Stands in for the lines, if the container has left one.
        package var terminationMessage: String = ""
    }

    /// The object that is broken or missing. A pod's trouble belongs to its workload.
    package let object: ObjectID
    /// The name of an enum's case, such as `OOMKilled`.
    package let reason: String
    package var message: String
    /// The end of `message`, if that is a program's output or command line, which may hold a credential.
    package var output: String = ""
    /// The values of these Secrets are masked in the message, the evidence and the log.
    package var secrets: [ObjectID] = []
    package var evidence: [String] = []
    package var nextCommand: String
    /// The objects that need it, the nearest first.
    package var affects: [ObjectID] = []
    /// One chain of needs, from the outermost affected object to `object`.
    package var path: [ObjectID] = []
    /// The namespaces that a cluster-scoped object writes to.
    package var namespaces: Set<String> = []
    package var pods: [ObjectID] = []
    /// When it began, if the objects tell.
    package var since: WallTime?
    package var suspects: [Suspect]
    /// It is only a symptom if one of these objects, or anything that they need, has a finding.
    package var explainedBy: [ObjectID] = []
    /// Whether a healthy cluster can look like this for an instant, between two controllers' writes.
    package var mayBeTransient: Bool = false
    /// Whether it may be only a slow start, of a new workload or beside pods that serve.
    package var mayBeStarting: Bool = false
    /// Whether everything still runs, and only a later restart, drain or rise in load will fail.
    package var isLatent: Bool = false
    /// Whether something has failed while users are still served, as in a rollout that old pods outlast.
    package var sparesUsers: Bool = false
    /// Whether it is only untidy, unless another object needs this one.
    package var isHarmlessAlone: Bool = false
    /// Whether it is only untidy.
    package var isNote: Bool = false
    /// The lines of `evidence` that come from outside the object's namespace.
    package var outsideEvidence: Set<String> = []
    /// False if the message names what it is about.
    package var needsSubject: Bool = true
    /// When a request last succeeded, for a finding about failing requests.
    package var lastSuccess: WallTime?
    /// The hosts that fail because of it.
    package var outages: [Outage] = []
    package var logSource: LogSource?
    /// A workload whose owner is still waiting for it, so that its readiness probes are expected to fail.
    package var startingWorkload: ObjectID?

    // The caller adds these to the findings that it prints.
    package var logLines: [String] = []
    package var change: PrecedingChange?

    package init(_ object: ObjectID, _ reason: Reason, _ message: String) {
        self.init(object, ReportedReason(rawValue: reason.rawValue), message)
    }

    package init(_ object: ObjectID, _ reason: some RawRepresentable<String>, _ message: String) {
        self.object = object
        self.reason = reason.rawValue
        self.message = message
        nextCommand = "keelson describe " + object.arguments
        suspects = [Suspect(object)]
    }

    /// A finding about a server, the store or the backups, which is a single line.
    package init(
        _ object: ObjectID, _ reason: some RawRepresentable<String>, line: String,
        isLatent: Bool = true
    ) {
        self.init(object, reason, line)
        self.isLatent = isLatent
        needsSubject = false
        nextCommand = "keelson status"
        suspects = []
    }

    /// A workload whose pods are bound to a node that does not exist.
    package init(_ workload: ObjectID, pinnedTo node: String) {
        self.init(workload, .nodeMissing, "its pods have the nodeName `\(node)`, which is no node")
        suspects = [Suspect(workload, ["nodeName"])]
        nextCommand = "keelson edit " + workload.arguments
    }

    package var headline: String { needsSubject ? "\(object): \(message)" : message }
    package var severity: Severity { isNote ? .note : isLatent || sparesUsers ? .atRisk : .outage }
    /// The headline without `output`, for messages that leave the cluster.
    package var summary: String {
        output.isEmpty
            ? headline
            : String(decoding: headline.utf8.dropLast(output.utf8.count + 2), as: UTF8.self)
    }
    /// What stays the same while the problem lasts. The text is no part of it.
    package var key: String { Self.key(object, reason) }

    /// Appends what a pod's program or runtime has said to the message.
    func quoting(_ text: String?, of pod: Pod) -> Finding {
        guard let text, !text.isEmpty else { return self }
        var finding: Finding = self
        finding.message += ": " + text
        finding.output = text
        finding.secrets = pod.secretIDs
        return finding
    }

    package static func key(_ object: ObjectID, _ reason: String) -> String {
        [object.kind, object.namespace, object.name, reason].joined(separator: "/")
    }

    package var json: JSON {
        var json: JSON = [
            "object": object.json, "reason": .string(reason), "message": .string(message),
            "nextCommand": .string(nextCommand), "severity": .string(severity.rawValue),
        ]
        json[strings: "evidence"] = evidence
        json[strings: "log"] = logLines
        json[items: "affects"] = affects.map(\.json)
        json[items: "path"] = path.map(\.json)
        json[items: "pods"] = pods.map(\.json)
        json[strings: "outages"] = outages.map { "\($0.symptom) since \($0.since.text)" }
        json["since"] = since?.json
        json["change"] = change?.json
        return json
    }
}
