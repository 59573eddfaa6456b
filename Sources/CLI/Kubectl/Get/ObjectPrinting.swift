internal import ClusterAccess
internal import CommandSupport
internal import HostSystem
internal import Printing
internal import ResourceModel

/// `get` with whole objects.
struct ObjectPrinting {
    let command: GetCommand
    let format: ObjectOutput
    let session: Session

    func run(_ query: GetQuery) throws {
        var found: [(object: JSON, kind: ResourceKind)] = []
        var version = ""
        for part in query.parts {
            session.attempt {
                try GetQuery.answers(part, command, session, accept: "application/json") { answer in
                    version = answer["metadata"]["resourceVersion"].stringValue ?? ""
                    let items = part.names.isEmpty
                        ? (answer["items"].arrayValue ?? []).map { part.kind.naming($0) } : [answer]
                    found += items.map { (prepared($0), part.kind) }
                }
            }
        }
        if let path = try command.sortPath() {
            found = ObjectOrder.sorted(found, by: path) { $0.object }
        }
        var shown = found
        if command.watch, command.outputWatchEvents, !isNameFormat {
            shown = found.map { (["object": $0.object, "type": "ADDED"], $0.kind) }
        }
        if !command.watchOnly { try show(shown, query) }
        if command.watch || command.watchOnly {
            guard query.parts.count == 1, query.parts[0].names.count <= 1 else {
                throw CommandFailure("you may only specify a single resource type")
            }
            guard session.failureCount == 0 else { return }
            try watch(query.parts[0], found.map(\.object), version)
        }
    }

    private var isNameFormat: Bool {
        if case .name = format { true } else { false }
    }

    private func prepared(_ object: JSON) -> JSON {
        command.showManagedFields ? object : object.withoutManagedFields
    }

    private func show(_ found: [(object: JSON, kind: ResourceKind)], _ query: GetQuery) throws {
        switch format {
        case .name:
            for (object, kind) in found { Standard.write(format.text(of: object, kind)) }
        case .columns(let columns):
            var widths: [Int] = []
            let objects = found.map(\.object)
            // As with kubectl, what comes before an item that is not there is shown.
            let shown = Array(objects.prefix { columns.missingItem(in: $0) == nil })
            let table = columns.plainTable(of: shown)
            Standard.say(table.lines(&widths, hasNames: !command.noHeaders))
            if shown.count < objects.count {
                _ = try format.checkedText(of: objects[shown.count], nil)
            }
        default:
            // One object that the selector does not choose is an empty list, as for kubectl.
            let isLeftOut =
                found.isEmpty && !command.selectors.isEmpty && !command.ignoreNotFound
            if query.isSingle && !isLeftOut || command.watch {
                for (index, (object, kind)) in found.enumerated() {
                    if index > 0, case .yaml = format { Standard.say("---") }
                    Standard.write(try format.checkedText(of: object, kind))
                }
            } else if session.failureCount == 0 || !found.isEmpty {
                let list: JSON = [
                    "apiVersion": "v1", "items": .array(found.map(\.object)), "kind": "List",
                    "metadata": ["resourceVersion": ""],
                ]
                Standard.write(try format.checkedText(of: list, nil))
            }
        }
    }

    private func watch(_ part: GetQuery.Part, _ found: [JSON], _ version: String) throws {
        // Lines that come later keep to the columns of those that were shown.
        var widths: [Int] = []
        if case .columns(let columns) = format {
            _ = columns.plainTable(of: found).lines(&widths, hasNames: !command.noHeaders)
        }
        var hasNames = command.watchOnly && !command.noHeaders
        try Self.watch(
            part, command, session, accept: "application/json", known: found, version: version
        ) { type, object in
            var shown = prepared(object)
            let isEvent: Bool = command.outputWatchEvents && !isNameFormat
            if isEvent { shown = ["object": shown, "type": .string(type)] }
            let kind = isEvent ? nil : part.kind
            let text = try format.checkedText(of: shown, kind)
            if case .columns(let columns) = format {
                Standard.say(columns.plainTable(of: [shown]).lines(&widths, hasNames: hasNames))
                hasNames = false
                return
            }
            if case .yaml = format { Standard.say("---") }
            Standard.write(text)
        }
    }

    /// Shows what happens to a kind's objects, or to one of them, after a version, for ever or until `--request-timeout`.
    static func watch(
        _ part: GetQuery.Part, _ command: GetCommand, _ session: Session, accept: String,
        known: [JSON], version: String,
        show: @escaping (_ type: String, _ object: JSON) throws -> Void
    ) throws {
        let name = part.names.first.map { "metadata.name=" + SelectorOptions.escaped($0) }
        let watch = CollectionWatch(
            session, part.kind, namespace: part.namespace, labels: command.selectors.labels,
            fields: name ?? command.selectors.fields, accept: accept, known: known,
            version: version)
        _ = try watch.run(until: session.client.requestTimeout.map { .now + $0 }) { type, object in
            try show(type, object)
            return true
        }
    }
}
