internal import Dispatch
internal import Environment
internal import Logging
internal import NIOCore
internal import Primitives
internal import Raft
internal import ReplicatedStore
internal import StoreModel
internal import Transport

/// What the links need from the member that they belong to.
protocol PeerLinksOwner: AnyObject {
    /// The present state of this member, for greetings.
    var peerFacts: PeerFacts { get }
    /// A message arrived.
    func received(_ message: PeerMessage)
    /// What was sent to the peer may be lost.
    func unreachable(_ peer: PeerID)
    /// The peer's process seems to have ended.
    func gone(_ peer: PeerID)
    /// Another member says that this one was removed.
    func wasRemoved(saidBy peer: PeerID)
    /// This member was founded empty, and the one at this URL has etcd's data.
    func metMigratedMember(at url: String)
    /// The leader asks for a hash of history, which goes to the connection.
    func sendHash(for greeting: PeerGreeting, to connection: FrameConnection)
    var member: MemberService! { get }
    /// A peer compares its history with this member's.
    func respond(to probe: HistoryProbe, from peer: PeerID, on connection: FrameConnection)
    /// This member has compared its history with a peer's.
    func historyCompared(on link: PeerLink)
}

/// What greetings are made of and judged by.
struct PeerFacts {
    var id: PeerID
    var clusterID: UInt64
    var appliedIndex: LogIndex
    /// This member takes part as of its applied state.
    var isMember: Bool
    var peerURLs: [String]
    /// As of the newest entry of the log.
    var members: [MemberDescription]
    /// Who takes part as of its applied state.
    var appliedMembers: [PeerID]
    var origin: MemberOrigin?
}

/// All connections with other members: one outgoing to each, for what this member says, and those
/// that others opened, for what they say. Belongs to the event loop.
final class PeerLinks {
    /// How long a removed member is still told so.
    private static let farewellSeconds: Int64 = 10
    /// How long others have for their greeting.
    private static let greetingSeconds: Int64 = 5

    let log: Logger
    private(set) var port: FramePort!
    private let loop: any EventLoop
    private unowned let owner: any PeerLinksOwner
    private let checksAddresses: Bool
    /// Where DNS lookups come back.
    private let gate: LoopGate
    private(set) var links: [PeerLink] = []
    private var incoming: [ObjectIdentifier: FrameConnection] = [:]
    /// The connection on which each member speaks.
    private var speaking: [PeerID: (connection: FrameConnection, holder: MemberClaims.Holder)] = [:]
    private(set) var claims = MemberClaims()
    /// Addresses that members gave in greetings, where the store knows none that works.
    private var told: [PeerID: [ServerURL]] = [:]
    private let reverse = ReverseOffers()
    /// False where only certain names may speak as peers, since names are checked on incoming connections alone.
    var offersReverse: Bool = true
    private var problems: [String] = []
    private(set) var now: MonotonicInstant
    /// Bytes sent to and received from other members.
    private(set) var sentBytes: UInt64 = 0
    private(set) var receivedBytes: UInt64 = 0

    init(
        loop: any EventLoop, tls: TLSFiles?, checksAddresses: Bool, owner: any PeerLinksOwner,
        log: Logger, now: MonotonicInstant
    ) throws {
        self.loop = loop
        self.owner = owner
        self.log = log
        self.now = now
        self.checksAddresses = checksAddresses
        gate = LoopGate(loop)
        gate.open()
        port = try FramePort(loop: loop, tls: tls) { [unowned self] connection in
            self.accept(connection)
        }
    }

    /// Sends messages, each to its member.
    func send(_ messages: [PeerMessage]) {
        for message in messages {
            guard let link = links.first(where: { $0.peer == message.to }) else { continue }
            link.send(message)
        }
        for link in links { link.flush() }
    }

    /// Members with a working connection.
    var connected: Set<PeerID> {
        Set(links.filter { $0.openSince != nil }.map(\.peer))
    }

    /// Members whose connection has worked since then.
    func connected(since instant: MonotonicInstant) -> Set<PeerID> {
        Set(links.filter { $0.openSince.map { $0 <= instant } ?? false }.map(\.peer))
    }

    /// Time passed: follows the membership and keeps the connections up.
    func tick(_ instant: MonotonicInstant) {
        now = instant
        let facts = owner.peerFacts
        var wanted: [PeerID] = []
        for member in facts.members where member.id != facts.id {
            wanted.append(member.id)
            follow(member.id, urls(of: member))
        }
        for link in links where !wanted.contains(link.peer) && link.retiresAt == nil {
            link.retiresAt = now.adding(seconds: Self.farewellSeconds)
        }
        for link in links where link.retiresAt ?? MonotonicInstant(nanoseconds: .max) <= now {
            link.end()
        }
        links.removeAll { $0.retiresAt ?? MonotonicInstant(nanoseconds: .max) <= now }
        for link in links { link.tick(now) }
        for link in links where offersReverse && speaking[link.peer] == nil { reverse.offerIfDue(on: link, by: self) }
    }

