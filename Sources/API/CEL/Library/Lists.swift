extension Library {
    static func lists() -> [Overload] {
        var all: [Overload] = [
            Overload(".indexOf list:A A int") { call in
                .count(try call[0].items.firstIndex { try $0.equals(call[1], call.meter) } ?? -1)
            },
            Overload(".lastIndexOf list:A A int") { call in
                .count(try call[0].items.lastIndex { try $0.equals(call[1], call.meter) } ?? -1)
            },
            Overload(".reverse list:A list:A") { .list($0[0].items.reversed()) },
            Overload(".distinct list:A list:A") { call in
                var seen: ValueSet = ValueSet(meter: call.meter)
                return .list(try call[0].items.filter { try seen.insert($0) })
            },
            Overload(".slice list:A int int list:A") { call in
                let start: Int64 = call[1].integer
                let end: Int64 = call[2].integer
                guard start >= 0, start <= end, end <= call[0].size else {
                    throw EvaluationError(
                        "cannot slice(\(start), \(end)), list is length \(call[0].size)")
                }
                return .list(Array(call[0].items[Int(start)..<Int(end)]))
            },
            Overload(".flatten list:list:A list:A") { .list(try flattened($0[0], 1, $0.meter)) },
            Overload(".flatten list:dyn int list:dyn") { call in
                guard call[1].integer >= 0 else {
                    throw EvaluationError("level must be non-negative")
                }
                return .list(try flattened(call[0], call[1].integer, call.meter))
            },
            Overload("lists.range int list:int") { call in
                let count: Int = max(0, Int(call[0].integer))
                try call.meter.charge(min(count, Int(Int32.max)))
                return .list((0..<count).map(Value.count))
            },
        ]
        all += Overload.each(orderedTypes, ".sort list:# list:#") {
            try sorted($0[0].items, by: $0[0].items, $0.meter)
        }
        all += Overload.each(orderedTypes, ".isSorted list:# bool") { call in
            let items: [Value] = call[0].items
            return .bool(
                try zip(items, items.dropFirst()).allSatisfy { try !less($1, $0, call.meter) })
        }
        for name in ["min", "max"] {
            all += Overload.each(orderedTypes, ".\(name) list:# #") { call in
                let found: Value? = try call[0].items.min { left, right in
                    try name == "min"
                        ? less(left, right, call.meter) : less(right, left, call.meter)
                }
                guard let found else { throw EvaluationError("\(name) called on empty list") }
                return found
            }
        }
        let zeros: [(String, Value)] = [
            ("int", .int(0)), ("uint", .uint(0)), ("double", .double(0)),
            ("duration", .duration(nanoseconds: 0)),
        ]
        for (type, zero) in zeros {
            all += Overload.each(type, ".sum list:# #") { call in
                try call[0].items.reduce(zero) { try arithmetic("+", $0, $1) }
            }
        }
        return all
    }

    private static func less(_ left: Value, _ right: Value, _ meter: CostMeter) throws -> Bool {
        try meter.charge(tenths: 1 + min(left.size, right.size) / 10)
        guard let order = left.order(right) else { throw EvaluationError.noOverload }
        return order < 0
    }

    static func sorted(_ items: [Value], by keys: [Value], _ meter: CostMeter) throws -> Value {
        .list(try zip(items, keys).sorted { try less($0.1, $1.1, meter) }.map(\.0))
    }

    private static func flattened(_ list: Value, _ depth: Int64, _ meter: CostMeter) throws
        -> [Value]
    {
        try meter.charge(tenths: 1 + list.size)
        return try list.items.flatMap { (item: Value) throws -> [Value] in
            guard depth > 0, case .list = item else { return [item] }
            return try flattened(item, depth - 1, meter)
        }
    }

    static func sets() -> [Overload] {
        [
            Overload("sets.contains list:A list:A bool") {
                .bool(try !membership(of: $0[1], in: $0[0], $0.meter).contains(false))
            },
            Overload("sets.intersects list:A list:A bool") {
                .bool(try membership(of: $0[1], in: $0[0], $0.meter).contains(true))
            },
            Overload("sets.equivalent list:A list:A bool") { call in
                let forward: [Bool] = try membership(of: call[1], in: call[0], call.meter)
                let backward: [Bool] = try membership(of: call[0], in: call[1], call.meter)
                return .bool(!(forward + backward).contains(false))
            },
        ]
    }

    private static func membership(of items: Value, in list: Value, _ meter: CostMeter) throws
        -> [Bool]
    {
        var set: ValueSet = ValueSet(meter: meter)
        for item in list.items { _ = try set.insert(item) }
        return try items.items.map(set.contains)
    }
}

private struct ValueSet {
    let meter: CostMeter
    var buckets: [[ValueMap.Key?]: [Value]] = [:]

    func contains(_ value: Value) throws -> Bool {
        try buckets[value.key(.value, meter)]?.contains { try $0.equals(value, meter) } ?? false
    }

    /// Returns whether the value is new.
    mutating func insert(_ value: Value) throws -> Bool {
        guard try !contains(value) else { return false }
        buckets[try value.key(.value, meter), default: []].append(value)
        return true
    }
}
