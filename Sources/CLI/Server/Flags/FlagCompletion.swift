internal import ArgumentParser
internal import EtcdServer
internal import HostSystem
internal import SystemdUnits

/// Completion for the commands whose flags ArgumentParser does not read.
enum FlagCompletion {
    enum Command: Sendable { case up, server, agent, store }

    static func of(_ command: Command) -> CompletionKind {
        .custom { words, index, _ in offered(command, Array(words.prefix(index + 1))) }
    }

    /// - Parameter words: up to the one that is being typed.
    static func offered(_ command: Command, _ words: [String]) -> [String] {
        let (current, previous): (String, String) = (words.last ?? "", words.dropLast().last ?? "")
        let server: [ServerFlag] = ServerFlag.sections.flatMap(\.flags)
        let store: [String] = StoreFlag.all.map(\.name)
        var names: [String]
        switch command {
        case .store: names = store
        case .agent: names = ServerFlag.ofAgent.map(\.name)
        case .server: names = server.map(\.name) + store
        case .up:
            names =
                words.contains("agent")
                ? ServerFlag.ofAgent.map(\.name) : server.map(\.name) + store
            names =
                names.filter { $0 != "check" } + [
                    "service", "cluster", "env", "unset", "reset", "restart",
                ]
        }
        let all: [String]
        if current.hasPrefix("-") {
            all = Set(names).map { "--" + $0 }
        } else if previous == "--service" {
            all = SystemdUnit.allCases.map(\.rawValue)
        } else if ["--runtime", "--default-runtime"].contains(previous) {
            all = ["containerd", "process"]
        } else if server.contains(where: { "--" + $0.name == previous && $0.takesPath }) {
            let directory = String(current.reversed().drop { $0 != "/" }.reversed())
            all = HostFiles.names(in: directory.isEmpty ? "." : directory).map { directory + $0 }
        } else {
            all = []
        }
        return all.filter { $0.hasPrefix(current) }.sorted()
    }
}
