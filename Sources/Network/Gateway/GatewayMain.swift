internal import Dispatch
internal import FoundationEssentials
internal import GatewayModel
internal import Glibc
internal import HostSystem
internal import NIOCore
internal import NIOPosix
internal import ResourceModel

/// The gateway process. It serves the routes that it last stored, whether or not a node agent is
/// connected, so requests go on while the server restarts.
///
/// SAFETY: `@unchecked Sendable` because after `init` it is used only on its event loop. Paths
/// passed to the C library outlive the calls.
package final class GatewayMain: @unchecked Sendable {
    /// How long a retiring gateway waits for a successor to take its listeners.
    private static let handOverTime: TimeAmount = .seconds(10)
    /// Time for connections that were just accepted, or are kept alive, to send their last request.
    private static let lingerTime: TimeAmount = .seconds(3)
    private static let drainTime: TimeAmount = .minutes(10)

    private let loop: any EventLoop
    private let server: GatewayServer
    private let lock: Int32
    private let build: String = GatewayControl.build
    /// Keeps disk writes off the path of requests.
    private let disk: DispatchQueue = DispatchQueue(label: "keelson.gateway.disk")
    private var control: (any Channel)?
    private var agent: (any Channel)?
    private var lastStatus: GatewayStatus?
    private var lastReport: NIODeadline = .now()
    private var isReportDue: Bool = false
    private var isRetiring: Bool = false
    private var handover: (any Channel)?
    private var drainStart: NIODeadline?
    private var termination: (any DispatchSourceSignal)?

    /// Runs the gateway if the program's arguments ask for one; then it does not return.
    package static func runIfAsked(
        _ arguments: [String], with extend: @escaping @Sendable (Peers) -> any GatewayExtension
    ) {
        guard arguments.count == 3, arguments[1] == ReleasedNames.gatewayVerb else { return }
        prepareForConnections()
        var none: sigset_t = sigset_t()
        unsafe sigemptyset(&none)
        unsafe pthread_sigmask(SIG_SETMASK, &none, nil)
        umask(0o077)
        guard unsafe chdir(arguments[2]) == 0 else { exit(1) }
        let lock: Int32 = unsafe open("pid", O_RDWR | O_CREAT | O_CLOEXEC, 0o600)
        // Another gateway serves this directory.
        guard lock >= 0, lockf(lock, F_TLOCK, 0) == 0 else { exit(0) }
        let pid: String = "\(getpid())\n"
        _ = ftruncate(lock, 0)
        _ = unsafe pwrite(lock, pid, pid.utf8.count, 0)
        MultiThreadedEventLoopGroup.withCurrentThreadAsEventLoop { loop in
            let gateway: GatewayMain = GatewayMain(loop: loop, lock: lock, extend)
            loop.execute { gateway.start() }
        }
        exit(0)
    }

    static func prepareForConnections() {
        _ = signal(SIGPIPE, SIG_IGN)
        var limit: rlimit = rlimit()
        let files: __rlimit_resource_t = __rlimit_resource_t(RLIMIT_NOFILE.rawValue)
        if unsafe getrlimit(files, &limit) == 0 {
            limit.rlim_cur = limit.rlim_max
            _ = unsafe setrlimit(files, &limit)
        }
    }

    private init(loop: any EventLoop, lock: Int32, _ extend: (Peers) -> any GatewayExtension) {
        self.loop = loop
        self.lock = lock
        server = GatewayServer(loop: loop, extend: extend)
    }

    private func start() {
        server.onUrgentReport = { self.reportSoon() }
        drainOnSIGTERM()
        server.inherited = ListenerHandover.receive()
        // Without a readable file there is nothing to serve until the agent sends the routes.
        if let stored = GatewayControl.storedConfiguration(in: ".") { server.apply(stored) }
        ServerBootstrap(group: loop)
            .childChannelInitializer { channel in
                channel.eventLoop.makeCompletedFuture { try self.accept(channel) }
            }
            .bind(unixDomainSocketPath: GatewayControl.socketName, cleanupExistingSocketFile: true)
            .whenComplete { result in
                switch result {
                case .success(let channel): self.control = channel
                case .failure(let error):
                    Self.log("cannot listen on \(GatewayControl.socketName): \(error)")
                    exit(1)
                }
            }
        GatewayMetricsSocket.serve(on: loop) { self.server.metrics }.whenFailure {
            Self.log("cannot serve metrics: \($0)")
        }
        loop.scheduleRepeatedTask(initialDelay: .seconds(1), delay: .seconds(1)) { _ in self.tick()
        }
    }

    private func accept(_ channel: any Channel) throws {
        try channel.pipeline.syncOperations.addHandler(JSONLines<GatewayCommand> { self.obey($0) })
        agent?.close(promise: nil)
        (agent, lastStatus) = (channel, nil)
    }

    private func obey(_ command: GatewayCommand) {
        switch command {
        case .apply(let configuration):
            if configuration != server.configuration { store(configuration) }
            server.apply(configuration)
            reportSoon()
        case .retire: retire(after: Self.handOverTime)
        }
    }

    private func retire(after delay: TimeAmount) {
        guard !isRetiring else { return }
        isRetiring = true
        control?.close(promise: nil)
        disk.sync {}
        ServerBootstrap(group: loop)
            .childChannelInitializer { channel in
                channel.eventLoop.makeCompletedFuture { self.handOver(to: channel) }
            }
            .bind(
                unixDomainSocketPath: ListenerHandover.socketName, cleanupExistingSocketFile: true
            )
            .whenComplete { result in
                // Without the socket, a successor binds its own listeners.
                self.handover = try? result.get()
                _ = lockf(self.lock, F_ULOCK, 0)
                self.agent?.close(promise: nil)
                self.loop.scheduleTask(in: delay) { self.drain(hasSuccessor: false) }
            }
    }

    private func handOver(to successor: any Channel) {
        if drainStart == nil, let socket = successor.descriptor,
            ListenerHandover.send(server.listeningSockets, over: socket)
        {
            drain(hasSuccessor: true)
        }
        loop.execute { successor.close(promise: nil) }
    }

    private func drain(hasSuccessor: Bool) {
        guard drainStart == nil else { return }
        drainStart = .now()
        handover?.close(promise: nil)
        server.drain(hasSuccessor: hasSuccessor)
    }

    /// An agent that is connected starts a successor, which must listen first.
    private func drainOnSIGTERM() {
        _ = signal(SIGTERM, SIG_IGN)
        termination = DispatchSource.makeSignalSource(signal: SIGTERM, queue: disk)
        termination?.setEventHandler {
            self.loop.execute {
                self.retire(after: self.agent?.isActive == true ? Self.handOverTime : .zero)
            }
        }
        termination?.resume()
    }

    private func store(_ configuration: GatewayConfiguration) {
        disk.async {
            do {
                try JSONEncoder().encode(configuration)
                    .write(to: URL(filePath: GatewayControl.routesName), options: .atomic)
            } catch {
                Self.log("cannot write \(GatewayControl.routesName): \(error)")
            }
        }
    }

    private func tick() {
        var status: stat = stat()
        // The data directory was removed: nothing will ever stop this process otherwise.
        if unsafe fstat(lock, &status) == 0, status.st_nlink == 0 { exit(0) }
        if let drainStart, .now() > drainStart + (server.isIdle ? Self.lingerTime : Self.drainTime)
        {
            exit(0)
        }
        if server.configuration.listeners.isEmpty, agent?.isActive != true, server.isIdle,
            lastStatus != nil
        {
            exit(0)
        }
        server.tick()
        report()
    }

    private func reportSoon() {
        guard !isReportDue else { return }
        isReportDue = true
        loop.execute {
            self.isReportDue = false
            self.report()
        }
    }

    private func report() {
        var status: GatewayStatus = server.status()
        status.build = build
        guard let agent, agent.isActive, agent.isWritable,
            status != lastStatus || .now() > lastReport + .seconds(4)
        else { return }
        (lastStatus, lastReport) = (status, .now())
        agent.writeLine(status)
    }

    private static func log(_ text: String) {
        LogQueue.standardError.append("keelson gateway: \(text)\n")
    }
}
