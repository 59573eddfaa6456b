internal import CBuildInfo

package enum BuildInfo {
    // SAFETY: the C function returns a string literal.
    package static let commit: String = unsafe String(cString: keelson_commit())
    #if DEBUG
    package static let kind: String = "debug"
    #else
    package static let kind: String = keelson_is_development_build() ? "development" : "optimised"
    #endif
}
