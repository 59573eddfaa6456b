internal import ArgumentParser
internal import ClusterAccess
internal import CommandSupport
internal import Objects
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
    @Option(help: "Cluster IP of the Service, or None for a headless Service.") var clusterIp:
        String?
    @Option(help: "An external IP address of the Service.") var externalIp: String?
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
            var service: CoreV1.Service = try service(for: object)
            if session.namespaceIsGiven {
                service.metadata.namespace = session.namespace
            }
            let place: ObjectPlace = ObjectPlace(
                try session.directory.kind(named: "services"),
                namespace: object.objectNamespace.isEmpty
                    ? session.namespace : object.objectNamespace, name: service.name)
            try change.say(
                "exposed", place, try change.create(service.json, place, verb: "expose", session),
                session)
        }
    }

    private func service(for object: JSON) throws -> CoreV1.Service {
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
                ?? (own["matchExpressions"] == nil ? own["matchLabels"] ?? own : nil).map(
                    StringMap.init)
        else {
            throw CommandFailure("couldn't retrieve selectors via --selector flag or introspection")
        }
        var service = CoreV1.Service.with {
            $0.metadata.name = name ?? String(object.objectName.prefix(63))
            $0.spec.selector = selected
            $0.status.loadBalancer = .init(.emptyObject)
        }
        service.metadata.labels =
            try labels.flatMap { try [$0].apart.object("--labels") }
            ?? Resource(object).metadata.labels
        service.spec[optional: \.ports] = try ports(of: object)
        service.spec[optional: \.externalIPs] = externalIp.map { [$0] }
        service.spec[optional: \.type] = type
        service.spec[optional: \.clusterIP] = clusterIp
        service.spec[optional: \.sessionAffinity] = sessionAffinity
        return service
    }

    private func ports(of object: JSON) throws -> [CoreV1.ServicePort]? {
        let pod = Pod(object["spec"]["template"] ?? object)
        let known: [(number: Int, transport: String?)] =
            CoreV1.Service(object).spec[optional: \.ports]?.map {
                ($0.port, $0[optional: \.protocol])
            }
            ?? pod.spec.containers.flatMap(\.ports).map {
                ($0.containerPort, $0[optional: \.protocol])
            }
        let chosen: [(number: Int, transport: String?)] =
            port.map { number in [known.first { $0.number == number } ?? (Int(number), nil)] }
            ?? known
        guard !chosen.isEmpty else {
            if clusterIp == "None" { return nil }
            throw CommandFailure("couldn't find port via --port flag or introspection")
        }
        return chosen.enumerated().map { index, port in
            var entry = CoreV1.ServicePort.with {
                $0.protocol = transport ?? port.transport ?? "TCP"
            }
            entry.port = port.number
            entry.targetPort =
                targetPort.map { Int64($0).map(JSON.integer) ?? .string($0) }
                ?? .integer(Int64(port.number))
            if chosen.count > 1 { entry.name = "port-\(index + 1)" }
            return entry
        }
    }
}
