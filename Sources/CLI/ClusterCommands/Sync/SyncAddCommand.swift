internal import ArgumentParser
internal import ClusterAccess
internal import CommandSupport
internal import HostSystem
internal import Objects
internal import ResourceModel
internal import SyncPlanning

struct SyncAddCommand: ClusterCommand {
    static let configuration = CommandConfiguration(
        commandName: "add",
        abstract: "Create or replace a set that follows a git repository or a chart.",
        discussion: """
            Without --service-account, the ManifestSet gets a new ServiceAccount with the admin \
            role in the namespace given by -n. That namespace is created if it is missing. The \
            ManifestSet reports which existing objects it adopts and overwrites, and takes a \
            backup first. To change the ManifestSet, run the command again with all its flags.

            keelson sync add shop --git https://git.example.org/shop --path deploy -n shop
            keelson sync add cache --chart oci://registry.example.org/charts/redis --chart-version 20.1.0 -n shop
            """)
    @Argument(help: "The set's name.") var name: String
    @Option(help: ArgumentHelp("The repository, over HTTPS or SSH.", valueName: "url")) var git:
        String?
    @Option(help: "Branch to follow (default: the repository's default branch).") var branch:
        String?
    @Option(help: "Tag to follow.") var tag: String?
    @Option(help: "Full hash of a commit to pin.") var commit: String?
    @Option(help: "Directory with manifests, a kustomization or a chart (default: the root).")
    var path: String?
    @Option(
        help: ArgumentHelp(
            "A chart of --chart-repo, or an oci:// URL. The repository of --git then holds only values.",
            valueName: "name")) var chart: String?
    @Option(help: ArgumentHelp("The chart's repository.", valueName: "url")) var chartRepo: String?
    @Option(
        help: ArgumentHelp(
            "The chart's version, or a range (default: the newest).", valueName: "version"))
    var chartVersion: String?
    @Option(
        help: ArgumentHelp("Secret in kube-system with the login for charts.", valueName: "name"))
    var chartSecret: String?
    @Option(
        help: ArgumentHelp(
            "The Helm release to install or adopt (default: the set's name).", valueName: "name"))
    var release: String?
    @Option(
        help: ArgumentHelp(
            "Additional host from which charts, bases and submodules may be fetched; repeatable.",
            valueName: "host")) var allowHost: [String] = []
    @Option(
        help: ArgumentHelp(
            "Values file, relative to the repository's root; repeatable.", valueName: "path")
    ) var values: [String] = []
    @Option(
        help: ArgumentHelp(
            "Secret in kube-system with the repository's credentials.", valueName: "name"))
    var secret: String?
    @Option(
        help: ArgumentHelp("Secret in kube-system with age keys for SOPS files.", valueName: "name")
    ) var sopsSecret: String?
    @Option(help: ArgumentHelp("Apply as this ServiceAccount.", valueName: "[namespace/]name"))
    var serviceAccount: String?
    @Flag(help: "Make the new account an administrator of the whole cluster.") var clusterAdmin:
        Bool = false
    @Option(help: "Correct or Report (default: Correct).") var drift: String?
    @Option(
        help: ArgumentHelp(
            "Field that may differ, such as Deployment:spec.replicas; repeatable.",
            valueName: "[kind:]path")) var ignore: [String] = []
    @Option(help: "KeepData, All or Never (default: KeepData).") var prune: String?
    @Option(help: "UnlessJobRan, Always or Never (default: UnlessJobRan).") var rollback: String?
    @Option(
        help: ArgumentHelp(
            "Extra namespace whose claims hold the set's data; repeatable.", valueName: "namespace"
        ))
    var dataNamespace: [String] = []
    @Option(
        help: ArgumentHelp(
            "Set that must be Ready with a commit before this one applies it; repeatable.",
            valueName: "set")) var dependsOn: [String] = []
    @Option(help: "How often to poll the repository (default: 1m).") var interval: String?
    @Option(help: "How long a commit may take to become Ready (default: 5m).") var timeout: String?
    @Option(help: "How long its pods must stay ready (default: 10s).") var minReady: String?
    @Option(help: "Show what the set would do, and create nothing.") var dryRun: DryRun = .none
    @OptionGroup var waiting: SyncWaitOptions
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    /// The account is in kube-system, so that no pod of the set's namespace can get its rights.
    private var accountName: String { "keelson-sync-" + name }
    private var role: String { clusterAdmin ? "cluster-admin" : "admin" }

    func run(_ session: Session) throws {
        guard serviceAccount == nil || !clusterAdmin else {
            throw CommandFailure("--cluster-admin cannot be combined with --service-account")
        }
        guard git != nil || chart != nil else {
            throw CommandFailure("give --git, --chart or both")
        }
        var set: ManifestSet = try manifestSet(in: session.namespace)
        if let error = set.specError { throw CommandFailure(error) }
        let place: ObjectPlace = try session.manifestSet(name)
        if serviceAccount != nil {
            let account: SyncV1alpha1.AccountReference = set.spec.serviceAccount
            _ = try session.get(
                ObjectPlace(
                    session.directory.kind(named: "serviceaccounts"), namespace: account.namespace,
                    name: account.name))
        }
        let before: JSON? = try session.find(place)
        guard dryRun == .none else {
            var planned: ManifestSet = before.map { ManifestSet($0) } ?? set
            // An account that stays as it is may have been granted more.
            let isKept: Bool =
                before != nil && !clusterAdmin
                && planned.spec.defaultNamespace == set.spec.defaultNamespace
                && planned.spec.serviceAccount.json == set.spec.serviceAccount.json
            planned.spec = set.spec
            return try session.printPreview(
                of: planned, directory: nil, newRole: serviceAccount == nil && !isKept ? role : nil)
        }
        // The set owns its account, so it has to exist first, and waits for it.
        set.spec.suspend = true
        let owner = ManifestSet(try apply(set, session))
        try grant(
            to: owner, formerNamespace: before.map { ManifestSet($0).spec.defaultNamespace },
            session)
        set.spec.suspend = before.map { ManifestSet($0).spec.suspend } ?? false
        try apply(set, session)
        Standard.say(
            "manifestset/\(name) "
                + (before == nil
                    ? "created"
                    : set.spec.suspend ? "configured, and still suspended" : "configured"))
        if !set.spec.suspend {
            try waiting.wait(for: name, after: before.map { ManifestSet($0) }, session)
        }
    }

