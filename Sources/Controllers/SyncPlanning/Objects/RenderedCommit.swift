internal import Objects
package import Primitives
package import ResourceModel

/// A document that a source has yielded. It stays encoded, which takes a fraction of the memory.
package struct SourceDocument: Sendable {
    /// As in `deploy/web.yaml:12`.
    package let origin: String
    package let bytes: Bytes

    package init(_ json: JSON, origin: String) {
        self.origin = origin
        bytes = json.encoded
    }

    /// The bytes were encoded from a value, so they parse.
    package var json: JSON { (try? JSON(parsing: bytes)) ?? .null }
}

/// An object as a set applies it.
package struct DeclaredObject: Sendable {
    package let id: MemberID
    package let kind: MemberKind
    package let document: SourceDocument
    /// The values of a Secret that its chart has generated.
    var generatedPaths: [String] = []

    /// Whether the cluster deletes it once it has run, so that its absence is no drift.
    package var expires: Bool { id.isJob && Job(document.json).spec.ttlSecondsAfterFinished != nil }
}

/// All objects of one commit.
package struct RenderedCommit: Sendable {
    package internal(set) var objects: [MemberID: DeclaredObject] = [:]
    package internal(set) var warnings: [String] = []
    /// The objects that existed outside the set until this commit, or an earlier one that never became Ready.
    package var adopted: Set<MemberID> = []
    /// Declared, but not to be applied. Their kinds may be unknown, so each is listed with and without a namespace.
    private var skipped: Set<MemberID> = []

    package init() {}

    package init(
        _ documents: [SourceDocument], of set: ManifestSet, served: [MemberKind],
        mayBeEmpty: Bool = false
    )
        throws(SyncFailure)
    {
        var kinds = Dictionary(served.map { ($0.type, $0) }) { first, _ in first }
        let label: String = Inventory.id(of: MemberID(set.json))
        var later: [SourceDocument] = []
        for document in documents {
            let object = Resource(document.json)
            if skip(object, defaultNamespace: set.spec.defaultNamespace) { continue }
            if let kind = kinds[object.kind] {
                try add(object, kind, document.origin, set, label)
                guard kind.groupKind == MemberID.definitionKind else { continue }
                for new in MemberKind.defined(by: object.json) where kinds[new.type] == nil {
                    kinds[new.type] = new
                }
            } else {
                later.append(document)
            }
        }
        for document in later {
            let object = Resource(document.json)
            guard !object.kind.kind.isEmpty, !object.kind.version.isEmpty else {
                throw .invalid("\(document.origin): apiVersion and kind are required")
            }
            guard let kind = kinds[object.kind] else {
                throw .invalid(
                    "\(document.origin): the cluster has no kind \(object.kind.kind) in \(object.kind.groupVersion), and the commit has no CRD for it"
                )
            }
            try add(object, kind, document.origin, set, label)
        }
        if objects.isEmpty, !mayBeEmpty { throw .invalid("it declares no objects") }
    }

    package func declares(_ id: MemberID) -> Bool { objects[id] != nil || skipped.contains(id) }

    private mutating func skip(_ object: Resource, defaultNamespace: String) -> Bool {
        guard case .skip(let warning)? = ForeignDirective(object.json) else { return false }
        warnings.append(warning)
        let id = MemberID(object.json)
        for namespace in ["", id.namespace.isEmpty ? defaultNamespace : id.namespace] {
            skipped.insert(MemberID(id.groupKind, namespace, id.name))
        }
        return true
    }

    private mutating func add(
        _ given: Resource, _ kind: MemberKind, _ origin: String, _ set: ManifestSet, _ label: String
    ) throws(SyncFailure) {
        let namespace: String =
            given.namespace.isEmpty ? set.spec.defaultNamespace : given.namespace
        guard BytePath(given.name).isFileName else {
            throw .invalid("\(origin): metadata.name is missing or not a valid name")
        }
        guard NameRule.dns1123Label.allows(namespace),
            given.json["metadata"]["namespace"].map({ $0.isNull || $0.stringValue != nil }) != false
        else {
            throw .invalid("\(origin): metadata.namespace must be a DNS label")
        }
        // The server's message would quote a Secret's value.
        for path in ["metadata.labels", "metadata.annotations"]
            + (kind.groupKind == "Secret" ? ["data", "stringData"] : [])
        {
            guard let map = given.json.value(at: path), !map.isNull else { continue }
            guard
                map.objectValue?.members.allSatisfy({
                    $0.value.stringValue != nil || $0.value.isNull
                }) == true
            else {
                throw .invalid("\(origin): \(path) must be a map of strings")
            }
        }
        var object = Resource(ObjectComparison.withEncodedData(Inventory.manifest(of: given.json)))
        object.json["metadata"]["namespace"] = kind.isNamespaced ? .string(namespace) : nil
        object.metadata.labels[Inventory.memberLabel] = label
        object.metadata.annotations[Inventory.setAnnotation] = set.name
        let id = MemberID(object.json)
        if let first = objects.updateValue(
            DeclaredObject(
                id: id, kind: kind, document: SourceDocument(object.json, origin: origin)),
            forKey: id)
        {
            throw .invalid("\(origin): \(id) is also declared in \(first.document.origin)")
        }
    }

    /// Groups objects in the order in which they are written. Those of one group do not depend on each other.
    package func stages(of ids: some Sequence<MemberID>) -> [[DeclaredObject]] {
        Dictionary(grouping: ids.sorted().compactMap { objects[$0] }, by: \.kind.stage).sorted {
            $0.key < $1.key
        }.map(\.value)
    }

    /// A Job that applying this commit creates or resumes.
    package func startedJob(absent: Set<MemberID>, changed: Set<MemberID>, before: RenderedCommit)
        -> MemberID?
    {
        func isSuspended(_ object: DeclaredObject?) -> Bool {
            object.flatMap { Job($0.document.json).spec.suspend } == true
        }
        return changed.filter {
            $0.isJob && !isSuspended(objects[$0])
                && (absent.contains($0) || isSuspended(before.objects[$0]))
        }.min()
    }

    /// A line of JSON with the warnings and an item `[list, kind, namespace, name]` for each adopted or skipped
    /// object, and then a line `[resource, origin, object, generated paths]` for each object.
    package var encoded: Bytes {
        let listed: [JSON] = [("adopted", adopted), ("skipped", skipped)].flatMap { list, ids in
            ids.map { JSON.array([list, $0.groupKind, $0.namespace, $0.name].map(JSON.string)) }
        }
        return objects.values.reduce(into: JSON.array(warnings.map(JSON.string) + listed).encoded) {
            bytes, object in
            bytes +=
                "\n[\"\(object.kind.resource)\",\(JSON.string(object.document.origin).encodedText),"
                .utf8
            bytes += object.document.bytes
            bytes += ",\(JSON.array(object.generatedPaths.map(JSON.string)).encodedText)]".utf8
        }
    }

    package init(decoding bytes: Bytes) throws(JSONError) {
        let lines: [ArraySlice<UInt8>] = bytes.split(separator: UInt8(ascii: "\n"))
        let header: [JSON] = try JSON(parsing: Bytes(lines.first ?? [])).arrayValue ?? []
        warnings = header.compactMap(\.stringValue)
        for item in header {
            guard let words = item.arrayValue?.compactMap(\.stringValue), words.count == 4 else {
                continue
            }
            let id = MemberID(words[1], words[2], words[3])
            if words[0] == "adopted" { adopted.insert(id) }
            if words[0] == "skipped" { skipped.insert(id) }
        }
        for line in lines.dropFirst() {
            let row = try JSON(parsing: Bytes(line))
            let object = Resource(row[2] ?? .null)
            // Release 0.4.0 saved Argo CD's hooks as ordinary objects.
            if skip(object, defaultNamespace: "") { continue }
            let id = MemberID(object.json)
            let kind = MemberKind(
                type: object.kind, resource: row[0].stringValue ?? "",
                isNamespaced: !id.namespace.isEmpty)
            objects[id] = DeclaredObject(
                id: id, kind: kind,
                document: SourceDocument(object.json, origin: row[1].stringValue ?? ""),
                generatedPaths: row[3].arrayValue?.compactMap(\.stringValue) ?? [])
        }
    }
}
