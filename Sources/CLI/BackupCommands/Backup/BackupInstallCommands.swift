internal import ArgumentParser
internal import BackupArchive
internal import BackupRecorder
internal import BackupRestore
internal import BackupScheduling
internal import ClusterAccess
internal import CommandSupport
internal import Diagnosis
internal import EtcdServer
internal import FoundationEssentials
internal import HostSystem
internal import Manifests
internal import Messages
internal import ObjectStorage
internal import Objects
internal import Primitives
internal import ResourceModel
internal import VolumeProtocol

struct BackupInstallCommand: ClusterCommand {
    static let configuration = CommandConfiguration(
        commandName: "install", abstract: "Back up the objects and volumes of a stock Kubernetes.",
        discussion: """
            Installs the recorder, a pod that takes the backups, and waits for its first snapshot. This shell's \
            credentials for the location are copied into a Secret, unless you give --pod-identity. Run the command again \
            to upgrade or to change a setting. Settings that you leave out are kept, and an empty value removes one.

            keelson backup install --to s3://bucket/prod --image registry.example.org/keelson:VERSION
            keelson backup install --backup-interval 6h --backup-keep-daily 30
            """)
    @Option(
        help: ArgumentHelp(
            "Where backups go: an s3://, gs://, azblob:// or sftp:// URL.", valueName: "location"))
    var to: String?
    @Option(
        help: ArgumentHelp(
            "File with the key (default: keelson-backup.key, which is created if it is missing).",
            valueName: "file")) var encryptionKeyFile: String?
    @Option(
        help: "Keelson's image, where the nodes can pull it (default: localhost/keelson:VERSION).")
    var image: String?
    @Option(
        help: ArgumentHelp(
            "Image pull Secret. It must exist in keelson-recorder and in each namespace with claims.",
            valueName: "name")) var imagePullSecret: String?
    @Flag(
        inversion: .prefixedNo,
        help: "Back up volumes (default). With --no-volumes the recorder needs only read access.")
    var volumes: Bool?
    @Option(
        help: ArgumentHelp(
            "Groups that may use the recorder, besides administrators (default: none). They are allowed to create CertificateSigningRequests, which identify them.",
            valueName: "a,b")) var groups: String?
    @Option(
        help: ArgumentHelp(
            "Annotate the recorder's ServiceAccount, for workload identity.", valueName: "key=value"
        ))
    var serviceAccountAnnotation: [String] = []
    @Flag(
        inversion: .prefixedNo,
        help:
            "Copy no credentials, because the pod has its own, as with EKS Pod Identity or a node's role."
    )
    var podIdentity: Bool?
    @Option(
        help: ArgumentHelp(
            "CA bundle that verifies the location (default: AWS_CA_BUNDLE).", valueName: "file"))
    var cacert: String?
    @Option(
        help: ArgumentHelp(
            "Pod metadata and spec to merge into the recorder's pod. Its container is named recorder.",
            valueName: "file"))
    var recorderTemplate: String?
    @Option(
        help: ArgumentHelp(
            "Pod metadata and spec to merge into the pods that read and fill volumes. Their container is named worker.",
            valueName: "file"))
    var workerTemplate: String?
    @Option(
        help: ArgumentHelp(
            "The kubelet's directory, usually /var/lib/kubelet. With it, a volume that no pod of its namespace can read is read through a hostPath, and the recorder's namespace allows privileged pods.",
            valueName: "path"))
    var kubeletDir: String?
    @OptionGroup var options: RecordingOptions
    @Option(help: "How long to wait for the recorder; 0 does not wait.") var timeout: String = "5m"
    @OptionGroup var change: ChangeOptions
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    func session() throws -> Session {
        guard change.dryRun == .client else { return try cluster.session() }
        // Printing needs no cluster.
        return (try? cluster.session())
            ?? Session(ClusterClient(ClusterEndpoint(server: "")) { _ in }, namespaceIsGiven: false)
    }

    func run(_ session: Session) throws {
        let limit: Duration? = try ShortDuration.parse(timeout, flag: "timeout")
        guard change.dryRun != .server, !session.namespaceIsGiven else {
            throw CommandFailure(
                "the recorder has a namespace of its own: use --dry-run without =server, and --include-namespaces instead of --namespace"
            )
        }
        var installed: RecorderInstallation?
        do {
            installed = try session.recorderInstallation()
        } catch  where change.dryRun == .client {
            Standard.complain(
                "Warning: the installed settings could not be read, so the defaults are printed: "
                    + session.describe(error))
        }
        var installation: RecorderInstallation = try settings(
            over: installed ?? RecorderInstallation())
        if change.dryRun == .none { try checkTemplates(of: installation, session) }
        installation.keys = try keys(besides: installation.keys)
        for object in try installation.objects() {
            let place: ObjectPlace = try session.place(of: object)
            if change.dryRun == .none {
                try session.apply(object, at: place, manager: change.manager("install"))
            }
            try change.say("applied", place, Self.printable(object), session)
        }
        guard change.dryRun == .none, let limit, limit > .zero else { return }
        try wait(for: limit, session)
        if change.output == nil {
            Standard.say(try session.backups().retention ?? "")
            Standard.say(
                "The cluster is recorded in \(installation.variables["LOCATION"] ?? ""). Try: keelson backup status"
            )
        }
    }

