extension Library {
    static func conversions() -> [Overload] {
        var all: [Overload] = [
            Overload("dyn A dyn", isLinear: false) { $0[0] },
            Overload("type A type", isLinear: false) { .type($0[0].typeName) },
            Overload("bool string bool") { call in
                if ["1", "t", "true", "TRUE", "True"].contains(call[0].text) { return .bool(true) }
                guard ["0", "f", "false", "FALSE", "False"].contains(call[0].text) else {
                    throw conversionError(call[0], "bool")
                }
                return .bool(false)
            },
            Overload("bytes string bytes") { .bytes($0[0].octets) },
            Overload("string bytes string") { call in
                guard let text = String(validating: call[0].octets, as: UTF8.self) else {
                    throw EvaluationError("invalid UTF-8 in bytes, cannot convert to string")
                }
                return .string(text)
            },
        ]
        all += Overload.each("bool bytes string duration timestamp", "# # #") { $0[0] }
        all += Overload.each("bool int uint double duration timestamp", "string # string") {
            .string($0[0].plainText)
        }
        all += Overload.each("int uint double string", "double # double") { call in
            guard let number = call[0].real ?? Double(call[0].text) else {
                throw conversionError(call[0], "double")
            }
            return .double(number)
        }
        all += Overload.each("int uint double string timestamp duration", "int # int") {
            .int(try whole($0[0], "int"))
        }
        all += Overload.each("int uint double string", "uint # uint") {
            .uint(try whole($0[0], "uint"))
        }
        return all
    }

    static func conversionError(_ value: Value, _ type: String) -> EvaluationError {
        EvaluationError("type conversion error from '\(value.typeName)' to '\(type)'")
    }

    private static func whole<T: FixedWidthInteger>(_ value: Value, _ type: String) throws -> T {
        var result: T?
        switch value {
        case .int(let number): result = T(exactly: number)
        case .uint(let number): result = T(exactly: number)
        case .duration(let nanoseconds): result = T(exactly: nanoseconds)
        case .timestamp(let nanoseconds): result = T(exactly: TimeText.split(nanoseconds).seconds)
        case .double(let number):
            if number > Double(Int64.min) { result = T(exactly: number.rounded(.towardZero)) }
        default:
            guard let parsed = T(value.text) else { throw conversionError(value, type) }
            result = parsed
        }
        guard let result else { throw EvaluationError.overflow }
        return result
    }

    static func optionals() -> [Overload] {
        let unwrap: Overload.Body = { .list($0[0].items.compactMap(\.wrapped)) }
        return [
            Overload("optional.of A A?", isLinear: false) { .optional($0[0]) },
            Overload("optional.ofNonZeroValue A A?", isLinear: false) {
                .optional($0[0].isZero ? nil : $0[0])
            },
            Overload("optional.none A?") { _ in .optional(nil) },
            Overload("optional.unwrap list:A? list:A", unwrap),
            Overload(".unwrapOpt list:A? list:A", unwrap),
            Overload(".hasValue A? bool") { .bool($0[0].wrapped != nil) },
            Overload(".value A? A") { call in
                guard let value = call[0].wrapped else {
                    throw EvaluationError("optional.none() dereference")
                }
                return value
            },
            // The evaluator has dealt with optionals that have a value.
            Overload(".or A? A? A?") { $0[1] },
            Overload(".orValue A? A A", isLinear: false) { $0[1] },
            Overload(".first list:A A?", isLinear: false) { .optional($0[0].items.first) },
            Overload(".last list:A A?", isLinear: false) { .optional($0[0].items.last) },
        ]
    }
}

extension Value {
    fileprivate var wrapped: Value? { if case .optional(let inner) = self { inner } else { nil } }

    fileprivate var isZero: Bool {
        switch self {
        case .null: true
        case .bool(let flag): !flag
        case .int, .uint, .double: real == 0
        case .string, .bytes, .list, .map: size == 0
        case .duration: nanoseconds == 0
        default: false
        }
    }
}
