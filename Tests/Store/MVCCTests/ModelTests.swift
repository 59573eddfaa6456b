import Environment
import MVCC
import Primitives
import SimulatedEnvironment
import StoreModel
import Testing

/// Permissions by brute force: a range is allowed if each key of a small universe in it is.
private struct Model {
    /// The keys that requests name, with a key just behind each and one behind them all.
    static let named: [Bytes] = [[1], [1, 0], [2], [3], [4], [5]]
    static let universe: [Bytes] = named.flatMap { [$0, $0 + [0], $0 + [0, 0]] } + [[9]]
    var grants: [Bytes: [KeyRange: KeyPermission.Kind]] = [:]
    var roles: Set<Bytes> = []

    func allows(_ range: KeyRange, without kind: KeyPermission.Kind) -> Bool {
        Self.universe.filter(range.contains).allSatisfy { key in
            roles.contains {
                grants[$0, default: [:]].contains { $0.value != kind && $0.key.contains(key) }
            }
        }
    }

    func reads(_ range: KeyRange) -> Bool { allows(range, without: .write) }
    func writes(_ range: KeyRange) -> Bool { allows(range, without: .read) }

    func allows(_ operation: TransactionOperation, leased: [Bytes]) -> Bool {
        switch operation {
        case .range(let read): reads(read.range)
        case .deleteRange(let deletion):
            writes(deletion.range) && (!deletion.wantsPrevious || reads(deletion.range))
        case .put(let put):
            ([put.key] + (put.lease == .zero ? [] : leased)).allSatisfy {
                writes(KeyRange(key: $0))
            }
                && (!put.wantsPrevious || reads(KeyRange(key: put.key)))
        case .transaction(let nested):
            nested.compares.allSatisfy { reads($0.range) }
                && (nested.success + nested.failure).allSatisfy { allows($0, leased: leased) }
        }
    }
}

private struct Dice {
    var random: SplitMix64

    mutating func below(_ count: Int) -> Int { Int(random.next() % UInt64(count)) }

    mutating func range() -> KeyRange {
        let first = below(Model.named.count)
        let ends: [Bytes] = [[], [], [0]] + Model.named[(first + 1)...]
        return KeyRange(key: Model.named[first], end: ends[below(ends.count)])
    }

    mutating func operation(depth: Int) -> TransactionOperation {
        switch below(depth < 3 ? 5 : 3) {
        case 0: return .range(RangeRequest(range()))
        case 1: return .deleteRange(DeleteRangeRequest(range(), wantsPrevious: below(3) == 0))
        case 2:
            return .put(
                PutRequest(
                    key: range().key, value: [], lease: LeaseID(below(3) == 0 ? 7 : 0),
                    wantsPrevious: below(3) == 0))
        default:
            let compares = (0..<below(2)).map { _ in Compare(range(), .equal, .version(0)) }
            return .transaction(
                TransactionRequest(
                    compares: compares,
                    success: (0..<below(2)).map { _ in operation(depth: depth + 1) },
                    failure: (0..<below(2)).map { _ in operation(depth: depth + 1) }))
        }
    }
}

@Suite struct `Permissions of the store` {
    private static let ann = Bytes("ann".utf8)
    private static let setUp: [AuthChange] = [
        .addUser(AuthState.root, hash: [1]), .grantRole(user: AuthState.root, role: AuthState.root),
        .addUser(ann, hash: nil), .addRole([1]), .addRole([2]), .enable,
    ]

    /// Applies a command as it comes out of the log.
    @discardableResult
    private static func apply(_ command: Command, to store: inout StateMachine) throws
        -> StoreError?
    {
        let bytes = Proposal(origin: .zero, requestNumber: 0, command: command).encoded()
        let decoded = try Proposal(decoding: bytes).command
        #expect(decoded == command)
        let outcome = store.apply(decoded, at: store.appliedIndex.next, term: Term(1))
        if case .failure(let error) = outcome.result { return error }
        return nil
    }

