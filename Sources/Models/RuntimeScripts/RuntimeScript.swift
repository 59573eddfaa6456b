internal import CRuntimeScripts

/// The programs that stand in the commands of model servers' containers, or that the CLI runs.
package enum RuntimeScript {
    // SAFETY: the texts are static, and end with a zero.
    package static let installPackages: String = body(
        of: unsafe String(cString: keelson_install_packages_script()))
    package static let llamaServer: String = body(
        of: unsafe String(cString: keelson_llama_server_script()))
    package static let llamaGPU: String = body(
        of: unsafe String(cString: keelson_llama_gpu_script()))
    package static let readParquet: String = body(
        of: unsafe String(cString: keelson_read_parquet_script()))

    /// A file's header, which ends at the first empty line, is for readers and linters.
    private static func body(of file: String) -> String {
        let lines: [Substring] = file.split(separator: "\n", omittingEmptySubsequences: false)
        return lines.drop { !$0.isEmpty }.dropFirst().joined(separator: "\n")
    }
}
