import APIClient
import Primitives
import ResourceModel
import Synchronization

/// Counts writes, and stands for a process that dies behind one of them.
final class CountedTransport: APITransport {
    private struct State {
        var writes: [String] = []
        /// Writes that were not answered yet.
        var unanswered = 0
    }

    private let base: any APITransport
    private let crashAfter: Int
    private let state = Mutex(State())
    private let (crashes, crash) = AsyncStream<Void>.makeStream()

    /// - Parameter crashAfter: after so many writes nothing gets through any more.
    init(_ base: any APITransport, crashAfter: Int = .max) {
        self.base = base
        self.crashAfter = crashAfter
    }

    /// All writes: method and path.
    var writes: [String] { state.withLock { $0.writes } }

    /// Those that make, change or delete something, beside events and what is told in a status.
    var decisions: [String] {
        writes.filter { !$0.contains("/events") && !$0.hasSuffix("/status") }
    }

    /// Waits until the process is dead, and all done that it had asked for: what came later would
    /// be done a second time by the next one, now and then.
    func crashed() async { for await _ in crashes { break } }

    func send(_ request: APIRequest) async throws(APIFailure) -> any APIAnswer {
        let isWrite = request.method != "GET"
        let isAlive = state.withLock { state in
            guard state.writes.count < crashAfter else { return false }
            if isWrite {
                let path = request.target.split(separator: "?")[0]
                state.writes.append("\(request.method) \(path)")
                state.unanswered += 1
            }
            return true
        }
        guard isAlive else { throw .serviceUnavailable("dead") }
        guard isWrite else { return try await base.send(request) }
        defer { noteAnswer() }
        let answer = try await base.send(request)
        guard state.withLock({ $0.writes.count }) >= crashAfter else { return answer }
        // The write is done, but its answer reaches nobody.
        _ = try await answer.body()
        throw .serviceUnavailable("dead")
    }

    private func noteAnswer() {
        let isDead = state.withLock { state in
            state.unanswered -= 1
            return state.unanswered == 0 && state.writes.count >= crashAfter
        }
        if isDead { crash.yield() }
    }
}
