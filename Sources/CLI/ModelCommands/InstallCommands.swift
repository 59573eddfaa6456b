internal import ArgumentParser
internal import ClusterAccess
internal import CommandSupport
internal import Diagnosis
internal import HostSystem
internal import ModelKinds
internal import Objects
internal import ResourceModel
internal import StockServing

struct InstallModelsCommand: ClusterCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "install", abstract: "Serve models on a stock Kubernetes.",
        discussion: """
            Applies the CRDs, the controller and its roles, and waits. Run it again to upgrade. Settings \
            that you do not pass keep their installed values.

            keelson model install --image registry.example.org/keelson:VERSION
            keelson model install --image registry.example.org/keelson:VERSION --dry-run -o yaml
            """)

    @Option(
        help:
            "Keelson's image, in a registry that the nodes can reach (default: localhost/keelson:VERSION)."
    )
    var image: String?
    @Option(help: "Number of gateway pods for each new ModelDeployment (default: 2).")
    var gatewayReplicas: Int?
    @Option(help: "Serve models only in these namespaces, with commas between them; '' for all.")
    var namespaces: String?
    @Option(
        help:
            "Secret that pulls the image, in keelson-models and each model's namespace; '' for none."
    ) var imagePullSecret: String?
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
        let waitTimeout: Duration = try ShortDuration.parse(timeout, flag: "timeout") ?? .zero
        guard change.dryRun != .server else {
            throw CommandFailure(
                "--dry-run=server would fail on the namespace, which does not exist yet: use --dry-run"
            )
        }
        if change.dryRun == .none { try session.refuseKeelson() }
        let before: Installation? = change.dryRun == .none ? try session.modelInstallation() : nil
        let installation: Installation = try settings(over: before)
        if change.dryRun == .none { try checkNamespaces(of: installation, session) }
        let objects: [JSON] = installation.objects
        let places: [ObjectPlace] = try objects.map(session.place)
        for (object, place) in zip(objects, places) {
            if change.dryRun == .none {
                // After an uninstall, the namespace and the CRDs take a while to go.
                try Blocking.poll(for: waitTimeout, onDelay: Blocking.printDelay) {
                    try session.find(place).map(Resource.init)?.isTerminating == true
                        ? "\(place.printed) is still being deleted" : nil
                }
                try session.apply(object, at: place, manager: change.manager("install"))
            }
            try change.say("applied", place, object, session)
        }
        let kept = Set(objects.map { Resource($0).reference })
        try session.remove(
            (before?.objects ?? []).filter { !kept.contains(Resource($0).reference) },
            isSaid: change.output == nil)
        guard change.dryRun == .none, waitTimeout > .zero, let controller = places.last else {
            return
        }
        try wait(
            for: controller, in: installation.namespaces.first ?? Installation.name, waitTimeout,
            session)
    }

    private func settings(over before: Installation?) throws -> Installation {
        var result: Installation =
            before ?? Installation(image: "localhost/keelson:0.0", gatewayReplicas: 2)
        result.image = try InstalledImage.reference(image, installed: result.image)
        result.gatewayReplicas = gatewayReplicas ?? result.gatewayReplicas
        if let namespaces {
            result.namespaces = Set(namespaces.split { $0 == "," || $0 == " " }.map(String.init))
                .sorted()
        }
        if let imagePullSecret {
            result.pullSecret = imagePullSecret.isEmpty ? nil : imagePullSecret
        }
        guard (1...100).contains(result.gatewayReplicas) else {
            throw CommandFailure("--gateway-replicas must be from 1 to 100")
        }
        for name in result.namespaces + [result.pullSecret].compactMap({ $0 })
        where !NameRule.dns1123Subdomain.allows(name) {
            throw CommandFailure(
                "\(GoText.quoted(name)) is not the name of a namespace or a Secret")
        }
        return result
    }

    private func checkNamespaces(of installation: Installation, _ session: Session) throws {
        for name in installation.namespaces
        where try session.find(
            ObjectPlace(try session.directory.kind(named: "namespaces"), namespace: "", name: name))
            == nil
        {
            throw CommandFailure(
                "namespace \(name) does not exist: create it, or leave it out of --namespaces")
        }
        for deployment in try session.modelObjects(of: .modelDeployment)
        where installation.refusal(ofNamespace: deployment.namespace) != nil {
            throw CommandFailure(
                "ModelDeployment \(deployment.key) would lose its controller: add its namespace, or delete it first"
            )
        }
    }

    /// Until the API server reaches the webhooks, which is later than the pods are ready.
    private func wait(
        for controller: ObjectPlace, in namespace: String, _ waitTimeout: Duration,
        _ session: Session
    ) throws {
        var probe: ClusterClient.Request = ClusterClient.Request(
            "POST", "/apis/models.keelson.dev/v1alpha1/namespaces/\(namespace)/models")
        let model = ModelsV1alpha1.Model.with {
            $0.metadata.generateName = "probe-"
            $0.spec.format.name = "probe"
            $0.spec.version = "1"
            $0.spec.uri = "data:,probe"
        }
        (probe.query, probe.body) = ([("dryRun", "All")], model.json.encoded)
        func problem() throws -> String? {
            do {
                if case .waiting(let text) = Readiness.progress(try session.get(controller)) {
                    return try InstalledImage.podProblem(session, in: Installation.name) ?? text
                }
                _ = try session.client.json(probe)
                return nil
            } catch let failure as APIFailure {
                return failure.message
            }
        }
        try Blocking.poll(for: waitTimeout, onDelay: Blocking.printDelay) {
            try problem().map { "the controller is not ready: " + $0 }
        }
        if change.output == nil {
            Standard.say("Models are served. Try: keelson model serve --help")
        }
    }
}

