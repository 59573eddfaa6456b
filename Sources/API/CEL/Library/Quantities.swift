internal import ResourceModel

extension Library {
    static func quantities() -> [Overload] {
        var all: [Overload] = [
            Overload("quantity string Quantity") { .quantity(try Quantity(parsing: $0[0].text)) },
            Overload("isQuantity string bool") {
                .bool((try? Quantity(parsing: $0[0].text)) != nil)
            },
            Overload(".isInteger Quantity bool") { .bool(wholeAmount($0[0]) != nil) },
            Overload(".asInteger Quantity int") { call in
                guard let number = wholeAmount(call[0]) else {
                    throw EvaluationError("cannot convert value to integer")
                }
                return .int(number)
            },
            Overload(".asApproximateFloat Quantity double") {
                .double(Double(billionths($0[0])) / 1e9)
            },
        ]
        all += Overload.each("sign .sign", "# Quantity int") {
            .int(Int64(billionths($0[0]).signum()))
        }
        for name in ["add", "sub"] {
            all += Overload.each("Quantity int", ".\(name) Quantity # Quantity") { call in
                let other: Int128 = billionths(call[1])
                let sum: Int128 = billionths(call[0]) + (name == "add" ? other : -other)
                guard sum.magnitude < 1 << 120 else { throw EvaluationError.overflow }
                return .quantity(Quantity(billionths: sum))
            }
        }
        return all + comparisons("Quantity") { Int((billionths($0) - billionths($1)).signum()) }
    }

    private static func billionths(_ value: Value) -> Int128 {
        guard case .quantity(let quantity) = value else {
            return Int128(value.integer) * 1_000_000_000
        }
        return quantity.billionths
    }

    private static func wholeAmount(_ value: Value) -> Int64? {
        let amount: Int128 = billionths(value)
        return amount.isMultiple(of: 1_000_000_000) ? Int64(exactly: amount / 1_000_000_000) : nil
    }
}
