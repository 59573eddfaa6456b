internal import ResourceModel

extension Value {
    /// CEL's `==`. Lists that are sets or maps are equal in any order.
    func equals(_ other: Value, _ meter: CostMeter) throws -> Bool {
        try meter.charge(tenths: 1)
        switch (self, other) {
        case (.null, .null): return true
        case (.string(let left), .string(let right)), (.type(let left), .type(let right)):
            guard left.utf8.count == right.utf8.count else { return false }
            try meter.charge(tenths: left.utf8.count)
            return left.utf8.elementsEqual(right.utf8)
        case (.list(let left, let identity), .list(let right, _)):
            guard left.count == right.count else { return false }
            return try Self.equal(left, right, identity, meter)
        case (.map(let left), .map(let right)):
            guard left.entries.count == right.entries.count else { return false }
            return try left.entries.allSatisfy {
                try right[$0.key]?.equals($0.value, meter) == true
            }
        case (.optional(let left), .optional(let right)):
            guard let left, let right else { return left == nil && right == nil }
            return try left.equals(right, meter)
        case (.opaque(let leftType, let left), .opaque(let rightType, let right)):
            return try leftType == rightType && left.equals(right, meter)
        case (.quantity(let left), .quantity(let right)): return left == right
        default:
            try meter.charge(tenths: Swift.min(size, other.size))
            return order(other) == 0
        }
    }

    private static func equal(
        _ left: [Value], _ right: [Value], _ identity: ListIdentity, _ meter: CostMeter
    ) throws -> Bool {
        if case .position = identity {
            return try zip(left, right).allSatisfy { try $0.equals($1, meter) }
        }
        var others: [[ValueMap.Key?]: [Value]] = [:]
        for item in right { others[try item.key(identity, meter), default: []].append(item) }
        for item in left {
            let key: [ValueMap.Key?] = try item.key(identity, meter)
            guard let index = try others[key]?.firstIndex(where: { try item.equals($0, meter) })
            else { return false }
            others[key]?.remove(at: index)
        }
        return true
    }

    /// Equal for items with the same identity; items that are no scalars all share one key.
    func key(_ identity: ListIdentity, _ meter: CostMeter) throws -> [ValueMap.Key?] {
        var parts: [Value] = [self]
        if case .keys(let names) = identity, case .map(let map) = self {
            parts = names.map { map[.string($0)] ?? .null }
        }
        try meter.charge(tenths: parts.reduce(1) { $0 + $1.size })
        return parts.map(ValueMap.Key.init)
    }

    /// -1, 0 or 1; nil for values that have no order.
    func order(_ other: Value) -> Int? {
        func sign<T: Comparable>(_ left: T, _ right: T) -> Int? {
            left < right ? -1 : left > right ? 1 : left == right ? 0 : nil
        }
        func lexical(_ left: some Sequence<UInt8>, _ right: some Sequence<UInt8>) -> Int {
            left.elementsEqual(right) ? 0 : left.lexicographicallyPrecedes(right) ? -1 : 1
        }
        return switch (self, other) {
        case (.int(let left), .int(let right)): sign(left, right)
        case (.uint(let left), .uint(let right)): sign(left, right)
        case (.int(let left), .uint(let right)): sign(Int128(left), Int128(right))
        case (.uint(let left), .int(let right)): sign(Int128(left), Int128(right))
        case (.double(let left), _): other.real.flatMap { sign(left, $0) }
        case (_, .double(let right)): real.flatMap { sign($0, right) }
        case (.bool(let left), .bool(let right)): sign(left ? 1 : 0, right ? 1 : 0)
        case (.string(let left), .string(let right)): lexical(left.utf8, right.utf8)
        case (.bytes(let left), .bytes(let right)): lexical(left, right)
        case (.duration, .duration), (.timestamp, .timestamp): sign(nanoseconds, other.nanoseconds)
        default: nil
        }
    }

    var real: Double? {
        switch self {
        case .int(let number): Double(number)
        case .uint(let number): Double(number)
        case .double(let number): number
        default: nil
        }
    }

    /// Bytes of a string, items of a collection.
    var size: Int {
        switch self {
        case .string(let text): text.utf8.count
        case .bytes(let bytes): bytes.count
        case .list(let items, _): items.count
        case .map(let map): map.entries.count
        default: 0
        }
    }

    /// A scalar as `string()` converts it.
    var plainText: String {
        switch self {
        case .null: "null"
        case .bool(let flag): "\(flag)"
        case .int(let number): "\(number)"
        case .uint(let number): "\(number)"
        case .double(let number): GoText.shortNumber(number)
        case .string(let text), .type(let text): text
        case .bytes(let bytes): String(decoding: bytes, as: UTF8.self)
        case .duration: TimeText.text(duration: nanoseconds)
        case .timestamp: TimeText.text(timestamp: nanoseconds)
        default: typeName
        }
    }
}
