internal import ArgumentParser
internal import ClusterAccess
internal import CommandSupport
internal import Glibc
internal import HostSystem
internal import Manifests
internal import Primitives
internal import Printing
internal import ResourceModel

package struct ConfigCommand: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "config", abstract: "Show and change the contexts of the kubeconfig.",
        subcommands: [
            CurrentContextCommand.self, GetContextsCommand.self, UseContextCommand.self,
            SetContextCommand.self, RenameContextCommand.self, DeleteContextCommand.self,
        ])

    package init() {}
}

/// A command that works without a server.
protocol LocalCommand: ParsableCommand {
    func perform() throws
}

extension LocalCommand {
    func run() throws {
        do {
            try perform()
        } catch {
            let text: String = CommandFailure.text(error, place: "")
            if !text.isEmpty { Standard.complain(text) }
            throw ExitCode(1)
        }
    }
}

/// The kubeconfig files as they are written. Of several, the first that has a value wins.
struct KubeconfigFiles: ParsableArguments {
    @Option(help: "Path to the kubeconfig file.", completion: .file()) var kubeconfig: String?

    typealias File = (path: String, document: JSON)

    /// The files that exist, or else the one that a change creates.
    func paths() throws -> [String] {
        if let kubeconfig, !kubeconfig.isEmpty { return [kubeconfig] }
        let found: [String] = try Kubeconfig.load(nil, inCluster: .never).files
        guard found.isEmpty else { return found }
        let named: String? = Standard.variable("KUBECONFIG")?.split(separator: ":").last.map {
            String($0)
        }
        guard let path = named ?? Standard.variable("HOME").map({ $0 + "/.kube/config" }) else {
            throw CommandFailure("no kubeconfig: name one with --kubeconfig or KUBECONFIG")
        }
        return [path]
    }

    func read() throws -> [File] {
        let empty: JSON = ["apiVersion": "v1", "kind": "Config"]
        return try paths().map { path in
            if HostFiles.status(path) == nil, errno == ENOENT { return (path, empty) }
            // Refuses a file that is no kubeconfig.
            _ = try Kubeconfig.load(path, inCluster: .never)
            return (path, try Manifest.documents(in: try Standard.read(path)).first?.value ?? empty)
        }
    }

    func current() throws -> String? {
        try read().compactMap { $0.document["current-context"].stringValue }.first { !$0.isEmpty }
    }

    /// The file that defines a context, and its position there.
    func find(_ name: String) throws -> (file: File, index: Int)? {
        try read().lazy.compactMap { file in
            file.document["contexts"].arrayValue?.firstIndex { $0["name"] == .string(name) }.map {
                (file, $0)
            }
        }.first
    }

    func setCurrent(_ name: String) throws {
        var file: File = try read()[0]
        file.document["current-context"] = .string(name)
        try write(file)
    }

    func write(_ file: File) throws {
        try UserFile.write(Array(Manifest.text(of: file.document).utf8), to: file.path)
    }
}

/// A command that changes the kubeconfig, and holds its lock from the first read to the last write.
protocol KubeconfigChange: LocalCommand {
    var files: KubeconfigFiles { get }
    func change() throws
}

extension KubeconfigChange {
    func perform() throws {
        let paths: [String] = try files.paths()
        try HostFiles.makeFolder(BytePath(paths[0]).directory)
        try UserFile.withLock(on: paths, change)
    }
}

struct CurrentContextCommand: LocalCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "current-context", abstract: "Print the current context.",
        discussion: "keelson config current-context")
    @OptionGroup var files: KubeconfigFiles

    func perform() throws {
        guard let name = try files.current() else {
            throw CommandFailure("current-context is not set")
        }
        Standard.say(name)
    }
}

struct GetContextsCommand: LocalCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "get-contexts", abstract: "List contexts.",
        discussion: "keelson config get-contexts")
    @Argument(help: "Names of the contexts to list.") var names: [String] = []
    @Option(name: [.customShort("o", allowingJoined: true), .long], help: "Output format: name.")
    var output: String?
    @Flag(help: "Do not print headings.") var noHeaders: Bool = false
    @OptionGroup var files: KubeconfigFiles

    func perform() throws {
        guard output == nil || output == "name" else {
            throw CommandFailure("--output \(output ?? "") is not available: use name")
        }
        let contexts: [String: JSON?] = Dictionary(
            try files.read().flatMap { $0.document["contexts"].arrayValue ?? [] }
                .map { ($0["name"].stringValue ?? "", $0["context"]) }
        ) { first, _ in first }
        if let unknown = names.first(where: { contexts[$0] == nil }) {
            throw CommandFailure("context \(unknown) not found")
        }
        let shown: [String] = (names.isEmpty ? Array(contexts.keys) : names).sorted()
        guard output == nil else { return Standard.say(shown) }
        let current: String? = try files.current()
        let rows: [[String]] = shown.map { name in
            [name == current ? "*" : "", name]
                + ["cluster", "user", "namespace"].map { contexts[name]?[$0].stringValue ?? "" }
        }
        var widths: [Int] = []
        Standard.say(
            PrintedTable(
                names: ["CURRENT", "NAME", "CLUSTER", "AUTHINFO", "NAMESPACE"], rows: rows
            )
            .lines(&widths, hasNames: !noHeaders))
    }
}

