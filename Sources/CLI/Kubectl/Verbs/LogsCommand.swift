internal import ArgumentParser
internal import ClusterAccess
internal import CommandSupport
internal import HostSystem
internal import ResourceModel

/// `keelson logs`.
package struct LogsCommand: ClusterCommand {
    static let configuration = CommandConfiguration(
        commandName: "logs", abstract: "Print container logs.",
        discussion: """
            keelson logs web-7d4 -f
            keelson logs deployment/web --since=5m
            keelson logs modeldeployment/iris
            keelson logs -l app=web --prefix
            """)
    @Argument(
        help: "POD or TYPE/NAME, then optionally the container.",
        completion: Completion.pods(behind: 1))
    var arguments: [String] = []
    @Option(
        name: [.customShort("l", allowingJoined: true), .long], help: "Label selector of the pods.")
    var selector: String?
    @Option(
        name: [.customShort("c", allowingJoined: true), .long], help: "Container name.",
        completion: Completion.containers(behind: 1))
    var container: String?
    @Flag(help: "All containers of the pods.") var allContainers = false
    @Flag(help: "All pods of the workload, with --prefix.") var allPods = false
    @Flag(name: .shortAndLong, help: "Stream new lines.") var follow = false
    @Flag(name: .shortAndLong, help: "Print the logs of the container's previous run.")
    var previous = false
    @Flag(help: "Prefix each line with its pod and container.") var prefix = false
    @Flag(help: "Prefix each line with its timestamp.") var timestamps = false
    @Option(help: "Number of last lines; -1 for all (default: all, or 10 with a selector).")
    var tail: Int?
    @Option(help: "Only lines newer than this, such as 5m.") var since: String?
    @Option(help: "Only lines after this time, such as 2026-01-02T03:04:05Z.")
    var sinceTime: String?
    @Option(help: "Maximum number of bytes.") var limitBytes: Int?
    @Option(help: "Maximum number of logs to follow at once.") var maxLogRequests = 5
    @Flag(help: "Continue if a container's log cannot be read.") var ignoreErrors = false
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    package init() {}

    func run(_ session: Session) throws {
        let query = try query()
        let sources = try sources(session)
        let prefix = prefix || allPods
        guard !follow || sources.count <= maxLogRequests else {
            throw CommandFailure(
                "you are attempting to follow \(sources.count) log streams, but maximum allowed"
                    + " concurrency is \(maxLogRequests), use --max-log-requests to increase the"
                    + " limit")
        }
        let requests = try sources.map { source in
            var request = ClusterClient.Request("GET", try source.place.path("log"))
            request.accept = "*/*"
            request.query = [("container", source.container)] + query
            return request
        }
        guard follow, requests.count > 1 else {
            for (source, request) in zip(sources, requests) {
                do {
                    try LogStream(label: prefix ? source.label : "").show(request, session.client)
                } catch where ignoreErrors {
                    Standard.complain(session.text(error))
                }
            }
            return
        }
        let streams = zip(sources, requests).map { source, request in
            (LogStream(label: prefix ? source.label : "", hasCompany: true), request)
        }
        for problem in LogStream.showAll(streams, session.client.endpoint) {
            if ignoreErrors { Standard.complain(problem) } else { session.tell(problem) }
        }
    }

    /// What is asked of each container.
    private func query() throws -> [(name: String, value: String)] {
        guard since == nil || sinceTime == nil else {
            throw CommandFailure("at most one of `sinceTime` or `sinceSeconds` may be specified")
        }
        let seconds = try since.flatMap { try ShortDuration.parse($0, flag: "since") }
        let lines = tail ?? (selector == nil ? -1 : 10)
        return [
            ("follow", follow ? "true" : ""), ("previous", previous ? "true" : ""),
            ("timestamps", timestamps ? "true" : ""),
            ("tailLines", lines < 0 ? "" : "\(lines)"), ("sinceTime", sinceTime ?? ""),
            ("sinceSeconds", seconds.map { "\(max(1, $0.components.seconds))" } ?? ""),
            ("limitBytes", limitBytes.map { "\($0)" } ?? ""),
        ]
    }

    private func sources(_ session: Session) throws -> [LogSource] {
        let podKind = try session.directory.kind(named: "pods")
        guard selector == nil else {
            guard arguments.isEmpty else {
                throw CommandFailure("only a selector (-l) or a POD name is allowed")
            }
            let pods = try session.list(
                podKind, namespace: session.namespace,
                labels: ClusterOptions.plain(selector) ?? "").items
            if pods.isEmpty {
                Standard.complain("No resources found in \(session.namespace) namespace.")
            }
            return try pods.flatMap { try sources(of: $0, podKind, session) }
        }
        guard let first = arguments.first, arguments.count <= 2 else {
            throw CommandFailure(
                "expected 'logs [-f] [-p] (POD | TYPE/NAME) [-c CONTAINER]'.\nPOD or TYPE/NAME is a"
                    + " required argument for the logs command")
        }
        guard arguments.count < 2 || container == nil else {
            throw CommandFailure("only one of -c or an inline [CONTAINER] arg is allowed")
        }
        let pods = try allPods
            ? PodChoice.pods(first, session) : [PodChoice.pod(first, session, tells: true)]
        return try pods.flatMap { try sources(of: $0, podKind, session) }
    }

    private func sources(
        of pod: JSON, _ kind: ResourceKind, _ session: Session
    ) throws -> [LogSource] {
        let place = ObjectPlace(kind, namespace: pod.objectNamespace, name: pod.objectName)
        if allContainers {
            return ["initContainers", "containers", "ephemeralContainers"].flatMap { list in
                (pod["spec"][list].arrayValue ?? []).compactMap { $0["name"].stringValue }
            }.map { LogSource(place: place, container: $0) }
        }
        let wanted = ClusterOptions.plain(container) ?? arguments.dropFirst().first
        return [LogSource(place: place, container: try PodChoice.container(of: pod, named: wanted))]
    }
}

/// A container that has written something.
struct LogSource {
    var place: ObjectPlace
    var container: String

    var label: String { "[pod/\(place.name)/\(container)] " }
}
