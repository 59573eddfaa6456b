internal import NIOCore

/// Counts the requests of all gateways at the replicas of this node, first come, first served.
final class ConcurrencyLimiter {
    final class Ticket {
        let replica: String
        let limit: Int
        /// Called when it has waited and its turn has come.
        let grant: () -> Void
        fileprivate var isHeld: Bool = false

        init(replica: String, limit: Int, grant: @escaping () -> Void) {
            (self.replica, self.limit, self.grant) = (replica, limit, grant)
        }
    }

    private var held: [String: Int] = [:]
    private var lines: [String: [Ticket]] = [:]

    /// - Parameter isClaim: its request is at the replica already, by the permit of a predecessor.
    /// - Returns: false if it waits.
    func enter(_ ticket: Ticket, isClaim: Bool) -> Bool {
        let replica: String = ticket.replica
        ticket.isHeld = isClaim || (lines[replica] == nil && held[replica] ?? 0 < ticket.limit)
        if ticket.isHeld {
            held[replica, default: 0] += 1
        } else {
            lines[replica, default: []].append(ticket)
        }
        return ticket.isHeld
    }

    func leave(_ ticket: Ticket) {
        let replica: String = ticket.replica
        var count: Int = max(0, (held[replica] ?? 0) - (ticket.isHeld ? 1 : 0))
        var line: ArraySlice<Ticket> = (lines[replica] ?? []).filter { $0 !== ticket }[...]
        var granted: [Ticket] = []
        ticket.isHeld = false
        while let next = line.first, count < next.limit {
            granted.append(line.removeFirst())
            (next.isHeld, count) = (true, count + 1)
        }
        held[replica] = count > 0 ? count : nil
        lines[replica] = line.isEmpty ? nil : Array(line)
        for next in granted { next.grant() }
    }

    func close() { (held, lines) = ([:], [:]) }
}

/// The right to have one request at a replica with a concurrency limit. The gateway of the replica's
/// node grants it. The request itself goes to the replica directly, whatever its protocol.
package final class Permit {
    enum Event {
        case granted
        /// The replica is at its limit; `granted` or `failed` follows.
        case inLine
        /// Its gateway cannot be reached.
        case failed
    }

    let replica: String
    /// It may be called before `ask` returns.
    var onEvent: ((Event) -> Void)?
    private let limit: Int
    private let peers: Peers
    private var ticket: ConcurrencyLimiter.Ticket?
    private var stream: (any MessageStream)?
    private var isHeld: Bool = false
    /// Whether the present stream has granted it. Otherwise a new claim waits for the next tick.
    private var wasConfirmed: Bool = false
    private var isLost: Bool = false
    private var isReleased: Bool = false
    /// The gateway at the other end of `stream`.
    private var asked: String?
    /// Nil once it has responded, which it does at once.
    private var silentSeconds: Int?

    init(for replica: String, limit: Int, from peers: Peers) {
        (self.replica, self.limit, self.peers) = (replica, limit, peers)
    }

    func ask() {
        peers.permits[ObjectIdentifier(self)] = self
        guard let gateway = peers.keeper(of: replica) else {
            let new: ConcurrencyLimiter.Ticket = ConcurrencyLimiter.Ticket(
                replica: replica, limit: limit
            ) {
                self.grant()
            }
            ticket = new
            if peers.desk.enter(new, isClaim: isHeld) { grant() } else { onEvent?(.inLine) }
            return
        }
        peers.open(to: gateway) { result in
            guard case .success(let stream) = result else { return self.lose() }
            guard !self.isReleased else { return }
            var head: MessageHead = .request("POST", "/permits")
            head.fields += [
                HeaderField("replica", self.replica), HeaderField("limit", String(self.limit)),
            ]
            if self.isHeld { head.fields.append(HeaderField("held", "true")) }
            (self.stream, self.asked, self.silentSeconds) = (stream, gateway, 0)
            stream.onEvent = { self.take($0) }
            stream.send(head: head)
        }
    }

    package func release() {
        guard !isReleased else { return }
        (isReleased, onEvent) = (true, nil)
        peers.permits[ObjectIdentifier(self)] = nil
        endStream()
        if let ticket { peers.desk.leave(ticket) }
        ticket = nil
    }

    private func endStream() {
        // A reset would count against nghttp2's limit on rapid resets.
        stream?.onEvent = nil
        stream?.finish(trailers: [])
        stream = nil
    }

    /// Called every second. A keeper that is a pod may hang with its connections open.
    func tick() {
        guard stream != nil, !isHeld, peers.network?.keeper != nil else { return reclaimIfLost() }
        silentSeconds? += 1
        if silentSeconds ?? 0 > 5 { return lose() }
        guard asked != peers.keeper(of: replica) else { return }
        endStream()
        ask()
    }

    /// A gateway that was restarted must learn of the requests that are still at its replicas.
    private func reclaimIfLost() {
        guard isLost, !isReleased else { return }
        isLost = false
        ask()
    }

    func leaveDesk() {
        guard ticket != nil else { return }
        ticket = nil
        lose()
        reclaimIfLost()
    }

    private func take(_ event: StreamEvent) {
        if case .head = event { silentSeconds = nil }
        switch event {
        case .head(let head) where head.status == 202: onEvent?(.inLine)
        case .head(let head) where head.status != 200: lose()
        case .head, .body: grant()
        case .end, .broken:
            lose()
            if wasConfirmed { reclaimIfLost() }
            wasConfirmed = false
        case .writable: break
        }
    }

    private func grant() {
        wasConfirmed = true
        guard !isHeld else { return }
        isHeld = true
        onEvent?(.granted)
    }

    private func lose() {
        endStream()
        isLost = isHeld
        guard !isHeld else { return }
        if !isReleased, peers.noteUnreachableKeeper() { return ask() }
        let observer: ((Event) -> Void)? = onEvent
        release()
        observer?(.failed)
    }
}