    private func follow(_ peer: PeerID, _ urls: [ServerURL]) {
        if let link = links.first(where: { $0.peer == peer }) {
            link.retiresAt = nil
            link.urls = urls
        } else {
            links.append(PeerLink(to: peer, urls: urls, owner: self, now: now))
        }
    }

    /// The replicated addresses first, then those that the member gave itself.
    private func urls(of member: MemberDescription) -> [ServerURL] {
        // A URL that cannot be read was refused when it was proposed.
        var urls = member.attributes.peerURLs.compactMap { try? ServerURL($0) }
        for url in told[member.id] ?? [] where !urls.contains(url) { urls.append(url) }
        return urls
    }

    /// Hangs up everywhere.
    func close() {
        for link in links { link.end() }
        links = []
        gate.close()
        port.close()
    }

    /// How this member introduces itself.
    func greeting(to peer: PeerID) -> PeerGreeting {
        let facts = owner.peerFacts
        return PeerGreeting(
            purpose: .messages, clusterID: facts.clusterID, from: facts.id, to: peer,
            appliedIndex: facts.isMember ? facts.appliedIndex : .zero,
            peerURLs: facts.peerURLs + [HistoryProbe.feature, PeerGreeting.reverseFeature]
                + [facts.origin?.rawValue].compactMap(\.self))
    }

    /// A member's identifier as etcd's tools print it.
    func hex(_ peer: PeerID) -> String { MemberRecord.hex(peer.rawValue) }

    func countSent(_ bytes: Int) { sentBytes += UInt64(bytes) }

    var member: MemberService { owner.member }

    func historyCompared(on link: PeerLink) { owner.historyCompared(on: link) }

    func reportUnreachable(_ peer: PeerID) { owner.unreachable(peer) }

    /// The peer's own connection must have ended too. Until then it may be alive behind a firewall,
    /// or its last messages may be unread, and they would make this member follow it again.
    func isGone(_ link: PeerLink) -> Bool { link.isRefused && speaking[link.peer] == nil }

    func reportGonePeers() {
        for link in links where isGone(link) { owner.gone(link.peer) }
    }

    /// Another member does not want to talk.
    func refused(_ refusal: PeerRefusal, by peer: PeerID, at url: ServerURL) {
        let text = "\(hex(peer)) \(url) \(refusal.text)"
        if !problems.contains(text) {
            problems.append(text)
            if problems.count > 100 { problems.removeFirst() }
            log.log(
                level: refusal.level, "peer refused the connection",
                metadata: [
                    "peer": "\(hex(peer))", "url": "\(url)", "reason": "\(refusal.text)",
                ])
        }
        if refusal.reason == .removed { owner.wasRemoved(saidBy: peer) }
    }
}

/// Connections that others opened.
extension PeerLinks {
    /// Waits for a greeting. The certificate of a member that this one has dialled is checked already.
    func accept(_ connection: FrameConnection, isDialled: Bool = false) {
        let key = ObjectIdentifier(connection)
        incoming[key] = connection
        let patience = loop.assumeIsolated().scheduleTask(in: .seconds(Self.greetingSeconds)) {
            [weak connection] in
            connection?.close("handshake timed out")
        }
        connection.closed = { [weak self] _ in
            patience.cancel()
            guard let self else { return }
            self.incoming[key] = nil
            self.speaking = self.speaking.filter { ObjectIdentifier($0.value.connection) != key }
            self.reportGonePeers()
        }
        connection.received = { [weak self, weak connection] body in
            guard let self, let connection else { return }
            patience.cancel()
            guard !isDialled else { return self.greeted(body, connection) }
            self.checkAddress(of: connection) { [weak self] in self?.greeted(body, connection) }
        }
    }

    /// Calls `admit` if the certificate of a connection matches its address, and closes it if not.
    private func checkAddress(of connection: FrameConnection, admit: @escaping () -> Void) {
        guard checksAddresses, let certificate = connection.peerCertificate,
            let ip = connection.remoteIP
        else { return admit() }
        let decide: LoopBound<(Bool) -> Void> = LoopBound { [log] matches in
            if matches { return connection.isWritable ? admit() : () }
            log.error(
                "rejected peer: its certificate does not match its address",
                metadata: ["address": "\(ip)", "override": "--peer-skip-client-san-verification"])
            connection.close("the certificate does not match the address")
        }
        do {
            guard let check = try PeerAddressCheck(certificate: certificate, ip: ip) else {
                return admit()
            }
            connection.received = { [weak connection] _ in connection?.close("not admitted yet") }
            DispatchQueue.global().async { [gate] in
                let matches: Bool = check.resolves()
                _ = gate.enter { decide.value(matches) }
            }
        } catch {
            decide.value(false)
        }
    }

