internal import ArgumentParser
internal import ClusterConnection
internal import Dispatch
internal import Glibc
internal import HealthPages
internal import HostSystem
internal import Logging
internal import Manifests
internal import NIOCore
public import Operators
internal import ResourceModel

package struct OperatorFlags: ParsableArguments {
    @Option(help: "Path to the kubeconfig file (default: KUBECONFIG, the pod's service account).")
    var kubeconfig: String?
    @Option(help: "Kubeconfig context (default: the current one).")
    var context: String?
    @Option(help: "Watch only this namespace (default: all).")
    var namespace: String?
    @Flag(inversion: .prefixedNo, help: "Run in one replica at a time.")
    var leaderElect: Bool = true
    @Option(help: "Namespace of the Lease (default: the pod's or the context's).")
    var leaderElectionNamespace: String?
    @Flag(inversion: .prefixedNo, help: "Apply the CRDs at startup.")
    var installCrds: Bool = true
    @Flag(help: "Print the CRDs and exit.")
    var printCrds: Bool = false
    @Option(
        help: "HOST:PORT of /healthz, /readyz and /metrics, or 'none' (default: 127.0.0.1:8081).")
    var healthAddress: String?
    @Option(help: "Concurrent reconciles of each controller.")
    var workers: Int = Operator.Settings().workers

    package init() {}
}

extension Operator {
    /// The whole program: reads flags, connects, installs CRDs, serves health and metrics, and runs
    /// the controllers under leader election. Exits with 0 after SIGTERM or SIGINT, 1 on an error.
    public static func main(_ controllers: any Controller...) async -> Never {
        await main(controllers, OperatorFlags.parseOrExit()) { _ in }
    }

    package static func main(
        _ controllers: [any Controller], _ flags: OperatorFlags,
        adjust: (inout Settings) throws -> Void
    ) async -> Never {
        do {
            try await run(controllers, flags, adjust)
            exit(0)
        } catch {
            StandardStream.error.offer("error: \(Engine.text(error))\n")
            exit(1)
        }
    }

    private static func run(
        _ controllers: [any Controller], _ flags: OperatorFlags,
        _ adjust: (inout Settings) throws -> Void
    ) async throws {
        if flags.printCrds {
            let documents: [String] = try Engine.definitions(of: controllers).map {
                Manifest.text(of: $0)
            }
            return try StandardStream.output.write(Array(documents.joined(separator: "---\n").utf8))
        }
        let log: Logger = Logger(label: "operator")
        let transport: ClusterTransport = try ClusterTransport(
            kubeconfig: flags.kubeconfig, context: flags.context
        ) { log.warning("\($0)") }
        var settings: Settings = Settings()
        settings.namespace = flags.namespace ?? ""
        settings.installsDefinitions = flags.installCrds
        settings.electsLeader = flags.leaderElect
        settings.leaseNamespace = flags.leaderElectionNamespace ?? transport.namespace
        settings.workers = flags.workers
        try adjust(&settings)
        let instance: Operator = try Operator(
            controllers, transport: transport, settings: settings, log: log)
        let (stopping, stop): (AsyncStream<Void>, AsyncStream<Void>.Continuation) =
            AsyncStream.makeStream()
        let sources: [any DispatchSourceSignal] = [SIGTERM, SIGINT].map { number in
            signal(number, SIG_IGN)
            let source: any DispatchSourceSignal = DispatchSource.makeSignalSource(signal: number)
            source.setEventHandler { @Sendable in
                log.info("shutting down")
                // A second signal ends the process at once.
                signal(number, SIG_DFL)
                stop.finish()
            }
            source.resume()
            return source
        }
        defer { for source in sources { source.cancel() } }
        let health: (any Channel)? = try await instance.serveHealth(at: flags.healthAddress, log)
        defer { health?.close(promise: nil) }
        log.info("starting", metadata: ["server": "\(transport.server)"])
        try await instance.run(until: stopping)
    }

    private func serveHealth(at given: String?, _ log: Logger) async throws -> (any Channel)? {
        let address: String = given ?? "127.0.0.1:8081"
        guard address != "none" else { return nil }
        guard let colon = address.lastIndex(of: ":"),
            let port = UInt16(address[colon...].dropFirst())
        else {
            throw OperatorError("invalid --health-address \"\(address)\": use HOST:PORT or none")
        }
        let host: String = address[..<colon].filter { $0 != "[" && $0 != "]" }
        do {
            return try await HealthServer.start(
                host: host.isEmpty ? "0.0.0.0" : host, port: Int(port)
            ) {
                switch $0 {
                case "/healthz", "/livez": (200, "ok")
                case "/readyz": self.isReady ? (200, "ok") : (503, "not ready")
                case "/metrics": (200, self.metrics)
                default: (404, "not found")
                }
            }
        } catch {
            let problem: String = "cannot serve health and metrics on \(address): \(error)"
            guard given == nil else { throw OperatorError(problem) }
            // A second replica on one machine finds the default port taken.
            log.warning("\(problem)")
            return nil
        }
    }
}
