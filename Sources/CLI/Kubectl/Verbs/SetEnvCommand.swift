internal import ArgumentParser
internal import ClusterAccess
internal import CommandSupport
internal import HostSystem
internal import Kinds
internal import ModelKinds
internal import Objects
internal import ResourceModel

struct SetEnvCommand: ClusterCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "env",
        abstract: "Set, remove or list the variables of a workload's containers.",
        discussion: """
            keelson set env deployment/web MODE=fast DEBUG-
            keelson set env deployment/web --from=secret/database --prefix=DB_
            """)
    @Argument(
        help: "TYPE NAME… or TYPE/NAME…, then NAME=value or NAME-.",
        completion: Completion.resources(behind: 2))
    var arguments: [String] = []
    @OptionGroup var targets: TargetOptions
    @Option(
        name: [.customShort("e", allowingJoined: true), .long],
        help: "NAME=value, or - for such lines on standard input; repeatable.")
    var env: [String] = []
    @Option(
        name: [.customShort("c", allowingJoined: true), .long],
        help: "The container; * matches any text.")
    var containers: String = "*"
    @Option(help: "configmap/NAME or secret/NAME, whose keys become variables.") var from: String?
    @Option(help: "Only these keys of --from, separated by commas.") var keys: [String] = []
    @Option(help: "Prefix for the names of new variables.") var prefix: String = ""
    @Flag(inversion: .prefixedNo, help: "Change variables that have a value.") var overwrite: Bool =
        true
    @Flag(help: "List the variables, and change nothing.") var list: Bool = false
    @OptionGroup var change: ChangeOptions
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    func run(_ session: Session) throws {
        let first: Int =
            arguments.firstIndex { $0.contains("=") || $0.hasSuffix("-") } ?? arguments.count
        let words: [String] = try (env + arguments[first...]).flatMap {
            $0 == "-" ? try Self.linesOfInput() : [$0]
        }
        let removed: [String] = words.filter { !$0.contains("=") && $0.hasSuffix("-") }.map {
            String($0.dropLast())
        }
        let added: [CoreV1.EnvVar] =
            try words.filter { $0.contains("=") || !$0.hasSuffix("-") }.pairs("variable").map {
                CoreV1.EnvVar.variable(prefix + $0.key, $0.value)
            } + references(session)
        guard !added.contains(where: { removed.contains($0.name) }) else {
            throw CommandFailure(
                "can not both modify and remove the same environment variable in the same command")
        }
        guard list == (added.isEmpty && removed.isEmpty) else {
            throw CommandFailure("specify either variables or --list")
        }
        for place in try targets.places(Array(arguments[..<first]), session) {
            session.attempt { try set(added, removing: removed, place, session) }
        }
    }

    /// Without empty lines and comments. A `#` inside a word belongs to the value.
    private static func linesOfInput() throws -> [String] {
        let bytes: [UInt8] = try Standard.read("-")
        guard let text = String(validating: bytes, as: UTF8.self), !bytes.contains(0) else {
            throw CommandFailure("standard input is not UTF-8 text")
        }
        let lines: [Substring] = text.trimmingPrefix("\u{FEFF}").split {
            ["\n", "\r\n", "\r"].contains($0)
        }
        return try lines.compactMap { line in
            var content: Substring = line[
                ..<(line.firstRange(of: " #")?.lowerBound ?? line.endIndex)
            ]
            .drop(while: \.isWhitespace)
            while content.last?.isWhitespace == true { content.removeLast() }
            guard !content.isEmpty, content.first != "#" else { return nil }
            guard content.contains("=") else {
                throw CommandFailure("a line of standard input is not of the form NAME=value")
            }
            return String(content)
        }
    }

    private func references(_ session: Session) throws -> [CoreV1.EnvVar] {
        guard let from else { return [] }
        let place: ObjectPlace = try ResourceArguments.places([from], session)[0]
        guard
            let field = ["ConfigMap": "configMapKeyRef", "Secret": "secretKeyRef"][place.kind.kind]
        else {
            throw CommandFailure("unsupported resource specified in --from")
        }
        let present: [String] = (try session.get(place)["data"].objectValue?.members ?? []).map(
            \.name
        ).sorted()
        if let missing = keys.apart.first(where: { !present.contains($0) }) {
            throw CommandFailure("\(place.printed) has no key \(GoText.quoted(missing))")
        }
        return present.filter { keys.isEmpty || keys.apart.contains($0) }.map { key in
            let name: String = String(
                key.uppercased().map { $0.isLetter || $0.isNumber ? $0 : "_" })
            var variable = CoreV1.EnvVar.with { $0.name = prefix + name }
            variable.valueFrom = .init([field: ["key": .string(key), "name": .string(place.name)]])
            return variable
        }
    }

    private func set(
        _ added: [CoreV1.EnvVar], removing removed: [String], _ place: ObjectPlace,
        _ session: Session
    ) throws {
        let object: JSON = try session.get(place)
        guard let path = BuiltInKinds.traits(of: object).podSpecPath,
            var spec = object.value(at: path)
        else {
            throw CommandFailure("\(place.printed) has no containers")
        }
        var isFound: Bool = false
        for field in ["initContainers", "containers"] {
            guard var all = spec[field].arrayValue?.map(Container.init) else { continue }
            for index in all.indices where isChosen(all[index].name) {
                isFound = true
                if list { show(all[index], of: place) }
                let variables: [CoreV1.EnvVar] = try changed(
                    all[index].env, added, removed, of: place)
                all[index][optional: \.env] = variables.isEmpty ? nil : variables
            }
            spec[field] = .array(all.map(\.json))
        }
        guard isFound else {
            throw CommandFailure(
                "\(place.printed) has no container matching \(GoText.quoted(containers))")
        }
        var wanted: JSON = object
        wanted.setValue(spec, at: path)
        guard !list, wanted != object || change.output != nil else { return }
        let (patch, type): (JSON, PatchType) = place.kind.threeWayPatch(
            last: object, wanted: wanted, live: object)
        try change.say(
            "env updated", place, try change.patch(place, patch, type: type, verb: "set", session),
            session)
    }

    private static func matches(_ name: Substring, _ pattern: Substring) -> Bool {
        guard let star = pattern.firstIndex(of: "*") else { return name == pattern }
        let (head, tail): (Substring, Substring) = (pattern[..<star], pattern[star...].dropFirst())
        return name.hasPrefix(head)
            && (head.count...name.count).contains { matches(name.dropFirst($0), tail) }
    }

    private func isChosen(_ name: String) -> Bool { Self.matches(name[...], containers[...]) }

    private func changed(
        _ present: [CoreV1.EnvVar], _ added: [CoreV1.EnvVar], _ removed: [String],
        of place: ObjectPlace
    ) throws -> [CoreV1.EnvVar] {
        var variables: [CoreV1.EnvVar] = present.filter { !removed.contains($0.name) }
        for variable in added {
            guard let index = variables.firstIndex(where: { $0.name == variable.name }) else {
                variables.append(variable)
                continue
            }
            guard overwrite || variables[index].json == variable.json else {
                throw CommandFailure(
                    "\(place.kind.resource)/\(place.name) '\(variable.name)' already has a value (\(variables[index].value)), and --overwrite is false"
                )
            }
            variables[index] = variable
        }
        return variables
    }

    private func show(_ container: Container, of place: ObjectPlace) {
        Standard.say(
            "# \(place.kind.kind) \(place.name), container \(container.name)")
        for variable in container.env {
            let name: String = variable.name
            guard let source = variable.valueFrom?.json.objectValue?.members.first else {
                Standard.say("\(name)=\(variable.value)")
                continue
            }
            let origin: String =
                source.value["fieldPath"].stringValue.map { "field path \($0)" }
                ?? source.value["resource"].stringValue.map { "resource field \($0)" }
                ?? "\(source.name.dropLast("KeyRef".count).lowercased()) \(source.value["name"].stringValue ?? ""), key \(source.value["key"].stringValue ?? "")"
            Standard.say("# \(name) from \(origin)")
        }
    }
}
