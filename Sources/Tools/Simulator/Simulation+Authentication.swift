internal import MVCC
internal import Primitives
internal import ReplicatedStore
internal import StoreModel
internal import Verification

/// Users, roles and permissions that change while clients write (A1).
extension Simulation {
    private static let root: Bytes = Bytes("root".utf8)
    /// Each has a role of its own name.
    private static let userNames: [Bytes] = [Bytes("ann".utf8), Bytes("bob".utf8)]

    /// Puts a client's change under some caller's name, or replaces it by one that tries the
    /// rules. Now and then the operator changes users or roles besides.
    mutating func authenticate(
        _ planned: Wish, client: Int, _ ordinal: UInt64, at slot: Int
    ) throws(RunFailure) -> Wish {
        guard plan.ingredients.contains(.authentication) else { return planned }
        var random: SplitMix64 = dice.generator(.authentication, UInt64(client), ordinal)
        if random.chance(permissions.isEnabled ? 0.1 : 0.5) {
            let change: AuthChange = missingChange() ?? randomChange(using: &random)
            try ask(slot, .command(.onBehalf(.system, .auth(change))), .other, by: .nobody)
        }
        guard case .command(let command) = planned.request, case .operation = planned.purpose else {
            return planned
        }
        // Most go through, or the other faults would meet too few writes.
        guard random.chance(0.3) else {
            return Wish(.command(.onBehalf(.system, command)), planned.purpose)
        }
        let maker: WishMaker = WishMaker(
            knobs: knobs, client: clients[client], ordinal: ordinal, mayLackSpace: false)
        let chosen: Wish = random.chance(0.4) ? maker.scatteredTransaction(using: &random) : planned
        guard case .command(let change) = chosen.request, random.chance(0.95) else { return chosen }
        return Wish(.command(.onBehalf(token(at: slot, using: &random), change)), chosen.purpose)
    }

    /// A user's token: its last one, or one that this member issues now, though it may lag.
    private mutating func token(at slot: Int, using random: inout SplitMix64) -> Caller {
        let name: Bytes = random.pick(Self.userNames + Self.userNames + [Self.root])
        if let known = tokens[name], random.chance(0.7) { return known }
        guard let process = machines[slot].process else { return .system }
        let (revision, index): (UInt64, LogIndex) = process.look {
            ($0.store.auth.revision, $0.store.appliedIndex)
        }
        permissions.noteToken(revision: revision, at: index)
        tokens[name] = .user(name, revision: revision)
        return .user(name, revision: revision)
    }

    /// The next step towards authentication with all users and roles.
    private func missingChange() -> AuthChange? {
        for name in [Self.root] + Self.userNames {
            guard let roles = permissions.roles(of: name) else { return .addUser(name, hash: [1]) }
            if permissions.ranges(of: name) == nil { return .addRole(name) }
            if !roles.contains(name) { return .grantRole(user: name, role: name) }
        }
        return permissions.isEnabled ? nil : .enable
    }

    private func randomChange(using random: inout SplitMix64) -> AuthChange {
        let (name, other): (Bytes, Bytes) = (
            random.pick(Self.userNames), random.pick(Self.userNames)
        )
        let first: Int = random.below(knobs.keys)
        let ends: [Bytes] = [
            [], [], [0], Bytes("k\(first)~".utf8), Bytes("k\(min(9, first + 2))~".utf8),
        ]
        let range: KeyRange = KeyRange(key: Bytes("k\(first)".utf8), end: random.pick(ends))
        switch random.weighted([16, 6, 2, 1, 1, 1, 1, 1]) {
        case 0:
            let kind: KeyPermission.Kind = random.pick([.read, .write, .readWrite])
            return .grantPermission(role: name, KeyPermission(kind, range))
        case 1: return .revokePermission(role: name, range)
        case 2: return .changePassword(name, hash: [2])
        case 3: return .grantRole(user: name, role: other)
        case 4: return .revokeRole(user: name, role: other)
        case 5: return .deleteUser(name)
        case 6: return .deleteRole(name)
        default: return .disable
        }
    }

    /// A1: an entry is refused exactly if the state at its place in the log forbids it.
    mutating func checkPermissions(_ applied: AppliedEntry) throws(RunFailure) {
        guard plan.ingredients.contains(.authentication), let command = applied.command,
            let outcome = applied.outcome
        else { return }
        let isChecked: Bool = permissions.isEnabled
        if let problem = permissions.follow(
            command, by: applied.caller, at: applied.id.index, outcome)
        {
            throw RunFailure("A1", "\(applied.id), \(describe(command)), \(problem)")
        }
        switch (outcome.result, applied.caller) {
        case (.failure(.auth(.permissionDenied)), _): coverage.reach(.permissionDenied)
        case (.failure(.auth(.invalidToken)), _): coverage.reach(.oldTokenRefused)
        case (.success, .user(let name, _)) where isChecked && name != Self.root:
            coverage.reach(.permittedWrite)
        default: break
        }
    }
}
