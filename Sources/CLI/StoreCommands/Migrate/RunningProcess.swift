internal import Glibc
internal import HostSystem

/// What `/proc` says of a process.
struct RunningProcess {
    let id: Int32

    static var all: [RunningProcess] {
        HostFiles.names(in: "/proc").compactMap { Int32($0) }.map(RunningProcess.init)
    }

    var arguments: [String] { words(in: "cmdline") }
    var workingDirectory: String { HostFiles.link("/proc/\(id)/cwd") ?? "/" }

    var environment: [String: String] {
        let pairs: [(String, String)] = words(in: "environ").compactMap { word in
            word.firstIndex(of: "=").map { (String(word[..<$0]), String(word[$0...].dropFirst())) }
        }
        return Dictionary(pairs) { $1 }
    }

    /// - Parameter name: `Uid`, `Gid` or `Groups`.
    func identifiers(_ name: String) -> [UInt32] {
        let lines: [Substring] = (HostFiles.text("/proc/\(id)/status") ?? "").split(separator: "\n")
        return (lines.first { $0.hasPrefix(name + ":") } ?? "").split(
            whereSeparator: \.isWhitespace
        )
        .compactMap { UInt32($0) }
    }

    func hasOpen(_ path: String) -> Bool {
        guard let file = HostFiles.status(path) else { return false }
        return HostFiles.names(in: "/proc/\(id)/fd").contains { name in
            let open: stat? = HostFiles.status("/proc/\(id)/fd/" + name)
            return open?.st_dev == file.st_dev && open?.st_ino == file.st_ino
        }
    }

    private func words(in name: String) -> [String] {
        (HostFiles.text("/proc/\(id)/" + name) ?? "").unicodeScalars
            .split(separator: "\0", omittingEmptySubsequences: false).dropLast().map { String($0) }
    }
}
