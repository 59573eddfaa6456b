internal import ArgumentParser
internal import ClusterAccess
internal import CommandSupport
internal import FoundationEssentials
internal import Glibc
internal import HostSystem
internal import Primitives
internal import ResourceModel

package struct CopyCommand: ClusterCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "cp",
        abstract: "Copy files and directories to and from a container that has tar.",
        discussion: """
            keelson cp ./site web-7d4:/srv/site
            keelson cp shop/db-0:/var/dump.sql dump.sql
            """)
    @Argument(help: "PATH, or [NAMESPACE/]POD:PATH.", completion: .file()) var source: String
    @Argument(
        help: "The destination, in the same form. Exactly one of the two must be in a pod.",
        completion: .file()) var destination: String
    @Option(name: [.customShort("c", allowingJoined: true), .long], help: "Container name.")
    var container: String?
    @Flag(help: "Do not keep owners and permissions in the container.") var noPreserve: Bool = false
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    package init() {}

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
        guard !source.isEmpty, HostFiles.status(local) != nil else {
            throw CommandFailure("\(source) doesn't exist in local filesystem")
        }
        var process: ContainerProcess = target
        process.command = ["test", "-d", given.text]
        // An answer other than yes, also from a container without `test`, makes it the copy's own name.
        let isDirectory: Bool = (try? process.outcome(session)) == .exited(0)
        // As for cp, `DIR/.` means what is in the directory, and a link keeps its own name.
        let name: String = Self.trimmed(BytePath(source)).name
        let path: BytePath = isDirectory ? BytePath(given.text + "/" + name) : Self.trimmed(given)
        guard isDirectory || !given.hasTrailingSlash || HostFiles.isFolder(local) else {
            throw CommandFailure("\(given.text) is not a directory in the container")
        }
        try withScratchDirectory { scratch in
            let members: [String]
            if path.name == "." {
                // An entry for the directory itself would change the destination's owner and mode.
                let names: [String] = try FileManager.default.contentsOfDirectory(atPath: local)
                guard !names.isEmpty else { return }
                members = ["-C", local] + names.map { "./" + $0 }
            } else {
                // The link gives the copy its name, which no portable flag of tar can.
                try HostFiles.makeLink(scratch + "/" + path.name, to: local)
                members =
                    ["-C", scratch]
                    + (HostFiles.isFolder(local) ? ["./\(path.name)/."] : ["-h", "./" + path.name])
            }
            let pipe = try Pipe()
            guard let program = Spawn.find("tar") else {
                throw CommandFailure("cp needs tar on this machine")
            }
            let reader: Descriptor = pipe.reader
            let tar: Int32 = try Spawn(
                path: program, arguments: ["tar", "-cf", "-"] + members,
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
        guard !destination.isEmpty else { throw CommandFailure("filepath can not be empty") }
        let path: BytePath = Self.trimmed(given)
        var process: ContainerProcess = origin
        process.command = ["tar", "-cf", "-", "-C", path.directory, "./" + path.name]
        try CopyExtraction(name: path.name, destination: destination).run { write in
            process.output = write
            try process.run(session)
        }
    }

    /// Without slashes at its end. A path that gives a directory no name ends in a dot.
    private static func trimmed(_ path: BytePath) -> BytePath {
        let parts: [String] =
            path.components + ([nil, ".."].contains(path.components.last) ? ["."] : [])
        return BytePath((path.isAbsolute ? "/" : "") + parts.joined(separator: "/"))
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
