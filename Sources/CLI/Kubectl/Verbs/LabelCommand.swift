internal import ArgumentParser
internal import ClusterAccess
internal import CommandSupport
internal import HostSystem
internal import ResourceModel

/// `keelson label`.
package struct LabelCommand: ClusterCommand {
    static let configuration = CommandConfiguration(
        commandName: "label", abstract: "Set and remove labels.",
        discussion: "keelson label pod web tier=front old-")
    @Argument(
        help: "TYPE NAME… or TYPE/NAME…, then KEY=VALUE to set and KEY- to remove.",
        completion: Completion.resources(behind: 1))
    var arguments: [String] = []
    @OptionGroup var options: MetadataOptions
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    package init() {}

    func run(_ session: Session) throws {
        try MetadataChange(field: "labels", word: "label", options: options)
            .run(arguments, session)
    }
}

/// `keelson annotate`.
package struct AnnotateCommand: ClusterCommand {
    static let configuration = CommandConfiguration(
        commandName: "annotate", abstract: "Set and remove annotations.",
        discussion: "keelson annotate deployment web note='some words' old-")
    @Argument(
        help: "TYPE NAME… or TYPE/NAME…, then KEY=VALUE to set and KEY- to remove.",
        completion: Completion.resources(behind: 1))
    var arguments: [String] = []
    @OptionGroup var options: MetadataOptions
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    package init() {}

    func run(_ session: Session) throws {
        try MetadataChange(field: "annotations", word: "annotation", options: options)
            .run(arguments, session)
    }
}

/// The flags of `label` and `annotate`.
struct MetadataOptions: ParsableArguments {
    @OptionGroup var targets: TargetOptions
    @Flag(help: "Replace existing values.") var overwrite = false
    @Flag(help: "List the current values.") var list = false
    @Option(help: "Update only if the object has this resourceVersion.")
    var resourceVersion: String?
    @OptionGroup var change: ChangeOptions
}

/// Sets and removes labels or annotations.
private struct MetadataChange {
    /// In the metadata.
    let field: String
    /// In messages.
    let word: String
    let options: MetadataOptions

    func run(_ arguments: [String], _ session: Session) throws {
        let first = arguments.firstIndex { $0.contains("=") || $0.hasSuffix("-") }
        let resources = Array(arguments[..<(first ?? arguments.count)])
        let (set, removed) = try Self.parse(arguments[resources.count...], word)
        guard options.list || !set.isEmpty || !removed.isEmpty else {
            throw CommandFailure("at least one \(word) update is required")
        }
        for place in try options.targets.placesByLiveLabels(resources, session) {
            session.attempt { try change(place, set, removed, session) }
        }
    }

    private static func parse(
        _ texts: ArraySlice<String>, _ word: String
    ) throws -> (set: [(String, String)], removed: [String]) {
        var set: [(String, String)] = []
        var removed: [String] = []
        for text in texts {
            if let equals = text.firstIndex(of: "=") {
                set.append((String(text[..<equals]), String(text[text.index(after: equals)...])))
            } else if text.hasSuffix("-") {
                removed.append(String(text.dropLast()))
            } else {
                throw CommandFailure(
                    "all resources must be specified before \(word) changes: \(text)")
            }
        }
        for (key, value) in set where word == "label" {
            guard let problem = NameRule.labelValue.problems(value).first else { continue }
            throw CommandFailure("invalid label value: \(GoText.quoted(key + "=" + value)): \(problem)")
        }
        if let both = set.first(where: { removed.contains($0.0) }) {
            throw CommandFailure(
                "can not both modify and remove a \(word) in the same command: \(both.0)")
        }
        return (set, removed)
    }

    private func change(
        _ place: ObjectPlace, _ set: [(String, String)], _ removed: [String], _ session: Session
    ) throws {
        let object = try session.get(place)
        let present = object["metadata"][field]
        if options.list {
            var shown: JSON = present ?? .emptyObject
            for (key, value) in set { shown[key] = .string(value) }
            for key in removed { shown[key] = nil }
            if !set.isEmpty || !removed.isEmpty { Standard.complain("Warning: --list changes nothing") }
            Standard.say((shown.objectValue?.members ?? []).sorted { $0.name < $1.name }
                .map { "\($0.name)=\($0.value.stringValue ?? "")" })
            return
        }
        var values = JSON.emptyObject
        for (key, value) in set {
            if let there = present[key].stringValue, there != value, !options.overwrite {
                let conflict: String = "'\(key)' already has a value (\(there))"
                throw CommandFailure(
                    word == "label"
                        ? conflict + ", and --overwrite is false"
                        : "--overwrite is false but found the following declared annotation(s): " + conflict)
            }
            values[key] = .string(value)
        }
        for key in removed {
            if present[key] == nil, word == "label" { Standard.say("\(word) \(GoText.quoted(key)) not found.") }
            values[key] = JSON.null
        }
        var metadata = JSON.emptyObject
        metadata[field] = values
        if let version = options.resourceVersion { metadata["resourceVersion"] = .string(version) }
        let outcome = try options.change.patch(
            place, ["metadata": metadata], type: .merge,
            verb: word == "label" ? "label" : "annotate", session)
        let changes = set.contains { present[$0.0].stringValue != $0.1 }
        let removes = removed.contains { present[$0] != nil }
        try options.change.say(said(changes: changes, removes: removes), place, outcome, session)
    }

    private func said(changes: Bool, removes: Bool) -> String {
        guard word == "label" else { return "annotated" }
        if changes, removes { return "modified" }
        return changes ? "labeled" : removes ? "unlabeled" : "not labeled"
    }
}
