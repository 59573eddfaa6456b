import Glibc
import NIOCore
import NIOPosix
import Testing

@testable import Transport

/// What clients leave to the rest of the process.
@Suite struct LastDescriptorsTests {
    /// Is asked for nothing.
    private final class Nobody: StreamRouter {
        func accept(_ stream: HTTPStream) {}
    }

    /// Starts a listener; answers its port.
    private static func listen(on loop: any EventLoop) async throws -> Int {
        let listener = try await loop.submit {
            try Listener(loop: loop, router: Nobody(), turn: LoopTurn(loop: loop), tls: nil)
        }.get()
        return try await listener.bind(host: "127.0.0.1", port: 0).get()
    }

    /// Whether one more client is greeted, which then stays.
    private static func greets(_ port: Int, _ loop: any EventLoop) async throws -> Bool {
        try await loop.flatSubmit {
            let done = loop.makePromise(of: Bool.self)
            GRPCConnector.connect(
                host: "127.0.0.1", port: port, tls: nil, timeout: .seconds(60), loop: loop
            ) { result in
                switch result {
                case .success: done.succeed(true)
                case .failure: done.succeed(false)
                }
            }
            return done.futureResult
        }.get()
    }

    // A store that cannot open the next file of its log ends.
    @Test func `clients do not get the last descriptors`() async {
        await #expect(processExitsWith: .exitCode(7)) {
            // The limit belongs to the whole process, hence one of its own.
            let kind = __rlimit_resource_t(RLIMIT_NOFILE.rawValue)
            var limit = rlimit()
            guard getrlimit(kind, &limit) == 0 else { _exit(1) }
            limit.rlim_cur = min(400, limit.rlim_max)
            guard setrlimit(kind, &limit) == 0 else { _exit(2) }
            let group = MultiThreadedEventLoopGroup(numberOfThreads: 1)
            let loop = group.next()
            let port = try await Self.listen(on: loop)
            guard try await Self.greets(port, loop) else { _exit(3) }
            var files: [Int32] = []
            while (files.last ?? 0) < Int32(limit.rlim_cur) - 100 {
                files.append(open("/dev/null", O_RDONLY))
            }
            guard try await !Self.greets(port, loop) else { _exit(4) }
            for file in files { close(file) }
            guard try await Self.greets(port, loop) else { _exit(5) }
            withExtendedLifetime(group) {}
            _exit(7)
        }
    }
}
