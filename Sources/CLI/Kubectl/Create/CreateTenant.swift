internal import ArgumentParser
internal import ClusterAccess
internal import CommandSupport
internal import Objects
internal import ResourceModel

/// `keelson create tenant`. Its `--user` gets the namespace, and is not who asks.
struct CreateTenantCommand: ClusterCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "tenant",
        abstract: "Create a restricted namespace with a quota, limits, a policy and a binding.",
        discussion: """
            keelson create tenant shop --user jane --quota requests.cpu=8
            keelson create tenant shop --group developers --dry-run=client -o yaml
            """)
    @OptionGroup var people: SubjectOptions
    @Option(help: "ClusterRole to bind within the namespace.") var clusterrole: String = "edit"
    @Option(help: "RESOURCE=QUANTITY that changes the default quota; repeatable.")
    var quota: [String] = []
    @OptionGroup var draft: DraftOptions

    var cluster: ClusterOptions {
        var options: ClusterOptions = draft.cluster
        options.user = []
        return options
    }

    func run(_ session: Session) throws {
        guard let name = draft.name else { throw CommandFailure("exactly one NAME is required") }
        guard !session.namespaceIsGiven || session.namespace == name else {
            throw CommandFailure("a tenant's namespace is named after the tenant: omit --namespace")
        }
        var tenant: TenantDraft = TenantDraft(name: name)
        (tenant.role, tenant.quota) = (clusterrole, quota.apart)
        var objects: [JSON] = try tenant.objects(
            for: Draft.Subjects(
                users: draft.cluster.user, groups: people.group,
                serviceAccounts: people.serviceaccount))
        if draft.saveConfig {
            for index in objects.indices { ClientSideApply.noteDown(&objects[index]) }
        }
        let places: [ObjectPlace] = try objects.map { try session.place(of: $0) }
        var isAdopted: Bool = false
        if draft.change.dryRun != .client {
            let role: JSON = Draft.object(
                "rbac.authorization.k8s.io/v1", "ClusterRole", clusterrole)
            _ = try session.get(session.place(of: role))
            isAdopted = try session.client.callIfFound("GET", places[0].path("")) != nil
            try create(&objects, at: places, adopting: isAdopted, session)
        }
        for (place, object) in zip(places, objects) {
            let isNamespace: Bool = place.namespace.isEmpty
            try draft.change.say(
                isAdopted && isNamespace ? "configured" : "created", place, object, session)
        }
    }

    /// Creates all or nothing. A dry run of a new tenant has no namespace in which to try the rest.
    /// - Parameter adopting: Whether the namespace exists. It gets its label before anyone is let in, and keeps all that it holds.
    private func create(
        _ objects: inout [JSON], at places: [ObjectPlace], adopting: Bool, _ session: Session
    ) throws {
        let isDryRun: Bool = draft.change.dryRun != .none
        let manager: String = draft.change.manager("create")
        let labels: JSON = Resource(objects[0]).labels ?? [:]
        var created: [ObjectPlace] = []
        var earlierLabels: JSON?
        do {
            for index in objects.indices.dropFirst(adopting ? 1 : 0)
            where index == 0 || adopting || !isDryRun {
                if adopting, index == objects.count - 1 {
                    let present: JSON? = Resource(try session.get(places[0])).labels
                    objects[0] = try session.patch(
                        places[0], ["metadata": ["labels": labels]], type: .merge, manager: manager,
                        isDryRun: isDryRun)
                    var earlier: JSON = .emptyObject
                    for member in labels.objectValue?.members ?? [] {
                        earlier[member.name] = .some(present[member.name] ?? JSON.null)
                    }
                    earlierLabels = earlier
                }
                objects[index] = try Creation.create(
                    objects[index], places[index], manager: manager, validation: draft.validate,
                    dryRun: draft.change.dryRun, session)
                created.append(places[index])
            }
        } catch  where !isDryRun {
            for place in adopting ? created : Array(created.prefix(1)) {
                session.attempt { try session.delete(place) }
            }
            if let earlierLabels {
                session.attempt {
                    _ = try session.patch(
                        places[0], ["metadata": ["labels": earlierLabels]], type: .merge,
                        manager: manager)
                }
            }
            throw error
        }
    }
}
