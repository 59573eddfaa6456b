internal import EtcdServer
internal import HostSystem
internal import Manifests
internal import ResourceModel

/// The configuration file of a server or an agent: a YAML map from the names of flags to their values.
struct MachineConfig {
    enum Role { case server, agent }

    private static let fileFlags: [String] = ["config", "default-config"]

    /// The file's flags, followed by those of the command line, which win.
    private(set) var arguments: [String] = []
    /// One for each key that the command line overrides.
    private(set) var warnings: [String] = []
    /// The keys that are in effect.
    private var keys: [(name: String, value: JSON, place: String, words: [String])] = []

    init(_ given: [String], for role: Role) throws {
        let (values, rest): ([String: String], [String]) = try OwnFlags.take(
            Self.fileFlags, from: given)
        var paths: [String] = []
        if let path = values["config"] ?? values["default-config"] {
            if values["config"] != nil || HostFiles.status(path) != nil { paths = [path] }
            paths += HostFiles.names(in: path + ".d").sorted()
                .filter { !$0.hasPrefix(".") && [".yaml", ".yml"].contains(where: $0.hasSuffix) }
                .map { path + ".d/" + $0 }
        }
        let files: [(path: String, text: [UInt8])]
        do {
            files = try paths.map { ($0, try HostFiles.read($0)) }
        } catch {
            throw FlagError("cannot read the configuration: \(error)")
        }
        // The units name their data directory before this flag. It yields to the file until it has data.
        let defaults: [String] = Array(given.prefix { !$0.hasPrefix("--default-config") })
        let (unit, others): ([String: String], [String]) = try OwnFlags.take(
            ["data-dir"], from: defaults)
        guard defaults.count < given.count, let directory = unit["data-dir"],
            ["kubeconfig", "member", "agent.json"].allSatisfy({
                HostFiles.status(directory + "/" + $0) == nil
            })
        else {
            try self.init(files, flags: rest, for: role)
            return
        }
        let flags: [String] = try OwnFlags.take(
            Self.fileFlags, from: others + given.dropFirst(defaults.count)
        ).rest
        try self.init(files, flags: flags, for: role)
        if !OwnFlags.names(arguments, [:]).contains("data-dir") {
            arguments = ["--data-dir", directory] + arguments
        }
    }

    /// As in k3s, a later file replaces the value of a key, or with `KEY+` adds to it.
    init(_ files: [(path: String, text: [UInt8])], flags: [String], for role: Role)
        throws(FlagError)
    {
        for (path, text) in files { try read(text, at: path, flags: flags, for: role) }
        arguments = keys.flatMap(\.words) + flags
    }

    /// Errors never quote a value, since one may be a token.
    private mutating func read(_ text: [UInt8], at path: String, flags: [String], for role: Role)
        throws(FlagError)
    {
        let documents: [Manifest]
        do {
            documents = try Manifest.documents(in: text, keepsPlaces: true)
        } catch {
            throw FlagError("\(path):\(error.line): not valid YAML, or a key is given twice")
        }
        guard documents.count <= 1, documents.allSatisfy({ $0.value.objectValue != nil }) else {
            throw FlagError("\(path): expected one map from the names of flags to their values")
        }
        let own: [ServerFlag] =
            role == .agent ? ServerFlag.ofAgent : ServerFlag.sections.flatMap(\.flags)
        let overridden: Set<String> = OwnFlags.names(flags, [:])
        for member in documents.first?.value.objectValue?.members ?? [] {
            let isAdded: Bool = member.name.hasSuffix("+")
            let name: String = isAdded ? String(member.name.dropLast()) : member.name
            let place: String = "\(path):\(documents[0].places?.place(of: member.name).line ?? 1)"
            let flag: ServerFlag? = own.first {
                $0.name == name && !(Self.fileFlags + ["check"]).contains(name)
            }
            let store: StoreFlag? = role == .server ? StoreFlag.all.first { $0.name == name } : nil
            guard flag != nil || store != nil else {
                throw FlagError(
                    "\(place): unknown key \(GoText.quoted(name)); see keelson \(role) --help")
            }
            guard !isAdded || flag?.isRepeatable == true else {
                throw FlagError(
                    "\(place): \(name) cannot be repeated, so nothing can be added to it")
            }
            if overridden.contains(name), flag?.isRepeatable != true {
                warnings.append("--\(name) on the command line overrides \(place)")
                continue
            }
            guard let words = Self.words(name, member.value, documents[0].places, flag, store)
            else {
                let isSwitch: Bool = store?.isBoolean ?? flag?.isSwitch == true
                if flag?.isRepeatable == true {
                    throw FlagError(
                        "\(place): \(name) must be a text or a list of texts, as in [a=b, c=d]")
                }
                throw FlagError(
                    "\(place): \(name) must be "
                        + (isSwitch
                            ? "true or false" : "a text or a number; quote words such as no"))
            }
            if !isAdded { keys.removeAll { $0.name == name } }
            keys.append((name, member.value, place, words))
        }
    }

    /// Parses the arguments. An error gains the lines of the keys whose flag or value it mentions.
    func parsed<Settings>(by parse: ([String]) throws -> Settings) throws(FlagError) -> Settings {
        do {
            return try parse(arguments)
        } catch {
            let message: String = "\(error)"
            let words: [Substring] = message.split { !$0.isLetter && !$0.isNumber && $0 != "-" }
            let namesFlag: Bool = words.contains { $0.hasPrefix("--") }
            let places: [String] = keys.filter { key in
                if namesFlag { return words.contains("--\(key.name)") }
                return (key.value.arrayValue ?? [key.value]).compactMap(\.stringValue)
                    .flatMap { $0.split(separator: ",") }
                    .contains { message.firstRange(of: "\"\($0)\"") != nil }
            }.map { "\($0.name) is set at \($0.place)" }
            throw FlagError(
                places.isEmpty ? message : "\(message) (\(places.joined(separator: ", ")))")
        }
    }

    /// Nil for a value of the wrong type.
    private static func words(
        _ name: String, _ value: JSON, _ places: FieldPlaces?, _ flag: ServerFlag?,
        _ store: StoreFlag?
    ) -> [String]? {
        if store?.isBoolean == true { return value.boolValue.map { ["--\(name)=\($0)"] } }
        if flag?.isSwitch == true { return value.boolValue.map { $0 ? ["--" + name] : [] } }
        let items: [JSON] = value.arrayValue ?? [value]
        let texts: [String] = items.enumerated().compactMap { index, item in
            guard item.numberValue != nil else { return item.stringValue }
            // YAML reads 010 as 8 and 1.30 as 1.3, but a flag takes them as they are written.
            return places?.text(of: "\(name)[\(index)]") ?? item.encodedText
        }
        guard texts.count == items.count else { return nil }
        if flag?.isRepeatable == true { return texts.map { "--\(name)=\($0)" } }
        guard value.arrayValue == nil || flag?.takesList ?? true else { return nil }
        return ["--\(name)=" + texts.joined(separator: ",")]
    }
}