struct UninstallModelsCommand: ClusterCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "uninstall", abstract: "Remove what `model install` has applied.",
        discussion: """
            Fails while the cluster has models or runtimes, because deleting the CRDs would \
            delete them too.

            keelson model uninstall
            """)

    @Flag(help: "Delete all models and runtimes too.") var force: Bool = false
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    func run(_ session: Session) throws {
        try session.refuseKeelson()
        for definition in force ? [] : ModelAPI.kinds {
            guard let first = try session.modelObjects(of: definition).first else { continue }
            throw CommandFailure(
                "\(definition.kind) \(first.key) would be deleted: delete all "
                    + "\(definition.resource).\(definition.group) first, or add --force")
        }
        let installation: Installation =
            try session.modelInstallation() ?? Installation(image: "", gatewayReplicas: 1)
        // No controller will be left to release the Models in use.
        for model in try session.modelObjects(of: .model)
        where model.finalizers.contains(ModelAPI.protectionFinalizer) {
            let place: ObjectPlace = try session.place(of: model.json)
            let others: [String] = model.finalizers.filter { $0 != ModelAPI.protectionFinalizer }
            try session.delete(place)
            _ = try session.patch(
                place, Resource.patch { $0.metadata.finalizers = others }, type: .merge,
                manager: "keelson-uninstall")
        }
        try session.remove(installation.objects, isSaid: true)
    }
}

extension Session {
    fileprivate func modelInstallation() throws -> Installation? {
        let place = ObjectPlace(
            try directory.kind(named: "deployments.apps"), namespace: Installation.name,
            name: Installation.name)
        return Installation(controller: try find(place))
    }

    /// Of all namespaces; none if the kind is not served.
    fileprivate func modelObjects(of definition: KindDefinition) throws -> [Resource] {
        guard
            let kind = try directory.kind(apiVersion: definition.apiVersion, kind: definition.kind)
        else { return [] }
        do {
            return try list(kind, namespace: "").items.map(Resource.init)
        } catch let failure as APIFailure where failure.code == 404 {
            return []
        }
    }

    fileprivate func refuseKeelson() throws {
        guard try isKeelson() else { return }
        throw CommandFailure(
            "this cluster is Keelson, which has models built in; this command is for a stock Kubernetes"
        )
    }
}
