internal import Objects
internal import Primitives
internal import ResourceModel
internal import StoreModel

/// Fits objects of a backup into a store that runs. What was deleted and made anew since has
/// another uid there, by which the garbage collector knows what it owns.
struct LiveIdentities {
    private let image: any SavedObjects
    /// Owners are in it or cluster-scoped; nil for any.
    private let namespace: String?
    private let client: any KeyValueClient
    /// Where the backup has the object of a uid; nil until somebody has an owner.
    private var keys: [String: Bytes]?

    init(_ image: any SavedObjects, in namespace: String?, client: any KeyValueClient) {
        self.image = image
        self.namespace = namespace
        self.client = client
    }

    /// A saved object as it is to be written.
    /// - Parameter present: what is in its place now.
    mutating func fit(_ saved: Bytes, _ name: ObjectName, over present: Bytes?) async throws -> Bytes {
        // What is no object is written as it was.
        guard let before = try? JSON(parsing: saved) else { return saved }
        var object = before
        Self.revive(&object)
        // What is no object says nothing of what it is now.
        if let present, let there = try? JSON(parsing: present) {
            Self.keepIdentity(of: there, in: &object)
            AssignedFields.keep(of: there, in: &object, name)
            Self.keepState(of: there, in: &object)
            if name.isCustom, there["status"] == nil { object["status"] = before["status"] }
        } else if let generation = object["metadata"]["generation"].integerValue {
            // Its status is that of what is gone: controllers have to look at it first.
            object["metadata"]["generation"] = .integer(generation + 1)
        }
        if present == nil, name.kind == "pods", before["status"] != nil, !APIRestore.hasFinished(before, name) {
            // Its containers are gone, and its address may be another pod's by now.
            object["status"] = ["phase": "Pending", "qosClass": .string(Pod(before).qosClass.rawValue)]
        }
        var owners = object["metadata"]["ownerReferences"].arrayValue ?? []
        for index in owners.indices {
            guard let uid = owners[index]["uid"].stringValue,
                let now = try await identity(of: uid)
            else { continue }
            owners[index]["uid"] = now
            Self.relabel(&object, from: uid, to: now)
        }
        if !owners.isEmpty { object["metadata"]["ownerReferences"] = .array(owners) }
        return object == before ? saved : object.encoded
    }

    /// A job knows its pods by labels with its uid, and has them itself.
    static func relabel(_ object: inout JSON, from uid: String, to now: JSON) {
        for label in ["controller-uid", "batch.kubernetes.io/controller-uid"]
        where object["metadata"]["labels"][label].stringValue == uid {
            object["metadata"]["labels"][label] = now
        }
    }

    /// What was on its way out when the backup was made is not to go again, and a namespace not to
    /// take along all that is in it.
    private static func revive(_ object: inout JSON) {
        guard object["metadata"]["deletionTimestamp"] != nil else { return }
        object["metadata"]["deletionTimestamp"] = nil
        object["metadata"]["deletionGracePeriodSeconds"] = nil
        // What was to become of its dependents is not said of a later deletion.
        let finalizers = (object["metadata"]["finalizers"].arrayValue ?? []).filter {
            !["orphan", "foregroundDeletion"].contains($0.stringValue)
        }
        object["metadata"]["finalizers"] = finalizers.isEmpty ? nil : .array(finalizers)
        if object["kind"] == "Namespace" { object["status"]["phase"] = "Active" }
    }

    /// What was made anew stays what it is now to others.
    private static func keepIdentity(of there: JSON, in object: inout JSON) {
        guard let uid = there["metadata"]["uid"], uid != object["metadata"]["uid"] else { return }
        object["metadata"]["uid"] = uid
        object["metadata"]["creationTimestamp"] = there["metadata"]["creationTimestamp"]
    }