    private func settings(over installed: RecorderInstallation) throws -> RecorderInstallation {
        var result: RecorderInstallation = installed
        result.image.name = try InstalledImage.reference(image, installed: installed.image.name)
        result.image.pullSecret = (imagePullSecret ?? installed.image.pullSecret).flatMap {
            $0.isEmpty ? nil : $0
        }
        result.backsUpVolumes = volumes ?? (installed.backsUpVolumes || installed.isFromManifest)
        result.groups = groups?.split(separator: ",").map(String.init) ?? installed.groups
        if let recorderTemplate {
            result.template = try Self.template(in: recorderTemplate, container: "recorder")
        }
        if let workerTemplate {
            result.image.template = try Self.template(in: workerTemplate, container: "worker")
        }
        if let kubeletDir {
            guard kubeletDir.utf8.first ?? UInt8(ascii: "/") == UInt8(ascii: "/") else {
                throw CommandFailure("--kubelet-dir needs an absolute path")
            }
            result.image.kubeletDirectory = kubeletDir.isEmpty ? nil : kubeletDir
        }
        if let podIdentity {
            result.accountAnnotations[RecorderInstallation.podIdentity] = podIdentity ? "true" : nil
        }
        for pair in serviceAccountAnnotation {
            let parts: [String] = pair.split(
                separator: "=", maxSplits: 1, omittingEmptySubsequences: false
            ).map(String.init)
            guard parts.count == 2 else {
                throw CommandFailure(
                    "invalid --service-account-annotation \(GoText.quoted(pair)): expected KEY=VALUE"
                )
            }
            result.accountAnnotations[parts[0]] = parts[1].isEmpty ? nil : parts[1]
        }
        if (options.backupInterval ?? options.backupSchedule) != nil {
            (result.flags["backup-interval"], result.flags["backup-schedule"]) = (nil, nil)
        }
        if installed.variables.isEmpty, options.retention.given.isEmpty {
            result.flags["backup-keep-daily"] = "\(BackupSettings.defaultDays)"
        }
        result.flags = result.flags.merging(options.given) { $1 }.filter { !$1.isEmpty }
        guard let location = to ?? installed.variables["LOCATION"] ?? BackupEnvironment.location
        else { throw CommandFailure("give --to with a bucket, as in s3://BUCKET/PREFIX") }
        try checkBackupScheme(location)
        guard isBucketLocation(location) else {
            throw CommandFailure(
                "a local directory would be lost with the recorder's pod: give a URL with s3, gs, azblob or sftp"
            )
        }
        result.variables = try variables(for: location, result)
        if result.variables["AWS_SESSION_TOKEN"] != nil {
            Standard.complain(
                "Warning: these credentials are temporary, and backups will stop when they expire. If the pod has its own identity, give --pod-identity"
            )
        }
        _ = try RcloneLocation(location)?.variables(result.variables)
        result.variables["LOCATION"] = location
        let merged: RecordingOptions = try RecordingOptions.parse(
            result.flags.map { "--\($0)=\($1)" })
        _ = (
            try merged.scope(adding: nil),
            try BackupSchedule(merged.settings(adding: ["--backup-dir=" + location]).backups)
        )
        return result
    }

    /// Nil for an empty path, which removes the template.
    private static func template(in path: String, container: String) throws -> JSON? {
        guard !path.isEmpty else { return nil }
        let documents: [Manifest]
        do {
            documents = try Manifest.documents(
                in: Bytes(SettingsText.decode(HostFiles.read(path)).utf8))
        } catch {
            throw CommandFailure("cannot read the pod template \(path): \(error)")
        }
        guard documents.count == 1, let members = documents[0].value.objectValue?.members,
            members.allSatisfy({ ["metadata", "spec"].contains($0.name) }),
            Pod(documents[0].value).spec.containers.allSatisfy({ $0.name == container })
        else {
            throw CommandFailure(
                "invalid pod template \(path): expected one document with only metadata and spec, whose container is named \(container)"
            )
        }
        return documents[0].value
    }

