internal import Environment
internal import EtcdAPI
internal import HostSystem
internal import NIOCore
internal import Primitives
internal import ReplicatedStore
internal import StoreModel
internal import Transport
internal import Wire

/// A client or a member that waits for a hash of history.
struct HashCall {
    var hash: MemberHash
    /// Whether it waits no more.
    let isOver: () -> Bool
    let done: (Result<WireHash, StoreError>) -> Void
}

/// Hashes of history, one after the other and each in parts, between which others are served.
extension StoreNode {
    /// Answers a call with the hash of history up to a revision, zero for the newest.
    func hash(
        _ call: GRPCCall, through revision: Revision,
        times: WritableKeyPath<ServerMetrics, Histogram>,
        _ encode: @escaping (WireHash, inout ProtobufWriter) -> Void
    ) throws {
        let began: MonotonicInstant = HostClock.instant
        try hash(through: revision, isOver: { call.isOver }) { [unowned self] result in
            switch result {
            case .failure(let error): call.finish(error.status)
            case .success(let answer):
                metrics[keyPath: times].observe(nanoseconds: HostClock.instant.nanoseconds(since: began))
                // Clients compare hashes by the header, and others may have written since this
                // one began.
                answerNow(call, at: revision <= .zero ? answer.hashRevision : nil) {
                    encode(answer, &$0)
                }
            }
        }
    }

    func hash(
        through revision: Revision, isOver: @escaping () -> Bool,
        done: @escaping (Result<WireHash, StoreError>) -> Void
    ) throws(StoreError) {
        let hash = try member.beginHash(through: revision)
        hashCalls.append(HashCall(hash: hash, isOver: isOver, done: done))
        if hashCalls.count == 1 { hashNextPart() }
    }

    private func hashNextPart() {
        guard !hasEnded else { return }
        // Those behind the first too: clients may give up faster than hashes end.
        hashCalls.removeAll { $0.isOver() }
        guard let first = hashCalls.first else { return }
        do {
            if let (hash, revision, compactRevision) = try member.advance(&hashCalls[0].hash) {
                hashCalls.removeFirst()
                first.done(
                    .success(
                        WireHash(hash: hash, compactRevision: compactRevision, hashRevision: revision)))
            }
        } catch {
            hashCalls.removeFirst()
            first.done(.failure(error))
        }
        // Only here calls leave the list: as long as there are any, one more part is due.
        guard !hashCalls.isEmpty else { return }
        // What is due at once would run before the loop looks at its connections again.
        loop.assumeIsolated().scheduleTask(in: .milliseconds(1)) { self.hashNextPart() }
    }
}
