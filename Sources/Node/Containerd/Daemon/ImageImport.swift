internal import PodModel
package import Runtimes

/// Loads image archives into containerd. CRI has no call for that, so `ctr` does it.
package struct ImageImport: Sendable {
    private let socket: String
    private let program: HostProgram

    package init(socket: String) throws(RuntimeFailure) {
        guard let program = HostProgram("ctr") else {
            throw .unsupported("ctr is not installed: install the package containerd")
        }
        self.socket = socket
        self.program = program
    }

    /// Loads a docker or OCI archive, an uncompressed tar file. Blocks.
    /// - Parameters:
    ///   - name: a full name for the archive's image, beside those that it has.
    ///   - next: gives the next piece of the archive; nil at its end.
    /// - Returns: the full names of the images that are new or changed.
    package func load(
        name: String? = nil, next: () throws(HostFailure) -> [UInt8]?
    ) throws(RuntimeFailure) -> (changed: [String], hasImages: Bool) {
        let before: [String: Substring] = try digests()
        var options: [String] = name.map { ["--index-name", $0] } ?? []
        // From 2.0 on ctr imports through the transfer service by default, which prints progress
        // bars in place of names. 1.6 does not know the flag.
        let help: String = try images(["import", "--help"])
        if help.contains("--local ") { options.append("--local") }
        let output: String = try images(["import"] + options + ["-"], input: next)
        var changed: Set<String> = []
        for (given, digest) in try digests()
        where before[given] != digest && !given.hasPrefix("sha256:") {
            // An OCI archive that has only a tag gets a name that nobody would look for.
            if given.hasPrefix("import-"), !given.contains("/") {
                _ = try images(["remove", given])
                continue
            }
            guard let full = ImageReference(given)?.description else { continue }
            if full != given {
                // ctr keeps a short name of an OCI archive, and CRI looks for the full one.
                _ = try images(["tag", "--force", given, full])
                _ = try images(["remove", given])
            }
            changed.insert(full)
        }
        let isNamed: Bool = output.split(separator: "\n").contains { !$0.contains("import-2") }
        return (changed.sorted(), !changed.isEmpty || isNamed)
    }

    /// Removes one name of an image.
    package func untag(_ name: String) throws(RuntimeFailure) {
        _ = try images(["remove", name])
    }

    private func digests() throws(RuntimeFailure) -> [String: Substring] {
        var digests: [String: Substring] = [:]
        for line in try images(["list"]).split(separator: "\n") {
            let columns: [Substring] = line.split(separator: " ")
            guard columns.count > 2, columns[2].hasPrefix("sha") else { continue }
            digests[String(columns[0])] = columns[2]
        }
        return digests
    }

    private func images(
        _ arguments: [String], input: () throws(HostFailure) -> [UInt8]? = { nil }
    ) throws(RuntimeFailure) -> String {
        let (code, output): (Int32, String) = try program.run(
            ["--address", socket, "--namespace", "k8s.io", "images"] + arguments, input: input)
        guard code == 0 else {
            let reason: Substring =
                output.split(separator: "ctr: ").last ?? "exit code \(code)"[...]
            throw .engine(reason.split(separator: "\n").joined(separator: " "))
        }
        return output
    }
}
