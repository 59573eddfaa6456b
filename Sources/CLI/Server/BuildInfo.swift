internal import CBuildInfo

package enum BuildInfo {
    // SAFETY: the C function returns a string literal.
    package static let commit: String = unsafe String(cString: keelson_commit())
    package static let kind: String = keelson_is_development_build() ? "development" : "optimised"
}
