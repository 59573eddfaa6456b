internal import Encryption
internal import HostSystem
internal import Primitives
internal import ResourceModel

/// The files of the cache: one for each selection and token, encrypted, under the hash of its name
/// (docs/internals/formats/containers.md). Every call blocks.
package struct CacheDisk: Sendable {
    private static let format: Bytes = Bytes("keelson node cache 1 ".utf8)

    private let directory: String
    private let key: Bytes

    package init(directory: String, secret: String) {
        (self.directory, key) = (directory, Digest.sha256(Bytes(secret.utf8)))
    }

    static func file(_ name: String) -> String {
        Digest.sha256(Bytes(name.utf8)).map { String(Int($0) + 0x100, radix: 16).dropFirst() }
            .joined()
    }

    /// Nil also for what is damaged or under another key: a server has it all.
    func read(_ name: String) -> JSON? {
        let path: String = directory + "/" + Self.file(name)
        guard let sealed = try? HostFiles.read(path, bytesMax: 1 << 30),
            let plain = AESGCM.open(sealed[...], key: key, context: Self.format + name.utf8)
        else { return nil }
        return try? JSON(parsing: plain)
    }

    func write(_ bytes: Bytes, as name: String) throws(HostFailure) {
        let path: String = directory + "/" + Self.file(name)
        do throws(HostFailure) {
            try HostFiles.makeFolder(directory)
            try HostFiles.replaceDurably(
                path, with: AESGCM.seal(bytes, key: key, context: Self.format + name.utf8))
        } catch {
            // Better nothing than what is outdated.
            try HostFiles.remove(path)
            throw error
        }
    }

    func removeAll(but names: [String]) throws(HostFailure) {
        let kept: Set<String> = Set(names.map(Self.file))
        for file in HostFiles.names(in: directory) where !kept.contains(file) {
            try HostFiles.remove(directory + "/" + file)
        }
    }
}
