internal import ArgumentParser
internal import BackupArchive
internal import ClusterAccess
internal import CommandSupport
internal import HostSystem
internal import Objects
internal import Printing
internal import ResourceModel
internal import VolumeProtocol

/// `keelson backup`.
package struct BackupCommand: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "backup", abstract: "Inspect the cluster's backups, or record any cluster.",
        subcommands: [
            BackupStatusCommand.self, BackupInstallCommand.self, BackupUninstallCommand.self,
            BackupRunCommand.self,
        ])

    package init() {}
}

struct BackupStatusCommand: ClusterCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "status",
        abstract: "Show what a restore would bring back, and what it would not.",
        discussion: """
            Lists each namespace and claim with the age of its backup and of the last drill that \
            covered it. Exits with 1 if there is a problem.

            keelson backup status
            keelson backup status --from s3://bucket/prod
            """)
    @Option(name: [.customShort("o", allowingJoined: true), .long], help: "Output format: json.")
    var output: String?
    @Option(
        help: ArgumentHelp(
            "Show a recording, with its gaps and unreadable resources.", valueName: "location"))
    var from: String?
    @Option(help: ArgumentHelp("The cluster, if the location has several.", valueName: "id"))
    var fromCluster: String?
    @Option(help: ArgumentHelp("File with the recording's encryption key.", valueName: "file"))
    var encryptionKeyFile: String?
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    mutating func validate() {
        from = from ?? BackupEnvironment.location
        if from != nil { encryptionKeyFile = encryptionKeyFile ?? BackupEnvironment.keyFile }
    }

    /// A recording needs no kubeconfig.
    func session() throws -> Session {
        guard let from else { return try cluster.session() }
        return Session(
            ClusterClient(ClusterEndpoint(server: from)) { _ in }, namespaceIsGiven: false)
    }

    func run(_ session: Session) throws {
        guard output == nil || output == "json" else {
            throw CommandFailure("invalid --output \(GoText.quoted(output ?? "")): expected json")
        }
        if let from {
            return try RecordingReport.show(
                from, cluster: fromCluster, keys: try BackupKeys(file: encryptionKeyFile),
                asJSON: output != nil)
        }
        guard fromCluster == nil, encryptionKeyFile == nil else {
            throw CommandFailure("--from-cluster and --encryption-key-file need --from")
        }
        let (namespaces, report): ([JSON], JSON)
        do {
            (namespaces, report) = try read(session)
        } catch let failure as APIFailure
            where failure.code == 404 && failure.details?.name ?? "" == ""
        {
            throw CommandFailure(
                "this server keeps no backups: give --from with the location of a recording, or run keelson backup install"
            )
        }
        let (policy, claims): (JSON?, [JSON]) = (report["policy"], report["items"].arrayValue ?? [])
        let byNamespace: [String?: [JSON]] = Dictionary(grouping: claims) {
            $0["namespace"].stringValue
        }
        let items: [JSON] = namespaces.flatMap { namespace in
            [Self.objects(of: namespace, policy)]
                + (byNamespace[namespace.objectName] ?? []).map { Self.volume($0, policy) }
        }
        var problems: [String] = (policy["problems"].arrayValue ?? []).compactMap(\.stringValue)
        if policy == nil {
            problems.append("the cluster has no backups: create backuppolicy/default")
        }
        problems += ClaimVolume.problems(in: claims)
        var uncovered: [String] = [
            "container images and model files", "the backups' key and S3 credentials",
        ]
        if policy["isRemote"] == false {
            uncovered.append("the loss of the disk with the backup directory")
        }
        guard output == nil else {
            var document: JSON = [
                "items": .array(items), "notCovered": .array(uncovered.map(JSON.string)),
                "problems": .array(problems.map(JSON.string)),
            ]
            (document["location"], document["remarks"]) = (policy["location"], policy["remarks"])
            Standard.write(try ObjectOutput("json").checkedText(of: document, nil))
            if !problems.isEmpty { throw CommandFailure.told }
            return
        }
        if let location = policy["location"].stringValue {
            Standard.say(["Location " + PlainText.line(location), ""])
        }
        let names: [String] = ["NAMESPACE", "WHAT", "BACKUP", "DRILL", "COMES BACK"]
        Standard.say(PrintedTable(names: names, rows: items.map(Self.row)).lines)
        Standard.say(
            (policy["remarks"].arrayValue ?? []).map { PlainText.line($0.stringValue ?? "") })
        Standard.say(["", "Not covered: " + uncovered.joined(separator: "; ") + "."])
        guard !problems.isEmpty else { return }
        Standard.say([
            "", Colour.red(problems.count == 1 ? "1 problem" : "\(problems.count) problems"),
        ])
        Standard.say(problems.map { "  " + PlainText.line($0) })
        throw CommandFailure.told
    }

    /// All namespaces, unless one is given or the user may see only its own.
    private func read(_ session: Session) throws -> (namespaces: [JSON], report: JSON) {
        func report(_ suffix: String) throws -> JSON {
            try session.client.json(
                ClusterClient.Request("GET", VolumeKeys.route + "/claims" + suffix))
        }
        let kind: ResourceKind = try session.directory.kind(named: "namespaces")
        if !session.namespaceIsGiven {
            do {
                return (try session.list(kind, namespace: "").items, try report(""))
            } catch let failure as APIFailure where failure.code == 403 {}
        }
        let namespace: JSON = try session.get(
            ObjectPlace(kind, namespace: "", name: session.namespace))
        return ([namespace], try report("/" + namespace.objectName))
    }

    private static func objects(of namespace: JSON, _ policy: JSON?) -> JSON {
        var item: JSON = ["namespace": .string(namespace.objectName)]
        guard policy["unrecorded"].arrayValue?.contains(.string(namespace.objectName)) != true
        else {
            item["restores"] = "nothing: it is not recorded"
            return item
        }
        let created: String = namespace["metadata"]["creationTimestamp"].stringValue ?? ""
        let snapshot: String = policy["lastSnapshotTime"].stringValue ?? ""
        let isCurrent: Bool =
            policy["isContinuous"] == true && policy["problems"] == [] && !snapshot.isEmpty
        guard isCurrent || snapshot >= created else {
            item["restores"] =
                policy == nil ? "nothing" : "nothing: it is newer than the last snapshot"
            return item
        }
        item["restores"] = .string(
            (isCurrent ? "every change" : "the last snapshot")
                + (Resource(namespace).isExcludedFromBackup ? "; not with --all" : ""))
        item["backupTime"] = .string(
            isCurrent ? Timestamp.text(seconds: Standard.nowSeconds) : snapshot)
        if policy["provenTime"].stringValue ?? "" > created {
            item["drillTime"] = policy["provenTime"]
        }
        return item
    }

    private static func volume(_ claim: JSON, _ policy: JSON?) -> JSON {
        var item: JSON = ["namespace": claim["namespace"] ?? "", "claim": claim["name"] ?? ""]
        let reason: String? = claim["exemption"].stringValue
        guard let time = claim["lastBackup"] else {
            item["restores"] = .string("no data: " + (reason ?? "no backup yet"))
            return item
        }
        item["restores"] = .string(
            VolumeKeys.size(claim["bytes"].integerValue ?? 0)
                + (BackupMethod(rawValue: claim["method"].stringValue ?? "").map { " " + $0.text }
                    ?? "")
                + (reason.map { "; no later backups: " + $0 } ?? ""))
        (item["backupTime"], item["method"], item["drillTime"]) = (
            time, claim["method"], claim["lastDrill"]
        )
        if reason == nil, let first = claim["firstBackup"].stringValue,
            policy["provenTime"].stringValue ?? "" > first
        {
            item["drillTime"] = policy["provenTime"]
        }
        return item
    }

    private static func row(_ item: JSON) -> [String] {
        func age(_ field: String) -> String {
            item[field].stringValue.map {
                HumanDuration.age($0, nowSeconds: Standard.nowSeconds) + " ago"
            } ?? "<none>"
        }
        return [
            item["namespace"].stringValue ?? "",
            item["claim"].stringValue.map { "pvc/" + $0 } ?? "objects",
            age("backupTime"), age("drillTime"), item["restores"].stringValue ?? "",
        ].map { PlainText.line($0) }
    }
}
