internal import Glibc

/// A shell pattern that reached the command unexpanded, as in `-f 'dir/*.yml'`.
enum PathPattern {
    /// The existing paths that match, sorted.
    static func matches(_ pattern: String) -> [String] {
        // SAFETY: glob fills `found` with gl_pathc C strings, which are copied before globfree.
        var found = unsafe glob_t()
        defer { unsafe globfree(&found) }
        guard unsafe glob(pattern, 0, nil, &found) == 0 else { return [] }
        let count: Int = unsafe Int(found.gl_pathc)
        return (0..<count).compactMap { index in
            guard let path = unsafe found.gl_pathv[index] else { return nil }
            return unsafe String(cString: path)
        }
    }
}
