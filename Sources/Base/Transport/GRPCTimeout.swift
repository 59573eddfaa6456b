internal import NIOCore

/// The time that a client gives a call, as gRPC over HTTP/2 writes it: up to eight digits and a
/// unit.
struct GRPCTimeout {
    /// Longer ones are cut: a clock could not reach them.
    private static let secondsMax: Int64 = 1_000_000_000

    let amount: TimeAmount

    /// A header's value, in the finest unit in which it has at most eight digits.
    static func text(_ amount: TimeAmount) -> String {
        let milliseconds: Int64 = max(1, amount.nanoseconds / 1_000_000)
        let units: [(milliseconds: Int64, name: String)] = [(1, "m"), (1_000, "S"), (60_000, "M")]
        let unit: (milliseconds: Int64, name: String) =
            units.first { milliseconds / $0.milliseconds < 99_999_999 } ?? (3_600_000, "H")
        return "\((milliseconds + unit.milliseconds - 1) / unit.milliseconds)\(unit.name)"
    }

    /// Reads a header's value.
    init(_ text: String) throws(GRPCTimeoutError) {
        guard text.utf8.count >= 2 else { throw .tooShort(text) }
        guard text.utf8.count <= 9 else { throw .tooLong(text) }
        let nanoseconds: Int64
        switch text.utf8.last.map(Unicode.Scalar.init) {
        case "H": nanoseconds = 3_600_000_000_000
        case "M": nanoseconds = 60_000_000_000
        case "S": nanoseconds = 1_000_000_000
        case "m": nanoseconds = 1_000_000
        case "u": nanoseconds = 1_000
        case "n": nanoseconds = 1
        default: throw .unknownUnit(text)
        }
        var count: Int64 = 0
        for digit in text.utf8.dropLast() {
            guard (0x30...0x39).contains(digit) else { throw .noNumber(String(text.dropLast())) }
            count = 10 * count + Int64(digit - 0x30)
        }
        let most = Self.secondsMax * 1_000_000_000
        let (product, overflows) = count.multipliedReportingOverflow(by: nanoseconds)
        amount = .nanoseconds(overflows ? most : min(product, most))
    }
}

/// What is wrong with a timeout; grpc-go's texts.
enum GRPCTimeoutError: Error, Equatable, CustomStringConvertible {
    case tooShort(String)
    case tooLong(String)
    case unknownUnit(String)
    case noNumber(String)

    var description: String {
        switch self {
        case .tooShort(let text): "transport: timeout string is too short: \"\(text)\""
        case .tooLong(let text): "transport: timeout string is too long: \"\(text)\""
        case .unknownUnit(let text): "transport: timeout unit is not recognized: \"\(text)\""
        case .noNumber(let digits):
            "strconv.ParseUint: parsing \"\(digits)\": invalid syntax"
        }
    }
}
