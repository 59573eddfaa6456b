internal import ArgumentParser
internal import BackupSource
internal import ClusterAccess
internal import CommandSupport
internal import HostSystem
internal import ObjectHistory
internal import Printing
internal import ResourceModel

/// `keelson get`.
package struct GetCommand: ClusterCommand {
    static let configuration = CommandConfiguration(
        commandName: "get", abstract: "List or print objects.",
        discussion: """
            keelson get pods -o wide
            keelson get deployment/web service/web -o yaml
            keelson get pods -l app=web -w
            keelson get deployments -A --from etcd.db
            """)
    @Argument(
        help: "TYPE[,TYPE] [NAME…] or TYPE/NAME….",
        completion: Completion.resources(behind: 1))
    var resources: [String] = []
    @Option(
        name: [.customShort("o", allowingJoined: true), .long],
        help: "Output format: wide, json, yaml, name, jsonpath=… or custom-columns=….",
        completion: .list(ObjectOutput.names))
    var output: String?
    @Flag(name: .shortAndLong, help: "Watch for changes after listing.")
    var watch = false
    @Flag(help: "Watch for changes without listing first.") var watchOnly = false
    @Flag(help: "Print the event type of each change.")
    var outputWatchEvents = false
    @Flag(help: "Omit column headers.") var noHeaders = false
    @Flag(help: "Show all labels.") var showLabels = false
    @Flag(help: "Prefix names with their kind.") var showKind = false
    @Flag(help: "Keep managedFields in JSON and YAML output.") var showManagedFields = false
    @Option(
        name: [.customShort("L", allowingJoined: true), .long],
        help: "Show this label as a column; repeatable.")
    var labelColumns: [String] = []
    @Option(help: "Sort by a JSONPath, such as .metadata.name.") var sortBy: String?
    @Option(help: "Page size of list requests; 0 disables paging.") var chunkSize = 500
    @Flag(help: "Succeed if the object does not exist.") var ignoreNotFound = false
    @Option(help: "Get this subresource, such as status.") var subresource: String?
    @Option(help: "Print the response to a GET of this path.") var raw: String?
    @Option(help: "Show objects as they were: an RFC 3339 time, an age (10m) or a revision (r4711).")
    var at: String?
    @OptionGroup var files: FileOptions
    @OptionGroup var selectors: SelectorOptions
    @OptionGroup(title: "Backup") var backup: BackupSourceOptions
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    package init() {}

    mutating func validate() { backup.useEnvironment(forLocation: at != nil) }

    func session() throws -> Session {
        guard backup.from == nil || !(watch || watchOnly) else {
            throw CommandFailure("--from cannot be combined with --watch")
        }
        return try backup.session(cluster, at: try at.map { try HistoryRequests.moment($0, flag: "at") })
    }

    func run(_ session: Session) throws {
        let moment: Moment? = try moment(session)
        if let raw {
            Standard.write(try session.client.bytes(ClusterClient.Request("GET", raw)))
            return
        }
        let format = try ObjectOutput(output)
        var query = try GetQuery(self, session)
        for index in query.parts.indices { query.parts[index].moment = moment }
        if case .table(let isWide) = format {
            try TablePrinting(command: self, isWide: isWide, session: session).run(query)
        } else {
            try ObjectPrinting(command: self, format: format, session: session).run(query)
        }
    }

    /// What `--sort-by` says.
    func sortPath() throws -> JSONPath? {
        do {
            return try sortBy.map { try JSONPath(relaxed: $0) }
        } catch {
            throw CommandFailure("\(error)")
        }
    }
}

/// What `get` asks the server for.
struct GetQuery {
    /// Paths of single objects, or of a collection, of one kind.
    struct Part {
        var kind: ResourceKind
        /// In the namespace that counts; nothing for all of them.
        var names: [String]
        var namespace: String
        /// Nil for the present.
        var moment: Moment?
    }

    var parts: [Part]
    var isNamed: Bool
    /// Kinds are shown with names.
    var isOfSeveralKinds: Bool

    init(_ command: GetCommand, _ session: Session) throws {
        guard command.files.isEmpty else {
            guard command.resources.isEmpty else {
                throw CommandFailure(
                    "when paths, URLs, or stdin is provided as input, you may not specify"
                        + " resource arguments as well")
            }
            guard command.selectors.fields.isEmpty else {
                throw CommandFailure(
                    "--field-selector cannot be used with -f")
            }
            // A wrong selector is told once, and not for each object.
            _ = try LabelSelector(parsing: command.selectors.labels)
            parts = try command.files.objects(session).map {
                Part(kind: $0.place.kind, names: [$0.place.name], namespace: $0.place.namespace)
            }
            isNamed = true
            isOfSeveralKinds = Set(parts.map(\.kind)).count > 1
            return
        }
        guard !command.resources.isEmpty else {
            throw CommandFailure(
                "Required resource not specified.\nUse \"keelson api-resources\" for a complete"
                    + " list of supported resources")
        }
        let selection = try ResourceArguments.parse(command.resources, session.directory)
        if selection.isNamed {
            guard command.selectors.isEmpty else {
                throw CommandFailure("name cannot be provided when a selector is specified")
            }
            guard !command.selectors.allNamespaces else {
                throw CommandFailure(
                    "a resource cannot be retrieved by name across all namespaces")
            }
        }
        let namespace = command.selectors.allNamespaces ? "" : session.namespace
        parts = selection.parts.map { Part(kind: $0.kind, names: $0.names, namespace: namespace) }
        isNamed = selection.isNamed
        isOfSeveralKinds = selection.isOfSeveralKinds
    }

    /// One object, shown as itself and not as a list.
    var isSingle: Bool { isNamed && parts.count == 1 && parts[0].names.count == 1 }

    /// The requests of a part, each for an object or a page of a collection, handed on with
    /// their answers. What goes wrong with one object is told and does not end the command.
    static func answers(
        _ part: Part, _ command: GetCommand, _ session: Session, accept: String,
        query: [(String, String)] = [], onAnswer: (JSON) throws -> Void
    ) throws {
        let root: String = part.moment == nil ? "" : HistoryRequests.root
        let query: [(String, String)] = query + [("at", part.moment?.description ?? "")]
        var request = ClusterClient.Request("GET", root + part.kind.path(namespace: part.namespace))
        request.accept = accept
        guard part.names.isEmpty else {
            // Beside names there are none, but beside files: they choose by what is there, as
            // kubectl does it, not by what the files say.
            let wanted = try LabelSelector(parsing: command.selectors.labels)
            for name in part.names {
                request.path = try root + ObjectPlace(part.kind, namespace: part.namespace, name: name)
                    .path(command.subresource ?? "")
                request.query = query
                session.attempt {
                    do {
                        let answer = try session.client.json(request)
                        // A table has the object's metadata in its row.
                        let object = answer["rows"][0]["object"] ?? answer
                        guard wanted.matches(object["metadata"]["labels"]) else { return }
                        try onAnswer(answer)
                    } catch let failure as APIFailure
                        where failure.reason == .notFound && command.ignoreNotFound
                    {}
                }
            }
            return
        }
        var token = ""
        repeat {
            request.query =
                [
                    ("labelSelector", command.selectors.labels),
                    ("fieldSelector", command.selectors.fields),
                    ("limit", command.chunkSize > 0 ? "\(command.chunkSize)" : ""),
                    ("continue", token),
                ] + query
            let answer = try session.client.list(
                part.kind, request, labels: command.selectors.labels,
                fields: command.selectors.fields)
            try onAnswer(answer)
            token = answer["metadata"]["continue"].stringValue ?? ""
        } while !token.isEmpty
    }
}
