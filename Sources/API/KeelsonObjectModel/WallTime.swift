internal import Primitives
public import ResourceModel

/// A time of day, in whole seconds: what the API's timestamps hold.
public struct WallTime: Hashable, Comparable, Sendable {
    /// Seconds since 1970.
    public var seconds: Int64

    /// Wraps a reading.
    public init(seconds: Int64) {
        self.seconds = seconds
    }

    /// Reads a timestamp; nil if it is none.
    public init?(_ timestamp: JSON?) {
        guard let seconds = timestamp.stringValue.flatMap(Timestamp.seconds) else { return nil }
        self.seconds = seconds
    }

    /// As a timestamp of the API.
    public var json: JSON { .string(Timestamp.text(seconds: seconds)) }

    /// Later by some seconds, and at most as late as can be told.
    public func adding(seconds: Int64) -> WallTime {
        WallTime(seconds: self.seconds.saturatingAdding(seconds))
    }

    /// Seconds from an earlier time to this one.
    public func seconds(since earlier: WallTime) -> Int64 {
        seconds.saturatingSubtracting(earlier.seconds)
    }

    /// Orders by time.
    public static func < (left: Self, right: Self) -> Bool { left.seconds < right.seconds }
}

/// A duration in whole seconds, as the API's `...Seconds` fields hold it.
public struct Seconds: Comparable, ExpressibleByIntegerLiteral, Sendable {
    public let count: Int

    public init(integerLiteral count: Int) { self.count = count }

    /// Nil unless the value is an integer.
    public init?(_ value: JSON?) {
        guard let count = value.integerValue else { return nil }
        self.count = Int(clamping: count)
    }

    public static func < (left: Self, right: Self) -> Bool { left.count < right.count }

    /// Saturates, since users choose the duration.
    public static func + (time: WallTime, duration: Seconds) -> WallTime {
        time.adding(seconds: Int64(duration.count))
    }
}
