internal import FoundationEssentials
internal import Glibc
internal import HostSystem
internal import Logging
internal import NameServer
internal import Reconciliation
internal import ResourceModel
internal import ServiceModel
internal import ServiceRules

/// Keeps the pod network's DNS process running, and its configuration current.
actor DNSSupervisor: SupervisedProcess {
    /// The port on the bridge. Port 53 is often taken on all addresses.
    static let port: UInt16 = NodeNetwork.dnsPort

    nonisolated let name: String = "the DNS server"
    nonisolated let probeTimeout: Duration = .seconds(20)
    nonisolated let probeRequests: Wakeups = Wakeups()
    /// The latest ones, since a busy server answers late.
    private var queries: [Probe] = []
    private let settings: ServiceAgentSettings
    private let directory: String
    private let clockwork: Clockwork
    private let log: Logger
    private var configuration: DNSConfiguration = DNSConfiguration()
    /// The address that the file names; nil until Services are listed and the bridge is up.
    private var written: IPv4Address?
    /// False after a failed write, which may have left half a line.
    private var isWhole: Bool = false
    private var child: Int32?
    private var writtenAdditions: JSON?
    /// Starts since a process was last seen listening.
    private var starts: Int = 0

    init(_ settings: ServiceAgentSettings, clockwork: Clockwork, log: Logger) {
        self.settings = settings
        directory = settings.nodeDirectory + "/dns"
        self.clockwork = clockwork
        self.log = log
    }

    func set(_ service: ServiceRecord?, for key: ServiceKey) {
        configuration.set(service, for: key)
    }

    /// Hands the changes to the process. The first call waits until that listens, for ten seconds
    /// at most, so that the first pods find it.
    func publish(on host: IPv4Address, additions: JSON) async throws(HostFailure) {
        if additions != writtenAdditions {
            try HostFiles.makeFolder(directory)
            try HostFiles.replace(
                directory + "/" + DNSConfiguration.additionsName, with: additions.encoded)
            writtenAdditions = additions
        }
        let isFirst: Bool = written != host
        let path: String = directory + "/" + DNSConfiguration.fileName
        if !isFirst, isWhole, !configuration.isBloated {
            guard !configuration.unwritten.isEmpty else { return }
            isWhole = false
            let file: Descriptor = try HostFiles.open(path, O_WRONLY | O_APPEND)
            try HostFiles.write(configuration.takeUnwritten(), to: file.number, path: path)
            isWhole = true
            return withExtendedLifetime(file) {}
        }
        isWhole = false
        let header: DNSConfiguration.Settings = DNSConfiguration.Settings(
            host: host, port: Int(Self.port), network: settings.network,
            resolvConf: URL(filePath: settings.resolvConf).path(percentEncoded: false))
        try HostFiles.makeFolder(directory)
        try HostFiles.replace(path, with: configuration.takeContents(header))
        (written, isWhole) = (host, true)
        guard isFirst else { return }
        // The new process takes the place of one whose binary has been replaced. If it cannot be
        // started, the old one serves on.
        if DNSMain.predecessor(in: directory) != nil { try? start() }
        for _ in 0..<1_000 where starts < 3 && !Task.isCancelled && !isListening {
            probeRequests.send()
            await clockwork.pause(milliseconds: 10)
        }
    }

    /// Removes the zone, which makes the process exit.
    func withdraw() throws(HostFailure) {
        written = nil
        _ = configuration.takeUnwritten()
        try HostFiles.remove(directory + "/" + DNSConfiguration.fileName)
    }

    /// Keeps the process running, until the task is cancelled.
    func run() async { await Supervisor.run(self, log: log) }

    private var isListening: Bool {
        guard DNSMain.predecessor(in: directory) == nil else { return false }
        return GatewayProcess.holder(directory: directory).map {
            HostFiles.text(directory + "/" + DNSMain.lockName) == "\($0)\n"
        } ?? false
    }

    func probe() -> ProcessHealth {
        if let child, GatewayProcess.hasEnded(child) { self.child = nil }
        guard let written else { return .unneeded }
        let isAnswered: Bool = queries.contains(where: \.isAnswered)
        queries = isAnswered ? [] : queries.suffix(9)
        queries.append(Probe(.dnsQuery, to: written, port: Self.port))
        if isAnswered {
            starts = 0
            return .fine
        }
        guard child == nil, GatewayProcess.holder(directory: directory) == nil else {
            return .silent
        }
        return .absent(GatewayProcess.lastWords(directory: directory))
    }

    func start() throws {
        starts += 1
        // The link names a deleted file once the binary has been replaced.
        let program: String? = HostFiles.link("/proc/self/exe").flatMap {
            HostFiles.status($0) == nil ? nil : $0
        }
        try HostFiles.remove(directory + "/log")
        child = try GatewayProcess.start(
            program: program ?? "/proc/self/exe", verb: DNSMain.verb, directory: directory)
    }

    func kill() { GatewayProcess.stop(directory: directory, or: child) }
}