    /// The status tells of what is there now, and the generation tells controllers to look at it
    /// again. Only that of a namespace says what is to be: whether it is on its way out.
    private static func keepState(of there: JSON, in object: inout JSON) {
        guard object["kind"] != "Namespace" else { return }
        object["status"] = there["status"]
        if object["kind"] == "Service" { keepAllocations(of: there["spec"], in: &object) }
        guard let generation = there["metadata"]["generation"].integerValue else { return }
        var (old, new) = (there, object)
        old["metadata"] = nil
        new["metadata"] = nil
        object["metadata"]["generation"] = .integer(old == new ? generation : generation + 1)
    }

    /// A Service saved without an address or node ports, as a copy is, keeps those it has got since.
    private static func keepAllocations(of present: JSON?, in service: inout JSON) {
        guard var spec = service["spec"], spec["type"] == present["type"] else { return }
        for name in ["clusterIP", "clusterIPs", "healthCheckNodePort"] where spec[name] == nil {
            spec[name] = present[name]
        }
        if var ports = spec["ports"].arrayValue {
            for index in ports.indices where ports[index]["nodePort"] == nil {
                let same: JSON? = present["ports"].arrayValue?.first {
                    $0["port"] == ports[index]["port"] && $0["protocol"] == ports[index]["protocol"]
                }
                ports[index]["nodePort"] = same["nodePort"]
            }
            spec["ports"] = .array(ports)
        }
        service["spec"] = spec
    }

    /// Who owns an object that the garbage collector would delete at once, since all its owners are
    /// gone; nil if one is there, or will be, or is not known here.
    mutating func lostOwner(
        of saved: Bytes, unless isWanted: (ObjectName) -> Bool
    ) async throws -> ObjectName? {
        // What is no object has no owner.
        let object = try? JSON(parsing: saved)
        var lost: ObjectName?
        for owner in object["metadata"]["ownerReferences"].arrayValue ?? [] {
            guard let uid = owner["uid"].stringValue, let key = key(of: uid),
                let name = ObjectName(key: key), !isWanted(name),
                try await identity(of: uid) == nil
            else { return nil }
            lost = lost ?? name
        }
        return lost
    }

    /// Owners with the uids that they have now, but for those of the backup that are not there.
    mutating func withoutMissing(_ owners: [JSON]) async throws -> [JSON] {
        var present: [JSON] = []
        for var owner in owners {
            if let uid = owner["uid"].stringValue, key(of: uid) != nil {
                guard let now = try await identity(of: uid) else { continue }
                owner["uid"] = now
            }
            present.append(owner)
        }
        return present
    }

    /// Where the backup has the object of a uid.
    private mutating func key(of uid: String) -> Bytes? {
        let known = keys ?? keysByIdentity()
        keys = known
        return known[uid]
    }

    /// The uid that an object of the backup has now; nil if it is not there.
    private mutating func identity(of uid: String) async throws -> JSON? {
        guard let key = key(of: uid) else { return nil }
        let found = try await client.range(
            RangeRequest(KeyRange(key: key)), isSerializable: false
        ).answer.keyValues.first
        // What is no object has no uid.
        guard let found, let object = try? JSON(parsing: found.value) else { return nil }
        return object["metadata"]["uid"]
    }

    private func keysByIdentity() -> [String: Bytes] {
        var keys: [String: Bytes] = [:]
        image.forEachObject(in: namespace, includesClusterScoped: true) { _, next in
            // What is no object has no uid.
            guard let object = try? JSON(parsing: next.value),
                let uid = object["metadata"]["uid"].stringValue
            else { return }
            keys[uid] = next.key
        }
        return keys
    }
}

extension KeyValueClient {
    /// The object that a running store has under a key; nil if there is none.
    func object(at key: String) async throws -> JSON? {
        let request = RangeRequest(KeyRange(key: Bytes(key.utf8)))
        let found = try await range(request, isSerializable: false).answer.keyValues.first
        // What cannot be read is no object.
        return found.flatMap { try? JSON(parsing: $0.value) }
    }
}
