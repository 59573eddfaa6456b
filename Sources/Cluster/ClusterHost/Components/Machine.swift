internal import FoundationEssentials
internal import HostSystem
internal import PodModel

/// What the machine says of itself.
enum Machine {
    /// The binary that the gateway and the shims are started from. This process may have been
    /// started after an upgrade replaced the file.
    static let program: String = (HostFiles.link("/proc/self/exe") ?? "/proc/self/exe").replacing(
        #/ \(deleted\)$/#, with: "")

    static var id: String { line(of: "/etc/machine-id") }

    static var osImage: String {
        let text: String? =
            HostFiles.text("/etc/os-release") ?? HostFiles.text("/usr/lib/os-release")
        return OSRelease.prettyName(in: text ?? "")
    }

    /// What a file of one line says; `unknown` where there is none.
    static func line(of file: String) -> String {
        // Nothing depends on it.
        let text: String = (try? String(contentsOfFile: file, encoding: .utf8)) ?? ""
        return text.split(whereSeparator: \.isNewline).first.map(String.init) ?? "unknown"
    }

    /// In Go's words.
    static var architecture: String {
        #if arch(arm64)
        "arm64"
        #else
        "amd64"
        #endif
    }
}
