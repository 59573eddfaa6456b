/// Arithmetic for numbers that come from outside: a result beyond the type's range becomes its
/// limit, where `+`, `-` and `*` would trap.
extension FixedWidthInteger {
    /// The sum, clamped to the type's range.
    @inlinable
    public func saturatingAdding(_ other: Self) -> Self {
        let (sum, overflows): (Self, Bool) = addingReportingOverflow(other)
        return overflows ? (other < 0 ? .min : .max) : sum
    }

    /// The difference, clamped to the type's range.
    @inlinable
    public func saturatingSubtracting(_ other: Self) -> Self {
        let (difference, overflows): (Self, Bool) = subtractingReportingOverflow(other)
        return overflows ? (other < 0 ? .max : .min) : difference
    }

    /// The product, clamped to the type's range.
    @inlinable
    public func saturatingMultiplied(by other: Self) -> Self {
        let (product, overflows): (Self, Bool) = multipliedReportingOverflow(by: other)
        return overflows ? ((self < 0) == (other < 0) ? .max : .min) : product
    }
}

extension BinaryFloatingPoint {
    /// Rounded toward zero and clamped to the range of `Integer`; NaN becomes 0.
    @inlinable
    public func saturated<Integer: FixedWidthInteger>(to _: Integer.Type) -> Integer {
        Integer(exactly: rounded(.towardZero)) ?? (isNaN ? 0 : self < 0 ? .min : .max)
    }
}