    @Test(arguments: 1...8 as ClosedRange<UInt64>)
    func `agree with a model, also after restarts`(seed: UInt64) throws {
        let backend = try MemoryBackendProvider().open()
        var store = try StateMachine(limits: StoreLimits(), backend: backend)
        var (model, dice) = (Model(), Dice(random: SplitMix64(seed: seed)))
        try Self.apply(.leaseGrant(LeaseID(7), ttlSeconds: 60), to: &store)
        for change in Self.setUp { #expect(try Self.apply(.auth(change), to: &store) == nil) }
        var verdicts: Set<Bool> = []
        for step in 0..<400 {
            let (role, range): (Bytes, KeyRange) = ([UInt8(1 + dice.below(2))], dice.range())
            let change: AuthChange
            switch dice.below(8) {
            case 0, 1:
                let kind = KeyPermission.Kind.allCases[dice.below(3)]
                change = .grantPermission(role: role, KeyPermission(kind, range))
                model.grants[role, default: [:]][range] = kind
            case 2, 3:
                change = .grantRole(user: Self.ann, role: role)
                model.roles.insert(role)
            case 4:
                change = .revokeRole(user: Self.ann, role: role)
                model.roles.remove(role)
            case 5 where dice.below(4) == 0:
                try Self.apply(.onBehalf(.system, .auth(.deleteRole(role))), to: &store)
                change = .addRole(role)
                model.roles.remove(role)
                model.grants[role] = nil
            default:
                change = .revokePermission(role: role, range)
                model.grants[role]?[range] = nil
            }
            try Self.apply(.onBehalf(.system, .auth(change)), to: &store)
            let operation = dice.operation(depth: 0)
            let leased = try store.range(RangeRequest(KeyRange(key: [0], end: [0]))).keyValues
                .filter { $0.lease != .zero }.map(\.key)
            let command = Command.transaction(TransactionRequest(success: [operation]))
            let error = try Self.apply(
                .onBehalf(.user(Self.ann, revision: .max), command), to: &store)
            let isAllowed = model.allows(operation, leased: leased)
            #expect(
                error == (isAllowed ? nil : .auth(.permissionDenied)), "step \(step): \(operation)")
            #expect(try Self.apply(command, to: &store) == .auth(.userEmpty))
            verdicts.insert(isAllowed)
            guard step % 50 == 0, let batch = store.takeBatch() else { continue }
            try backend.commit(batch)
            try backend.refresh()
            let hash = store.stateHash()
            store = try StateMachine(limits: StoreLimits(), backend: backend)
            #expect(store.stateHash() == hash)
        }
        #expect(verdicts.count == 2)
    }

    @Test func `change the backend's format only with the first user or role`() throws {
        var store = try StateMachine(limits: StoreLimits(), backend: MemoryBackendProvider().open())
        func formats() -> [Bytes] {
            (store.takeBatch()?.operations ?? []).compactMap {
                if case .put(.meta, Bytes("format".utf8), let value) = $0 { value } else { nil }
            }
        }
        #expect(try Self.apply(.auth(.enable), to: &store) == .auth(.rootUserMissing))
        #expect(formats() == [[1]])
        store.batchCommitted()
        try Self.apply(.auth(.addRole([1])), to: &store)
        #expect(formats() == [[2]])
    }

    @Test func `keep root while they are enforced`() throws {
        var state = AuthState()
        for change in Self.setUp { try state.apply(change) }
        let root = AuthState.root
        for change: AuthChange in [
            .deleteUser(root), .deleteRole(root), .revokeRole(user: root, role: root),
        ] {
            #expect(throws: AuthError.invalidManagement) { try state.apply(change) }
        }
        let token = Caller.user(Self.ann, revision: state.revision)
        try state.apply(.deleteUser(Self.ann))
        try state.apply(.addUser(Self.ann, hash: nil))
        #expect(throws: AuthError.invalidToken) { try Rights(of: token, in: state) }
    }
}
