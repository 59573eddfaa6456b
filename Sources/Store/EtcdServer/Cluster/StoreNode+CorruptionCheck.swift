internal import Environment
internal import EtcdAPI
internal import Logging
internal import NIOCore
internal import Primitives
internal import Raft
internal import ReplicatedStore
internal import StoreModel
internal import Transport

/// What members compare. It is comparable only under the same compact revision.
struct HistoryDigest: Hashable, Sendable {
    var hash: UInt32
    var revision: Revision
    /// Negative if the history has a deletion of that revision, which a migrated member may lack.
    var compactRevision: Revision

    var compaction: Revision { Revision(abs(compactRevision.rawValue)) }
}

/// The state of `StoreNode.checkCorruptionIfDue`, and its verdict.
struct CorruptionCheck {
    var nextPeriodic: MonotonicInstant?
    var nextAfterCompaction: MonotonicInstant?
    /// The compact revision at which all members last agreed.
    var agreedCompaction: Revision = .zero
    var isRunning: Bool = false

    /// The members that differ from a majority of all; member zero if there is none (etcd).
    static func suspects(_ digests: [PeerID: HistoryDigest], memberCount: Int) -> [PeerID] {
        let groups: [HistoryDigest: [(key: PeerID, value: HistoryDigest)]] = Dictionary(
            grouping: digests, by: \.value)
        guard groups.count > 1 else { return [] }
        guard let common = groups.first(where: { $0.value.count > memberCount / 2 })?.key else {
            return [.zero]
        }
        return digests.filter { $0.value != common }.keys.sorted()
    }

    /// The peers that keep a member from starting: those that differ from it, unless a majority
    /// agrees with it. Hashes of other revisions say nothing.
    static func objectors(
        to own: HistoryDigest, among peers: [PeerID: HistoryDigest], memberCount: Int
    ) -> [PeerID] {
        guard 1 + peers.values.count(where: { $0 == own }) <= memberCount / 2 else { return [] }
        return peers.filter {
            $1.revision == own.revision && $1.compactRevision == own.compactRevision
                && $1.hash != own.hash
        }.keys.sorted()
    }
}

/// The leader compares its hash of history with the other members', and raises CORRUPT.
extension StoreNode {
    /// For a member to catch up and to read all of its history.
    private static let hashSeconds: Int64 = 120
    /// A start does not wait so long. etcd's limit is the same.
    private static let startHashSeconds: Int64 = 7

    /// To be called at every tick.
    func checkCorruptionIfDue(_ now: MonotonicInstant) {
        func isDue(_ next: inout MonotonicInstant?, _ period: Int64) -> Bool {
            guard period > 0, next.map({ $0 <= now }) ?? true else { return false }
            defer { next = MonotonicInstant(nanoseconds: now.nanoseconds + min(period, 1 << 60)) }
            return next != nil
        }
        guard !corruptionCheck.isRunning else { return }
        let isPeriodic: Bool = isDue(
            &corruptionCheck.nextPeriodic, settings.corruptCheckNanoseconds)
        let followsCompaction: Bool =
            settings.checksCompactHash
            && isDue(&corruptionCheck.nextAfterCompaction, settings.compactHashCheckNanoseconds)
            && member.compactRevision != corruptionCheck.agreedCompaction
        guard isPeriodic || followsCompaction, member.isLeader, !links.links.isEmpty else { return }
        var greeting: PeerGreeting = links.greeting(to: .zero)
        (greeting.purpose, greeting.revision) = (.hash, member.revision)
        corruptionCheck.isRunning = true
        digest(through: greeting.revision, isOver: { false }) { [unowned self] own in
            guard let own else {
                corruptionCheck.isRunning = false
                return
            }
            compare(own, greeting)
        }
    }

    /// Compares this member's history with that of the peers that are running, before it serves clients.
    func checkCorruptionAtStart() -> EventLoopFuture<Void> {
        var greeting: PeerGreeting = links.greeting(to: .zero)
        // No peer waits to catch up. One that is behind answers for its own revision.
        (greeting.purpose, greeting.revision, greeting.appliedIndex) = (
            .hash, member.revision, .zero
        )
        let members: [MemberDescription] = member.memberList
        let asked: [(peer: PeerID, url: ServerURL)] = members.filter { $0.id != member.id }
            .compactMap { peer in
                peer.attributes.peerURLs.lazy.compactMap { try? ServerURL($0) }.first.map {
                    (peer.id, $0)
                }
            }
        let answers: [EventLoopFuture<PeerAnswer>] = asked.map { peer, url in
            greeting.to = peer
            return PeerQuestion.ask(
                url, greeting, seconds: Self.startHashSeconds, port: links.port, loop: loop)
        }
        let revision: Revision = greeting.revision
        let done: EventLoopPromise<Void> = loop.makePromise()
        EventLoopFuture.whenAllComplete(answers, on: loop).assumeIsolated().whenSuccess {
            [self] results in
            var peers: [PeerID: HistoryDigest] = [:]
            for case (let link, .success(.hash(let digest))) in zip(asked, results)
            where digest.revision == revision && digest.compaction == member.compactRevision {
                peers[link.peer] = digest
            }
            func judge(_ own: HistoryDigest?) {
                let objectors: [PeerID] =
                    own.map {
                        CorruptionCheck.objectors(to: $0, among: peers, memberCount: members.count)
                    } ?? []
                guard objectors.isEmpty else {
                    return done.fail(StartError.corrupt(peers: objectors, revision: revision))
                }
                log.info(
                    "initial corruption check passed",
                    metadata: [
                        "compared": "\(own == nil ? 0 : peers.count) of \(asked.count) peers",
                        "revision": "\(revision)",
                    ])
                done.succeed()
            }
            if peers.isEmpty {
                judge(nil)
            } else {
                digest(through: revision, isOver: { false }, judge)
            }
        }
        return done.futureResult
    }

