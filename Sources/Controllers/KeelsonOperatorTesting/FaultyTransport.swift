internal import APIClient
internal import Primitives
internal import ResourceModel
internal import Synchronization

enum Faults: Sendable, Equatable {
    case none
    case crash(afterWrite: Int)
    case random(seed: Int)
}

/// The operator's connection to the in-memory API, where writes meet their faults.
final class FaultyTransport: APITransport {
    struct State {
        var random: SplitMix64
        /// Finite, so that a correct controller settles in the end.
        var faultsLeft: Int = 0
        var writes: Int = 0
        var hasCrashed: Bool = false
        /// Faults so far.
        var injected: Int = 0
        var trace: [String] = []

        mutating func injects(probability: Double) -> Bool {
            guard faultsLeft > 0, random.chance(probability) else { return false }
            faultsLeft -= 1
            injected += 1
            return true
        }
    }

    private enum Fault: String, CaseIterable {
        case crash = "the operator crashes"
        case failure = "the write fails"
        case lostResponse = "the response is lost"
    }

    let state: Mutex<State>
    private let api: InMemoryAPI
    private let faults: Faults

    init(_ api: InMemoryAPI, faults: Faults) {
        self.api = api
        self.faults = faults
        var state: State = State(random: SplitMix64(seed: 0))
        if case .random(let seed) = faults {
            state.random = SplitMix64(seed: UInt64(truncatingIfNeeded: seed))
            state.faultsLeft = state.random.below(8)
        }
        self.state = Mutex(state)
    }

    func send(_ request: APIRequest) async throws(APIFailure) -> any APIAnswer {
        guard !state.withLock({ $0.hasCrashed }) else { throw .serviceUnavailable("crashed") }
        let path: Substring = request.target.prefix { $0 != "?" }
        let isEvent: Bool = path.split(separator: "/").dropFirst(4).first == "events"
        guard request.method != "GET", !isEvent else { return try await api.send(request) }
        let fault: Fault? = state.withLock { state in
            state.writes += 1
            if faults == .crash(afterWrite: state.writes) { return .crash }
            guard state.injects(probability: 0.3) else { return nil }
            return Fault.allCases[state.random.below(Fault.allCases.count)]
        }
        let response: (any APIAnswer)? = fault == .failure ? nil : try await api.send(request)
        state.withLock { state in
            state.trace.append("\(request.method) \(path) \(response?.status ?? 503)")
            if let fault { state.trace.append("fault: " + fault.rawValue) }
            state.hasCrashed = state.hasCrashed || fault == .crash
        }
        guard fault == nil, let response else { throw .serviceUnavailable("injected fault") }
        return response
    }
}
