internal import Kinds
package import Primitives
package import ResourceModel

/// An object as the store has it: JSON that begins with apiVersion, kind and metadata, without its
/// resourceVersion, which is the revision. It is shown to clients by copying, not by parsing.
package struct VersionedObject: Sendable, Equatable {
    /// The JSON (docs/internals/formats/registry.md).
    package var bytes: Bytes
    /// The revision that made it.
    package var revision: Revision
    /// Set for an object of a watch cache.
    var selectorValues: SelectorValues?
    /// Set for a Node of the watch cache.
    var lastProjection: LastProjection?

    /// What the store has under a key.
    package init(bytes: Bytes, revision: Revision) {
        self.bytes = bytes
        self.revision = revision
    }

    /// Encodes an object for the store.
    package init(_ object: JSON, revision: Revision = .zero) {
        var stored: JSON = object
        if object["apiVersion"].stringValue == AutoscalerVersions.olderVersion {
            stored = AutoscalerVersions.newer(object)
        } else if EventVersions.isGrouped(object) {
            stored = EventVersions.core(object)
        }
        bytes = Self.storageForm(stored).encoded
        self.revision = revision
    }

    /// Whether it may be copied into answers; of what is no object `checked` leaves nothing.
    package var isReadable: Bool { !bytes.isEmpty }

    /// The object, without its bytes if they are none: somebody else has written them, and what
    /// they are copied into could not be read either.
    package var checked: VersionedObject { checked(isParsed: false) }

    /// The same.
    /// - Parameter isParsed: the object is parsed next. That finds out whether it is JSON, which is
    ///   not looked at here then.
    package func checked(isParsed: Bool) -> VersionedObject {
        Self.isObject(bytes, isParsed: isParsed)
            ? self : VersionedObject(bytes: [], revision: revision)
    }

    /// Whether a value of the store is an object: JSON that says what it is and how it is called. A
    /// pod has an identity and containers too: its node would take one without for gone.
    /// - Parameter isParsed: what is no JSON may pass: it is found out elsewhere.
    package static func isObject(_ bytes: Bytes, isParsed: Bool = false) -> Bool {
        guard isParsed || JSON.isValid(bytes), let object = StoredObject(bytes) else {
            return false
        }
        return isWhole({ object.value(at: $0) }, hasList: { object.hasList(at: $0) })
    }

    /// The same of a value that was parsed.
    package static func isObject(_ object: JSON) -> Bool {
        isWhole({ object.value(at: $0) }, hasList: { object.value(at: $0).arrayValue != nil })
    }

    /// Every event and every `get` comes here: the containers are not parsed to see that they are
    /// there.
    private static func isWhole(_ value: (String) -> JSON?, hasList: (String) -> Bool) -> Bool {
        func text(_ path: String) -> String { value(path).stringValue ?? "" }
        let (version, kind) = (text("apiVersion"), text("kind"))
        guard !version.isEmpty, !kind.isEmpty, !text("metadata.name").isEmpty else { return false }
        guard kind == "Pod", version == "v1" else { return true }
        return !text("metadata.uid").isEmpty && hasList("spec.containers")
    }

    /// The object with its resourceVersion, in a version of its group.
    /// - Throws: if the store has no JSON there.
    func parsed(apiVersion: String) throws(JSONError) -> JSON {
        var object = try JSON(parsing: bytes)
        for (path, value) in MicroTimes.repairs(of: bytes) { object.setValue(value, at: path) }
        if apiVersion == AutoscalerVersions.olderVersion {
            object = AutoscalerVersions.older(object)
        } else if apiVersion == EventVersions.groupedVersion, object["kind"] == "Event" {
            object = EventVersions.grouped(object)
        }
        object["apiVersion"] = .string(apiVersion)
        object["metadata", default: .emptyObject]["resourceVersion"] =
            revision == .zero ? nil : .string("\(revision)")
        return object
    }

    /// Whether clients see something else than the stored fields.
    func isConverted(to apiVersion: String) -> Bool {
        apiVersion == AutoscalerVersions.olderVersion
            || apiVersion == EventVersions.groupedVersion || !MicroTimes.repairs(of: bytes).isEmpty
    }

    /// Appends what clients see of it; it must be `checked`, now or when the cache took it in.
    func write(apiVersion: String, to output: inout Bytes) {
        guard !isConverted(to: apiVersion), let parts = Parts(bytes) else {
            // It is converted, or was written in another order. What is no JSON is shown empty:
            // otherwise the list around it would be none either.
            let object = (try? parsed(apiVersion: apiVersion)) ?? .emptyObject
            object.write(to: &output)
            return
        }
        output.append(contentsOf: Parts.start)
        output.append(contentsOf: apiVersion.utf8)
        output.append(contentsOf: bytes[parts.afterVersion..<parts.inMetadata])
        guard revision > .zero else {
            // It was only tried whether it can be made.
            output.append(contentsOf: bytes[parts.inMetadata...])
            return
        }
        output.append(contentsOf: Parts.resourceVersion)
        output.append(contentsOf: String(revision.rawValue).utf8)
        output.append(UInt8(ascii: "\""))
        if bytes[parts.inMetadata] != UInt8(ascii: "}") { output.append(UInt8(ascii: ",")) }
        output.append(contentsOf: bytes[parts.inMetadata...])
    }

    /// The same without apiVersion and kind, which come first.
    func writeUntyped(apiVersion: String, to output: inout Bytes) {
        var typed: Bytes = []
        typed.reserveCapacity(bytes.count + 64)
        write(apiVersion: apiVersion, to: &typed)
        guard let parts = Parts(typed) else { return output += typed }
        output.append(contentsOf: "{\"metadata\":{".utf8)
        output.append(contentsOf: typed[parts.inMetadata...])
    }

    /// The same object at another revision, as a deletion shows its last state.
    func at(_ revision: Revision) -> VersionedObject {
        VersionedObject(bytes: bytes, revision: revision)
    }

    /// Type and metadata first, without a resourceVersion.
    private static func storageForm(_ object: JSON) -> JSON {
        var ordered = JSONObject()
        for name in ["apiVersion", "kind", "metadata"] { ordered[name] = object[name] }
        for member in object.objectValue?.members ?? [] where ordered[member.name] == nil {
            ordered[member.name] = member.value
        }
        var stored = JSON.object(ordered)
        stored["metadata", default: .emptyObject]["resourceVersion"] = nil
        return stored
    }

    /// Where things are in bytes of our own making.
    private struct Parts {
        static let start = Bytes("{\"apiVersion\":\"".utf8)
        static let kind = Bytes("\",\"kind\":\"".utf8)
        static let metadata = Bytes("\",\"metadata\":{".utf8)
        static let resourceVersion = Bytes("\"resourceVersion\":\"".utf8)

        /// The quote behind the apiVersion.
        let afterVersion: Int
        /// The first byte inside of the metadata.
        let inMetadata: Int

        init?(_ bytes: Bytes) {
            guard bytes.starts(with: Self.start),
                let version = bytes[Self.start.count...].firstIndex(of: UInt8(ascii: "\"")),
                bytes[version...].starts(with: Self.kind),
                let kind = bytes[(version + Self.kind.count)...].firstIndex(
                    of: UInt8(ascii: "\"")),
                bytes[kind...].starts(with: Self.metadata),
                kind + Self.metadata.count < bytes.count,
                // Behind a space there may be nothing that the version could stand before.
                bytes[kind + Self.metadata.count] > UInt8(ascii: " ")
            else { return nil }
            afterVersion = version
            inMetadata = kind + Self.metadata.count
        }
    }
}
