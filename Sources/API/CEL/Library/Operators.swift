extension Library {
    static func operators() -> [Overload] {
        var all: [Overload] = [
            Overload("!_ bool bool") { .bool($0[0].boolValue == false) },
            Overload("-_ int int") { try arithmetic("-", .int(0), $0[0]) },
            Overload("-_ double double") { .double(-($0[0].real ?? 0)) },
            Overload("-_ duration duration") { try TimeText.duration(-$0[0].nanoseconds) },
            Overload("_==_ A A bool", isLinear: false) { .bool(try $0[0].equals($0[1], $0.meter)) },
            Overload("_!=_ A A bool", isLinear: false) {
                .bool(try !$0[0].equals($0[1], $0.meter))
            },
            Overload("@in A list:A bool", isLinear: false) { call in
                .bool(try call[1].items.contains { try call[0].equals($0, call.meter) })
            },
            Overload("@in A map bool", isLinear: false) { call in
                try call.meter.charge(call[0].size / 100)
                guard case .map(let map) = call[1] else { return .bool(false) }
                return .bool(map[call[0]] != nil)
            },
            Overload("_+_ string string string") { .string($0[0].text + $0[1].text) },
            Overload("_+_ bytes bytes bytes") { .bytes($0[0].octets + $0[1].octets) },
            Overload("_+_ list:A list:A list:A", concatenation),
        ]
        for symbol in ["+", "-", "*", "/", "%"] {
            all += Overload.each(
                symbol == "%" ? "int uint" : "int uint double", "_\(symbol)_ # # #"
            ) { try arithmetic(symbol, $0[0], $0[1]) }
        }
        let relations: [String: [Int?]] = ["<": [-1], "<=": [-1, 0], ">": [1], ">=": [0, 1]]
        for (symbol, orders) in relations {
            let body: Overload.Body = { .bool(orders.contains($0[0].order($0[1]))) }
            all += Overload.each(orderedTypes, "_\(symbol)_ # # bool", body)
            all += Overload.each("uint double", "_\(symbol)_ int # bool", body)
            all += Overload.each("int double", "_\(symbol)_ uint # bool", body)
            all += Overload.each("int uint", "_\(symbol)_ double # bool", body)
        }
        for name in ["size", ".size"] {
            all += Overload.each("string bytes list:A map", "\(name) # int", isLinear: false) {
                call in
                guard let text = call[0].stringValue else { return .count(call[0].size) }
                try call.meter.charge(text.utf8.count / 100)
                return .count(text.unicodeScalars.count)
            }
        }
        return all
    }

    static func arithmetic(_ symbol: String, _ left: Value, _ right: Value) throws -> Value {
        switch (left, right) {
        case (.int(let left), .int(let right)): return .int(try exact(symbol, left, right))
        case (.uint(let left), .uint(let right)): return .uint(try exact(symbol, left, right))
        case (.duration, .duration):
            return try TimeText.duration(exact(symbol, left.nanoseconds, right.nanoseconds))
        case (.double(let left), .double(let right)):
            switch symbol {
            case "+": return .double(left + right)
            case "-": return .double(left - right)
            case "*": return .double(left * right)
            default: return .double(left / right)
            }
        default: throw EvaluationError.noOverload
        }
    }

    private static func exact<T: FixedWidthInteger>(_ symbol: String, _ left: T, _ right: T) throws
        -> T
    {
        if right == 0, symbol == "/" { throw EvaluationError("division by zero") }
        if right == 0, symbol == "%" { throw EvaluationError("modulus by zero") }
        let result: (partialValue: T, overflow: Bool) =
            switch symbol {
            case "+": left.addingReportingOverflow(right)
            case "-": left.subtractingReportingOverflow(right)
            case "*": left.multipliedReportingOverflow(by: right)
            case "/": left.dividedReportingOverflow(by: right)
            default: left.remainderReportingOverflow(dividingBy: right)
            }
        guard !result.overflow else { throw EvaluationError.overflow }
        return result.partialValue
    }

    /// Appends to an ordinary list, unites sets, and merges lists with keys.
    private static func concatenation(_ call: Call) throws -> Value {
        guard case .list(var items, let identity) = call[0] else { return call[1] }
        if case .position = identity { return .list(items + call[1].items) }
        var positions: [[ValueMap.Key?]: [Int]] = [:]
        for (index, item) in items.enumerated() {
            positions[try item.key(identity, call.meter), default: []].append(index)
        }
        for item in call[1].items {
            let key: [ValueMap.Key?] = try item.key(identity, call.meter)
            let same: Int? = try positions[key]?.first { index in
                if case .keys = identity { return true }
                return try items[index].equals(item, call.meter)
            }
            if let same {
                items[same] = item
            } else {
                positions[key, default: []].append(items.count)
                items.append(item)
            }
        }
        return .list(items, identity)
    }
}
