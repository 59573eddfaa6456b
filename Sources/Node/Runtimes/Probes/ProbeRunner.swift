internal import Dispatch
internal import HostSystem
package import PodModel

/// Asks containers how they are.
package struct ProbeRunner: Sendable {
    /// Of what a container says this much is kept.
    static let messageBytesMax = 10 << 10

    private let queue = DispatchQueue(label: "keelson.probes")
    private let exec: @Sendable (ExecSpec) async throws -> any ExecStream

    /// Asks one container.
    /// - Parameter exec: starts a process in it.
    package init(exec: @escaping @Sendable (ExecSpec) async throws -> any ExecStream) {
        self.exec = exec
    }

    /// Asks, and takes no answer within the time for a bad one.
    package func run(_ action: ProbeAction, timeout: Duration) async -> ProbeAnswer {
        let late = ProbeAnswer(isGood: false, message: lateMessage(action, timeout))
        return await withTaskGroup(of: ProbeAnswer?.self) { group in
            group.addTask { await ask(action, timeout) }
            group.addTask {
                // Cancelled when the answer is there.
                try? await Task.sleep(for: timeout)
                return nil
            }
            let first = await group.next() ?? nil
            group.cancelAll()
            return first ?? late
        }
    }

    private func ask(_ action: ProbeAction, _ timeout: Duration) async -> ProbeAnswer {
        do {
            switch action {
            case .exec(let command): return try await ask(command, timeout)
            case .http(let probe): return await ask(probe)
            case .grpc(let host, let port, let service):
                return try await askHealth(host: host, port: port, service: service)
            case .tcp(let host, let port):
                _ = try await Connection(to: host, port: port, on: queue)
                return ProbeAnswer(isGood: true, message: "")
            case .pause(let seconds):
                try await Task.sleep(for: .seconds(seconds))
                return ProbeAnswer(isGood: true, message: "")
            }
        } catch RuntimeFailure.unavailable(let message) {
            return ProbeAnswer(isGood: false, message: message, isExcused: true, isUnknown: true)
        } catch let failure as HostFailure {
            return ProbeAnswer(isGood: false, message: words(action, failure))
        } catch {
            return ProbeAnswer(isGood: false, message: "\(error)")
        }
    }

    private func ask(_ command: [String], _ timeout: Duration) async throws -> ProbeAnswer {
        var spec = ExecSpec(command)
        spec.timeout = timeout
        let session = try await exec(spec)
        // Whatever ends this task ends the process.
        defer { session.end() }
        async let errors = Self.all(session, .stderr)
        let said = try await Self.all(session, .stdout) + errors
        let code = try await session.exitCode()
        return ProbeAnswer(isGood: code == 0, message: String(decoding: said, as: UTF8.self))
    }

    private static func all(
        _ session: any ExecStream, _ stream: ExecOutput
    ) async throws -> [UInt8] {
        var bytes: [UInt8] = []
        while let more = try await session.read(stream) {
            if bytes.count < messageBytesMax { bytes += more }
        }
        return Array(bytes.prefix(messageBytesMax))
    }

    private func words(_ action: ProbeAction, _ failure: HostFailure) -> String {
        switch action {
        case .tcp(let host, let port): "dial tcp \(host):\(port): \(failure)"
        default: failure.description
        }
    }

    private func lateMessage(_ action: ProbeAction, _ timeout: Duration) -> String {
        switch action {
        case .exec(let command):
            "command timed out: \"\(command.joined(separator: " "))\" timed out after "
                + "\(timeout.components.seconds)s"
        case .http(let probe):
            "Get \"\(probe.url)\": context deadline exceeded "
                + "(Client.Timeout exceeded while awaiting headers)"
        case .tcp(let host, let port): "dial tcp \(host):\(port): i/o timeout"
        case .grpc(let host, let port, _):
            "timeout: health rpc to \"\(host):\(port)\" did not complete within "
                + "\(timeout.components.seconds)s"
        case .pause: "timed out"
        }
    }
}
