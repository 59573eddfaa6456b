package import Primitives
package import ResourceModel
package import StoreModel

/// The body of `POST /keelson/v1/history/restore` (docs/reference/RESTORE.md).
package struct RestoreOptions: Sendable {
    package var revision: Revision
    /// Volumes get their last backup at or before it. Since 1970.
    package var milliseconds: Int64
    /// Nil for the whole cluster.
    package var namespace: String?
    /// Empty for all.
    package var objects: [(kind: String, name: String)] = []
    package var toNamespace: String?
    package var overwritesVolumes: Bool = false
    package var isDryRun: Bool = false
    /// A label selector, resources and storage classes.
    package var filter: JSON?
    /// The `next` of the previous response.
    package var after: String?

    package init(_ moment: DatedRevision) {
        (revision, milliseconds) = (moment.revision, moment.milliseconds)
    }

    package init(parsing body: Bytes) throws(APIFailure) {
        guard let json = try? JSON(parsing: body),
            case .revision(let revision)? = Moment(json["revision"].stringValue ?? ""),
            case .time(let milliseconds)? = Moment(json["time"].stringValue ?? "")
        else {
            throw .badRequest("expected a JSON object with a revision such as r4711, and a time")
        }
        self.init(DatedRevision(revision, milliseconds: milliseconds))
        (namespace, toNamespace) = (json["namespace"].stringValue, json["toNamespace"].stringValue)
        objects = (json["objects"].arrayValue ?? []).map {
            ($0["resource"].stringValue ?? "", $0["name"].stringValue ?? "")
        }
        (overwritesVolumes, isDryRun) = (json["overwriteVolumes"] == true, json["dryRun"] == true)
        (after, filter) = (json["after"].stringValue, json["filter"])
        for case let name? in [namespace, toNamespace] where !NameRule.dns1123Label.allows(name) {
            throw .badRequest("invalid namespace \(GoText.quoted(name)): expected a DNS label")
        }
        guard toNamespace == nil || namespace != nil else {
            throw .badRequest("toNamespace needs a namespace")
        }
    }

    package var json: JSON {
        var json: JSON = [
            "revision": .string(Moment.revision(revision).description),
            "time": .string(Moment.time(milliseconds: milliseconds).description),
            "objects": .array(
                objects.map { ["resource": .string($0.kind), "name": .string($0.name)] }),
            "overwriteVolumes": .bool(overwritesVolumes), "dryRun": .bool(isDryRun),
        ]
        json["namespace"] = namespace.map(JSON.string)
        json["toNamespace"] = toNamespace.map(JSON.string)
        json["after"] = after.map(JSON.string)
        json["filter"] = filter
        return json
    }
}

/// An authenticated request to restore, with the objects of its moment.
package struct RestoreCall: Sendable {
    package var options: RestoreOptions
    /// Those of the namespace, and all that are cluster-scoped.
    package var objects: [KeyValue]
    package var user: String
    /// Whether the user may do everything. For others the server restores only claims.
    package var isAdministrator: Bool
    /// Throws unless the user may use a verb on a core resource in the namespace.
    package var authorize:
        @Sendable (_ verb: String, _ resource: String, _ name: String) async throws -> Void

    package init(
        _ options: RestoreOptions, objects: [KeyValue], user: String, isAdministrator: Bool,
        authorize: @escaping @Sendable (String, String, String) async throws -> Void
    ) {
        (self.options, self.objects) = (options, objects)
        self.user = user
        (self.isAdministrator, self.authorize) = (isAdministrator, authorize)
    }
}
