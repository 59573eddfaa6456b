internal import Environment
internal import Primitives

/// Tells two machines apart that claim one member, as a cloned server and its original do. The one
/// that is connected keeps its place for as long as it is heard from.
struct MemberClaims {
    /// A member sends a history probe each second.
    private static let silenceSeconds: Int64 = 3
    /// A member that has moved is refused for at most `silenceSeconds`, which is no problem.
    private static let reportAfterSeconds: Int64 = 5
    private static let forgetAfterSeconds: Int64 = 15

    /// The machine whose connection carries a member's messages.
    final class Holder {
        let address: String?
        var heardAt: MonotonicInstant

        init(address: String?, at now: MonotonicInstant) {
            self.address = address
            heardAt = now
        }
    }

    private struct Refusal {
        let text: String
        let first: MonotonicInstant
        let last: MonotonicInstant
    }

    private var refusals: [PeerID: Refusal] = [:]

    /// - Returns: why a new connection must not replace the holder's; nil if it may.
    mutating func objection(
        to address: String?, as peer: PeerID, heldBy holder: Holder?, at now: MonotonicInstant
    ) -> String? {
        guard let address, let holder, let held = holder.address, held != address,
            now <= holder.heardAt.adding(seconds: Self.silenceSeconds)
        else {
            refusals[peer] = nil
            return nil
        }
        let text: String =
            "two machines claim store member \(MemberRecord.hex(peer.rawValue)): \(held) has it, and \(address) is refused"
        refusals[peer] = Refusal(text: text, first: current(at: now)[peer]?.first ?? now, last: now)
        return text
    }

    func problems(at now: MonotonicInstant) -> [String] {
        current(at: now).values.filter {
            $0.first.adding(seconds: Self.reportAfterSeconds) <= $0.last
        }
        .map(\.text).sorted()
    }

    private func current(at now: MonotonicInstant) -> [PeerID: Refusal] {
        refusals.filter { now <= $0.value.last.adding(seconds: Self.forgetAfterSeconds) }
    }
}
