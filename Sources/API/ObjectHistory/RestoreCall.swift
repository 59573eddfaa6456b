package import Messages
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
    package var filter: KeelsonV1.RestoreFilter?
    /// The backup that the user has named. Volumes get exactly its data.
    package var backup: KeelsonV1.Snapshot?
    /// The `next` of the previous response.
    package var after: String?

    package init(_ moment: DatedRevision) {
        (revision, milliseconds) = (moment.revision, moment.milliseconds)
    }

    package init(parsing body: Bytes) throws(APIFailure) {
        guard let request = try? KeelsonV1.RestoreRequest(JSON(parsing: body)),
            case .revision(let revision)? = Moment(request.revision),
            case .time(let milliseconds)? = Moment(request.time)
        else {
            throw .badRequest("expected a JSON object with a revision such as r4711, and a time")
        }
        self.init(DatedRevision(revision, milliseconds: milliseconds))
        namespace = request.namespace
        toNamespace = request.toNamespace
        objects = request.objects.map { ($0.resource, $0.name) }
        overwritesVolumes = request.overwriteVolumes
        isDryRun = request.dryRun
        after = request.after
        filter = request.filter
        backup = request.backup
        for case let name? in [namespace, toNamespace] where !NameRule.dns1123Label.allows(name) {
            throw .badRequest("invalid namespace \(GoText.quoted(name)): expected a DNS label")
        }
        guard toNamespace == nil || namespace != nil else {
            throw .badRequest("toNamespace needs a namespace")
        }
    }

    package var json: JSON {
        KeelsonV1.RestoreRequest(
            revision: Moment.revision(revision).description,
            time: Moment.time(milliseconds: milliseconds).description,
            objects: objects.map { KeelsonV1.RestoreTarget(resource: $0.kind, name: $0.name) },
            overwriteVolumes: overwritesVolumes, dryRun: isDryRun, namespace: namespace,
            toNamespace: toNamespace, after: after, filter: filter, backup: backup
        ).json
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
