internal import CYAML
internal import Glibc

/// Reads etcd's YAML or JSON configuration file into flag names and values.
///
/// SAFETY: the parser and the file live for one call of `read`; an event's strings are copied
/// before the event is freed.
struct ConfigFile {
    private enum Token: Equatable {
        case scalar(String?)
        case mappingStart
        case sequenceStart
        case end
    }

    private let path: String
    private var tokens: ArraySlice<(token: Token, line: Int)> = []
    private var anchors: [String: String] = [:]
    private var flags: [(name: String, value: String)] = []

    /// The settings of a file as flags, in its order. Lists are joined by commas.
    /// - Throws: `.contradiction` with the file, the line and the problem.
    static func read(_ path: String) throws(SettingsError) -> [(name: String, value: String)] {
        var file: ConfigFile = ConfigFile(path: path)
        try file.scan()
        guard let first = file.tokens.popFirst(), first.token != .scalar(nil) else { return [] }
        guard first.token == .mappingStart else {
            throw file.problem("expected a mapping of settings", first.line)
        }
        try file.readMapping(section: nil)
        if let extra = file.tokens.first { throw file.problem("expected one document", extra.line) }
        return file.flags
    }

    private init(path: String) {
        self.path = path
    }

    private func problem(_ text: String, _ line: Int) -> SettingsError {
        .contradiction("\(path):\(line): \(text)")
    }

    private mutating func readMapping(section: String?) throws(SettingsError) {
        while let key = tokens.popFirst(), key.token != .end {
            guard case .scalar(let name?) = key.token, let value = tokens.popFirst() else {
                throw problem("expected the name of a setting", key.line)
            }
            switch value.token {
            case .scalar(let text):
                if let text { flags.append((Self.flag(name, in: section), text)) }
            case .sequenceStart:
                flags.append((Self.flag(name, in: section), try readList(name)))
            case .mappingStart where section == nil: try readMapping(section: name)
            case .mappingStart, .end: throw problem("expected a value for \(name)", value.line)
            }
        }
    }

    private mutating func readList(_ name: String) throws(SettingsError) -> String {
        var items: [String] = []
        while let item = tokens.popFirst(), item.token != .end {
            guard case .scalar(let text) = item.token else {
                throw problem("expected a list of strings for \(name)", item.line)
            }
            items.append(text ?? "")
        }
        return items.joined(separator: ",")
    }

    /// The flag that a key of a section stands for.
    private static func flag(_ key: String, in section: String?) -> String {
        switch (section, key) {
        case (nil, _), ("discovery-config", _): key
        case ("client-transport-security", "allowed-hostname"): "client-cert-allowed-hostname"
        case ("client-transport-security", "crl-file"): "client-crl-file"
        case ("client-transport-security", _): key
        case ("peer-transport-security", "allowed-cn"),
            ("peer-transport-security", "allowed-hostname"):
            "peer-cert-" + key
        case ("peer-transport-security", _): "peer-" + key
        case ("socket-options", _): "socket-" + key
        case (let section?, _): "\(section).\(key)"
        }
    }

    private mutating func scan() throws(SettingsError) {
        guard let file = unsafe fopen(path, "re") else {
            throw .contradiction("cannot read --config-file \(path): \(systemText(errno))")
        }
        defer { unsafe fclose(file) }
        let parser: UnsafeMutablePointer<yaml_parser_t> = .allocate(capacity: 1)
        defer { unsafe parser.deallocate() }
        guard unsafe yaml_parser_initialize(parser) == 1 else { throw problem("out of memory", 1) }
        defer { unsafe yaml_parser_delete(parser) }
        unsafe yaml_parser_set_input_file(parser, file)
        while true {
            var event: yaml_event_t = unsafe yaml_event_t()
            guard unsafe yaml_parser_parse(parser, &event) == 1 else {
                let text: String? = unsafe parser.pointee.problem.map { unsafe String(cString: $0) }
                throw problem(text ?? "not YAML", unsafe parser.pointee.problem_mark.line + 1)
            }
            defer { unsafe yaml_event_delete(&event) }
            if unsafe event.type == YAML_STREAM_END_EVENT { return }
            let line: Int = unsafe event.start_mark.line + 1
            guard tokens.count < 100_000 else { throw problem("too many values", line) }
            if let token = try unsafe token(of: event, line) { tokens.append((token, line)) }
        }
    }

    private mutating func token(of event: yaml_event_t, _ line: Int) throws(SettingsError) -> Token?
    {
        switch unsafe event.type {
        case YAML_MAPPING_START_EVENT: return .mappingStart
        case YAML_SEQUENCE_START_EVENT: return .sequenceStart
        case YAML_MAPPING_END_EVENT, YAML_SEQUENCE_END_EVENT: return .end
        case YAML_ALIAS_EVENT:
            guard let text = unsafe anchors[String(cString: event.data.alias.anchor)] else {
                throw problem("an alias must refer to a single value", line)
            }
            return .scalar(text)
        case YAML_SCALAR_EVENT:
            let text: String = unsafe String(cString: event.data.scalar.value)
            if let anchor = unsafe event.data.scalar.anchor {
                unsafe anchors[String(cString: anchor)] = text
            }
            let isPlain: Bool = unsafe event.data.scalar.style == YAML_PLAIN_SCALAR_STYLE
            let isNull: Bool = isPlain && ["", "~", "null", "Null", "NULL"].contains(text)
            return .scalar(isNull ? nil : text)
        default: return nil
        }
    }
}