    /// Has the API server validate them now, since a worker starts only with the next backup.
    private func checkTemplates(of installation: RecorderInstallation, _ session: Session) throws {
        for (name, template) in [
            ("recorder", installation.template), ("worker", installation.image.template),
        ] where template != nil {
            let pod: JSON = ["spec": ["containers": [["name": .string(name), "image": "keelson"]]]]
            let trial: JSON = [
                "metadata": ["generateName": .string(name + "-template-")],
                "template": try PodTemplate.apply(template, to: pod),
            ]
            try session.client.call(
                "POST", "/api/v1/namespaces/default/podtemplates?dryRun=All&fieldValidation=Strict",
                trial)
        }
    }

    /// `kubectl apply` copies a manifest into an annotation of at most 256 KiB, which a system's CA bundle exceeds in base64.
    static func printable(_ object: JSON) -> JSON {
        var secret = CoreV1.Secret(object)
        guard let bundle = secret.data[BackupSecret.authorities].flatMap(Base64.decode),
            bundle.count > 128 << 10
        else { return object }
        secret.data[BackupSecret.authorities] = nil
        secret.stringData[BackupSecret.authorities] = String(decoding: bundle, as: UTF8.self)
        return secret.json
    }

    /// The credentials, the endpoint and the CA bundle for the recorder's Secrets.
    private func variables(for location: String, _ installation: RecorderInstallation) throws
        -> [String: String]
    {
        let hasIdentity: Bool = [
            "eks.amazonaws.com/role-arn", "iam.gke.io/gcp-service-account",
            "azure.workload.identity/client-id", RecorderInstallation.podIdentity,
        ].contains { installation.accountAnnotations[$0] != nil }
        var variables: [String: String] = installation.variables
        if to != nil || podIdentity == false || variables.isEmpty {
            // The user's own login, such as AWS SSO, need not be one that the recorder could use.
            let own: [String: String] =
                hasIdentity
                ? (try? BackupSecret.values(for: location)) ?? [:]
                : try BackupSecret.values(for: location)
            if !own.isEmpty {
                variables = variables.filter { $0.key == BackupSecret.authorities }.merging(own) {
                    $1
                }
            }
        }
        let shell: [String: String] = ProcessInfo.processInfo.environment
        let isNewBucket: Bool = to?.hasPrefix("s3:") == true
        if isNewBucket { variables["AWS_REGION"] = shell["AWS_REGION"] ?? variables["AWS_REGION"] }
        if let path = cacert ?? (isNewBucket ? shell["AWS_CA_BUNDLE"] : nil) {
            let bundle: String? = path.isEmpty ? nil : SettingsText.decode(try HostFiles.read(path))
            guard bundle?.contains("BEGIN CERTIFICATE") != false else {
                throw CommandFailure("the CA bundle \(path) has no certificate in PEM")
            }
            variables[BackupSecret.authorities] = bundle
        }
        // The user's own credentials would take the identity's place.
        return variables.filter {
            !hasIdentity
                || ["ENDPOINT", "ENDPOINT_URL", "REGION", "_ACCOUNT", "STYLE", "PROJECT", ".crt"]
                    .contains(where: $0.key.hasSuffix)
        }
    }

    /// The first encrypts. Earlier ones stay, since backups need them.
    private func keys(besides installed: String) throws -> String {
        let given: String = try BackupKeys(
            file: encryptionKeyFile ?? (installed.isEmpty ? BackupEnvironment.keyFile : nil)
        ).text
        guard given.isEmpty, installed.isEmpty else {
            return given
                + installed.split(whereSeparator: \.isNewline).filter { !given.contains($0) }.map {
                    $0 + "\n"
                }
                .joined()
        }
        // That of an earlier installation, whose recording it may continue.
        if HostFiles.status("keelson-backup.key") != nil {
            Standard.complain("Using the key in keelson-backup.key.")
            return try BackupKeys(file: "keelson-backup.key").text
        }
        let new: String = Base64.encode((0..<32).map { _ in UInt8.random(in: 0...255) }) + "\n"
        Standard.complain(
            "The backups' new key is in \(change.dryRun == .none ? try Self.save(new) : "the Secret recorder-key"). "
                + "Keep a copy outside the cluster: nothing can be restored without it.")
        return new
    }

    /// - Returns: the name of the file, which no other key has.
    static func save(_ keys: String) throws -> String {
        let names: [String] = (1...1_000).map { "keelson-backup\($0 == 1 ? "" : "-\($0)").key" }
        guard
            let name = names.first(where: {
                HostFiles.status($0) == nil || HostFiles.text($0) == keys
            })
        else { throw CommandFailure("the directory has too many keys") }
        try HostFiles.write(Bytes(keys.utf8), at: name, mode: 0o600)
        return name
    }