    func sendHash(for greeting: PeerGreeting, to connection: FrameConnection) {
        wait { [unowned self] in
            guard connection.isWritable else { return true }
            guard member.appliedIndex >= greeting.appliedIndex, !member.isInstalling else {
                return false
            }
            // A revision other than the leader's at the same entry is a difference too.
            let revision: Revision =
                member.appliedIndex == greeting.appliedIndex
                ? member.revision : min(member.revision, greeting.revision)
            digest(through: revision, isOver: { !connection.isWritable }) { digest in
                if let digest { connection.send(PeerAnswer.hash(digest).encoded) }
                connection.close("hash sent")
            }
            return true
        }
    }

    /// - Parameter done: gets nil if the revision has been compacted.
    private func digest(
        through revision: Revision, isOver: @escaping () -> Bool,
        _ done: @escaping (HistoryDigest?) -> Void
    ) {
        do {
            try hash(through: revision, isOver: isOver) { [unowned self] result in
                let sign: Int64 = !hasEnded && member.hasCompactedDeletion ? -1 : 1
                // The next check takes a newer revision.
                done(
                    (try? result.get()).map {
                        HistoryDigest(
                            hash: $0.hash, revision: $0.hashRevision,
                            compactRevision: Revision(sign * $0.compactRevision.rawValue))
                    })
            }
        } catch {
            done(nil)
        }
    }

    private func compare(_ own: HistoryDigest, _ question: PeerGreeting) {
        let members: [PeerID] = member.appliedMembership.everyone
        let asked: [(peer: PeerID, url: ServerURL)] = links.links.compactMap { link in
            // A diverged member stops by itself. An alarm would stop the others' writes too.
            members.contains(link.peer) && link.history.agreement.state == .agreed
                ? link.openURL.map { (link.peer, $0) } : nil
        }
        let answers: [EventLoopFuture<PeerAnswer>] = asked.map { peer, url in
            var greeting: PeerGreeting = question
            greeting.to = peer
            return PeerQuestion.ask(
                url, greeting, seconds: Self.hashSeconds, port: links.port, loop: loop)
        }
        EventLoopFuture.whenAllComplete(answers, on: loop).assumeIsolated().whenSuccess {
            [self] results in
            guard !hasEnded else { return }
            corruptionCheck.isRunning = false
            // Members that are down, of an earlier release, or compacted since are left out.
            var digests: [PeerID: HistoryDigest] = [member.id: own]
            for case (let link, .success(.hash(let digest))) in zip(asked, results)
            where digest.compactRevision == own.compactRevision
                && !divergedPeers.contains(link.peer)
            {
                digests[link.peer] = digest
            }
            judge(digests, own, memberCount: members.count)
        }
    }

    private func judge(_ digests: [PeerID: HistoryDigest], _ own: HistoryDigest, memberCount: Int) {
        let suspects: [PeerID] = CorruptionCheck.suspects(digests, memberCount: memberCount)
        guard !suspects.isEmpty else {
            if digests.count == memberCount {
                corruptionCheck.agreedCompaction = own.compaction
            }
            return log.info(
                "finished corruption check",
                metadata: [
                    "members": "\(digests.count) of \(memberCount)", "revision": "\(own.revision)",
                ])
        }
        let hashes: [String] = digests.sorted { $0.key < $1.key }.map {
            "\(links.hex($0.key))=\($0.value.hash)@\($0.value.revision)"
        }
        for suspect in suspects {
            let alarm: Alarm = Alarm(member: suspect, kind: .corrupt)
            guard !member.alarms.contains(alarm) else { continue }
            log.error(
                "members have different data; raising the CORRUPT alarm",
                metadata: [
                    "member": "\(links.hex(suspect))", "hashes": "\(hashes.joined(separator: ","))",
                ])
            // If it fails, the next check raises it.
            ask(.command(.activateAlarm(alarm))) { _ in }
        }
    }
}
