internal import Kinds
internal import Primitives
internal import ResourceModel

/// The labels and selectable fields of one object, packed so that a selector reads a few bytes
/// and parses nothing.
///
/// Keys and values alternate, each after its length: one byte, or 255 and four bytes. The key of a
/// field is 255, which is not UTF-8, and the field's position. Empty fields are left out.
struct SelectorValues: Sendable, Equatable {
    typealias Fields = @Sendable (JSON) -> [(name: String, value: String)]

    /// Bits that the fingerprint of an object must have for a selector to match it.
    struct Mask {
        var labels: UInt64 = 0
        var fields: UInt64 = 0
    }

    private(set) var bytes: Bytes = []
    /// A Bloom filter of the keys with their values, so that a scan need not fetch most `bytes`.
    private var fingerprint: UInt64 = 0
    private(set) var hasFields: Bool = false

    /// The built-in resources that have selectable fields, by key prefix. Those of a custom
    /// resource depend on its version and on later defaults, so they are read from the object.
    private static let builtInFields: [Bytes: Fields] = BuiltInKinds.all.reduce(into: [:]) {
        table, kind in
        guard !kind.strategy.selectableFields(.emptyObject).isEmpty else { return }
        let keys: RegistryKeys = RegistryKeys(
            group: kind.group, resource: kind.resource, isNamespaced: kind.isNamespaced)
        table[keys.prefix(namespace: nil)] = kind.strategy.selectableFields
    }

    static func fields(of keys: RegistryKeys) -> Fields? {
        builtInFields[keys.prefix(namespace: nil)]
    }

    static func key(ofField position: Int) -> Bytes { [255, UInt8(clamping: position)] }

    init(of stored: Bytes, fields: Fields? = nil) {
        let object: StoredObject? = StoredObject(stored)
        for label in object?.labels() ?? [] {
            append(label.name.utf8)
            append(label.value.utf8)
            fingerprint |= Self.bits(label.name.utf8, label.value.utf8)
        }
        // No built-in selectable field lies deeper than the outline.
        if let fields, let object = object?.outline() {
            hasFields = true
            for (position, field) in fields(object).enumerated() where !field.value.isEmpty {
                append(Self.key(ofField: position))
                append(field.value.utf8)
                fingerprint |= Self.bits(Self.key(ofField: position), field.value.utf8)
            }
        }
    }

    /// Three bits, chosen by FNV-1a with a final multiplication that mixes in the last byte.
    static func bits(_ key: some Sequence<UInt8>, _ value: some Sequence<UInt8>) -> UInt64 {
        var hash: UInt64 = 0xcbf2_9ce4_8422_2325
        for byte in key { hash = (hash ^ UInt64(byte)) &* 0x100_0000_01b3 }
        for byte in value { hash = (hash ^ UInt64(byte)) &* 0x100_0000_01b3 }
        hash &*= 0x9e37_79b9_7f4a_7c15
        let one: UInt64 = 1
        return (one &<< (hash >> 58)) | (one &<< (hash >> 52)) | (one &<< (hash >> 46))
    }

    func mayMatch(_ mask: Mask) -> Bool {
        let wanted: UInt64 = hasFields ? mask.labels | mask.fields : mask.labels
        return fingerprint & wanted == wanted
    }

    private mutating func append(_ text: some Collection<UInt8>) {
        let count: Int = text.count
        bytes.append(UInt8(clamping: count))
        if count >= 255 {
            for shift in [24, 16, 8, 0] { bytes.append(UInt8(truncatingIfNeeded: count >> shift)) }
        }
        bytes.append(contentsOf: text)
    }

    /// Where the value of a key is in `bytes`.
    func range(of key: Bytes) -> Range<Int>? {
        var offset: Int = 0
        while offset < bytes.count {
            let name: Range<Int> = text(at: offset)
            let value: Range<Int> = text(at: name.upperBound)
            if holds(key, at: name) { return value }
            offset = value.upperBound
        }
        return nil
    }

    func holds(_ text: Bytes, at range: Range<Int>) -> Bool {
        guard range.count == text.count else { return false }
        // From the end: names share their prefixes.
        var index: Int = text.count
        while index > 0, bytes[range.lowerBound + index - 1] == text[index - 1] { index -= 1 }
        return index == 0
    }

    private func text(at offset: Int) -> Range<Int> {
        guard bytes[offset] == 255 else { return (offset + 1)..<(offset + 1 + Int(bytes[offset])) }
        let count: Int = bytes[(offset + 1)..<(offset + 5)].reduce(0) { $0 << 8 | Int($1) }
        return (offset + 5)..<(offset + 5 + count)
    }
}
