package import Primitives
internal import ResourceModel

/// How a client wants to see objects of a resource: as they are, as rows of a table, or their
/// metadata alone.
package struct ObjectView: Sendable {
    /// The forms that can be asked for.
    package enum Form: Sendable, Hashable {
        case object
        case table(version: String, includes: TableInclusion)
        case metadata(version: String)
        case fields(FieldProjection)
    }

    /// What a row carries of its object.
    package enum TableInclusion: String, Sendable, Hashable {
        case none = "None"
        case metadata = "Metadata"
        case object = "Object"
    }

    /// Equal for views of one resource that write the same.
    struct Key: Sendable, Equatable {
        var form: Form
        var apiVersion: String
        var laterDefaults: ObjectIdentifier?
        var showsColumns: Bool = true
    }

    /// The resource.
    let kind: KindDefinition
    let listKind: String
    private(set) var key: Key
    /// How it is shown.
    package var form: Form { key.form }
    /// Tables say what their columns are.
    var showsColumns: Bool { key.showsColumns }
    /// What objects in the store may still lack.
    private let laterDefaults: LaterDefaults?
    /// Whether the items of a list have their apiVersion and kind.
    var typesItems: Bool = true
    /// Seconds since 1970.
    let now: @Sendable () -> Int64

    package init(_ resource: ServedResource, form: Form, now: @escaping @Sendable () -> Int64) {
        kind = resource.kind
        listKind = resource.listKind
        laterDefaults = resource.laterDefaults
        key = Key(
            form: form, apiVersion: resource.kind.apiVersion,
            laterDefaults: resource.laterDefaults.map { ObjectIdentifier($0) })
        self.now = now
    }

    /// Whether objects are parsed to be shown, and not copied as they are.
    var parsesObjects: Bool {
        switch form {
        case .object, .fields: laterDefaults != nil
        case .table, .metadata: true
        }
    }

    /// The same view of the first or a later event of a watch.
    func asShown(first: Bool) -> ObjectView {
        var view = self
        if case .table = form { view.key.showsColumns = first }
        return view
    }

    /// One object.
    package func bytes(of object: VersionedObject) -> Bytes {
        var bytes: Bytes = []
        bytes.reserveCapacity(object.bytes.count + 64)
        write(object, to: &bytes)
        return bytes
    }

    /// Appends one object.
    func write(_ object: VersionedObject, to bytes: inout Bytes) {
        switch form {
        case .object: writeWhole(object, to: &bytes)
        case .metadata(let version):
            // The cache has checked its objects.
            let short: Bytes? = object.selectorValues == nil || object.isConverted(to: key.apiVersion)
                ? nil : StoredObject(object.bytes)?.parts(at: [ArraySlice("metadata.".utf8)])
            Self.partial(parsed(short.map { VersionedObject(bytes: $0, revision: object.revision) } ?? object), version)
                .write(to: &bytes)
        case .table(let version, _): writeTable(object, version, to: &bytes)
        case .fields(let projection): bytes += projected(object, projection)
        }
    }

    /// Whether a watcher is to hear of an object's modification.
    func showsChange(from old: VersionedObject, to new: VersionedObject) -> Bool {
        guard case .fields(let projection) = form, !projection.followsVersion else { return true }
        return projected(old.at(new.revision), projection) != projected(new, projection)
    }

    private func projected(_ object: VersionedObject, _ projection: FieldProjection) -> Bytes {
        func compute() -> Bytes {
            var whole: Bytes = []
            whole.reserveCapacity(object.bytes.count + 64)
            writeWhole(object, to: &whole)
            return projection.applied(to: whole)
        }
        return object.lastProjection?.value(of: projection, compute: compute) ?? compute()
    }

    private func writeWhole(_ object: VersionedObject, to bytes: inout Bytes) {
        laterDefaults == nil ? object.write(apiVersion: key.apiVersion, to: &bytes) : parsed(object).write(to: &bytes)
    }

    /// A line of a watch.
    func line(_ type: WatchEventType, _ object: VersionedObject) -> Bytes {
        var bytes: Bytes = []
        bytes.reserveCapacity(object.bytes.count + 96)
        bytes.append(contentsOf: "{\"type\":\"\(type.rawValue)\",\"object\":".utf8)
        write(object, to: &bytes)
        bytes.append(contentsOf: "}\n".utf8)
        return bytes
    }

    /// A line of a watch that tells of progress.
    func bookmark(_ revision: Revision, endsInitial: Bool) -> Bytes {
        var metadata: JSON = ["resourceVersion": .string("\(revision)")]
        if endsInitial { metadata["annotations"] = ["k8s.io/initial-events-end": "true"] }
        var object: JSON = [
            "apiVersion": .string(kind.apiVersion), "kind": .string(kind.kind),
            "metadata": metadata,
        ]
        switch form {
        case .object, .fields: break
        case .metadata(let version):
            object["kind"] = "PartialObjectMetadata"
            object["apiVersion"] = .string("meta.k8s.io/\(version)")
        case .table(let version, _):
            object = [
                "kind": "Table", "apiVersion": .string("meta.k8s.io/\(version)"),
                "metadata": metadata, "columnDefinitions": [], "rows": [],
            ]
        }
        return Self.line(.bookmark, object)
    }

    /// A line of a watch that ends it.
    func failure(_ failure: APIFailure) -> Bytes { Self.line(.error, failure.status) }

    private static func line(_ type: WatchEventType, _ object: JSON) -> Bytes {
        let event: JSON = ["type": .string(type.rawValue), "object": object]
        return event.encoded + [UInt8(ascii: "\n")]
    }

    /// The object parsed; what is no JSON is shown empty rather than hiding all others.
    func parsed(_ object: VersionedObject) -> JSON {
        // What is no JSON must not hide all others.
        var json = (try? object.parsed(apiVersion: kind.apiVersion)) ?? .emptyObject
        laterDefaults?.set(in: &json)
        return json
    }

    /// Type and metadata alone.
    static func partial(_ object: JSON, _ version: String) -> JSON {
        [
            "kind": "PartialObjectMetadata", "apiVersion": .string("meta.k8s.io/\(version)"),
            "metadata": object["metadata"] ?? .emptyObject,
        ]
    }
}
