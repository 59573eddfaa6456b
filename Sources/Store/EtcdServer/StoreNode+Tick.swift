internal import Environment
internal import HostSystem
internal import Logging
internal import NIOCore
internal import Primitives
internal import Raft
internal import ReplicatedStore
internal import StoreModel
internal import Wire

/// What time brings about.
extension StoreNode {
    /// Starts the timer.
    func beginTicking() {
        // A cluster of one need not wait for an election that nobody else can win, others start
        // with half of their patience used up (etcd's --initial-election-tick-advance).
        let isAlone = member.membership.voters == [member.id]
        let advance = isAlone ? 2 * electionTicks : electionTicks / 2
        for _ in 0..<advance where !member.isLeader { member.tick(HostClock.instant) }
        isLearner = member.membership.learners.contains(member.id)
        publish()
        turn.schedule()
        nextTick = NIODeadline.now()
        scheduleTick()
    }

    private func scheduleTick() {
        let interval = TimeAmount.milliseconds(Int64(settings.heartbeatMilliseconds))
        // A tick that came late is not made up for: the next is a whole interval away, and the
        // clock that goes with it is the real one.
        nextTick = max(nextTick + interval, NIODeadline.now())
        loop.assumeIsolated().scheduleTask(deadline: nextTick) { self.tick() }
    }

    private func tick() {
        guard !hasEnded else { return }
        scheduleTick()
        let now = HostClock.instant
        if !awaitsFounders() { member.tick(now) }
        guard !hasEnded else { return }
        router.expire(NIODeadline.now())
        let isAlone: Bool =
            member.membership.voters == [member.id] && member.membership.learners.isEmpty
        if !isAlone || !links.links.isEmpty {
            links.tick(now)
            reportGoneMembers()
        }
        expireRanges(now)
        credentials.tick(now, member)
        isLearner = member.membership.learners.contains(member.id)
        countLeaderless()
        publish()
        compactByItself(now)
        manageSpace(now)
        checkCorruptionIfDue(now)
        refusals.tick(now)
        measureTick(now)
        finishTurn()
        turn.schedule()
    }

    /// A member that is founded empty gives the others five seconds to say that they have etcd's data.
    private func awaitsFounders() -> Bool {
        guard origin == .empty, member.term <= Term(1),
            foundingTicks * settings.heartbeatMilliseconds < 5_000,
            links.connected.count + 1 < record.members.count
        else { return false }
        foundingTicks += 1
        return true
    }

    /// Ends the streams of clients that asked to be told when there is no leader.
    private func countLeaderless() {
        guard member.leader == .zero || member.isAside else {
            noLeaderTicks = 0
            return
        }
        noLeaderTicks += 1
        guard noLeaderTicks == 3 * electionTicks else { return }
        log.warning("no leader", metadata: ["term": "\(member.term)"])
        for stream in streams.values where stream.wantsLeader {
            stream.finish(EtcdError.noLeader)
        }
    }

    /// Tells the cluster this member's name and client URLs once it takes part and somebody
    /// leads; clients are served in the full sense from then on.
    private func publish() {
        switch publication {
        case .done, .waiting: return
        case .retry(let instant) where instant > NIODeadline.now(): return
        case .due, .retry: break
        }
        guard member.leader != .zero, member.attributes(of: member.id) != nil else { return }
        publication = .waiting
        // What it knows of itself may be as old as its last stop: to tell that again would take
        // back the peer URLs that it was given meanwhile (`etcdctl member update`).
        ask(.readBarrier) { [unowned self] result in
            switch result {
            case .success: self.publishAttributes()
            case .failure: self.publishLater()
            }
        }
    }

    private func publishLater() {
        publication = .retry(at: NIODeadline.now() + .seconds(1))
    }

    private func publishAttributes() {
        guard let known = member.attributes(of: member.id) else {
            publishLater()
            return
        }
        var wanted = known
        // A member that was never given a name takes the one that it has now.
        wanted.name = record.name == StoreSettings().name ? settings.name : record.name
        wanted.clientURLs = settings.effectiveAdvertiseClientURLs.sortedTexts
        guard wanted != known else {
            announce()
            return
        }
        ask(.command(.setMember(member.id, wanted))) { [unowned self] result in
            switch result {
            case .success: self.announce()
            case .failure: self.publishLater()
            }
        }
    }

    private func announce() {
        publication = .done
        guard !isReady else { return }
        isReady = true
        for (url, port) in zip(settings.listenClientURLs, clientPorts) {
            log.info(
                "ready to serve client requests",
                metadata: [
                    "address": "\(url.socketPath ?? "\(url.bindHost):\(port)")",
                    "traffic": url.isSecure ? "https" : "http",
                ])
        }
    }

    private func compactByItself(_ now: MonotonicInstant) {
        guard let revision = compactor.tick(now, revision: member.revision), member.isLeader
        else { return }
        log.info("auto compaction", metadata: ["revision": "\(revision)"])
        ask(.command(.compact(revision))) { [log] result in
            if case .failure(let error) = result, error.status.code != .outOfRange {
                log.warning("auto compaction failed", metadata: ["error": "\(error)"])
            }
        }
    }
}
