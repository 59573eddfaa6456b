internal import APIClient
internal import ResourceModel
internal import Synchronization

/// The node agent's way to the API. It opens once a server has accepted this machine as the node, so
/// that a clone never learns of the original's pods.
final class NodeGate: APITransport {
    enum State: Equatable {
        /// Requests wait for a server's decision.
        case undecided
        /// Requests fail as in any outage, and the node goes on from its disk.
        case offline(reason: String)
        case open
    }

    private let upstream: any APITransport
    private let state: Mutex<State> = Mutex(.undecided)

    init(_ upstream: any APITransport) { self.upstream = upstream }

    var isOpen: Bool { state.withLock { $0 == .open } }

    /// An outage does not close an open gate.
    func set(_ new: State) { state.withLock { if $0 != .open || new == .undecided { $0 = new } } }

    func send(_ request: APIRequest) async throws(APIFailure) -> any APIAnswer {
        repeat {
            switch state.withLock({ $0 }) {
            case .open: return try await upstream.send(request)
            case .offline(let reason): throw .serviceUnavailable(reason)
            case .undecided: break
            }
        } while (try? await Task.sleep(for: .milliseconds(100))) != nil
        throw .serviceUnavailable("cancelled")
    }
}
