internal import Paxos
internal import Primitives
internal import ReplicatedStore

/// What the simulated network carries.
enum Envelope {
    case raft(PeerMessage)
    case paxos(PaxosMessage)

    var to: PeerID {
        switch self {
        case .raft(let message): message.to
        case .paxos(let message): message.to
        }
    }

    /// Paxos has no wire format, so its size follows the rules of Raft's
    /// (docs/internals/formats/peer.md).
    var sizeBytes: Int {
        switch self {
        case .raft(let message):
            var writer: ByteWriter = ByteWriter()
            message.encode(into: &writer)
            return writer.bytes.count
        case .paxos(let message): return 17 + Self.size(of: message.body)
        }
    }

    private static func size(of body: PaxosMessage.Body) -> Int {
        func batch(_ value: PaxosValue) -> Int { value.reduce(4) { $0 + 4 + $1.count } }
        func list(_ values: [SlotValue]) -> Int { values.reduce(4) { $0 + 8 + batch($1.value) } }
        return switch body {
        case .fetch, .readRequest, .preVote, .preVoteGranted: 8
        case .rejected, .readResponse, .heartbeatResponse: 16
        case .prepare, .commit, .heartbeat: 24
        case .promise(_, let accepted, let chosen):
            accepted.values.reduce(20) { $0 + 24 + batch($1.value) } + list(chosen)
        case .accept(_, let values, _): 24 + list(values)
        case .accepted(_, let slots): 20 + 8 * slots.count
        case .chosen(let values, _): 8 + list(values)
        case .forward(let commands, _): 8 + batch(commands)
        }
    }
}

func describe(_ envelope: Envelope) -> String {
    switch envelope {
    case .raft(let message): describe(message)
    case .paxos(let message): message.text { "\($0.count) bytes" } + " to m\(message.to)"
    }
}
