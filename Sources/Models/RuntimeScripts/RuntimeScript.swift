internal import CRuntimeScripts

/// The programs that stand in the commands of model servers' containers.
package enum RuntimeScript {
    // SAFETY: both texts are static, and end with a zero.
    package static let installPackages: String = body(
        of: unsafe String(cString: keelson_install_packages_script()))
    package static let llamaServer: String = body(
        of: unsafe String(cString: keelson_llama_server_script()))

    /// A file's header, which ends at the first empty line, is for readers and linters.
    private static func body(of file: String) -> String {
        let lines: [Substring] = file.split(separator: "\n", omittingEmptySubsequences: false)
        return lines.drop { !$0.isEmpty }.dropFirst().joined(separator: "\n")
    }
}
