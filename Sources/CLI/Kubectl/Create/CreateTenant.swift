internal import ArgumentParser
internal import ClusterAccess
internal import CommandSupport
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
            throw CommandFailure("a tenant's namespace has its name; omit --namespace")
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
        if draft.change.dryRun != .client {
            let role: JSON = Draft.object(
                "rbac.authorization.k8s.io/v1", "ClusterRole", clusterrole)
            _ = try session.get(session.place(of: role))
            try create(&objects, at: places, session)
        }
        for (place, object) in zip(places, objects) {
            try draft.change.say("created", place, object, session)
        }
    }

    /// Creates all or nothing. A dry run has no namespace in which to try the rest.
    private func create(_ objects: inout [JSON], at places: [ObjectPlace], _ session: Session)
        throws
    {
        for index in objects.indices where index == 0 || draft.change.dryRun == .none {
            do {
                objects[index] = try Creation.create(
                    objects[index], places[index], manager: draft.change.manager("create"),
                    validation: draft.validate, dryRun: draft.change.dryRun, session)
            } catch {
                if index > 0 { session.attempt { try session.delete(places[0]) } }
                throw error
            }
        }
    }
}
