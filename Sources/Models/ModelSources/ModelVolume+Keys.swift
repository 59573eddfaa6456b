internal import ModelKinds

/// The keys of the cache (docs/internals/formats/models.md). No URI can pass for one: `cacheKey`
/// puts an array before any that does not begin with a letter.
extension ModelVolume {
    /// Under which any namespace finds what came from this source.
    var sourceKey: String { sha256.isEmpty ? cacheKey : "=" + sha256 + cacheKey }

    /// The keys that lead to the model only from the volume's namespace.
    var scopedKeys: [String] {
        var elsewhere: ModelVolume = self
        elsewhere.namespace += "/"
        return [ownKey] + (elsewhere.sourceKey == sourceKey ? [] : [sourceKey])
    }

    /// Says which namespace a scoped key is of, among those that have had its name.
    static func ownerKey(_ key: String, namespaceUID: String) -> String {
        "@\(namespaceUID) \(key)"
    }

    /// The key that an owner key is about; nil for any other.
    static func ownedKey(_ key: String) -> String? {
        guard key.utf8.first == UInt8(ascii: "@") else { return nil }
        return String(decoding: key.utf8.drop { $0 != 0x20 }.dropFirst(), as: UTF8.self)
    }

    static func isOwnKey(_ key: String) -> Bool { key.utf8.first == UInt8(ascii: "+") }
}
