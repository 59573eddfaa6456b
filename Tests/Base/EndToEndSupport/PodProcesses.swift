import Foundation

/// The processes that run for the pods of a server.
struct PodProcesses {
    private let folder: String
    private let plane: ControlPlane

    init(of plane: ControlPlane) {
        self.plane = plane
        folder = plane.scratch.path
    }

    /// Their shims, and with them all that they run.
    var all: [pid_t] { find { $0.contains("container-shim") && $0.contains(folder) } }

    /// All processes of the machine that have a word in their command.
    func mentioning(_ word: String) -> [pid_t] { find { $0.contains(word) } }

    /// The main processes of containers that have a word in their command.
    func naming(_ word: String) -> [pid_t] {
        let shims = Set(all)
        return find { $0.contains(word) }.filter { process in
            let fields = Self.statistics(of: process)
            return fields.count > 1 && pid_t(fields[1]).map(shims.contains) ?? false
        }
    }

    /// What the node agent keeps for pods.
    var files: [String] {
        ["pods", "logs", "containers", "sandboxes"].flatMap { name in
            let path = "\(folder)/data/node/\(name)"
            // A folder that was never needed has nothing in it.
            return (try? FileManager.default.contentsOfDirectory(atPath: path)) ?? []
        }
    }

    /// Ends what a test has left; the server first, which would start it again.
    func end() {
        plane.kill()
        for process in all { kill(process, SIGKILL) }
    }

    private func find(_ isWanted: (String) -> Bool) -> [pid_t] {
        // Without /proc nothing is found, which the tests notice.
        let names = (try? FileManager.default.contentsOfDirectory(atPath: "/proc")) ?? []
        return names.compactMap(pid_t.init).filter { isWanted(Self.command(of: $0)) }.sorted()
    }

    /// The words that a process was started with. One that is just becoming another program has
    /// none for a moment, which is waited for, a second at most. Empty if it has gone.
    private static func command(of process: pid_t) -> String {
        func look() -> Data {
            FileManager.default.contents(atPath: "/proc/\(process)/cmdline") ?? Data()
        }
        var data = look()
        for _ in 0..<1000 where data.isEmpty {
            let isBecoming = isBecomingProgram(process)
            // Looked at again in any case: they may have come between the two.
            data = look()
            if !isBecoming { break }
            poll(nil, 0, 1)
        }
        return String(decoding: data.map { $0 == 0 ? 32 : $0 }, as: UTF8.self)
    }

    /// Whether a process is within exec: it has its program, but neither words nor environment.
    private static func isBecomingProgram(_ process: pid_t) -> Bool {
        let link = "/proc/\(process)/exe"
        // Threads of the kernel, and processes that have ended, have no program.
        let program = try? FileManager.default.destinationOfSymbolicLink(atPath: link)
        let fields = statistics(of: process)
        return program != nil && fields.count > 48 && fields[48] == "0"
    }

    /// What `stat` says behind the name in parentheses: the state, then the parent, and so on.
    private static func statistics(of process: pid_t) -> [Substring] {
        let stat = FileManager.default.contents(atPath: "/proc/\(process)/stat") ?? Data()
        let text = String(decoding: stat, as: UTF8.self)
        return text.split(separator: ")").last?.split(separator: " ") ?? []
    }
}
