internal import APIClient
internal import ArgumentParser
internal import ClusterAccess
internal import CommandSupport
internal import Dispatch
internal import FoundationEssentials
internal import HostSystem
internal import Logging
internal import ModelPlanning
internal import Objects
internal import Reconciliation
internal import ResourceModel
internal import Sync
internal import SyncPlanning

struct SyncRunCommand: ClusterCommand {
    static let configuration = CommandConfiguration(
        commandName: "run",
        abstract: "Run the controller for a Kubernetes cluster other than Keelson.",
        discussion:
            "Installs the ManifestSet CRD, and runs until it is stopped. It needs the rights of an administrator.\n\nkeelson sync run --context production"
    )
    @Flag(help: "Do not wait for the Lease kube-system/keelson-sync. Only for a single copy.")
    var noLeaderElect: Bool = false
    @Option(
        help: ArgumentHelp(
            "Where sources are rendered (default: ~/.keelson/sync).", valueName: "dir"),
        completion: .directory) var workDir: String?
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    func run(_ session: Session) throws {
        // Before any thread starts.
        let signals = TerminationSignals()
        guard try !session.isKeelson() else {
            throw CommandFailure(
                "this cluster is Keelson, whose servers run the controller themselves")
        }
        guard cluster.impersonated == nil else {
            throw CommandFailure(
                "--as cannot be used: the controller impersonates each set's service account")
        }
        let scratch: String =
            URL(filePath: workDir ?? (Standard.variable("HOME") ?? ".") + "/.keelson/sync").path(
                percentEncoded: false) + "/renders"
        try HostFiles.makeFolder(scratch)
        let definition: JSON = ManifestSet.definition
        let place = ObjectPlace(
            try session.directory.kind(named: "customresourcedefinitions"), namespace: "",
            name: Resource(definition).name)
        try session.apply(definition, at: place, manager: Session.syncManager)
        let log: Logger = LineLog.logger(level: "info")
        let transport = ClusterTransport(session.client.endpoint)
        let lease = LeaderElection.Settings(
            name: "keelson-sync",
            identity: "\(ProcessInfo.processInfo.hostName)_\(UUID().uuidString.lowercased())")
        let recorder = RecorderRoute(try cluster.session())
        let work: @Sendable (Leadership?) async -> Void = { leadership in
            log.info("following ManifestSets")
            await SyncController(
                transport, rules: ModelFindings.rules, scratch: scratch, log: log,
                backups: recorder.send
            ) { leadership?.isHeld != false }.run()
        }
        try session.withClient { [noLeaderElect] client in
            let stop = Wakeups()
            await withTaskGroup(of: Void.self) { group in
                group.addTask { if (try? await signals.next()) != nil { stop.send() } }
                if noLeaderElect {
                    group.addTask { await work(nil) }
                    await group.next()
                } else {
                    await LeaderElection(lease, client: client, clockwork: .ofMachine, log: log)
                        .run(until: stop.stream, work)
                }
                group.cancelAll()
            }
        }
    }
}

/// Takes the controller's requests for backups to the installed recorder.
///
/// SAFETY: the session is used only on the queue.
private final class RecorderRoute: @unchecked Sendable {
    private let queue = DispatchQueue(label: "keelson.recorder")
    private let session: Session

    init(_ session: Session) { self.session = session }

    @Sendable func send(_ given: APIRequest) async throws -> JSON {
        try await runBlocking(on: queue) { [self] in
            var request = ClusterClient.Request(given.method, given.target)
            if !given.body.isEmpty { request.body = given.body }
            do {
                return try session.client.json(request)
            } catch let failure as APIFailure where failure.code == 404 {
                // A recorder may be installed later.
                session.client.detour = RecorderLink().send
                throw failure
            }
        }
    }
}