struct UseContextCommand: KubeconfigChange {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "use-context", abstract: "Set the current context.",
        discussion: "keelson config use-context staging", aliases: ["use"])
    @Argument(help: "Name of the context.", completion: Completion.configured(.contexts)) var name:
        String
    @OptionGroup var files: KubeconfigFiles

    func change() throws {
        guard try files.find(name) != nil else {
            throw CommandFailure("no context exists with the name: \(GoText.quoted(name))")
        }
        try files.setCurrent(name)
        Standard.say("Switched to context \(GoText.quoted(name)).")
    }
}

struct SetContextCommand: KubeconfigChange {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "set-context", abstract: "Create or change a context.",
        discussion: "keelson config set-context --current --namespace shop")
    @Argument(help: "Name of the context.", completion: Completion.configured(.contexts)) var name:
        String?
    @Flag(help: "Change the current context.") var current: Bool = false
    @Option(
        name: [.customShort("n", allowingJoined: true), .long], help: "Namespace of the context.")
    var namespace: String?
    @Option(help: "Cluster of the context.") var cluster: String?
    @Option(help: "User of the context.") var user: String?
    @OptionGroup var files: KubeconfigFiles

    func change() throws {
        guard current == (name == nil) else {
            throw CommandFailure("you must specify a non-empty context name or --current, not both")
        }
        guard let name = try name ?? files.current() else {
            throw CommandFailure("no current context is set")
        }
        let found: (file: KubeconfigFiles.File, index: Int)? = try files.find(name)
        var file: KubeconfigFiles.File = try found?.file ?? files.read()[0]
        var contexts: [JSON] = file.document["contexts"].arrayValue ?? []
        if found == nil {
            contexts.append(["name": .string(name), "context": ["cluster": "", "user": ""]])
        }
        for case (let field, let value?) in [
            ("namespace", namespace), ("cluster", cluster), ("user", user),
        ] {
            contexts[found?.index ?? contexts.count - 1]["context"][field] = .string(value)
        }
        file.document["contexts"] = .array(contexts)
        try files.write(file)
        Standard.say("Context \(GoText.quoted(name)) \(found == nil ? "created" : "modified").")
    }
}

struct RenameContextCommand: KubeconfigChange {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "rename-context", abstract: "Rename a context.",
        discussion: "keelson config rename-context keelson production")
    @Argument(help: "Present name of the context.", completion: Completion.configured(.contexts))
    var name: String
    @Argument(help: "New name of the context.") var newName: String
    @OptionGroup var files: KubeconfigFiles

    func change() throws {
        let failure: String = "cannot rename the context \(GoText.quoted(name)), "
        guard let found = try files.find(name) else {
            throw CommandFailure(failure + "it's not in \(try files.read()[0].path)")
        }
        var file: KubeconfigFiles.File = found.file
        guard try files.find(newName) == nil else {
            throw CommandFailure(
                failure + "the context \(GoText.quoted(newName)) already exists in \(file.path)")
        }
        file.document["contexts"]?.withItems { $0[found.index]["name"] = .string(newName) }
        try files.write(file)
        if try files.current() == name { try files.setCurrent(newName) }
        Standard.say("Context \(GoText.quoted(name)) renamed to \(GoText.quoted(newName)).")
    }
}

struct DeleteContextCommand: KubeconfigChange {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "delete-context", abstract: "Delete a context.",
        discussion: "keelson config delete-context staging")
    @Argument(help: "Name of the context.", completion: Completion.configured(.contexts)) var name:
        String
    @OptionGroup var files: KubeconfigFiles

    func change() throws {
        guard let found = try files.find(name) else {
            throw CommandFailure(
                "cannot delete context \(name), not in \(try files.read()[0].path)")
        }
        if try files.current() == name {
            Standard.complain(
                "warning: this removed your active context, use \"keelson config use-context\" to select a different one"
            )
        }
        var file: KubeconfigFiles.File = found.file
        file.document["contexts"]?.withItems { $0.remove(at: found.index) }
        try files.write(file)
        Standard.say("deleted context \(name) from \(file.path)")
    }
}
