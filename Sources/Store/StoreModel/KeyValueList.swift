public import Primitives

/// Versions of keys in a row, as a range answers them.
///
/// A `KeyValue` is two allocations, which cost a long range more than reading it does. So the
/// store packs keys and values into a few buffers. Each element that is asked for is a copy then;
/// who only passes the bytes on takes `slice(at:)`.
public struct KeyValueList: Sendable {
    private enum Storage {
        case separate([KeyValue])
        case packed(PackedKeyValues)
    }

    private let storage: Storage

    /// A list of these versions, which are not copied.
    public init(_ keyValues: [KeyValue]) {
        storage = .separate(keyValues)
    }

    /// A list of what was packed; every position must have been set.
    public init(_ packed: PackedKeyValues) {
        invariant(packed.missingCount == 0, "\(packed.missingCount) versions were not set")
        storage = .packed(packed)
    }

    /// Bytes of all keys and values.
    public var byteCount: Int {
        switch storage {
        case .separate(let all): all.reduce(0) { $0 + $1.key.count + $1.value.count }
        case .packed(let packed): packed.byteCount
        }
    }

    /// The versions, unless they are packed.
    @inline(__always)
    public var separate: [KeyValue]? {
        if case .separate(let all) = storage { all } else { nil }
    }

    /// The version at a position, without a copy. It keeps the bytes of its neighbours alive.
    public func slice(at position: Int) -> KeyValueSlice {
        switch storage {
        case .separate(let all): KeyValueSlice(all[position])
        case .packed(let packed): packed[position]
        }
    }
}

extension KeyValueList: RandomAccessCollection, ExpressibleByArrayLiteral, Equatable {
    /// A list of these versions.
    public init(arrayLiteral keyValues: KeyValue...) {
        self.init(keyValues)
    }

    /// Zero.
    public var startIndex: Int { 0 }

    /// How many versions there are.
    public var endIndex: Int {
        switch storage {
        case .separate(let all): all.count
        case .packed(let packed): packed.count
        }
    }

    /// The version at a position, with bytes of its own.
    public subscript(position: Int) -> KeyValue {
        switch storage {
        case .separate(let all): all[position]
        case .packed(let packed): KeyValue(packed[position])
        }
    }

    /// Whether both have equal versions in the same order, however they are kept.
    public static func == (left: Self, right: Self) -> Bool {
        left.count == right.count
            && left.indices.allSatisfy { left.slice(at: $0) == right.slice(at: $0) }
    }
}

extension KeyValueList: CustomStringConvertible {
    /// As of an array: how the versions are kept does not show.
    public var description: String { Array(self).description }
}

/// A `KeyValue` whose bytes may be part of a larger buffer.
public struct KeyValueSlice: Sendable, Equatable {
    /// The key.
    public var key: ArraySlice<UInt8>
    /// The value.
    public var value: ArraySlice<UInt8>
    /// All else.
    public var numbers: KeyValueNumbers
}

/// What a `KeyValue` has beside its bytes.
public struct KeyValueNumbers: Sendable, Equatable {
    /// The revision at which the key last came into being.
    public var createRevision: Revision
    /// The revision of this version.
    public var modRevision: Revision
    /// 1 for a new key, one more with each put; 0 for a deletion.
    public var version: Int64
    /// The lease that the key is attached to, or zero.
    public var lease: LeaseID

    /// Puts them together.
    public init(createRevision: Revision, modRevision: Revision, version: Int64, lease: LeaseID) {
        self.createRevision = createRevision
        self.modRevision = modRevision
        self.version = version
        self.lease = lease
    }
}

extension KeyValueSlice {
    /// All of a version, without a copy.
    public init(_ keyValue: KeyValue) {
        self.init(key: keyValue.key[...], value: keyValue.value[...], numbers: keyValue.numbers)
    }
}

extension KeyValue {
    /// Makes a version.
    public init(key: Bytes, value: Bytes, numbers: KeyValueNumbers) {
        self.init(
            key: key, value: value, createRevision: numbers.createRevision,
            modRevision: numbers.modRevision, version: numbers.version, lease: numbers.lease)
    }

    /// A copy that keeps no other bytes alive.
    public init(_ slice: KeyValueSlice) {
        self.init(key: Bytes(slice.key), value: Bytes(slice.value), numbers: slice.numbers)
    }

    /// All but key and value.
    public var numbers: KeyValueNumbers {
        KeyValueNumbers(
            createRevision: createRevision, modRevision: modRevision, version: version,
            lease: lease)
    }
}
