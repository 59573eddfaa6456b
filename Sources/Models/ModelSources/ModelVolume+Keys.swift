internal import ModelKinds

/// The keys of the cache (docs/formats/models.md). No URI can pass for one: `cacheKey` puts an array
/// before any that does not begin with a letter.
extension ModelVolume {
    /// Under which any namespace finds what came from this source.
    var sourceKey: String { sha256.isEmpty ? cacheKey : "=" + sha256 + cacheKey }

    static func isOwnKey(_ key: String) -> Bool { key.utf8.first == UInt8(ascii: "+") }
}
