internal import BackupArchive
internal import BackupPlan
internal import BackupScheduling
internal import EtcdFormats
internal import EtcdServer
internal import Objects
internal import Primitives
internal import ResourceModel
internal import StoreModel
internal import Synchronization

/// A cluster's objects as they were last seen, in Keelson's layout. Each change gets a revision as it
/// arrives. Keys are in memory, and values in a scratch file.
final class Mirror: ChangeSource {
    private struct Place {
        var offset: Int
        var count: Int
        var create: Revision
        var mod: Revision
        var version: Int64
        /// Zero if unknown: the archive has only each resource's digest.
        var fingerprint: UInt64 = 0
    }

    /// The fingerprints of one resource.
    private struct Fingerprints {
        var known: UInt64 = 0
        var unknownCount: Int = 0
        /// The archive's digest, until an object changes.
        var inherited: UInt64?

        var digest: UInt64? { unknownCount == 0 ? known : inherited }

        /// Nil stands for no object.
        mutating func replace(_ old: UInt64?, by new: UInt64?) {
            known ^= (old ?? 0) ^ (new ?? 0)
            unknownCount += (new == 0 ? 1 : 0) - (old == 0 ? 1 : 0)
            inherited = nil
        }
    }

    private struct State {
        var file: ScratchFile
        /// The end of the file, which is not written yet.
        var tail: Bytes = []
        var writtenBytes: Int = 0
        var liveBytes: Int = 0
        /// By resource; the recorder's own keys are under the empty name.
        var places: [String: [Bytes: Place]] = [:]
        var fingerprints: [String: Fingerprints] = [:]
        var revision: Revision = Revision(1)
        var identity: String
        var positions: [String: Position] = [:]
        /// Resources whose position has to go into the next segment.
        var moved: Set<String> = []
        /// Nil until there is a state for changes to follow.
        var queue: [RevisionChange]?
        var queuedBytes: Int = 0
        var wanted: Revision = .zero
        var isSnapshotting: Bool = false
        /// The resource that is being audited, and its keys that were reported since.
        var tracked: (resource: String?, keys: Set<Bytes>) = (nil, [])

        func value(at place: Place) throws -> Bytes {
            guard place.offset >= writtenBytes else {
                return try file.read(at: place.offset, count: place.count)
            }
            let start: Int = place.offset - writtenBytes
            return Bytes(tail[start..<start + place.count])
        }

        mutating func append(_ value: Bytes) throws -> Int {
            if tail.count >= 1 << 20 {
                try file.append(tail)
                writtenBytes += tail.count
                tail.removeAll(keepingCapacity: true)
            }
            tail += value
            return writtenBytes + tail.count - value.count
        }

        mutating func note(_ fingerprint: UInt64, at key: Bytes, of resource: String) {
            guard let old = places[resource]?[key]?.fingerprint, old != fingerprint else { return }
            places[resource]?[key]?.fingerprint = fingerprint
            fingerprints[resource]?.replace(old, by: fingerprint)
        }

        /// - Parameter value: nil deletes.
        mutating func set(
            _ key: Bytes, of resource: String, to value: Bytes?, fingerprint: UInt64 = 0
        ) throws {
            if tracked.resource == resource { tracked.keys.insert(key) }
            let old: Place? = places[resource]?[key]
            if try old?.count == value?.count && old.map(self.value) == value {
                return note(fingerprint, at: key, of: resource)
            }
            let next: Revision = revision.next
            let new: Place? = try value.map {
                Place(
                    offset: try append($0), count: $0.count, create: old?.create ?? next, mod: next,
                    version: (old?.version ?? 0) + 1, fingerprint: fingerprint)
            }
            fingerprints[resource, default: Fingerprints()].replace(
                old?.fingerprint, by: new?.fingerprint)
            (revision, places[resource, default: [:]][key]) = (next, new)
            liveBytes += (new?.count ?? 0) - (old?.count ?? 0)
            guard queue != nil else { return }
            // While the location is away. The archiver notices the hole, and starts on a new snapshot.
            if queuedBytes > Mirror.queueBytesMax { (queue, queuedBytes) = ([], 0) }
            let stored: KeyValue = KeyValue(
                key: key, value: value ?? [], createRevision: new?.create ?? .zero,
                modRevision: next,
                version: new?.version ?? 0, lease: .zero)
            queue?.append(
                RevisionChange(
                    revision: next, milliseconds: BackupService.now, leases: [],
                    events: [Event(kind: new == nil ? .delete : .put, keyValue: stored)]))
            queuedBytes += stored.value.count + 256
        }

