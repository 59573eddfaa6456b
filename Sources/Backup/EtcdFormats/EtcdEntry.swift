internal import EtcdAPI
internal import MVCC
internal import Primitives
internal import Raft
internal import StoreModel
internal import Wire

/// One entry of etcd's log.
struct EtcdEntry {
    enum Content {
        /// An InternalRaftRequest, a request of the v2 API, or nothing for a new leader's entry.
        case request(Bytes)
        /// A ConfChange.
        case membershipChange(Bytes)
        /// The entry itself is gone.
        case snapshot
    }

    /// What an entry means to Keelson's state machine.
    enum Translation: Equatable {
        case nothing
        case command(Command)
        /// Only a copy of etcd's database shows what came of it. The text says what it is.
        case unsupported(String)
    }

    /// The fields of InternalRaftRequest.
    private enum Field {
        static let put: Int = 4
        static let deleteRange: Int = 5
        static let transaction: Int = 6
        static let compaction: Int = 7
        static let leaseGrant: Int = 8
        static let leaseRevoke: Int = 9
        static let alarm: Int = 10
        static let leaseCheckpoint: Int = 11
        /// Every request of the v3 API has it.
        static let header: Int = 100
        static let authChanges: [Int] = [
            1000, 1011, 1100, 1101, 1103, 1104, 1105, 1200, 1201, 1203, 1204,
        ]
    }

    /// etcd raises shorter leases to this when it applies their grant, under its default election timeout.
    private static let leaseSecondsMin: Int64 = 2

    var id: EntryID
    var content: Content

    var sizeBytes: Int {
        if case .request(let bytes) = content { 64 + bytes.count } else { 64 }
    }

    /// Whether it may change keys, leases, users or roles.
    var changesData: Bool {
        guard case .request(let bytes) = content else { return false }
        // What cannot be read may be anything.
        guard let request = try? WireFields(decoding: ProtobufReader(bytes)) else { return true }
        return !request.all(Field.header).isEmpty
            && (Array(Field.put...Field.leaseRevoke) + Field.authChanges).contains {
                !request.all($0).isEmpty
            }
    }

    /// A request of the v2 API has a method and a path, and users' keys lie below `/1`.
    var writesVersion2Key: Bool {
        guard case .request(let bytes) = content,
            let request = try? WireFields(decoding: ProtobufReader(bytes))
        else { return false }
        return ["PUT", "POST"].contains(String(decoding: request[2], as: UTF8.self))
            && request[3].starts(with: "/1/".utf8)
    }

    /// - Parameter auth: the users and roles at this entry.
    func translation(under auth: AuthState) -> Translation {
        switch content {
        case .membershipChange: return .unsupported("a change of members")
        case .snapshot: return .unsupported("a snapshot from the leader")
        case .request(let bytes):
            do {
                return try translate(WireFields(decoding: ProtobufReader(bytes)), auth)
            } catch {
                return .unsupported("a request that cannot be read (\(error))")
            }
        }
    }

    private func translate(_ request: WireFields, _ auth: AuthState) throws -> Translation {
        guard let header = try request.message(Field.header) else { return .nothing }
        func message(_ field: Int) -> ProtobufReader? {
            request.all(field).last.map { ProtobufReader($0) }
        }
        /// etcd checks the client's permissions when it applies these, and so does the state machine.
        func checked(_ command: Command) -> Translation {
            guard auth.isEnabled else { return .command(command) }
            guard !header[2].isEmpty, header.number(3) >= auth.revision else { return .nothing }
            return .command(.onBehalf(.user(header[2], revision: .max), command))
        }
        func unchecked(_ command: Command) -> Translation {
            .command(auth.isEnabled ? .onBehalf(.system, command) : command)
        }
        if let put = message(Field.put) { return checked(.put(try PutRequest.decode(put))) }
        if let transaction = message(Field.transaction) {
            return checked(.transaction(try TransactionRequest.decode(transaction)))
        }
        if let deletion = message(Field.deleteRange) {
            return checked(.deleteRange(try DeleteRangeRequest.decode(deletion)))
        }
        if let compaction = message(Field.compaction) {
            return unchecked(.compact(try WireCompactionRequest(decoding: compaction).revision))
        }
        if let grant = try message(Field.leaseGrant).map(WireLeaseGrant.init(request:)) {
            return unchecked(
                .leaseGrant(grant.id, ttlSeconds: max(grant.ttlSeconds, Self.leaseSecondsMin)))
        }
        if let revocation = try request.message(Field.leaseRevoke) {
            return checked(.leaseRevoke(LeaseID(Int64(bitPattern: revocation.number(1)))))
        }
        if let list = try request.message(Field.leaseCheckpoint) {
            let checkpoints: [LeaseCheckpoint] = try list.all(1).map {
                let fields = try WireFields(decoding: ProtobufReader($0))
                return LeaseCheckpoint(
                    id: LeaseID(Int64(bitPattern: fields.number(1))),
                    remainingSeconds: Int64(clamping: fields.number(2)))
            }
            return unchecked(.leaseCheckpoint(checkpoints, term: id.term, asOf: id.index))
        }
        // Action zero only lists the alarms.
        if try request.message(Field.alarm)?.number(1) ?? 0 != 0 {
            return .unsupported("a change of alarms")
        }
        if Field.authChanges.contains(where: { !request.all($0).isEmpty }) {
            return .unsupported("a change of users or roles")
        }
        return .nothing
    }
}
