internal import APIClient
internal import ArgumentParser
internal import ClusterAccess
internal import CommandSupport
internal import HostSystem
internal import Objects
internal import ResourceModel

/// `keelson exec`.
package struct ExecCommand: ClusterCommand {
    static let configuration = CommandConfiguration(
        commandName: "exec", abstract: "Run a command in a container.",
        discussion: """
            keelson exec web-7d4 -- ls /
            keelson exec -it deployment/web -c main -- sh
            """)
    @Argument(help: "POD or TYPE/NAME.", completion: Completion.pods(behind: 1))
    var target: String?
    @Option(
        name: [.customShort("c", allowingJoined: true), .long], help: "Container name.",
        completion: Completion.containers(behind: 1))
    var container: String?
    @Flag(name: [.customShort("i"), .long], help: "Pass stdin to the container.") var stdin = false
    @Flag(name: [.customShort("t"), .long], help: "Allocate a TTY.") var tty = false
    @Flag(name: .shortAndLong, help: "Do not print which container was chosen.") var quiet = false
    @OptionGroup(title: "Connection") var cluster: ClusterOptions
    @Argument(parsing: .postTerminator, help: "The command and its arguments.")
    var command: [String] = []

    package init() {}

    func run(_ session: Session) throws {
        guard let target else { throw CommandFailure("pod or type/name must be specified") }
        guard !command.isEmpty else {
            throw CommandFailure("you must specify at least one command for the container")
        }
        let pod = try PodChoice.pod(target, session)
        if let phase = pod["status"]["phase"].stringValue, Pod(pod).isFinished {
            throw CommandFailure(
                "cannot exec into a container in a completed pod; current phase is \(phase)")
        }
        let name = try PodChoice.container(
            of: pod, named: ClusterOptions.plain(container), isQuiet: quiet)
        var process = ContainerProcess(pod: pod, container: name, command: command)
        (process.input, process.wantsTerminal, process.isQuiet) = (stdin ? 0 : nil, tty, quiet)
        try process.run(session)
    }
}

/// A command in a container, or the container's own process.
struct ContainerProcess {
    let pod: JSON
    let container: String
    /// Empty to attach.
    var command: [String] = []
    /// The descriptor from which its input is read.
    var input: Int32?
    var output: ([UInt8]) throws -> Void = { Standard.write($0) }
    var errors: ([UInt8]) -> Void = { Standard.complain($0) }
    var wantsTerminal = false
    var isQuiet = false

    /// - Throws: its exit code, unless that is 0.
    func run(_ session: Session) throws {
        switch try outcome(session) {
        case .exited(0): return
        case .exited(let code):
            Standard.complain("command terminated with exit code \(code)")
            throw ExitCode(code)
        case .failed(let why): throw CommandFailure(why)
        default: throw CommandFailure.told
        }
    }

    func outcome(_ session: Session) throws -> CommandChannels.Event {
        let kind = try session.directory.kind(named: "pods")
        let place = ObjectPlace(kind, namespace: pod.objectNamespace, name: pod.objectName)
        // A terminal that nobody types at is none.
        let terminal = wantsTerminal && input != nil ? Terminal() : nil
        if wantsTerminal, input != nil, terminal == nil, !isQuiet {
            Standard.complain(
                "Unable to use a TTY - input is not a terminal or the right kind of file")
        }
        let remote = try RemoteCommand(session.client, path(place, terminal != nil))
        return try CommandConversation(remote, terminal).run(input: input, output: output, errors: errors)
    }

    /// The command's arguments may be empty: they are in the path.
    private func path(_ place: ObjectPlace, _ hasTerminal: Bool) throws -> String {
        var query = command.map { "command=" + ObjectClient.escaped($0) }
        query += ["container=" + ObjectClient.escaped(container), "stdout=true"]
        if input != nil { query.append("stdin=true") }
        query.append(hasTerminal ? "tty=true" : "stderr=true")
        return try place.path(command.isEmpty ? "attach" : "exec") + "?" + query.joined(separator: "&")
    }
}

/// The user on one side and a command on the other.
struct CommandConversation {
    private let remote: RemoteCommand
    private let terminal: Terminal?

    init(_ remote: RemoteCommand, _ terminal: Terminal?) {
        self.remote = remote
        self.terminal = terminal
    }

    /// Passes on what each says, until the command has ended.
    func run(
        input: Int32?, output: ([UInt8]) throws -> Void, errors: ([UInt8]) -> Void
    ) throws -> CommandChannels.Event {
        terminal?.makeRaw()
        defer { terminal?.restore() }
        tellSize()
        var input = input
        while true {
            for event in try remote.exchange() {
                switch event {
                case .output(let bytes): try output(bytes)
                case .errors(let bytes): errors(bytes)
                case .exited, .failed: return event
                }
            }
            // Input is fetched only once all before it is sent.
            let ready = Descriptors.wait(
                remote.descriptor, isFull: remote.hasUnsent,
                input: remote.hasUnsent ? nil : input, signals: terminal?.signals)
            if ready.hasSignal, terminal?.takeSignal() == true { tellSize() }
            if ready.hasInput, let open = input {
                let bytes = Descriptors.read(open)
                if bytes.isEmpty { input = nil }
                if input != nil { remote.send(input: bytes) } else { remote.endInput() }
            }
        }
    }

    private func tellSize() {
        guard let size = terminal?.size else { return }
        remote.resize(columns: size.columns, rows: size.rows)
    }
}
