package import ResourceModel

/// Why an expression has no value.
package struct EvaluationError: Error, Sendable, Equatable, CustomStringConvertible {
    package var description: String

    package init(_ description: String) { self.description = description }

    package static let costLimit: EvaluationError = EvaluationError(
        "operation cancelled: actual cost limit exceeded")
    static let noOverload: EvaluationError = EvaluationError("no such overload")
    static let overflow: EvaluationError = EvaluationError("integer overflow")
}

/// Bounds the time and memory of one evaluation. A step costs one unit, and so do ten bytes or
/// items that a function reads or makes.
package final class CostMeter {
    /// Kubernetes' limit for one expression.
    package static let expressionLimit: Int = 1_000_000
    /// Kubernetes' limit for all rules on one object, or all expressions of one policy binding.
    package static let requestLimit: Int = 10_000_000

    private let limitTenths: Int
    private var tenths: Int = 0

    package init(limit: Int = CostMeter.expressionLimit) { limitTenths = limit * 10 }

    package var cost: Int { tenths / 10 }
    var isExhausted: Bool { tenths > limitTenths }

    func charge(_ units: Int) throws { try charge(tenths: units * 10) }

    func charge(tenths more: Int) throws {
        tenths = min(tenths + min(more, limitTenths + 1), limitTenths + 10)
        if isExhausted { throw EvaluationError.costLimit }
    }
}

/// What functions need from outside the expression.
package struct HostFunctions: Sendable {
    /// The seconds that a named time zone is ahead of UTC at a moment; nil for an unknown zone.
    package var zoneOffset: @Sendable (_ zone: String, _ unixSeconds: Int64) -> Int64? = {
        _, _ in nil
    }
    /// Decides an `authorizer` check. The attributes are named as the functions that set them.
    package var authorize: @Sendable (_ attributes: JSON) -> (isAllowed: Bool, reason: String) = {
        _ in (false, "")
    }

    package init() {}
}
