internal import HostSystem
internal import Runtimes

/// containerd's own client, for what CRI has no call for. Every call blocks.
struct Ctr: Sendable {
    private let socket: String
    private let program: HostProgram

    init(socket: String) throws(RuntimeFailure) {
        guard let program = HostProgram("ctr") else {
            throw .unsupported("ctr is not installed: install the package containerd")
        }
        self.socket = socket
        self.program = program
    }

    @discardableResult
    func run(
        _ arguments: [String], input: () throws(HostFailure) -> [UInt8]? = { nil }
    ) throws(RuntimeFailure) -> String {
        let (code, output): (Int32, String) = try program.run(
            ["--address", socket, "--namespace", "k8s.io"] + arguments, input: input)
        guard code == 0 else {
            let reason: Substring =
                output.split(separator: "ctr: ").last ?? "exit code \(code)"[...]
            throw .engine(reason.split(separator: "\n").joined(separator: " "))
        }
        return output
    }

    /// The lines of a table, split at blanks, without its heading and without log lines.
    func rows(_ arguments: String...) throws(RuntimeFailure) -> [[String]] {
        try run(arguments).split(separator: "\n").filter { !$0.hasPrefix("time=") }.dropFirst()
            .map { $0.split(separator: " ").map(String.init) }
    }

    /// The digest of each image's manifest or index, by name.
    func images() throws(RuntimeFailure) -> [String: String] {
        var digests: [String: String] = [:]
        for row in try rows("images", "list") where row.count > 2 && row[2].hasPrefix("sha") {
            digests[row[0]] = row[2]
        }
        return digests
    }
}
