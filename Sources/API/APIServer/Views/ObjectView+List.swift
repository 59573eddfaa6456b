package import Primitives
internal import ResourceModel

/// A page of a list.
package struct ListPage: Sendable {
    /// A page of a list with a limit ends early once it has so many bytes.
    static let bytesMax: Int = 8 << 20

    /// The objects, in the order of their keys.
    var objects: [VersionedObject]
    /// The revision at which all of the list is read.
    var revision: Revision
    /// Where the next page begins; nil on the last one.
    var continueToken: String?
    /// How many objects follow, where it is known.
    var remaining: Int64?
    /// Whether the objects are the cache's own, and so take no more memory.
    var isCached: Bool = false

    package init(
        objects: [VersionedObject], revision: Revision, continueToken: String? = nil,
        remaining: Int64? = nil, isCached: Bool = false
    ) {
        self.objects = objects
        self.revision = revision
        self.continueToken = continueToken
        self.remaining = remaining
        self.isCached = isCached
    }

    var byteCount: Int { objects.reduce(0) { $0 + $1.bytes.count } }
}

extension ObjectView {
    static let listEnd: Bytes = Bytes("]}\n".utf8)

    /// A page of a list, in this view.
    package func bytes(of page: ListPage) -> Bytes {
        var bytes = head(of: page)
        bytes.reserveCapacity(bytes.count + page.byteCount + 48 * page.objects.count + 8)
        for (index, object) in page.objects.enumerated() {
            write(item: object, isFirst: index == 0, to: &bytes)
        }
        bytes += Self.listEnd
        return bytes
    }

    /// Everything before the first item.
    func head(of page: ListPage) -> Bytes {
        let metadata = Self.metadata(of: page)
        var (apiVersion, kind) = (self.kind.apiVersion, listKind)
        switch form {
        case .table(let version, _): return tableHead(version, listMetadata: metadata)
        case .metadata(let version):
            (apiVersion, kind) = ("meta.k8s.io/\(version)", "PartialObjectMetadataList")
        case .object, .fields: break
        }
        let head: JSON = [
            "kind": .string(kind), "apiVersion": .string(apiVersion), "metadata": metadata,
        ]
        return Bytes(head.encoded.dropLast()) + Bytes(",\"items\":[".utf8)
    }

    /// Appends an item of a list, or a row of a table.
    func write(item object: VersionedObject, isFirst: Bool, to bytes: inout Bytes) {
        if !isFirst { bytes.append(UInt8(ascii: ",")) }
        guard case .table(let version, let includes) = form else {
            guard !typesItems, form == .object else { return write(object, to: &bytes) }
            return object.writeUntyped(apiVersion: key.apiVersion, to: &bytes)
        }
        if includes == .metadata, writeRow(copying: object, version, to: &bytes) { return }
        let parsed = parsed(object)
        var row: JSON = ["cells": cells(of: parsed)]
        switch includes {
        case .none: break
        case .metadata: row["object"] = Self.partial(parsed, version)
        case .object: row["object"] = parsed
        }
        row.write(to: &bytes)
    }

    private func cells(of object: JSON) -> JSON {
        let nowSeconds: Int64 = now()
        let name: [JSON] = placesName ? [] : [object["metadata"]["name"] ?? ""]
        return .array(name + kind.columns.map { $0.cell(object, nowSeconds) })
    }

    /// Appends a row whose metadata is copied, and of whose object only a part is parsed.
    /// - Returns: false for an object that must be converted, or whose columns are a user's.
    private func writeRow(copying object: VersionedObject, _ version: String, to bytes: inout Bytes)
        -> Bool
    {
        guard kind.traits.strategyCoversSchema, object.revision > .zero,
            !object.isConverted(to: key.apiVersion), let stored = StoredObject(object.bytes),
            // What is no JSON gets the general path's empty row.
            object.selectorValues != nil || JSON.isValid(object.bytes),
            let parsed = try? JSON(parsing: object.bytes, omitting: kind.traits.unreadByColumns),
            parsed["metadata"]["resourceVersion"] == nil
        else { return false }
        bytes += "{\"cells\":".utf8
        cells(of: parsed).write(to: &bytes)
        bytes += ",\"object\":{\"kind\":\"PartialObjectMetadata\",\"apiVersion\":\"meta.k8s.io/".utf8
        bytes += version.utf8
        bytes += "\",\"metadata\":".utf8
        stored.writeMetadata(to: &bytes, resourceVersion: object.revision.rawValue)
        bytes += "}}".utf8
        return true
    }

    private static func metadata(of page: ListPage) -> JSON {
        var metadata: JSON = ["resourceVersion": .string("\(page.revision)")]
        if let token = page.continueToken { metadata["continue"] = .string(token) }
        if let remaining = page.remaining, page.continueToken != nil {
            metadata["remainingItemCount"] = .integer(remaining)
        }
        return metadata
    }

    /// Appends a table (meta.k8s.io Table) of one row.
    func writeTable(_ object: VersionedObject, _ version: String, to bytes: inout Bytes) {
        let metadata: JSON = ["resourceVersion": .string("\(object.revision)")]
        bytes += tableHead(version, listMetadata: metadata)
        write(item: object, isFirst: true, to: &bytes)
        bytes.append(contentsOf: "]}".utf8)
    }

    private func tableHead(_ version: String, listMetadata: JSON) -> Bytes {
        let head: JSON = [
            "kind": "Table", "apiVersion": .string("meta.k8s.io/\(version)"),
            "metadata": listMetadata,
            "columnDefinitions": showsColumns ? .array(columnDefinitions) : .null,
        ]
        return Bytes(head.encoded.dropLast()) + Bytes(",\"rows\":[".utf8)
    }

    /// Whether a built-in kind has its own column for the name.
    private var placesName: Bool {
        kind.traits.strategyCoversSchema && kind.columns.contains { $0.name == "Name" }
    }

    private var columnDefinitions: [JSON] {
        let name: JSON = [
            "name": "Name", "type": "string", "format": "name",
            "description": "Name must be unique within a namespace.", "priority": 0,
        ]
        return (placesName ? [] : [name])
            + kind.columns.map { column in
                [
                    "name": .string(column.name), "type": .string(column.type),
                    "format": placesName && column.name == "Name" ? "name" : .string(column.format),
                    "description": .string(column.summary),
                    "priority": .integer(Int64(column.priority)),
                ]
            }
    }
}
