internal import Environment
internal import EtcdAPI
internal import JSONModel
internal import MVCC
internal import Primitives
internal import StoreModel
internal import Wire

/// What the buckets of etcd 3.4 to 3.6 hold. Reading checks all of it.
struct EtcdDatabase {
    private let bolt: BoltFile
    private let firstRevision: Revision
    /// The last entry of etcd's log that the database includes.
    private(set) var consistentIndex: UInt64 = 0
    /// Its term; etcd 3.4 does not store it.
    private(set) var term: UInt64?
    private(set) var revision: Revision = Revision(1)
    private(set) var compactRevision: Revision = .zero
    private(set) var leases: [StoredLease] = []
    private(set) var auth: AuthState = AuthState()
    /// Keys whose lease is gone, with their newest revision. etcd keeps them for ever, and so
    /// they are imported without a lease.
    private var orphans: [Bytes: Revision] = [:]

    /// - Parameter known: a revision that the database has reached. The history up to it is not read.
    init(_ bolt: BoltFile, after known: Revision? = nil) throws {
        self.bolt = bolt
        firstRevision = known?.next ?? .zero
        revision = max(revision, known ?? .zero)
        guard bolt.hasBucket("key"), bolt.hasBucket("meta") else {
            throw EtcdFileError("\(bolt.path) is a bbolt database, but not one of etcd")
        }
        try readMeta()
        leases = try readLeases()
        auth = try readAuth()
        let granted: Set<LeaseID> = Set(leases.map(\.id) + [.zero])
        var newest: Revision = max(revision, compactRevision)
        var lost: [Bytes: Revision] = [:]
        try visitAll { keyValue, _ in
            newest = max(newest, keyValue.modRevision)
            lost[keyValue.key] = granted.contains(keyValue.lease) ? nil : keyValue.modRevision
        }
        (revision, orphans) = (newest, lost)
    }

    /// Visits the history in order; a deletion has version zero.
    func visitHistory(_ body: (KeyValue, _ sub: Int32) throws -> Void) throws {
        try visitAll { found, sub in
            guard !found.key.isEmpty else { return }
            var keyValue: KeyValue = found
            if orphans[keyValue.key] == keyValue.modRevision { keyValue.lease = .zero }
            try body(keyValue, sub)
        }
    }

    /// With the records without a key, by which `etcdutl --bump-revision` moves the revision.
    private func visitAll(_ body: (KeyValue, Int32) throws -> Void) throws {
        var last: RecordID?
        var first = ByteWriter()
        if firstRevision > .zero { first.writeBigEndian(firstRevision.rawValue) }
        try bolt.visit(bucket: "key", from: first.bytes) { entry in
            let isDeletion: Bool = entry.key.count == 18 && entry.key[17] == UInt8(ascii: "t")
            let id: RecordID = try recordID(isDeletion ? entry.key.dropLast() : entry.key, entry)
            let fields: WireFields = try fields(entry)
            let numbers: [Int64] = [2, 3, 4, 6].map { Int64(bitPattern: fields.number($0)) }
            let isPut: Bool = !isDeletion && !entry.value.isEmpty
            guard id.main > .zero, id != last, fields[1].isEmpty == entry.value.isEmpty,
                !isPut
                    || (numbers[1] == id.main.rawValue && numbers[2] > 0
                        && (1...id.main.rawValue).contains(numbers[0]))
            else { throw bolt.damage(entry.offset, "a record contradicts its revision") }
            last = id
            try body(
                KeyValue(
                    key: fields[1], value: isPut ? fields[5] : [],
                    createRevision: Revision(isPut ? numbers[0] : 0), modRevision: id.main,
                    version: isPut ? numbers[2] : 0, lease: LeaseID(isPut ? numbers[3] : 0)),
                id.sub)
        }
    }

    private func recordID(_ bytes: Bytes, _ entry: BoltFile.Entry) throws -> RecordID {
        guard bytes.count == 17, bytes[8] == UInt8(ascii: "_"),
            let main = Int64(exactly: bytes.bigEndian(at: 0)),
            main <= StateMachine.restoredRevisionMax.rawValue,
            let sub = Int32(exactly: bytes.bigEndian(at: 9))
        else { throw bolt.damage(entry.offset, "expected a revision") }
        return RecordID(main: Revision(main), sub: sub)
    }

    private func fields(_ entry: BoltFile.Entry, _ bytes: Bytes? = nil) throws -> WireFields {
        do {
            return try WireFields(decoding: ProtobufReader(bytes ?? entry.value))
        } catch {
            throw bolt.damage(entry.offset + entry.key.count, "expected protobuf: \(error)")
        }
    }

