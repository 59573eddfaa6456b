internal import Primitives

/// A change of one object, as the watch cache keeps it. Belongs to the event loop.
final class CacheEvent {
    /// The revision of the change.
    let revision: Revision
    /// NAMESPACE/NAME, or the name alone.
    let place: String
    /// The object after the change; nil for a deletion.
    let object: VersionedObject?
    /// The object before the change; nil for a creation.
    let previous: VersionedObject?
    /// What was written for watchers that see the same, while it is being published.
    private var written: [(type: WatchEventType, view: ObjectView.Key, line: Bytes)] = []

    /// Who reads it from now on comes alone: nothing is kept for others.
    private var isPublished = false

    /// The hashes of one field's values, after and before the change.
    private var hashedKey: Bytes = []
    private var hashes: (new: Int?, old: Int?) = (nil, nil)

    init(revision: Revision, place: String, object: VersionedObject?, previous: VersionedObject?) {
        self.revision = revision
        self.place = place
        self.object = object
        self.previous = previous
    }

    /// Bytes that it holds.
    var bytes: Int { (object?.bytes.count ?? 0) + (previous?.bytes.count ?? 0) }

    /// False if neither version of the object has this value. It is quick, since after a restart each
    /// node passes over the recent changes of all pods.
    func mayHave(_ field: WatchIndex.Field) -> Bool {
        if hashedKey != field.key {
            guard [object, previous].allSatisfy({ $0 == nil || $0?.selectorValues?.hasFields == true }) else { return true }
            func hash(_ values: SelectorValues?) -> Int? {
                values.map { $0.bytes[$0.range(of: field.key) ?? 0..<0].hashValue }
            }
            (hashedKey, hashes) = (field.key, (hash(object?.selectorValues), hash(previous?.selectorValues)))
        }
        return hashes.new == field.valueHash || hashes.old == field.valueHash
    }

    /// What a watcher with this filter has to be told; nil for nothing.
    func change(seenThrough filter: WatchFilter) -> (WatchEventType, VersionedObject)? {
        guard filter.covers(place) else { return nil }
        // Of what nobody can read watchers keep what they have seen of it last.
        if object?.isReadable == false { return nil }
        let isIn = object.map(filter.chooses) ?? false
        let wasIn = previous.map(filter.chooses) ?? false
        switch (wasIn, isIn) {
        case (false, true): return object.map { (.added, $0) }
        case (true, true): return object.map { (.modified, $0) }
        // It is gone from what the watcher sees: its last state there, at the present revision.
        case (true, false): return previous.map { (.deleted, $0.at(revision)) }
        case (false, false): return nil
        }
    }

    /// A line for the watchers of a view, written once for all of them; empty if the view hides the change.
    func line(_ type: WatchEventType, _ object: VersionedObject, _ view: ObjectView) -> Bytes {
        if let known = written.first(where: { $0.type == type && $0.view == view.key }) {
            return known.line
        }
        let isShown: Bool = type != .modified || previous.map { view.showsChange(from: $0, to: object) } ?? true
        let line: Bytes = isShown ? view.line(type, object) : []
        // Every node that resumes would find out again that nothing is to be sent.
        if !isPublished || line.isEmpty && written.isEmpty { written.append((type, view.key, line)) }
        return line
    }

    /// Forgets what was written.
    func wasPublished() {
        isPublished = true
        written = []
    }
}

/// What a watch tells.
enum WatchEventType: String, Sendable {
    case added = "ADDED"
    case modified = "MODIFIED"
    case deleted = "DELETED"
    case bookmark = "BOOKMARK"
    case error = "ERROR"
}

/// Which objects a watcher or a list sees.
package struct WatchFilter: Sendable {
    /// Only this namespace.
    var namespace: String?
    /// Only this object.
    var name: String?
    /// Beyond that, what selectors say of the object; nil without selectors.
    var selector: ObjectSelector?

    /// Whether the place of an object is in it at all.
    package func covers(_ place: String) -> Bool {
        if let namespace, !Self.isPrefix(namespace, of: place) { return false }
        guard let name else { return true }
        let bytes = place.utf8
        let start = bytes.lastIndex(of: UInt8(ascii: "/")).map(bytes.index(after:))
        return bytes[(start ?? bytes.startIndex)...].elementsEqual(name.utf8)
    }

    /// Whether selectors choose the object; what is no JSON has no labels.
    package func chooses(_ object: VersionedObject) -> Bool { selector?.matches(object) ?? true }

    private static func isPrefix(_ namespace: String, of place: String) -> Bool {
        place.utf8.count > namespace.utf8.count
            && place.utf8.starts(with: namespace.utf8)
            && place.utf8[place.utf8.index(place.startIndex, offsetBy: namespace.utf8.count)]
                == UInt8(ascii: "/")
    }
}
