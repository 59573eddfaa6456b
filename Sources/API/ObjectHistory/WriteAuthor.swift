package import Primitives

/// Who made a write (docs/internals/formats/registry.md).
package struct WriteAuthor: Equatable, Sendable {
    private static let userBytesMax: Int = 512

    package let user: String
    /// Set where `managedFields` would name the wrong program: a restore brings back the old ones.
    package let manager: String?

    package init(user: String, manager: String?) {
        self.user = user
        self.manager = manager
    }

    package init(decoding value: Bytes) {
        let end: Int = value.firstIndex(of: 0) ?? value.endIndex
        user = String(decoding: value[..<end], as: UTF8.self)
        manager = end < value.endIndex ? String(decoding: value[(end + 1)...], as: UTF8.self) : nil
    }

    package var encoded: Bytes {
        let name = Bytes(user.utf8.prefix(Self.userBytesMax).filter { $0 != 0 })
        return manager.map { name + [0] + Bytes($0.utf8) } ?? name
    }
}
