/// A dictionary key for numbers that count up, such as those of requests and streams. Its hash is
/// one mixing step, where the standard one costs more than the rest of a lookup.
@frozen
public struct CounterKey: Hashable, Sendable {
    public let value: UInt64

    @inlinable
    public init(_ value: some BinaryInteger) {
        self.value = UInt64(truncatingIfNeeded: value)
    }

    /// Dictionaries and sets call this instead of `hash(into:)`.
    @inlinable
    public func _rawHashValue(seed: Int) -> Int {
        Int(truncatingIfNeeded: mix64(value &+ UInt64(truncatingIfNeeded: seed)))
    }
}