    private func manifestSet(in namespace: String) throws -> ManifestSet {
        var spec = SyncV1alpha1.ManifestSetSpec([:])
        let texts: [(WritableKeyPath<SyncV1alpha1.ManifestSetSpec, String>, String?)] = [
            (\.git.url, git), (\.git.branch, branch), (\.git.tag, tag), (\.git.commit, commit),
            (\.git.secretName, secret), (\.path, path),
            (\.namespace, namespace), (\.sopsSecretName, sopsSecret), (\.drift, drift),
            (\.prune, prune), (\.rollback, rollback),
            (\.helm.chart, chart), (\.helm.repository, chartRepo), (\.helm.version, chartVersion),
            (\.helm.secretName, chartSecret), (\.helm.releaseName, release),
            (\.interval, interval), (\.timeout, timeout), (\.minReady, minReady),
        ]
        for case (let field, let text?) in texts { spec[keyPath: field] = text }
        if !values.isEmpty { spec.helm.valuesFiles = values }
        if !allowHost.isEmpty { spec.allowedHosts = allowHost }
        if !dataNamespace.isEmpty { spec.dataNamespaces = dataNamespace }
        if !dependsOn.isEmpty { spec.dependsOn = dependsOn }
        for text in ignore {
            let parts: [String] = text.split(separator: ":", maxSplits: 1).map(String.init)
            spec.ignore.append(
                .with {
                    if parts.count == 2 { $0.kind = parts[0] }
                    $0.fields = parts.suffix(1)
                })
        }
        let account: [String] =
            serviceAccount?.split(separator: "/", maxSplits: 1, omittingEmptySubsequences: false)
            .map(String.init) ?? [
                ManifestSet.systemNamespace, accountName,
            ]
        guard !account.contains("") else {
            throw CommandFailure("invalid --service-account: expected NAME or NAMESPACE/NAME")
        }
        spec.serviceAccount.namespace = account.count == 2 ? account[0] : namespace
        spec.serviceAccount.name = account.last ?? ""
        return .with {
            $0.metadata.name = name
            $0.spec = spec
        }
    }

    /// Also takes back what an earlier run has granted.
    private func grant(to set: ManifestSet, formerNamespace: String?, _ session: Session) throws {
        for resource in formerNamespace == nil ? [] : ["rolebindings", "clusterrolebindings"] {
            let place = ObjectPlace(
                try session.directory.kind(named: resource), namespace: formerNamespace ?? "",
                name: accountName)
            if try session.find(place).flatMap({ Resource($0).controller?.uid }) == set.uid {
                try session.delete(place)
            }
        }
        guard serviceAccount == nil else { return }
        if try session.find(
            ObjectPlace(
                session.directory.kind(named: "namespaces"), namespace: "", name: session.namespace)
        ) == nil {
            try apply(CoreV1.Namespace.with { $0.metadata.name = session.namespace }, session)
        }
        func owned(_ kind: GroupVersionKind, in namespace: String?) -> Resource {
            var object = Resource([
                "apiVersion": .string("\(kind.groupVersion)"), "kind": .string(kind.kind),
            ])
            object.metadata.name = accountName
            if let namespace { object.metadata.namespace = namespace }
            object.metadata.ownerReferences = [MetaV1.OwnerReference(set.controllerReference)]
            return object
        }
        try apply(
            owned(CoreV1.ServiceAccount.groupVersionKind, in: ManifestSet.systemNamespace), session)
        // Both kinds of binding have the same fields.
        var binding = RbacV1.RoleBinding(
            (clusterAdmin
                ? owned(RbacV1.ClusterRoleBinding.groupVersionKind, in: nil)
                : owned(RbacV1.RoleBinding.groupVersionKind, in: session.namespace)).json)
        binding.roleRef = .with {
            $0.apiGroup = "rbac.authorization.k8s.io"
            $0.kind = "ClusterRole"
            $0.name = role
        }
        binding.subjects = [
            .with {
                $0.kind = "ServiceAccount"
                $0.namespace = ManifestSet.systemNamespace
                $0.name = accountName
            }
        ]
        try apply(binding, session)
        // The authorizer learns of a binding a moment after it is stored.
        let question = AuthorizationV1.SubjectAccessReview.with {
            $0.spec.user = "system:serviceaccount:\(ManifestSet.systemNamespace):\(accountName)"
            $0.spec.resourceAttributes = .with {
                $0.verb = "patch"
                $0.resource = "configmaps"
                $0.namespace = clusterAdmin ? "" : session.namespace
            }
        }
        for _ in 0..<100 {
            if try session.review(question).status.allowed { break }
            Standard.pause(.milliseconds(100))
        }
    }

    @discardableResult
    private func apply(_ object: some ObjectView, _ session: Session) throws -> JSON {
        try session.patch(
            session.place(of: object.json), object.json, type: .apply, manager: Session.syncManager,
            query: [("force", "true")])
    }
}
