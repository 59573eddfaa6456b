internal import Backups
internal import ClusterAccess
internal import ResourceModel

/// The objects of the cluster that a restore writes to, as they were last read or written.
final class RestoreDestination {
    /// So many objects of a kind cost less in a list than one by one.
    private static let listMin: Int = 8

    private let session: Session
    private var known: [ObjectName: JSON?] = [:]
    private var served: [String: [ResourceKind]]?

    init(_ session: Session) { self.session = session }

    /// By discovery alone: the target may lack kinds that Keelson has built in.
    /// - Returns: in this version if that is served, or else in the preferred one.
    func kind(_ resource: String, apiVersion: String? = nil) throws -> ResourceKind? {
        if served == nil {
            served = Dictionary(grouping: try session.directory.all(), by: \.printedResource)
        }
        return served?[resource]?.first { $0.apiVersion == apiVersion } ?? served?[resource]?.first
    }

    /// A server offers a kind a moment after it has taken its CRD.
    func awaitKind(_ resource: String) throws {
        let deadline: ContinuousClock.Instant = .now + .seconds(30)
        while try kind(resource) == nil, .now < deadline {
            Standard.pause(.milliseconds(100))
            session.directory.forget()
            served = nil
        }
    }

    func note(_ object: JSON?, as name: ObjectName) { known[name] = .some(object) }
    func forget(_ name: ObjectName) { known[name] = nil }

    func find(_ name: ObjectName, apiVersion: String? = nil) throws -> JSON? {
        if let object = known[name] { return object }
        guard let kind = try kind(name.kind, apiVersion: apiVersion) else { return nil }
        let object: JSON? = try session.find(
            ObjectPlace(kind, namespace: name.namespace ?? "", name: name.name))
        note(object, as: name)
        return object
    }

    /// The owner in a reference of an object of this namespace.
    func find(owner: JSON, in namespace: String?) throws -> JSON? {
        let version: [Substring] = (owner["apiVersion"].stringValue ?? "").split(separator: "/")
        let group: String = version.count == 2 ? "." + version[0] : ""
        guard
            let kind = try session.directory.kind(
                ofGroup: (owner["kind"].stringValue ?? "") + group)
        else { return nil }
        return try find(
            ObjectName(
                kind: kind.printedResource, namespace: kind.isNamespaced ? namespace : nil,
                name: owner["name"].stringValue ?? ""))
    }

    /// Reads objects of one kind anew.
    func read(_ names: [ObjectName], apiVersion: String?) throws {
        for name in names { forget(name) }
        guard names.count >= Self.listMin, let first = names.first,
            let kind = try kind(first.kind, apiVersion: apiVersion)
        else { return }
        let namespace: String? =
            names.allSatisfy { $0.namespace == first.namespace } ? first.namespace : nil
        let items: [JSON]
        do {
            items = try session.list(kind, namespace: namespace ?? "").items
        } catch is APIFailure {
            // A user may be allowed to get them, and each reports its own failure.
            return
        }
        for name in names { note(nil, as: name) }
        for item in items {
            note(
                item,
                as: ObjectName(
                    kind: first.kind, namespace: item["metadata"]["namespace"].stringValue,
                    name: item.objectName))
        }
    }
}
