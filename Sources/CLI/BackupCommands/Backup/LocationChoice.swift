internal import ArgumentParser
internal import BackupArchive
internal import BackupService
internal import ClusterAccess
internal import CommandSupport
internal import Messages
internal import ResourceModel

/// Whether a command asks the cluster about its backups, or reads a location itself.
struct LocationChoice: ParsableArguments {
    @Option(
        help: ArgumentHelp(
            "Read this directory or bucket, and do not ask the cluster.", valueName: "location"))
    var from: String?
    @Option(
        help: ArgumentHelp(
            "ID of the cluster, if the location has backups of several.", valueName: "id"))
    var fromCluster: String?

    mutating func validate() { from = from ?? BackupEnvironment.location }

    /// Nil without `--from`.
    func catalog() throws -> BackupCatalog? {
        try from.map { try BackupCatalog(openBackupStore($0), cluster: fromCluster) }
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
    /// Without a request, it lists the cluster's backups.
    func backups(_ request: KeelsonV1.SnapshotRequest? = nil) throws -> KeelsonV1.SnapshotList {
        do {
            return try ClaimVolume.plainly {
                try client.call(
                    request == nil ? "GET" : "POST", RecorderLink.historyRoute + "/backups",
                    request?.json)
            }
        } catch let failure as APIFailure where failure.code == 404 {
            throw CommandFailure(
                "this cluster keeps no backups, or its server is of an earlier release. On a stock Kubernetes, run keelson backup install"
            )
        }
    }
}
