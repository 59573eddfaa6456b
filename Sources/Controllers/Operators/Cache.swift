public import Planning
public import ResourceModel
internal import Synchronization

/// The objects of the kinds that an operator reconciles, owns or watches. It may lag behind the
/// server, but shows the operator's own creations and updates at once. Reading another kind throws.
public final class Cache: Sendable {
    private let kinds: Mutex<[GroupVersionKind: KindCache]>

    package let selectors: [GroupVersionKind: LabelSelector]

    package init(kinds: [GroupVersionKind], selectors: [GroupVersionKind: LabelSelector] = [:]) {
        self.selectors = selectors
        self.kinds = Mutex(Dictionary(kinds.map { ($0, KindCache()) }) { $1 })
    }

    /// A fixed cache, for unit tests of a plan.
    public convenience init(kinds: [GroupVersionKind], objects: [JSON]) {
        let resources: [Resource] = objects.map(Resource.init)
        self.init(kinds: kinds + resources.map(\.kind))
        for resource in resources { update(resource.kind) { $0.put(CacheEntry(resource)) } }
    }

    public func get(_ kind: GroupVersionKind, _ key: ObjectKey) throws -> Resource? {
        try read(kind) { $0[key] }?.resource
    }

    public func get<Kind: ResourceType>(_ type: Kind.Type, _ key: ObjectKey) throws -> Object<Kind>?
    {
        try get(Kind.groupVersionKind, key).map { try Object($0) }
    }

    public func get<Kind: BuiltInKind>(_ type: Kind.Type, _ key: ObjectKey) throws -> Kind? {
        try get(Kind.groupVersionKind, key).map { Kind($0.json) }
    }

    public func list<Kind: BuiltInKind>(_ type: Kind.Type, namespace: String? = nil) throws
        -> [Kind]
    {
        try list(Kind.groupVersionKind, namespace: namespace).map { Kind($0.json) }
    }

    package func selects(_ object: Resource) -> Bool {
        selectors[object.kind]?.matches(object.labels) ?? true
    }

    /// Sorted by namespace and name.
    public func list(_ kind: GroupVersionKind, namespace: String? = nil) throws -> [Resource] {
        try read(kind) { $0.entries(in: namespace) }.sorted { $0.key < $1.key }.map(\.resource)
    }

    /// The objects whose controller has this uid, from an index.
    public func list(_ kind: GroupVersionKind, ownedBy uid: String) throws -> [Resource] {
        try read(kind) { $0.entries(ownedBy: uid) }.sorted { $0.key < $1.key }.map(\.resource)
    }

    package func keys(of kind: GroupVersionKind) -> [ObjectKey] {
        (update(kind) { $0.entries(in: nil).map(\.key) } ?? []).sorted()
    }

    /// - Returns: nil if the kind is not cached.
    @discardableResult
    func update<Value: Sendable>(
        _ kind: GroupVersionKind, _ body: (inout KindCache) -> Value
    ) -> Value? {
        kinds.withLock { kinds in
            guard let index = kinds.index(forKey: kind) else { return nil }
            return body(&kinds.values[index])
        }
    }

    private func read<Value: Sendable>(
        _ kind: GroupVersionKind, _ body: (KindCache) -> Value
    ) throws -> Value {
        guard let value = update(kind, { body($0) }) else {
            throw OperatorError("\(kind) is not cached: add it to `owns` or `watches`")
        }
        return value
    }
}

/// An object as JSON text without its managed fields, which is much smaller than its tree.
package struct CacheEntry: Sendable {
    /// The last configuration that this process applied, and the version that resulted.
    struct Applied: Sendable {
        var hash: UInt64
        var version: Int64
    }

    let key: ObjectKey
    let uid: String
    let owner: String?
    let version: Int64
    var applied: Applied?
    private let text: [UInt8]

    package init(_ resource: Resource) {
        var json: JSON = resource.json
        json["metadata"]["managedFields"] = nil
        key = resource.key
        uid = resource.uid
        owner = resource.controller?.uid
        version = resource.version
        // A copy has no spare capacity.
        text = json.encoded.map { $0 }
    }

    var resource: Resource { Resource((try? JSON(parsing: text)) ?? .null) }
}

struct KindCache: Sendable {
    /// How far the watch has come.
    var position: Int64 = 0
    /// The one namespace that is watched; empty for all.
    var namespace: String = ""
    private var namespaces: [String: [ObjectKey: CacheEntry]] = [:]
    private var owned: [String: Set<ObjectKey>] = [:]

    subscript(key: ObjectKey) -> CacheEntry? { namespaces[key.namespace]?[key] }

    func entries(in namespace: String?) -> [CacheEntry] {
        namespace.map { Array((namespaces[$0] ?? [:]).values) }
            ?? namespaces.values.flatMap(\.values)
    }

    func entries(ownedBy uid: String) -> [CacheEntry] { (owned[uid] ?? []).compactMap { self[$0] } }

    mutating func put(_ entry: CacheEntry) {
        var entry: CacheEntry = entry
        if let old = remove(entry.key), old.uid == entry.uid { entry.applied = old.applied }
        namespaces[entry.key.namespace, default: [:]][entry.key] = entry
        if let owner = entry.owner { owned[owner, default: []].insert(entry.key) }
    }

    @discardableResult
    mutating func remove(_ key: ObjectKey) -> CacheEntry? {
        guard let old = namespaces[key.namespace]?.removeValue(forKey: key) else { return nil }
        if namespaces[key.namespace]?.isEmpty == true { namespaces[key.namespace] = nil }
        if let owner = old.owner {
            owned[owner]?.remove(key)
            if owned[owner]?.isEmpty == true { owned[owner] = nil }
        }
        return old
    }

    /// Takes the response to a write, but only one that the watch has yet to deliver: an older one
    /// could bring a deleted object back for good.
    mutating func putWritten(_ entry: CacheEntry) {
        guard entry.version > max(position, self[entry.key]?.version ?? 0),
            namespace.isEmpty || namespace == entry.key.namespace
        else { return }
        put(entry)
    }

    mutating func setApplied(_ applied: CacheEntry.Applied?, at key: ObjectKey) {
        namespaces[key.namespace]?[key]?.applied = applied
    }
}