        /// A namespace that was recreated in a gap may be another tenant's, whose history must not begin with the objects of the old one.
        mutating func endEarlierNamespace(at key: Bytes, before next: Bytes) throws {
            guard let old = places["namespaces"]?[key],
                case let namespace = Resource(try JSON(parsing: next)),
                Resource(try JSON(parsing: value(at: old))).uid != namespace.uid
            else { return }
            for (resource, own) in places {
                for (inner, place) in own
                where try ObjectName(key: inner)?.namespace == namespace.name
                    && Resource(JSON(parsing: value(at: place))).creation < namespace.creation
                {
                    try set(inner, of: resource, to: nil)
                }
            }
            try set(key, of: "namespaces", to: nil)
        }

        /// A segment or a snapshot ends with the positions that belong to its objects.
        mutating func savePositions() throws {
            for name in moved.sorted() {
                let digest: UInt64? = fingerprints[name]?.digest
                positions[name]?.digest = digest
                try set(
                    Bytes((Position.prefix + name).utf8), of: "", to: positions[name]?.json.encoded)
            }
            moved = []
        }

        mutating func dropOldValues() throws {
            guard !isSnapshotting, writtenBytes > 2 * liveBytes + Mirror.queueBytesMax else {
                return
            }
            var next: State = self
            (next.file, next.tail, next.writtenBytes) = (try ScratchFile(calling: file.path), [], 0)
            for (resource, own) in places {
                next.places[resource] = try own.mapValues { place in
                    var copy: Place = place
                    copy.offset = try next.append(try value(at: place))
                    return copy
                }
            }
            self = next
        }
    }

    private static let queueBytesMax: Int = 64 << 20

    private let content: Mutex<State>

    /// - Parameter revision: the last one that the archive has.
    init(identity: String, after revision: Revision) throws {
        content = Mutex(
            State(file: try ScratchFile(calling: "the recorder's scratch file"), identity: identity)
        )
        content.withLock { $0.revision = max($0.revision, revision) }
    }

    /// Continues the archive's newest state.
    func load(_ image: BackupImage) throws {
        var reader: BackupReader = BackupReader(image, range: .everything)
        while let stored = reader.next() {
            try content.withLock { state in
                let place: Place = Place(
                    offset: try state.append(stored.value), count: stored.value.count,
                    create: stored.createRevision, mod: stored.modRevision, version: stored.version)
                state.places[ObjectName(key: stored.key)?.kind ?? "", default: [:]][stored.key] =
                    place
                state.liveBytes += place.count
                if let position = Position(stored) {
                    state.positions[position.resource.name] = position
                }
            }
        }
        content.withLock { state in
            for (resource, places) in state.places {
                state.fingerprints[resource] = Fingerprints(
                    unknownCount: places.count, inherited: state.positions[resource]?.digest)
            }
        }
        beginQueue()
    }

    func beginQueue() { content.withLock { $0.queue = $0.queue ?? [] } }

    var positions: [String: Position] { content.withLock { $0.positions } }
    var objectCount: Int {
        content.withLock { $0.places.reduce(0) { $0 + ($1.key.isEmpty ? 0 : $1.value.count) } }
    }

    func has(_ object: ObjectName) -> Bool {
        content.withLock { $0.places[object.kind]?[Bytes(object.key.utf8)] != nil }
    }

