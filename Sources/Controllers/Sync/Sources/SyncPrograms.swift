internal import HostSystem
internal import Primitives

/// The programs that sets run, and the versions that they need.
package enum SyncPrograms {
    private static let all: [(name: String, arguments: [String], least: [Int], purpose: String)] = [
        ("git", ["version"], [2, 31], "git repositories"),
        ("helm", ["version", "--short"], [3, 17], "charts"),
        ("kubectl", ["version", "--client"], [1, 27], "kustomizations"),
        ("sops", [], [], "encrypted files"), ("ssh", [], [], "git over SSH"),
    ]

    /// Follows a program's name in a set's problem.
    package static let absence: String = "is not installed where the controller runs"

    /// For `keelson doctor`.
    package static func shortcomings() -> [String] { all.compactMap { shortcoming(of: $0.name) } }

    /// Says that a program is missing or too old.
    static func shortcoming(of name: String) -> String? {
        guard let program = all.first(where: { $0.name == name }) else { return nil }
        let need: String =
            "ManifestSets need \(name)"
            + (program.least.isEmpty ? "" : " \(program.least[0]).\(program.least[1]) or later")
            + " for \(program.purpose)"
        guard Spawn.find(name) != nil else { return need + ", and it is not installed" }
        guard !program.least.isEmpty, let found = version(of: name, program.arguments),
            found.lexicographicallyPrecedes(program.least)
        else { return nil }
        return need + ", and this machine has \(found[0]).\(found[1])"
    }

    private static func version(of name: String, _ arguments: [String]) -> [Int]? {
        guard let sandbox = try? Sandbox(in: Standard.variable("TMPDIR") ?? "/tmp") else {
            return nil
        }
        defer { try? HostFiles.removeTree(sandbox.directory) }
        sandbox.allow(SourceLimits.lookupTime)
        let text = String(decoding: (try? sandbox.run([name] + arguments)) ?? [], as: UTF8.self)
        return text.firstMatch(of: #/(\d{1,4})\.(\d{1,4})\.\d/#).map {
            [Int($0.1) ?? 0, Int($0.2) ?? 0]
        }
    }
}
