internal import ArgumentParser
internal import ClusterHost
internal import Containerd
internal import Glibc
internal import HostSystem
internal import Logging
internal import PodModel
internal import ResourceModel
internal import Runtimes
internal import StoreCommands

/// `keelson image`: the images of a containerd node on this machine.
struct ImageCommand: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "image", abstract: "Import, list and remove the container images of a node.",
        subcommands: [Import.self, List.self, Remove.self])

    struct Failure: Error, CustomStringConvertible {
        let description: String
    }

    struct Node: ParsableArguments {
        @Option(
            name: .customLong("data-dir"),
            help: "The server's data directory (default: the only containerd node that runs here).")
        var dataDirectory: String?
        @Option(
            name: .customLong("container-runtime-endpoint"),
            help: "A containerd socket, as unix:///PATH.")
        var endpoint: String?

        func client() async throws -> CRIClient {
            let deadline: ContinuousClock.Instant = .now + .seconds(60)
            while true {
                if let client = try await respondingClient() { return client }
                guard geteuid() == 0 else {
                    throw Failure(
                        description: "containerd's socket needs root: run keelson with sudo")
                }
                guard isStarting, .now < deadline else {
                    throw Failure(
                        description:
                            "containerd is not running: start the server with --runtime containerd")
                }
                try await Task.sleep(for: .milliseconds(100))
            }
        }

        /// A server is ready before its containerd is.
        private var isStarting: Bool {
            func usesContainerd(_ words: [String]) -> Bool {
                ["server", "agent"].contains(words.dropFirst().first)
                    && (words.contains("containerd") || words.contains("--runtime=containerd"))
            }
            guard endpoint == nil else { return false }
            guard let dataDirectory else {
                return !OrphanedProcesses.find(where: usesContainerd).isEmpty
            }
            // Without a lock that can be read there is no server to wait for.
            let server: Int32? = (try? ServerLock.holder(of: DataDirectory(dataDirectory)))?.process
            return server.map { usesContainerd(OrphanedProcesses.arguments(of: $0)) } ?? false
        }

        private func respondingClient() async throws -> CRIClient? {
            var sockets: [String] = HostFiles.names(in: ContainerdPaths.runRoot)
                .map { "\(ContainerdPaths.runRoot)/\($0)/containerd.sock" }
                .filter { HostFiles.status($0) != nil }
            if let endpoint {
                sockets = [try RuntimeFlags.socket(endpoint)]
            } else if let dataDirectory {
                sockets =
                    HostFiles.link(ContainerdHost.endpointLink(dataDirectory + "/node")).map {
                        [$0]
                    } ?? []
            }
            var clients: [CRIClient] = []
            // The containerd of a lost data directory runs until the new server ends it, and would lose the image.
            sockets.removeAll {
                ContainerdPaths(socket: $0).map { HostFiles.status($0.configuration) == nil }
                    ?? false
            }
            for client in sockets.map(CRIClient.init) where (try? await client.allImages()) != nil {
                clients.append(client)
            }
            guard clients.count < 2 else {
                throw Failure(
                    description: "several containerd nodes run here: choose one with --data-dir")
            }
            return clients.first
        }
    }

    struct Import: ParsableCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            commandName: "import", abstract: "Import a docker or OCI archive.",
            discussion: "keelson image import app.tar.gz")
        @Argument(help: "A tar file, plain or gzip-compressed; - for standard input.")
        var file: String
        @Option(help: "A name for the image, for an archive that has none.") var name: String?
        @OptionGroup var node: Node

        func run() throws {
            let command: Import = self
            try runToEnd { try await command.load() }
        }

        private func load() async throws {
            let name: String? = try name.map { try fullName($0) }
            let client: CRIClient = try await node.client()
            let file: String = file
            let library: ImageLibrary = ImageLibrary(
                client, paths: ContainerdPaths(socket: client.socket), log: Logger(label: "keelson")
            )
            let read: @Sendable (ImageImport) throws(RuntimeFailure) -> ImageImport.Loaded = {
                (engine) throws(RuntimeFailure) in
                let archive: ArchiveReader = try host { () throws(HostFailure) in
                    try ArchiveReader(file == "-" ? "/dev/stdin" : file)
                }
                var bar: ProgressBar = ProgressBar(totalBytes: archive.sizeBytes)
                defer { bar.clear() }
                return try engine.load(name: name) {
                    () throws(HostFailure) in
                    bar.show(archive.readBytes)
                    return try archive.next()
                }
            }
            var result: ImageLibrary.Imported
            do throws(RuntimeFailure) {
                result = try await library.load(read)
                // A pipe cannot be read again.
                if !result.removed.isEmpty, HostFiles.status(file)?.st_size ?? 0 > 0, file != "-" {
                    result = try await library.load(read)
                }
            } catch {
                let isCut: Bool = error.description.contains("unexpected EOF")
                throw Failure(
                    description: "cannot import \(file): "
                        + (isCut ? "the archive is truncated or not a tar file" : error.description)
                )
            }
            guard result.removed.isEmpty else {
                throw Failure(
                    description: "removed the damaged \(result.removed.joined(separator: ", ")): "
                        + "run the import again")
            }
            guard result.hasImages else {
                throw Failure(description: "\(file) names no image: give it a name with --name")
            }
            for image in result.changed {
                // CRI learns of it a moment later.
                for _ in 0..<200 {
                    guard try await client.image(image) == nil else { break }
                    try await Task.sleep(for: .milliseconds(25))
                }
                print("imported \(image)")
            }
            for image in result.repaired { print("repaired \(image)") }
            if result.changed.isEmpty, result.repaired.isEmpty {
                print("the images of \(file) are present already")
            }
        }
    }

    struct List: ParsableCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            commandName: "list", abstract: "List the images.",
            discussion: "keelson image list", aliases: ["ls"])
        @OptionGroup var node: Node

        func run() throws {
            let node: Node = node
            try runToEnd {
                let client: CRIClient = try await node.client()
                let used: Set<String> = try await client.imagesInUse()
                var rows: [[String]] = []
                for image in try await client.allImages() {
                    let id: String = String(image.id.trimmingPrefix("sha256:").prefix(12))
                    let isUsed: Bool = image.isAmong(used) || image.isPinned
                    for name in image.tags.isEmpty ? [image.digests.first ?? "<none>"] : image.tags
                    {
                        rows.append([name, id, sizeText(image.sizeBytes), isUsed ? "yes" : "no"])
                    }
                }
                rows = [["NAME", "ID", "SIZE", "IN USE"]] + rows.sorted { $0[0] < $1[0] }
                let widths: [Int] = (0..<3).map { column in rows.map { $0[column].count }.max() ?? 0
                }
                for row in rows {
                    let padded: [String] = zip(row, widths).map {
                        $0 + String(repeating: " ", count: $1 - $0.count + 3)
                    }
                    print(padded.joined() + row[3])
                }
            }
        }
    }

    struct Remove: ParsableCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            commandName: "remove", abstract: "Remove images that no container uses.",
            discussion: "keelson image remove app:1",
            aliases: ["rm"])
        @Argument(help: "Names or IDs.") var names: [String]
        @OptionGroup var node: Node

        func run() throws {
            let (node, names): (Node, [String]) = (node, names)
            try runToEnd {
                let client: CRIClient = try await node.client()
                let used: Set<String> = try await client.imagesInUse()
                for name in names {
                    let full: String = try fullName(name)
                    guard let image = try await client.image(name) else {
                        throw Failure(description: "image \(GoText.quoted(name)) not found")
                    }
                    if image.tags.count > 1, image.tags.contains(full) {
                        try ImageImport(socket: client.socket).untag(full)
                    } else if image.isAmong(used) || image.isPinned {
                        throw Failure(
                            description: "image \(GoText.quoted(name)) is in use by a container")
                    } else {
                        try await client.removeImage(image.id)
                    }
                    print("removed \(name)")
                }
            }
        }
    }

    private static func fullName(_ name: String) throws -> String {
        guard let reference = ImageReference(name) else {
            throw Failure(description: "invalid image name \(GoText.quoted(name))")
        }
        return reference.description
    }
}

private func sizeText(_ bytes: Int64) -> String {
    if bytes < 1_000_000 { return "\((bytes + 999) / 1_000) kB" }
    return "\(bytes / 1_000_000).\(bytes / 100_000 % 10) MB"
}

/// One line on standard error, if that is a terminal.
private struct ProgressBar {
    private static let width: Int64 = 30
    /// 0 if unknown.
    let totalBytes: Int64
    var shown: String = ""

    mutating func show(_ bytes: Int64) {
        guard StandardStream.error.isTerminal else { return }
        var line: String = sizeText(bytes)
        if totalBytes > 0 {
            let done: Int = Int(min(bytes, totalBytes) * Self.width / totalBytes)
            let bar: String =
                String(repeating: "=", count: done)
                + String(repeating: " ", count: Int(Self.width) - done)
            line =
                "[\(bar)] \(line) of \(sizeText(totalBytes))"
                + (bytes < totalBytes ? "" : ", unpacking")
        }
        if line != shown { StandardStream.error.offer("\r\u{1B}[K" + line) }
        shown = line
    }

    func clear() {
        if !shown.isEmpty { StandardStream.error.offer("\r\u{1B}[K") }
    }
}