    func has(_ value: Bytes?, at key: Bytes, of resource: String) throws -> Bool {
        let own: Bytes? = try content.withLock { state in
            try state.places[resource]?[key].map { try state.value(at: $0) }
        }
        // A list and a watch may order the fields differently.
        return try own == value
            || own.map { try JSON(parsing: $0) } == value.map { try JSON(parsing: $0) }
    }

    /// Nil if only whole objects can be compared.
    func digest(of resource: String) -> UInt64? {
        content.withLock { ($0.fingerprints[resource] ?? Fingerprints()).digest }
    }

    func fingerprint(at key: Bytes, of resource: String) -> UInt64? {
        content.withLock { $0.places[resource]?[key]?.fingerprint }
    }

    /// Takes the fingerprint of an object that an audit has found unchanged.
    func confirm(_ fingerprint: UInt64, at key: Bytes, of resource: String) {
        content.withLock {
            if !$0.tracked.keys.contains(key) { $0.note(fingerprint, at: key, of: resource) }
        }
    }

    func trackChanges(of resource: String?) { content.withLock { $0.tracked = (resource, []) } }

    var trackedKeys: Set<Bytes> { content.withLock { $0.tracked.keys } }

    func keys(of resource: String) -> Set<Bytes> {
        content.withLock { $0.places[resource].map { Set($0.keys) } ?? [] }
    }

    /// - Parameter position: where the resource is after these changes.
    func apply(
        _ changes: [ResourceReader.Change], of resource: String,
        reaching position: Position? = nil
    ) throws {
        try content.withLock { state in
            for (key, value, fingerprint) in changes {
                if resource == "namespaces", let value {
                    try state.endEarlierNamespace(at: key, before: value)
                }
                try state.set(key, of: resource, to: value, fingerprint: fingerprint)
            }
            guard let position else { return }
            state.positions[resource] = position
            state.moved.insert(resource)
        }
    }

    /// Removes a resource with its objects.
    func forget(_ resource: String) throws {
        try apply(keys(of: resource).map { ($0, nil, 0) }, of: resource)
        content.withLock { state in
            state.positions[resource] = nil
            state.moved.insert(resource)
        }
    }

    // MARK: ChangeSource

    var keepsChanges: Bool { false }

    func state() -> BackupSource.State {
        content.withLock {
            BackupSource.State(
                isLeader: true, hasLeader: true, revision: $0.revision, identity: $0.identity)
        }
    }

    func catchUp() {}
    func unfollow() {}
    func setIdentity(_ identity: String) { content.withLock { $0.identity = identity } }

    func follow(from first: Revision?) -> Revision {
        content.withLock { state in
            let wanted: Revision = first ?? state.revision.next
            state.queue?.removeAll { $0.revision < wanted }
            state.wanted = wanted
            return wanted
        }
    }

    func takeChanges() throws -> [RevisionChange] {
        try content.withLock { state in
            try state.dropOldValues()
            try state.savePositions()
            let changes: [RevisionChange] = state.queue ?? []
            let first: Revision = changes.first?.revision ?? state.revision.next
            guard first == state.wanted else { throw BackupSource.Failure.compacted(floor: first) }
            (state.queue, state.queuedBytes, state.wanted) = ([], 0, state.revision.next)
            return changes
        }
    }

    func snapshot(
        start: @escaping (Revision) throws -> Void, write: @escaping (Bytes) throws -> Void
    ) throws {
        let (revision, all): (Revision, [(key: Bytes, value: Place)]) = try content.withLock {
            state in
            try state.savePositions()
            state.isSnapshotting = true
            return (state.revision, state.places.values.flatMap { $0 })
        }
        defer { content.withLock { $0.isSnapshotting = false } }
        try start(revision)
        try EtcdSnapshot.stream(
            revision: revision,
            keyValues: { visit in
                for (key, place) in all.sorted(by: { $0.value.mod < $1.value.mod }) {
                    try visit(
                        KeyValue(
                            key: key, value: try self.content.withLock { try $0.value(at: place) },
                            createRevision: place.create, modRevision: place.mod,
                            version: place.version,
                            lease: .zero))
                }
            }, to: write)
    }
}
