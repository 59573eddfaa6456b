internal import EtcdAPI
internal import NIOCore
internal import Primitives
internal import ReplicatedStore
internal import StoreModel
internal import Transport
internal import Wire

/// A client that waits for a hash of history.
struct HashCall {
    let call: GRPCCall
    /// The client has named no revision.
    let isOfNewest: Bool
    var hash: MemberHash
    /// Writes the part of the answer behind the header.
    let encode: (WireHash, inout ProtobufWriter) -> Void
}

/// Hashes of history, one after the other and each in parts, between which others are served.
extension StoreNode {
    /// Answers a call with the hash of history up to a revision, zero for the newest.
    func hash(
        _ call: GRPCCall, through revision: Revision,
        _ encode: @escaping (WireHash, inout ProtobufWriter) -> Void
    ) throws {
        let hash = try member.beginHash(through: revision)
        hashCalls.append(
            HashCall(call: call, isOfNewest: revision <= .zero, hash: hash, encode: encode))
        if hashCalls.count == 1 { hashNextPart() }
    }

    private func hashNextPart() {
        guard !hasEnded else { return }
        // Those behind the first too: clients may give up faster than hashes end.
        hashCalls.removeAll { $0.call.isOver }
        guard let first = hashCalls.first else { return }
        do {
            if let (hash, revision, compactRevision) = try member.advance(&hashCalls[0].hash) {
                hashCalls.removeFirst()
                let answer = WireHash(
                    hash: hash, compactRevision: compactRevision, hashRevision: revision)
                // Clients compare hashes by the header, and others may have written since this
                // one began.
                answerNow(first.call, at: first.isOfNewest ? revision : nil) {
                    first.encode(answer, &$0)
                }
            }
        } catch {
            hashCalls.removeFirst()
            first.call.finish(Self.status(of: error))
        }
        // Only here calls leave the list: as long as there are any, one more part is due.
        guard !hashCalls.isEmpty else { return }
        // What is due at once would run before the loop looks at its connections again.
        loop.assumeIsolated().scheduleTask(in: .milliseconds(1)) { [weak self] in
            self?.hashNextPart()
        }
    }
}
