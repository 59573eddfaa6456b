internal import CBuildInfo

enum BuildInfo {
    // SAFETY: the C function returns a string literal.
    static let commit: String = unsafe String(cString: keelson_commit())
}
