import Foundation

/// Where tests find the checkout and the programs built from it.
public enum BuiltPrograms {
    public static let root = URL(fileURLWithPath: #filePath).deletingLastPathComponent()
        .appendingPathComponent("../../..").standardizedFileURL.path

    /// What `make tools` installed.
    public static let tools = root + "/.build/tools"

    /// The binary that `KEELSON` names; otherwise the one built with these tests.
    public static let keelson: String = {
        let given = ProcessInfo.processInfo.environment["KEELSON"] ?? ""
        return given.isEmpty ? besideTests("keelson") : given
    }()

    public static func besideTests(_ name: String) -> String {
        URL(fileURLWithPath: "/proc/self/exe").resolvingSymlinksInPath()
            .deletingLastPathComponent().appendingPathComponent(name).path
    }
}
