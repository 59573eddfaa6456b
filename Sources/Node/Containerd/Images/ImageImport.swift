internal import HostSystem
internal import PodModel
package import Runtimes

/// Loads image archives into containerd. CRI has no call for that, so `ctr` does it.
package struct ImageImport: Sendable {
    package struct Loaded: Sendable {
        /// The full names of the images that are new or changed.
        var changed: [String]
        /// Of all images of the archive.
        var digests: Set<String>
        var hasImages: Bool
    }

    private static let indexPrefix: String = "localhost/keelson-import:"

    private let ctr: Ctr

    package init(socket: String) throws(RuntimeFailure) {
        ctr = try Ctr(socket: socket)
    }

    /// Loads a docker or OCI archive, an uncompressed tar file. Blocks.
    /// - Parameters:
    ///   - name: a full name for the archive's image, beside those that it has.
    ///   - next: gives the next piece of the archive; nil at its end.
    package func load(
        name: String? = nil, next: () throws(HostProgram.InputFailure) -> [UInt8]?
    ) throws(RuntimeFailure) -> Loaded {
        let before: [String: String] = try ctr.images()
        // If the archive had the same name, its image would replace the index, which containerd could
        // then collect before ctr has unpacked it. So the index gets the name afterwards.
        let index: String = "\(Self.indexPrefix)\(HostClock.now())"
        var options: [String] = name == nil ? [] : ["--index-name", index]
        // The import's own failure is the one to report.
        defer { if name != nil { try? untag(index) } }
        // From 2.0 on ctr imports through the transfer service by default, which prints progress
        // bars in place of names. 1.6 does not know the flag.
        let help: String = try images(["import", "--help"])
        if help.contains("--local ") { options.append("--local") }
        let output: String = try images(["import"] + options + ["-"], input: next)
        if let name, !output.contains("unpacking \(name) (") {
            let known: [String: String] = try ctr.images()
            if known[name] != known[index] { _ = try images(["tag", "--force", index, name]) }
        }
        var changed: Set<String> = []
        for (given, digest) in try ctr.images()
        where before[given] != digest && !given.hasPrefix("sha256:")
            && !given.hasPrefix(Self.indexPrefix)
        {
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
        let digests: Set<String> = Set(
            output.matches(of: #/sha256:[0-9a-f]{64}/#).map { String($0.0) })
        return Loaded(
            changed: changed.sorted(), digests: digests, hasImages: !changed.isEmpty || isNamed)
    }

    /// Removes one name of an image.
    package func untag(_ name: String) throws(RuntimeFailure) {
        _ = try images(["remove", name])
    }

    private func images(
        _ arguments: [String], input: () throws(HostProgram.InputFailure) -> [UInt8]? = { nil }
    ) throws(RuntimeFailure) -> String {
        try ctr.run(["images"] + arguments, input: input)
    }
}
