internal import ArgumentParser
internal import ClusterAccess
internal import CommandSupport
internal import ResourceModel

package struct ExposeCommand: ClusterCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "expose",
        abstract: "Create a Service for a workload, a pod or another Service.",
        discussion: "keelson expose deployment web --port=80 --target-port=8080")
    @Argument(help: "TYPE NAME or TYPE/NAME.", completion: Completion.resources(behind: 1))
    var resources: [String] = []
    @OptionGroup var files: FileOptions
    @Option(help: "Port of the Service (default: the object's ports).") var port: Int64?
    @Option(help: "Port of the pods, by number or name (default: the Service's).") var targetPort:
        String?
    @Option(name: .customLong("protocol"), help: "TCP, UDP or SCTP.") var transport: String?
    @Option(help: "Name of the Service (default: the object's).") var name: String?
    @Option(help: "ClusterIP, NodePort or LoadBalancer.") var type: String?
    @Option(help: "Its address, or None for a headless Service.") var clusterIp: String?
    @Option(help: "An external address that it answers on.") var externalIp: String?
    @Option(help: "None or ClientIP.") var sessionAffinity: String?
    @Option(help: "KEY=VALUE,… (default: the object's selector).") var selector: String?
    @Option(
        name: [.customShort("l", allowingJoined: true), .long],
        help: "KEY=VALUE,… (default: the object's labels).")
    var labels: String?
    @OptionGroup var change: ChangeOptions
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    package init() {}

    func run(_ session: Session) throws {
        guard files.isEmpty != resources.isEmpty else {
            throw CommandFailure("you must provide a resource by argument or by filename")
        }
        let objects: [JSON] =
            files.isEmpty
            ? try ResourceArguments.places(resources, session).map { try session.get($0) }
            : try files.objects(session).map(\.value)
        for object in objects {
            var service: JSON = try service(for: object)
            if session.namespaceIsGiven {
                service["metadata"]["namespace"] = .string(session.namespace)
            }
            let place: ObjectPlace = ObjectPlace(
                try session.directory.kind(named: "services"),
                namespace: object.objectNamespace.isEmpty
                    ? session.namespace : object.objectNamespace, name: service.objectName)
            try change.say(
                "exposed", place, try change.create(service, place, verb: "expose", session),
                session)
        }
    }

    private func service(for object: JSON) throws -> JSON {
        let kind: String = object["kind"].stringValue ?? ""
        guard
            [
                "Pod", "Service", "ReplicationController", "Deployment", "ReplicaSet",
                "StatefulSet", "DaemonSet",
            ].contains(kind)
        else {
            throw CommandFailure("cannot expose a \(kind)")
        }
        let own: JSON? = kind == "Pod" ? object["metadata"]["labels"] : object["spec"]["selector"]
        guard
            let selected = try selector.flatMap({ try [$0].apart.object("--selector") })
                ?? (own["matchExpressions"] == nil ? own["matchLabels"] ?? own : nil)
        else {
            throw CommandFailure("couldn't retrieve selectors via --selector flag or introspection")
        }
        var service: JSON = [
            "apiVersion": "v1", "kind": "Service",
            "metadata": ["name": .string(name ?? String(object.objectName.prefix(63)))],
            "spec": ["selector": selected], "status": ["loadBalancer": [:]],
        ]
        service["metadata"]["labels"] =
            try labels.flatMap { try [$0].apart.object("--labels") } ?? object["metadata"]["labels"]
        service["spec"]["ports"] = try ports(of: object)
        service["spec"]["externalIPs"] = externalIp.map { [.string($0)] }
        for case (let field, let value?) in [
            ("type", type), ("clusterIP", clusterIp), ("sessionAffinity", sessionAffinity),
        ] {
            service["spec"][field] = .string(value)
        }
        return service
    }

    private func ports(of object: JSON) throws -> JSON? {
        let containers: [JSON] =
            (object["spec"]["template"] ?? object)["spec"]["containers"].arrayValue ?? []
        let declared: [JSON] =
            object["spec"]["ports"].arrayValue
            ?? containers.flatMap { $0["ports"].arrayValue ?? [] }
        let known: [(number: JSON?, transport: JSON)] = declared.map {
            ($0["port"] ?? $0["containerPort"], $0["protocol"] ?? "TCP")
        }
        let chosen: [(number: JSON?, transport: JSON)] =
            port.map { number in
                [known.first { $0.number == .integer(number) } ?? (.integer(number), "TCP")]
            } ?? known
        guard !chosen.isEmpty else {
            if clusterIp == "None" { return nil }
            throw CommandFailure("couldn't find port via --port flag or introspection")
        }
        return .array(
            chosen.enumerated().map { index, port in
                var entry: JSON = ["protocol": transport.map(JSON.string) ?? port.transport]
                entry["port"] = port.number
                entry["targetPort"] =
                    targetPort.map { Int64($0).map(JSON.integer) ?? .string($0) } ?? port.number
                if chosen.count > 1 { entry["name"] = .string("port-\(index + 1)") }
                return entry
            })
    }
}
