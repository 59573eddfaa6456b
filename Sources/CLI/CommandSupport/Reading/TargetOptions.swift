package import ArgumentParser
internal import ClusterAccess
internal import HostSystem
package import ResourceModel

/// The flags by which a verb finds the objects that it acts on.
package struct TargetOptions: ParsableArguments {
    @OptionGroup package var files: FileOptions
    @OptionGroup package var selectors: SelectorOptions
    @Flag(help: "All objects of the kind in the namespace.") package var all = false

    package init() {}

    /// The objects that files, names or selectors stand for.
    /// - Parameter typeMeansAll: whether a type without any selector needs no `--all`.
    package func places(
        _ arguments: [String], _ session: Session, typeMeansAll: Bool = false
    ) throws -> [ObjectPlace] {
        guard files.isEmpty else {
            guard arguments.isEmpty else {
                throw CommandFailure(
                    "when paths, URLs, or stdin is provided as input, you may not specify"
                        + " resource arguments as well")
            }
            return try placesOfFiles(session)
        }
        guard !arguments.isEmpty else {
            throw CommandFailure(
                "you must provide one or more resources by argument or filename")
        }
        let selection = try ResourceArguments.parse(arguments, session.directory)
        if selection.isNamed {
            guard selectors.isEmpty else {
                throw CommandFailure("name cannot be provided when a selector is specified")
            }
            guard !all else {
                throw CommandFailure("setting 'all' parameter but found a non empty selector.")
            }
            let isInNamespace = selection.parts.contains { $0.kind.isNamespaced }
            guard !selectors.allNamespaces || !isInNamespace else {
                throw CommandFailure(
                    "a resource cannot be retrieved by name across all namespaces")
            }
            return try ResourceArguments.places(arguments, session)
        }
        let isBare = selectors.selector == nil && selectors.fieldSelector == nil
        guard all || !selectors.isEmpty || typeMeansAll && isBare else {
            throw CommandFailure("resource(s) were provided, but no name was specified")
        }
        guard !all || selectors.isEmpty else {
            throw CommandFailure("cannot set --all and --selector at the same time")
        }
        let namespace = selectors.allNamespaces ? "" : session.namespace
        return try selection.parts.flatMap { part in
            try session.list(
                part.kind, namespace: namespace, labels: selectors.labels,
                fields: selectors.fields
            ).items.map {
                ObjectPlace(part.kind, namespace: $0.objectNamespace, name: $0.objectName)
            }
        }
    }

    /// The same, but among the objects of files by the labels that they have in the cluster, as
    /// `kubectl label` does it.
    package func placesByLiveLabels(_ arguments: [String], _ session: Session) throws -> [ObjectPlace] {
        guard !files.isEmpty, !selectors.labels.isEmpty else {
            return try places(arguments, session)
        }
        let wanted = try LabelSelector(parsing: selectors.labels)
        var unselected = self
        unselected.selectors.selector = nil
        return try unselected.places(arguments, session).filter {
            wanted.matches(try session.get($0)["metadata"]["labels"])
        }
    }

    /// The objects of files that have the wanted labels there, as `kubectl delete` does it.
    private func placesOfFiles(_ session: Session) throws -> [ObjectPlace] {
        // Files do not have all fields; to pass the selector over would mean more than was said.
        guard selectors.fields.isEmpty else {
            throw CommandFailure("--field-selector cannot be used with -f")
        }
        let wanted = try LabelSelector(parsing: selectors.labels)
        return try files.objects(session)
            .filter { wanted.matches($0.value["metadata"]["labels"]) }.map(\.place)
    }
}

/// How far a change goes.
package struct ChangeOptions: ParsableArguments {
    @Option(
        help: "Change nothing. With server, the API server also runs validation and admission.")
    package var dryRun: DryRun = .none
    @Option(help: "Field manager name for this change.")
    package var fieldManager: String?
    @Option(
        name: [.customShort("o", allowingJoined: true), .long],
        help: "Output format: json, yaml or name.",
        completion: .list(ObjectOutput.names))
    package var output: String?

    package init() {}

    /// A wrong format is told before anything is changed.
    package func validate() throws {
        guard output != nil else { return }
        do {
            _ = try ObjectOutput(output, allowsTable: false)
        } catch let failure as CommandFailure {
            throw ValidationError(failure.message)
        }
    }

    /// Patches an object as far as `--dry-run` allows, and answers with it as it is or would be.
    package func patch(
        _ place: ObjectPlace, _ patch: JSON, type: PatchType, verb: String,
        subresource: String = "", _ session: Session
    ) throws -> JSON {
        guard dryRun != .client else {
            let present = try session.get(place, subresource: subresource)
            return try place.kind.applying(patch, type: type, to: present)
        }
        return try session.patch(
            place, patch, type: type, manager: manager(verb), isDryRun: dryRun == .server,
            subresource: subresource)
    }

    /// Says what has become of an object, as `-o` wants it.
    package func say(_ what: String, _ place: ObjectPlace, _ object: JSON, _ session: Session) throws {
        guard output == nil else {
            let format = try ObjectOutput(output, allowsTable: false)
            if case .yaml = format, session.hasShownObject { Standard.say("---") }
            session.hasShownObject = true
            return Standard.write(format.text(of: object.withoutManagedFields, place.kind))
        }
        Standard.say("\(place.printed) \(what)\(dryRun.suffix)")
    }

    /// Under kubectl's names, so that what one tool set is not foreign to the other.
    package func manager(_ verb: String) -> String { fieldManager ?? "kubectl-" + verb }
}

package enum DryRun: String, ExpressibleByArgument, CaseIterable {
    case none
    case client
    case server

    /// Behind messages.
    package var suffix: String {
        switch self {
        case .none: ""
        case .client: " (dry run)"
        case .server: " (server dry run)"
        }
    }

    /// In queries.
    package var parameter: String { self == .server ? "All" : "" }
}

/// Which objects of a kind are meant.
package struct SelectorOptions: ParsableArguments {
    @Option(
        name: [.customShort("l", allowingJoined: true), .long],
        help: "Label selector, such as app=web,tier!=back.")
    package var selector: String?
    @Option(help: "Field selector, such as status.phase=Running.")
    var fieldSelector: String?
    @Flag(name: [.customShort("A"), .long], help: "Use all namespaces.")
    package var allNamespaces = false

    package var labels: String { Self.terms(ClusterOptions.plain(selector)) }
    package var fields: String { Self.terms(fieldSelector) }
    package var isEmpty: Bool { labels.isEmpty && fields.isEmpty }

    package init() {}

    /// A value as it stands in a field selector: names of roles may have commas.
    package static func escaped(_ value: String) -> String {
        value.map { #"\,="#.contains($0) ? "\\\($0)" : "\($0)" }.joined()
    }

    /// A selector; empty if it has no terms, as `"$A $B"` of a script may: it would match all.
    static func terms(_ text: String?) -> String {
        guard let text, text.contains(where: { !$0.isWhitespace && $0 != "," }) else { return "" }
        return text
    }
}
