internal import ArgumentParser
internal import ClusterAccess
internal import CommandSupport
internal import HostSystem
internal import Objects
internal import ResourceModel

package struct RunCommand: ClusterCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "run", abstract: "Run an image in a pod.",
        discussion: """
            keelson run web --image=web:1 --port=8080
            keelson run shell --image=busybox:1 -it --rm --restart=Never -- sh
            """)
    @Argument(help: "Name of the pod.") var name: String
    @OptionGroup var attachment: AttachOptions
    @Option(help: "Port of the container.") var port: Int?
    @Option(
        name: [.customShort("l", allowingJoined: true), .long],
        help: "KEY=VALUE,… (default: run=NAME).")
    var labels: String?
    @Option(help: "KEY=VALUE; repeatable.") var annotations: [String] = []
    @Option(help: "Always, OnFailure or Never.") var restart: String = "Always"
    @Flag(help: "Use the arguments as the command, in place of the image's entrypoint.")
    var command: Bool = false
    @Flag(help: "Delete the pod afterwards; needs --attach or --stdin.") var rm: Bool = false
    @Option(help: "A JSON merge patch for the pod.") var overrides: String?
    @OptionGroup var change: ChangeOptions
    @OptionGroup(title: "Connection") var cluster: ClusterOptions
    @Argument(help: "The container's arguments; after -- if any begins with a dash.") var arguments:
        [String] = []

    package init() {}

    func run(_ session: Session) throws {
        guard attachment.isAttached || !rm else {
            throw CommandFailure("--rm should only be used for attached containers")
        }
        guard !attachment.isAttached || change.dryRun == .none else {
            throw CommandFailure(
                "--dry-run=[server|client] can't be used with attached containers options (--attach, --stdin, or --tty)"
            )
        }
        let place: ObjectPlace = ObjectPlace(
            try session.directory.kind(named: "pods"), namespace: session.namespace, name: name)
        let pod: JSON = try change.create(try pod(place.kind, session), place, verb: "run", session)
        guard attachment.isAttached else { return try change.say("created", place, pod, session) }
        defer { if rm { session.attempt { try remove(place, session) } } }
        if let code = try attachment.follow(
            Pod(pod).spec.containers.first?.name ?? name, in: place, session),
            code != 0, restart == "Never"
        {
            Standard.complain("pod \(place.namespace)/\(name) terminated (Error)")
            throw ExitCode(code)
        }
    }

    private func pod(_ kind: ResourceKind, _ session: Session) throws -> JSON {
        guard ["Always", "OnFailure", "Never"].contains(restart) else {
            throw CommandFailure("invalid restart policy: \(restart)")
        }
        var container: Container = try attachment.container(named: name)
        if attachment.stdin { container.stdinOnce = true }
        if !arguments.isEmpty {
            if command { container.command = arguments } else { container.args = arguments }
        }
        if let port { container.ports = [.with { $0.containerPort = port }] }
        var pod = Pod.with {
            $0.metadata.name = name
            $0.status = .init(.emptyObject)
            $0.spec.containers = [container]
            $0.spec.dnsPolicy = "ClusterFirst"
            $0.spec.restartPolicy = restart
        }
        pod.metadata.labels = try [labels ?? "run=" + name].apart.object("--labels") ?? .absent
        pod.metadata.annotations = try annotations.object("--annotations") ?? .absent
        if session.namespaceIsGiven { pod.metadata.namespace = session.namespace }
        return try overrides.map {
            try kind.applying(try JSON(parsing: $0), type: .merge, to: pod.json)
        }
            ?? pod.json
    }

    private func remove(_ place: ObjectPlace, _ session: Session) throws {
        try session.client.json(ClusterClient.Request("DELETE", try place.path()))
        if !attachment.quiet {
            Standard.say("pod \(GoText.quoted(name)) deleted from \(place.namespace) namespace")
        }
    }
}

extension ChangeOptions {
    /// Creates an object as far as `--dry-run` allows, and answers with it as it is or would be.
    func create(_ object: JSON, _ place: ObjectPlace, verb: String, _ session: Session) throws
        -> JSON
    {
        guard dryRun != .client else { return object }
        return try Creation.create(
            object, place, manager: manager(verb), validation: .strict, dryRun: dryRun, session)
    }
}
