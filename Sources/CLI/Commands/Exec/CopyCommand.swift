internal import ArgumentParser
internal import ClusterAccess
internal import FoundationEssentials
internal import Glibc
internal import HostSystem
internal import Primitives
internal import ResourceModel
internal import Runtimes

struct CopyCommand: ClusterCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "cp",
        abstract: "Copy files and directories to and from a container that has tar.",
        discussion: """
            keelson cp ./site web-7d4:/srv/site
            keelson cp shop/db-0:/var/dump.sql dump.sql
            """)
    @Argument(help: "PATH, or [NAMESPACE/]POD:PATH.", completion: .file()) var source: String
    @Argument(help: "The same; one of the two is in a pod.", completion: .file()) var destination:
        String
    @Option(name: [.customShort("c", allowingJoined: true), .long], help: "Container name.")
    var container: String?
    @Flag(help: "Do not keep owners and permissions in the container.") var noPreserve: Bool = false
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    func run(_ session: Session) throws {
        switch (try remote(source, session), try remote(destination, session)) {
        case (nil, let (process, path)?): try upload(to: path, process, session)
        case (let (process, path)?, nil): try download(path, process, session)
        case (nil, nil):
            throw CommandFailure("one of src or dest must be a remote file specification")
        default: throw CommandFailure("one of src or dest must be a local file specification")
        }
    }

    private func remote(_ text: String, _ session: Session) throws -> (ContainerProcess, BytePath)?
    {
        guard let colon = text.utf8.firstIndex(of: UInt8(ascii: ":")), !BytePath(text).isAbsolute,
            !text.hasPrefix(".")
        else {
            return nil
        }
        let names: [String] = BytePath(text[..<colon]).segments
        let path: BytePath = BytePath(text[text.utf8.index(after: colon)...])
        guard names.count <= 2, !path.text.isEmpty else {
            throw CommandFailure(
                "filespec must match the canonical format: [[namespace/]pod:]file/path")
        }
        let pod: JSON = try session.get(
            ObjectPlace(
                try session.directory.kind(named: "pods"),
                namespace: names.count == 2 ? names[0] : session.namespace,
                name: names[names.count - 1]))
        let name: String = try PodChoice.container(of: pod, named: ClusterOptions.plain(container))
        return (ContainerProcess(pod: pod, container: name), path)
    }

    private func upload(to given: BytePath, _ target: ContainerProcess, _ session: Session) throws {
        let local: String = URL(filePath: source).resolvingSymlinksInPath().path
        guard HostFiles.status(local) != nil else {
            throw CommandFailure("\(source) doesn't exist in local filesystem")
        }
        var process: ContainerProcess = target
        process.command = ["test", "-d", given.text]
        // An answer other than yes, also from a container without `test`, makes it the copy's own name.
        let isDirectory: Bool = (try? process.outcome(session)) == .exited(0)
        let path: BytePath =
            isDirectory ? BytePath(given.text + "/" + BytePath(local).name) : Self.trimmed(given)
        try withScratchDirectory { scratch in
            // The link gives the copy its name, which no portable flag of tar can.
            try HostFiles.makeLink(scratch + "/" + path.name, to: local)
            let pipe: Pipe = try Pipe()
            let member: [String] =
                HostFiles.isFolder(local) ? ["./\(path.name)/."] : ["-h", "./" + path.name]
            guard let program = Spawn.find("tar") else {
                throw CommandFailure("cp needs tar on this machine")
            }
            let reader: Descriptor = pipe.reader
            let tar: Int32 = try Spawn(
                path: program, arguments: ["tar", "-cf", "-", "-C", scratch] + member,
                standard: [0, pipe.writer.number, 2]
            ).start()
            // Its end of the pipe must be the last.
            dup2(reader.number, pipe.writer.number)
            process.input = reader.number
            process.command =
                ["tar"] + (noPreserve ? ["--no-same-permissions", "--no-same-owner"] : []) + [
                    "-xmf", "-", "-C", path.directory,
                ]
            try withExtendedLifetime(pipe) { try process.run(session) }
            guard Spawn.wait(for: tar) == 0 else {
                throw CommandFailure("not all of \(source) could be read")
            }
        }
    }

    private func download(_ given: BytePath, _ origin: ContainerProcess, _ session: Session) throws
    {
        let path: BytePath = Self.trimmed(given)
        try withScratchDirectory { scratch in
            let file: Descriptor = try HostFiles.open(
                scratch + "/copy.tar", O_WRONLY | O_CREAT, mode: 0o600)
            var process: ContainerProcess = origin
            process.command = ["tar", "-cf", "-", "-C", path.directory, "./" + path.name]
            process.output = { try HostFiles.write($0, to: file.number, path: scratch) }
            try process.run(session)
            try unpack(try ArchiveEntries(scratch + "/copy.tar"), named: path.name)
        }
    }

    /// The container chooses what is in the archive, so only files and directories below the copy are written.
    private func unpack(_ archive: ArchiveEntries, named name: String) throws {
        let top: [String] = BytePath(name).components.filter { $0 != "." }
        while let entry = try archive.next() {
            let parts: [String] = BytePath(entry.name).components.filter { $0 != "." }
            guard BytePath(entry.name).isLocal, parts.starts(with: top),
                entry.isDirectory || entry.isRegularFile
            else {
                Standard.complain(
                    "warning: skipping \(GoText.quoted(entry.name)): it is a link, a special file or outside the copy"
                )
                continue
            }
            var path: String = ([destination] + parts.dropFirst(top.count)).joined(separator: "/")
            if parts == top, entry.isRegularFile, HostFiles.isFolder(path) { path += "/" + name }
            try HostFiles.makeFolder(
                entry.isDirectory ? path : BytePath(path).directory, mode: 0o755)
            guard entry.isRegularFile else { continue }
            let file: Descriptor = try HostFiles.open(
                path, O_WRONLY | O_CREAT | O_TRUNC, mode: 0o644)
            while case let bytes = try archive.read(), !bytes.isEmpty {
                try HostFiles.write(bytes, to: file.number, path: path)
            }
        }
    }

    /// Without slashes at its end.
    private static func trimmed(_ path: BytePath) -> BytePath {
        let inner: String = path.components.joined(separator: "/")
        return BytePath(path.isAbsolute ? "/" + (inner.isEmpty ? "." : inner) : inner)
    }
}

/// Runs `body` with a private directory, which is removed afterwards.
func withScratchDirectory<Value>(_ body: (String) throws -> Value) throws -> Value {
    let path: String = FileManager.default.temporaryDirectory.path + "/keelson-" + UUID().uuidString
    try HostFiles.makeFolder(path)
    // The system clears its temporary directory of what is left.
    defer { try? FileManager.default.removeItem(atPath: path) }
    return try body(path)
}
