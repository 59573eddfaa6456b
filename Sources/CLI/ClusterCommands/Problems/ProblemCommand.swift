internal import ArgumentParser
internal import ClusterAccess
internal import ClusterPlanning
internal import CommandSupport
internal import Diagnosis
internal import HostSystem
internal import Objects
internal import ProblemPlanning
internal import ResourceModel

/// `keelson problem`.
package struct ProblemCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "problem", abstract: "Send problems to a webhook, or silence or dismiss one.",
        subcommands: [
            ProblemNotifyCommand.self, ProblemTestCommand.self, ProblemSilenceCommand.self,
            ProblemDismissCommand.self,
        ])

    package init() {}
}

struct ProblemNotifyCommand: ClusterCommand {
    static let configuration = CommandConfiguration(
        commandName: "notify",
        abstract: "Set the receiver of problems, and send it a test message.",
        discussion: """
            The URLs are stored in a Secret in kube-system, and the other settings in \
            ClusterSettings. The new receiver replaces the previous one only if the test message \
            is delivered.

            keelson problem notify --format ntfy --url https://ntfy.example.org/shop
            keelson problem notify --format alertmanager --url http://10.0.0.5:9093/api/v2/alerts
            keelson problem notify --off
            """)
    private static let secretName: String = "keelson-notifications"

    @Option(help: "Webhook to notify when a problem starts or ends.") var url: String?
    @Option(help: "Message format: alertmanager, slack or ntfy.") var format: String?
    @Option(
        name: .customLong("heartbeat-url"), help: "URL to GET every minute while the cluster works."
    ) var heartbeatURL: String?
    @Option(help: "Name of this cluster in the messages.") var clusterName: String?
    @Flag(help: "Add a failing container's last lines to the messages.") var includeLogs: Bool =
        false
    @Flag(help: "Turn notifications off.") var off: Bool = false
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    func run(_ session: Session) throws {
        try checkFlags()
        guard
            try session.client.callIfFound(
                "GET", RecordedProblems.path(in: Problem.systemNamespace)) != nil
        else {
            throw CommandFailure("this server keeps no Problems: it is not Keelson 0.5.0 or later")
        }
        let settings = ObjectPlace(
            try session.directory.kind(named: "clustersettings"), namespace: "",
            name: ClusterKinds.objectName)
        let secrets: String = "/api/v1/namespaces/\(Problem.systemNamespace)/secrets"
        guard !off else {
            _ = try session.patch(
                settings, ["spec": ["notifications": .null]], type: .merge, manager: "keelson")
            _ = try session.client.callIfFound("DELETE", secrets + "/" + Self.secretName)
            return Standard.say("Notifications are off.")
        }
        let secret: CoreV1.Secret = .with {
            $0.metadata.name = Self.secretName
            $0.stringData["url"] = url
            $0.stringData["heartbeatURL"] = heartbeatURL
        }
        let earlier = ClusterSettings(try session.get(settings)).spec.notifications
        let earlierSecret: JSON? = try session.client.callIfFound(
            "GET", secrets + "/" + Self.secretName)
        do {
            _ = try session.client.call("POST", secrets, secret.json)
        } catch let failure as APIFailure where failure.reason == .alreadyExists {
            _ = try session.client.call("PUT", secrets + "/" + Self.secretName, secret.json)
        }
        let notifications: JSON = [
            "secretName": .string(Self.secretName), "format": format.map(JSON.string) ?? .null,
            "clusterName": clusterName.map(JSON.string) ?? .null, "includeLogs": .bool(includeLogs),
        ]
        _ = try session.patch(
            settings, ["spec": ["notifications": notifications]], type: .merge, manager: "keelson")
        do {
            if url != nil { try ProblemTestCommand.send(session) }
        } catch  where !earlier.isAbsent {
            if var old = earlierSecret.map(Resource.init) {
                old.metadata.resourceVersion = ""
                _ = try session.client.call("PUT", secrets + "/" + Self.secretName, old.json)
            }
            for value in [JSON.null, earlier.json] {
                _ = try session.patch(
                    settings, ["spec": ["notifications": value]], type: .merge, manager: "keelson")
            }
            Standard.complain(
                "The previous setting was kept. To replace it anyway, first run: keelson problem notify --off"
            )
            throw error
        } catch {
            Standard.say("The setting is saved.")
            throw error
        }
        Standard.say("The setting is saved.")
    }

    private func checkFlags() throws {
        guard off == (url == nil && heartbeatURL == nil) else {
            throw CommandFailure(
                off
                    ? "--off cannot be combined with a URL"
                    : "give --url, --heartbeat-url or both, or else --off")
        }
        guard url != nil || format == nil && clusterName == nil && !includeLogs else {
            throw CommandFailure("--format, --cluster-name and --include-logs need --url")
        }
        guard url == nil || ProblemMessage.Format(rawValue: format ?? "") != nil else {
            throw CommandFailure(
                (format.map { "invalid --format \(GoText.quoted($0)): expected" }
                    ?? "--url needs --format")
                    + " alertmanager, slack or ntfy")
        }
        guard
            [url, heartbeatURL].allSatisfy({
                $0 == nil || $0?.wholeMatch(of: #/https?://\S+/#) != nil
            })
        else {
            throw CommandFailure("a URL must begin with http:// or https://, and contain no space")
        }
    }
}

struct ProblemTestCommand: ClusterCommand {
    static let configuration = CommandConfiguration(
        commandName: "test", abstract: "Have the cluster send a test message to its receiver.",
        discussion: "keelson problem test")
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    func run(_ session: Session) throws { try Self.send(session) }

    static func send(_ session: Session) throws {
        var test: Problem = .with {
            $0.metadata.generateName = "test-"
            $0.spec.test = true
        }
        test = Problem(
            try session.client.call(
                "POST", RecordedProblems.path(in: Problem.systemNamespace), test.json))
        let place = ObjectPlace(
            try session.directory.kind(named: "problems.keelson.dev"), namespace: test.namespace,
            name: test.name)
        _ = try Waiting(session, timeout: .seconds(90)).follow(place) { object in
            test = Problem(object ?? test.json)
            return !test.isOpen
        }
        try session.delete(place)
        guard test.notification == .ended else {
            throw CommandFailure(
                "the test message was not delivered: "
                    + (test.status.evidence.first
                        ?? "no controller has acted on it; see keelson status"))
        }
        Standard.say("The receiver has accepted a test message.")
    }
}