    private func counter(_ entry: BoltFile.Entry) throws -> UInt64 {
        guard entry.value.count == 8, entry.value[0] < 0x80 else {
            throw bolt.damage(entry.offset, "expected a number of 8 bytes")
        }
        return entry.value.bigEndian(at: 0)
    }

    private mutating func readMeta() throws {
        var (index, compacted): (UInt64, Revision) = (0, .zero)
        var storedTerm: UInt64?
        try bolt.visit(bucket: "meta") { entry in
            switch String(decoding: entry.key, as: UTF8.self) {
            case "consistent_index": index = try counter(entry)
            case "term": storedTerm = try counter(entry)
            case "scheduledCompactRev", "finishedCompactRev":
                compacted = max(compacted, try recordID(entry.value, entry).main)
            case "storageVersion":
                let version: String = String(decoding: entry.value, as: UTF8.self)
                guard ["3.5.", "3.6.", "3.7."].contains(where: version.hasPrefix) else {
                    throw EtcdFileError(
                        "\(bolt.path) has storage version \(version.debugDescription): "
                            + "downgrade etcd to 3.6 first")
                }
            default: break
            }
        }
        (consistentIndex, term, compactRevision) = (index, storedTerm, compacted)
    }

    func hasAlarms() throws -> Bool {
        var isRaised: Bool = false
        try bolt.visit(bucket: "alarm") { _ in isRaised = true }
        return isRaised
    }

    /// Whether etcd itself takes its members from the database. It does since 3.6, which also added the storage version.
    func decidesMembers() throws -> Bool {
        var found: Bool = false
        try bolt.visit(bucket: "meta") { entry in
            if entry.key.elementsEqual("storageVersion".utf8) { found = true }
        }
        return found
    }

    func members() throws -> [WireMember] {
        var members: [WireMember] = []
        try bolt.visit(bucket: "members") { entry in
            // The key has the ID in hexadecimal. As a JSON number it may exceed what is read exactly.
            guard let id = UInt64(String(decoding: entry.key, as: UTF8.self), radix: 16),
                let member = try? JSON(parsing: entry.value)
            else { throw bolt.damage(entry.offset, "expected a member") }
            members.append(WireMember(id: id, etcdJSON: member))
        }
        return members
    }

    private func readLeases() throws -> [StoredLease] {
        var found: [StoredLease] = []
        try bolt.visit(bucket: "lease") { entry in
            let fields: WireFields = try fields(entry)
            let secondsMax: UInt64 = UInt64(StoreLimits().leaseTTLSecondsMax)
            guard entry.key.count == 8, entry.key.bigEndian(at: 0) == fields.number(1),
                fields.number(1) != 0, fields.number(2) <= secondsMax,
                fields.number(3) <= secondsMax
            else { throw bolt.damage(entry.offset, "an impossible lease") }
            found.append(
                StoredLease(
                    id: LeaseID(Int64(bitPattern: fields.number(1))),
                    ttlSeconds: max(1, Int64(fields.number(2))),
                    remainingSeconds: Int64(fields.number(3))))
        }
        return found
    }

    private func readAuth() throws -> AuthState {
        var (isEnabled, revision): (Bool, UInt64) = (false, 1)
        try bolt.visit(bucket: "auth") { entry in
            if entry.key == Bytes("authEnabled".utf8) { isEnabled = entry.value != [0] }
            if entry.key == Bytes("authRevision".utf8) { revision = try counter(entry) }
        }
        var users: [Bytes: AuthState.User] = [:]
        try bolt.visit(bucket: "authUsers") { entry in
            let user: WireFields = try fields(entry)
            let hasNoPassword: Bool = try fields(entry, user[4]).number(1) != 0
            // etcd's tokens are good only at the revision of their issue.
            users[entry.key] = AuthState.User(
                hash: hasNoPassword ? nil : user[2], roles: user.all(3), tokensSince: revision)
        }
        var roles: [Bytes: [KeyPermission]] = [:]
        try bolt.visit(bucket: "authRoles") { entry in
            roles[entry.key] = try fields(entry).all(2).map { bytes in
                guard let permission = KeyPermission(try fields(entry, bytes)) else {
                    throw bolt.damage(entry.offset, "a permission of an unknown type")
                }
                return permission
            }
        }
        let isUsed: Bool = isEnabled || !users.isEmpty || !roles.isEmpty
        return AuthState(
            isEnabled: isEnabled, revision: isUsed ? revision : 1, users: users, roles: roles)
    }
}