    private func greeted(_ body: Bytes, _ connection: FrameConnection) {
        do throws(PeerRefusal) {
            let greeting = try PeerGreeting(decoding: body)
            let facts = owner.peerFacts
            switch greeting.purpose {
            case .members:
                connection.send(
                    PeerAnswer.members(clusterID: facts.clusterID, facts.members).encoded)
                connection.close("member list sent")
            case .hash:
                try Self.check(greeting, facts)
                connection.received = { [weak connection] _ in connection?.close("unexpected frame")
                }
                owner.sendHash(for: greeting, to: connection)
            case .reverse:
                try Self.check(greeting, facts)
                // Only the machine that speaks for the member may also listen for it.
                guard let link = links.first(where: { $0.peer == greeting.from }),
                    speaking[greeting.from]?.connection.remoteIP == connection.remoteIP,
                    speaking[greeting.from] != nil
                else { return connection.close("the member has no connection for its own messages") }
                incoming[ObjectIdentifier(connection)] = nil
                link.adopt(connection)
            case .messages:
                guard !MemberOrigin.conflicts(greeting, facts) else {
                    if facts.origin == .empty { owner.metMigratedMember(at: greeting.peerURLs[0]) }
                    throw PeerRefusal(
                        .otherCluster,
                        "one member has moved from etcd, and the other has started empty")
                }
                try Self.check(greeting, facts)
                if let objection = claims.objection(
                    to: connection.remoteIP, as: greeting.from,
                    heldBy: speaking[greeting.from]?.holder, at: now)
                {
                    throw PeerRefusal(.otherMember, objection)
                }
                learn(greeting)
                listen(to: greeting.from, facts.id, connection)
                let probes: Bool = greeting.peerURLs.contains(HistoryProbe.feature)
                let reverses: Bool = greeting.peerURLs.contains(PeerGreeting.reverseFeature)
                let welcome: PeerAnswer = reverses ? .welcomeWithReverse : probes ? .welcomeWithProbes : .welcome
                connection.send(welcome.encoded)
                connection.flush()
            }
        } catch {
            log.log(
                level: error.level, "refused a connection on the peer port",
                metadata: [
                    "address": "\(connection.remoteAddress)", "reason": "\(error.text)",
                ])
            if error.reason != .malformed { connection.send(PeerAnswer.refused(error).encoded) }
            connection.close(error.text)
        }
    }

    /// Whether a greeting comes from a member of the cluster, for this one.
    static func check(_ greeting: PeerGreeting, _ facts: PeerFacts) throws(PeerRefusal) {
        let hex = MemberRecord.hex
        guard greeting.clusterID == facts.clusterID else {
            throw PeerRefusal(
                .otherCluster,
                "cluster ID mismatch: the sender has \(hex(greeting.clusterID)), the "
                    + "receiver \(hex(facts.clusterID))")
        }
        guard greeting.to == facts.id else {
            throw PeerRefusal(
                .otherMember,
                "expected member \(hex(greeting.to.rawValue)), but this is "
                    + "\(hex(facts.id.rawValue))")
        }
        // Identifiers are never used twice: who applied an entry as a member and is none at this
        // or a later entry was removed. Who applied nothing may be newer than our log. A removal
        // that is not applied may still come to nothing, and who hears of one leaves for good.
        let isKnown =
            facts.members.contains { $0.id == greeting.from }
            || facts.appliedMembers.contains(greeting.from)
        if !isKnown, greeting.appliedIndex > .zero, greeting.appliedIndex <= facts.appliedIndex {
            throw PeerRefusal(
                .removed,
                "the member \(hex(greeting.from.rawValue)) has been permanently removed from the "
                    + "cluster")
        }
    }

    private func learn(_ greeting: PeerGreeting) {
        // What cannot be read is no address to try.
        let urls = greeting.peerURLs.prefix(16).compactMap { try? ServerURL($0) }
        if told.count < 1_000 || told[greeting.from] != nil { told[greeting.from] = urls }
    }

    private func listen(to peer: PeerID, _ me: PeerID, _ connection: FrameConnection) {
        // A member has one connection to speak on. Its last one may have broken without a word, by
        // a partition or a power cut: nothing is ever sent on it, so that nobody would notice.
        let last = speaking[peer]?.connection
        let holder = MemberClaims.Holder(address: connection.remoteIP, at: now)
        speaking[peer] = (connection, holder)
        last?.close("the member reconnected")
        connection.acceptsBytesMax = FrameConnection.bodyBytesMax
        connection.received = { [weak self, weak connection] body in
            guard let self else { return }
            self.receivedBytes += UInt64(body.count)
            holder.heardAt = self.now
            do throws(DecodingError) {
                if body.first == HistoryProbe.kind, let connection {
                    let probe = try HistoryProbe(decoding: body)
                    return self.owner.respond(to: probe, from: peer, on: connection)
                }
                let message = try PeerMessage(decoding: body)
                guard message.from == peer, message.to == me else {
                    throw .invalid(field: "sender or receiver", offset: 1)
                }
                self.owner.received(message)
            } catch {
                self.log.error(
                    "peer sent a malformed message",
                    metadata: ["peer": "\(self.hex(peer))", "reason": "\(error)"])
                connection?.close("malformed message")
            }
        }
    }
}

extension PeerRefusal {
    /// A replaced server is dialled under its old identity for a while, which is no failing job.
    fileprivate var level: Logger.Level {
        [.otherMember, .otherCluster, .removed].contains(reason) ? .warning : .error
    }
}
