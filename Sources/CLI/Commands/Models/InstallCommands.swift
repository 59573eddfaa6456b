internal import ArgumentParser
internal import ClusterAccess
internal import EtcdServer
internal import ModelKinds
internal import Objects
internal import ResourceModel
internal import StockServing

struct InstallModelsCommand: ClusterCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "install", abstract: "Serve models on a stock Kubernetes.",
        discussion: """
            Applies the CRDs, the controller and its roles, and waits. Run it again to upgrade.

            keelson model install --image registry.example.org/keelson:VERSION
            keelson model install --image registry.example.org/keelson:VERSION --dry-run -o yaml
            """)

    @Option(
        help: "Keelson's image, where the nodes can pull it (default: localhost/keelson:VERSION).")
    var image: String?
    @Option(help: "Gateway pods that each new ModelDeployment gets.") var gatewayReplicas: Int = 2
    @Option(help: "How long to wait for the controller; 0 does not wait.")
    var timeout: String = "5m"
    @OptionGroup var change: ChangeOptions
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    /// Printing needs no cluster.
    func session() throws -> Session {
        guard change.dryRun == .client else { return try cluster.session() }
        return Session(ClusterClient(ClusterEndpoint(server: "")) { _ in }, namespaceIsGiven: false)
    }

    func run(_ session: Session) throws {
        let patience: Duration = try ShortDuration.parse(timeout, flag: "timeout") ?? .zero
        let image: String = image ?? "localhost/keelson:" + ServerVersion.keelson
        guard (1...100).contains(gatewayReplicas) else {
            throw CommandFailure("--gateway-replicas must be from 1 to 100")
        }
        guard !image.isEmpty, image.utf8.allSatisfy({ (0x21...0x7E).contains($0) }) else {
            throw CommandFailure("--image must be an image reference")
        }
        guard change.dryRun != .server else {
            throw CommandFailure(
                "--dry-run=server would fail on the namespace, which does not exist yet: use --dry-run"
            )
        }
        let objects: [JSON] = Installation(image: image, gatewayReplicas: gatewayReplicas).objects
        if change.dryRun == .none { try session.refuseKeelson() }
        let places: [ObjectPlace] = try objects.map(session.place)
        for (object, place) in zip(objects, places) {
            if change.dryRun == .none {
                try session.apply(object, at: place, manager: change.manager("install"))
            }
            try change.say("applied", place, object, session)
        }
        guard change.dryRun == .none, patience > .zero, let controller = places.last else { return }
        try wait(for: controller, patience, session)
    }

    /// Until the API server reaches the webhooks, which is later than the pods are ready.
    private func wait(for controller: ObjectPlace, _ patience: Duration, _ session: Session) throws
    {
        let waiting: Waiting = Waiting(session, timeout: patience)
        var probe: ClusterClient.Request = ClusterClient.Request(
            "POST", "/apis/models.keelson.dev/v1alpha1/namespaces/\(Installation.name)/models")
        let model: JSON = [
            "apiVersion": "models.keelson.dev/v1alpha1", "kind": "Model",
            "metadata": ["name": "probe"],
            "spec": ["format": ["name": "probe"], "version": "1", "uri": "data:,probe"],
        ]
        (probe.query, probe.body) = ([("dryRun", "All")], model.encoded)
        var problem: String = ""
        while !waiting.isOver {
            do {
                if case .waiting(let text) = Readiness.progress(try session.get(controller)) {
                    problem = try Self.podProblem(session) ?? text
                } else {
                    _ = try session.client.json(probe)
                    if change.output == nil {
                        Standard.say("Models are served. Try: keelson model serve --help")
                    }
                    return
                }
            } catch let failure as APIFailure {
                problem = failure.message
            }
            Standard.pause(.milliseconds(500))
        }
        throw CommandFailure("the controller is not ready: " + problem)
    }

    private static func podProblem(_ session: Session) throws -> String? {
        try session.list(try session.directory.kind(named: "pods"), namespace: Installation.name)
            .items.lazy.compactMap { pod in
                let status: JSON? = pod["status"]["containerStatuses"][0]
                return status["lastState"]["terminated"]["message"].stringValue
                    ?? status["state"]["waiting"]["message"].stringValue
                    ?? Conditions(of: pod)["PodScheduled"]["message"].stringValue
            }.first
    }
}

struct UninstallModelsCommand: ClusterCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "uninstall", abstract: "Remove what `model install` has applied.",
        discussion: """
            It refuses while the cluster has models or runtimes, which would go with their CRDs.

            keelson model uninstall
            """)

    @Flag(help: "Delete all models and runtimes too.") var force: Bool = false
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    func run(_ session: Session) throws {
        try session.refuseKeelson()
        for definition in force ? [] : ModelAPI.kinds {
            guard
                let kind = try session.directory.kind(
                    apiVersion: definition.apiVersion, kind: definition.kind),
                let first = try session.list(kind, namespace: "").items.first.map(Resource.init)
            else { continue }
            throw CommandFailure(
                "\(definition.kind) \(first.key) would be deleted: delete all "
                    + "\(definition.resource).\(definition.group) first, or add --force")
        }
        for object in Installation(image: "", gatewayReplicas: 1).objects.reversed() {
            let place: ObjectPlace = try session.place(of: object)
            guard try session.find(place) != nil else { continue }
            try session.delete(place)
            Standard.say("\(place.printed) deleted")
        }
    }
}

extension Session {
    /// False for a stock Kubernetes.
    func isKeelson() throws -> Bool {
        try client.json(ClusterClient.Request("GET", "/version"))["gitVersion"].stringValue?
            .contains("keelson") == true
    }

    /// Server-side, over other managers.
    func apply(_ object: JSON, at place: ObjectPlace, manager: String) throws {
        var request: ClusterClient.Request = ClusterClient.Request("PATCH", try place.path())
        request.query = [("fieldManager", manager), ("force", "true")]
        (request.contentType, request.body) = ("application/apply-patch+yaml", object.encoded)
        _ = try client.json(request)
    }

    fileprivate func refuseKeelson() throws {
        guard try isKeelson() else { return }
        throw CommandFailure(
            "this cluster is Keelson, which has models built in; this command is for a stock Kubernetes"
        )
    }
}
