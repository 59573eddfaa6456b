internal import ArgumentParser
internal import BackupArchive
internal import BackupCatalog
internal import BackupRestore
internal import ClusterAccess
internal import CommandSupport
internal import Messages
internal import ResourceModel

/// Whether a command asks the cluster about its backups, or reads a location itself.
struct LocationChoice: ParsableArguments {
    @Option(
        help: ArgumentHelp(
            "Read this directory or bucket instead of the cluster.", valueName: "location"))
    var from: String?
    @Option(
        help: ArgumentHelp(
            "ID of the cluster, if the location has backups of several.", valueName: "id"))
    var fromCluster: String?

    mutating func validate() { from = from ?? BackupEnvironment.location }

    /// Nil without `--from`.
    func catalog(keyFile: String? = nil) throws -> Catalog? {
        try from.map {
            try Catalog(
                openBackupStore($0), cluster: fromCluster, keys: BackupKeys(file: keyFile))
        }
    }
}

protocol LocationCommand: ClusterCommand {
    var location: LocationChoice { get }
}

extension LocationCommand {
    /// A location needs no kubeconfig.
    func session() throws -> Session {
        guard location.from != "" else { throw CommandFailure("--from is empty") }
        if let from = location.from {
            return Session(
                ClusterClient(ClusterEndpoint(server: from)) { _ in }, namespaceIsGiven: false)
        }
        guard location.fromCluster == nil else {
            throw CommandFailure("--from-cluster needs --from")
        }
        return try cluster.session()
    }
}

extension Session {
    /// The backups of a name, with what they hold. A tenant learns only of the claims of the namespace.
    func backups(named name: String) throws -> KeelsonV1.SnapshotList {
        try backups(nil, query: [("name", name), ("namespace", namespace)])
    }

    /// Without a request, it lists the cluster's backups.
    func backups(_ body: KeelsonV1.SnapshotRequest? = nil, query: [(String, String)] = []) throws
        -> KeelsonV1.SnapshotList
    {
        var request = ClusterClient.Request(
            body == nil ? "GET" : "POST", RecorderLink.historyRoute + "/backups")
        request.query = query
        if let body { request.body = body.json.encoded }
        do {
            return try ClaimVolume.plainly {
                try client.json(request)
            }
        } catch let failure as APIFailure where failure.code == 404 {
            throw CommandFailure(
                "this cluster keeps no backups, or its server is of an earlier release. On a stock Kubernetes, run keelson backup install"
            )
        }
    }
}
