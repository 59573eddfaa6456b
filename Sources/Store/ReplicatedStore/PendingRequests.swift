internal import Primitives
internal import StoreModel

/// A client request that waits for an entry of the log to be applied, or for a leader.
struct PendingRequest {
    /// Which of this member's requests; zero for a renewal that another member asks for.
    var requestID: RequestID
    /// What the entry's result becomes.
    var kind: Kind
    /// The member's tick at which it is given up.
    var deadlineTick: UInt64
    /// Bytes of the client's command, which may be kept as long as the request waits.
    var bytes = 0
    /// The command as it was passed on to the leader of a term; nil before that.
    var forwarded: (proposal: Bytes, term: Term)?
    /// A small put and its proposal, so that applying it here decodes nothing.
    var put: (proposal: Bytes, command: Command)?

    /// What a waiting request is about.
    enum Kind {
        /// Answered with the command's own response.
        case command
        /// Answered with the member list.
        case membershipChange
        /// Answered with the renewal of this lease, once its checkpoint is cleared.
        case checkpointClear(LeaseRenewal)
    }
}

/// The requests of this member's clients that wait for the log, by request number.
///
/// All have the same timeout, so that deadlines come in the order of the numbers and one queue
/// serves them.
struct PendingRequests {
    private var byNumber: [CounterKey: PendingRequest] = [:]
    private var deadlines: [(tick: UInt64, number: UInt64)] = []
    private var firstDeadline = 0
    /// The next numbers of requests that were given others.
    private var renumbered: [UInt64: UInt64] = [:]
    /// Bytes of the commands that wait.
    private(set) var bytes = 0

    /// How many wait.
    var count: Int { byNumber.count }

    /// Remembers a request until it is taken or its time is over.
    mutating func insert(_ request: PendingRequest, number: UInt64) {
        bytes += request.bytes
        deadlines.append((request.deadlineTick, number))
        let isNew: Bool = byNumber.updateValue(request, forKey: CounterKey(number)) == nil
        invariant(isNew, "request number \(number) is used twice")
    }

    /// Removes and returns the request with this number, if it still waits.
    mutating func take(_ number: UInt64) -> PendingRequest? {
        guard let request = byNumber.removeValue(forKey: CounterKey(number)) else { return nil }
        bytes -= request.bytes
        return request
    }

    /// Remembers that the command of a request, if it still waits, was passed on to the leader.
    mutating func noteForwarded(_ number: UInt64, _ proposal: Bytes, in term: Term) {
        byNumber[CounterKey(number)]?.forwarded = (proposal, term)
    }

    /// The command of a request that still waits as it was passed on to the leader.
    func forwarded(_ number: UInt64) -> Bytes? {
        byNumber[CounterKey(number)]?.forwarded?.proposal
    }

    /// All commands that were passed on to the leaders of some terms and still wait, in their order.
    func forwarded(where isWanted: (Term) -> Bool) -> [Bytes] {
        let waiting = byNumber.filter { $0.value.forwarded.map { isWanted($0.term) } ?? false }
        return waiting.sorted { $0.key.value < $1.key.value }.compactMap { $0.value.forwarded?.proposal }
    }

    /// Gives a request another number under which nothing was passed on. Its deadline stays.
    mutating func renumber(_ number: UInt64, as next: UInt64) {
        guard var request = byNumber.removeValue(forKey: CounterKey(number)) else { return }
        invariant(byNumber[CounterKey(next)] == nil, "request number \(next) is used twice")
        request.forwarded = nil
        byNumber[CounterKey(next)] = request
        renumbered[number] = next
    }

    /// Whether a request with this number waits.
    func contains(_ number: UInt64) -> Bool {
        byNumber[CounterKey(number)] != nil
    }

    /// Removes the requests whose time is over, oldest first.
    mutating func takeExpired(at tick: UInt64) -> [(number: UInt64, request: PendingRequest)] {
        var expired: [(number: UInt64, request: PendingRequest)] = []
        while firstDeadline < deadlines.count, deadlines[firstDeadline].tick <= tick {
            var number = deadlines[firstDeadline].number
            while let next = renumbered.removeValue(forKey: number) { number = next }
            if let request = take(number) {
                expired.append((number, request))
            }
            firstDeadline += 1
        }
        if firstDeadline > 1_024, firstDeadline * 2 > deadlines.count {
            deadlines.removeFirst(firstDeadline)
            firstDeadline = 0
        }
        return expired
    }

    /// Forgets the requests of clients that went away.
    mutating func forget(_ requestIDs: Set<RequestID>) {
        for (number, request) in byNumber where requestIDs.contains(request.requestID) {
            _ = take(number.value)
        }
    }

    /// Removes all, in the order in which they came.
    mutating func takeAll() -> [PendingRequest] {
        let numbers = byNumber.keys.sorted { $0.value < $1.value }
        let all = numbers.compactMap { byNumber[$0] }
        self = PendingRequests()
        return all
    }
}
