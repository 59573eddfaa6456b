internal import FoundationEssentials
internal import Glibc
internal import HostSystem
internal import Logging
internal import NameServer
internal import Reconciliation
internal import ServiceModel
internal import ServiceRules

/// Keeps the pod network's DNS process running, and its configuration current.
actor DNSSupervisor {
    /// The port on the bridge. Port 53 is often taken on all addresses.
    static let port: UInt16 = NodeNetwork.dnsPort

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
    func publish(on host: IPv4Address) async throws(HostFailure) {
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
        // A process of the binary that this one has replaced.
        if let process = GatewayProcess.holder(directory: directory),
            HostFiles.link("/proc/\(process)/exe") != HostFiles.link("/proc/self/exe")
        {
            GatewayProcess.stop(directory: directory)
        }
        for _ in 0..<1_000 where starts < 3 && !Task.isCancelled {
            if ensureRunning() { return }
            await clockwork.pause(milliseconds: 10)
        }
    }

    /// Restarts the process whenever it ends, until the task is cancelled.
    func run() async {
        while !Task.isCancelled {
            if written != nil { _ = ensureRunning() }
            await clockwork.pause(milliseconds: starts < 3 ? 1_000 : 10_000)
        }
    }

    /// - Returns: whether the process listens.
    private func ensureRunning() -> Bool {
        if let child, GatewayProcess.hasEnded(child) { self.child = nil }
        if let process = GatewayProcess.holder(directory: directory) {
            let isListening: Bool =
                HostFiles.text(directory + "/" + DNSMain.lockName) == "\(process)\n"
            if isListening { starts = 0 }
            return isListening
        }
        guard child == nil else { return false }
        starts += 1
        var problem: String? = HostFiles.text(directory + "/log")?.split(separator: "\n").last
            .map { String($0) }
        do {
            try HostFiles.remove(directory + "/log")
            // The link names a deleted file once the binary has been replaced.
            let program: String? = HostFiles.link("/proc/self/exe").flatMap {
                HostFiles.status($0) == nil ? nil : $0
            }
            child = try GatewayProcess.start(
                program: program ?? "/proc/self/exe", verb: DNSMain.verb, directory: directory)
        } catch {
            problem = "\(error)"
        }
        if starts == 3 {
            log.error("the DNS server does not start", metadata: ["reason": "\(problem ?? "")"])
        }
        return false
    }
}
