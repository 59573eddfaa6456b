internal import Primitives

extension PaxosMessage {
    /// One line for a trace.
    package func text(command: ([UInt8]) -> String) -> String {
        func batch(_ value: PaxosValue) -> String {
            value.isEmpty ? "no-op" : value.map(command).joined(separator: "+")
        }
        func list(_ values: [SlotValue]) -> String {
            values.map { "slot \($0.slot) = \(batch($0.value))" }.joined(separator: ", ")
        }
        switch body {
        case .prepare(let number, let first): return "prepare \(number) from slot \(first)"
        case .promise(let number, let accepted, let chosen):
            let reports: [String] = accepted.sorted { $0.key < $1.key }.map {
                ", accepted slot \($0.key) = \(batch($0.value.value)) at \($0.value.number)"
            }
            return "promise \(number)" + reports.joined()
                + (chosen.isEmpty ? "" : ", chosen \(list(chosen))")
        case .accept(let number, let values, _): return "accept \(number), \(list(values))"
        case .accepted(let number, let slots):
            return "accepted \(number), slot " + slots.map { "\($0)" }.joined(separator: " ")
        case .rejected(let highest): return "rejected, has seen \(highest)"
        case .commit(let number, let through): return "commit \(number) through slot \(through)"
        case .fetch(let first): return "fetch from slot \(first)"
        case .chosen(let values, _): return "chosen \(list(values))"
        case .readRequest(let id): return "read \(id)"
        case .readResponse(let id, let highest): return "read \(id) must wait for slot \(highest)"
        case .preVote: return "pre-vote"
        case .preVoteGranted: return "pre-vote granted"
        case .heartbeat(let number, let through):
            return "heartbeat \(number), chosen through slot \(through)"
        case .heartbeatResponse(let number): return "heartbeat response \(number)"
        case .forward(let commands, let fillThrough):
            return commands.isEmpty
                ? "fill through slot \(fillThrough)" : "forward \(batch(commands))"
        }
    }
}