    private func wait(for limit: Duration, _ session: Session) throws {
        let pods: String = ClusterClient.path("pods", in: RecorderInstallation.namespace)
        let deployment: String = ClusterClient.path(
            "deployments", in: RecorderInstallation.namespace, "recorder", api: "/apis/apps/v1")
        var earlier: [String: Int] = [:]
        try Blocking.poll(for: limit, onDelay: Blocking.printDelay) {
            let all: [Resource] = try session.client.items(pods)
            let problem: String? = try InstalledImage.podProblem(
                session, in: RecorderInstallation.namespace
            )
            .flatMap { $0.split(separator: "\n").last.map { String($0.trimmingPrefix("error: ")) } }
            for pod in all {
                let restarts: Int = Pod(pod.json).status.containerStatuses.first?.restartCount ?? 0
                earlier[pod.uid] = earlier[pod.uid] ?? restarts
                guard restarts < (earlier[pod.uid] ?? 0) + 2 else {
                    throw CommandFailure(
                        "the recorder keeps failing: " + (problem ?? "see its log"))
                }
            }
            if case .waiting(let text) = Readiness.progress(
                try session.client.call("GET", deployment))
            {
                return problem ?? text
            }
            guard !all.contains(where: \.isTerminating) else {
                return "the earlier recorder has not ended"
            }
            do {
                let policy: KeelsonV1.PolicySummary = try ClaimVolume.list(
                    session.client, in: RecorderInstallation.namespace
                ).policy
                return policy.lastSnapshotTime == nil
                    ? policy.problems.first ?? "the recorder has no snapshot yet" : nil
            } catch let failure as APIFailure {
                return problem ?? failure.message
            }
        }
    }
}

struct BackupUninstallCommand: ClusterCommand {
    static let configuration = CommandConfiguration(
        commandName: "uninstall", abstract: "Remove what `backup install` has applied.",
        discussion:
            "The backups stay, and their key is saved in the working directory.\n\nkeelson backup uninstall",
        shouldDisplay: false
    )
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    func run(_ session: Session) throws {
        let installation: RecorderInstallation = try session.recorderInstallation()
        if !installation.keys.isEmpty {
            Standard.say(
                "The backups' key is in " + (try BackupInstallCommand.save(installation.keys)))
        }
        // It needs its permissions to end a backup in order.
        try session.remove(installation.objects().suffix(1), isSaid: true)
        try Blocking.poll(for: .seconds(120), onDelay: Blocking.printDelay) {
            try session.client.items(ClusterClient.path("pods", in: RecorderInstallation.namespace))
                .first.map { "pod \($0.name) has not ended" }
        }
        let leftovers = OrphanCleaner(client: session.client)
        session.attempt { try leftovers.finishHooks() }
        try leftovers.removeWorkers(in: nil)
        try session.remove(installation.objects(), isSaid: true)
    }
}

extension Session {
    /// With the defaults for what is not installed.
    fileprivate func recorderInstallation() throws -> RecorderInstallation {
        guard try !isKeelson() else {
            throw CommandFailure(
                "this cluster is Keelson, which has backups built in: create backuppolicy/default")
        }
        func object(_ resource: String, _ name: String, api: String = "/api/v1") throws -> JSON? {
            try client.callIfFound(
                "GET",
                ClusterClient.path(resource, in: RecorderInstallation.namespace, name, api: api))
        }
        var result: RecorderInstallation =
            RecorderInstallation(try object("deployments", "recorder", api: "/apis/apps/v1"))
            ?? RecorderInstallation()
        for (name, value) in CoreV1.Secret(try object("secrets", "recorder") ?? .null).data.entries
        {
            result.variables[name] = Base64.decode(value).map {
                String(decoding: $0, as: UTF8.self)
            }
        }
        let files: StringMap = CoreV1.Secret(try object("secrets", "recorder-key") ?? .null).data
        if let bundle = files[BackupSecret.authorities].flatMap(Base64.decode) {
            result.variables[BackupSecret.authorities] = String(decoding: bundle, as: UTF8.self)
        }
        if let bytes = files["key"].flatMap(Base64.decode) {
            result.keys = try BackupKeys(parsing: bytes, path: "the Secret recorder-key").text
        }
        let account = CoreV1.ServiceAccount(try object("serviceaccounts", "recorder") ?? .null)
        if !account.metadata.annotations.isAbsent {
            result.accountAnnotations = account.metadata.annotations
        }
        result.accountAnnotations["kubectl.kubernetes.io/last-applied-configuration"] = nil
        if let binding = try object(
            "rolebindings", RecorderInstallation.users, api: "/apis/rbac.authorization.k8s.io/v1")
        {
            result.groups = RbacV1.RoleBinding(binding).subjects.filter { $0.kind == "Group" }.map(
                \.name)
        }
        return result
    }
}
