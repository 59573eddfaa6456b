internal import Primitives
package import ResourceModel

/// The types that the expressions of a MutatingAdmissionPolicy construct.
package enum MutationTypes {
    package static let object: CELType = Library.type(named: "Object")
    package static let jsonPatch: CELType = Library.type(named: "JSONPatch")
    /// Declaring these enables `Object{}` and `JSONPatch{}`.
    package static let variables: [String: CELType] = ["Object": .type, "JSONPatch": .type]
}

extension Library {
    static func mutations() -> [Overload] {
        Overload.each("Object JSONPatch", "@# map #", isLinear: false) { $0[0] } + [
            Overload("jsonpatch.escapeKey string string") { call in
                let escapes: [UInt8: String] = [UInt8(ascii: "~"): "~0", UInt8(ascii: "/"): "~1"]
                return .utf8(
                    call[0].octets.flatMap { byte -> [UInt8] in
                        escapes[byte].map { Array($0.utf8) } ?? [byte]
                    })
            }
        ]
    }
}

extension Value {
    /// A list may hold one large value many times at little cost, so the result has a bound of its own.
    package func json() throws(EvaluationError) -> JSON {
        var bytesLeft: Int = 3 << 20
        return try json(&bytesLeft, depth: 0)
    }

    private func json(_ bytesLeft: inout Int, depth: Int) throws(EvaluationError) -> JSON {
        bytesLeft -= 2 + size
        guard bytesLeft > 0, depth < 90 else {
            throw EvaluationError("the result exceeds 3 MiB, or is nested too deep")
        }
        switch self {
        case .null: return .null
        case .bool(let flag): return .bool(flag)
        case .int(let number): return .integer(number)
        case .uint(let number) where number <= Int64.max: return .integer(Int64(number))
        case .double(let number) where number.isFinite:
            return Int64(exactly: number).map(JSON.integer) ?? .number(number)
        case .string(let text): return .string(text)
        case .bytes(let bytes): return .string(Base64.encode(bytes))
        case .quantity(let amount): return .string(amount.description)
        case .list(let items, _):
            var result: [JSON] = []
            for item in items { result.append(try item.json(&bytesLeft, depth: depth + 1)) }
            return .array(result)
        case .map(let map):
            var members: [JSONObject.Member] = []
            for (key, value) in map.entries {
                guard let name = key.stringValue else {
                    throw EvaluationError("a key of type \(key.typeName) cannot be stored")
                }
                bytesLeft -= name.utf8.count
                members.append(
                    JSONObject.Member(name, try value.json(&bytesLeft, depth: depth + 1)))
            }
            return .object(JSONObject(uniqueMembers: members))
        default: throw EvaluationError("a value of type \(typeName) cannot be stored")
        }
    }
}
