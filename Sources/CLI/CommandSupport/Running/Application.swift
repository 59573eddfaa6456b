internal import ClusterAccess
package import ResourceModel

/// How objects of files are applied, or tried (docs/internals/decisions/0013-client-side-apply.md).
package struct Application {
    /// Who applies on the server's side: kubectl, so that one may go on where the other left off.
    package static let manager = "kubectl"

    package let session: Session
    var isServerSide = false
    var forcesConflicts = false
    package var fieldManager: String?
    var validation = FieldValidation.strict
    package let dryRun: DryRun
    /// False for comparisons, in which the annotation of client-side apply would tell all twice.
    var isNoted = true

    package init(
        session: Session, isServerSide: Bool = false, forcesConflicts: Bool = false,
        fieldManager: String? = nil, validation: FieldValidation = FieldValidation.strict,
        dryRun: DryRun, isNoted: Bool = true
    ) {
        self.session = session
        self.isServerSide = isServerSide
        self.forcesConflicts = forcesConflicts
        self.fieldManager = fieldManager
        self.validation = validation
        self.dryRun = dryRun
        self.isNoted = isNoted
    }

    /// Whether an entry of `managedFields` is that of `apply --server-side`.
    static func isServerSide(_ entry: JSON) -> Bool {
        entry["manager"].stringValue == manager && entry["operation"] == "Apply"
            && entry["subresource"] == nil
    }

    /// The object as it is before it is applied; nil if there is none.
    package static func before(_ object: ManifestObject, _ session: Session) throws -> JSON? {
        guard !object.place.name.isEmpty else {
            throw CommandFailure(
                "error when applying \(GoText.quoted(object.source)), line \(object.line): "
                    + "the object has no name")
        }
        return try session.find(object.place)
    }

    /// Applies an object of a file and answers with it as it is then.
    package func apply(_ object: ManifestObject, over before: JSON?) throws -> JSON {
        do {
            return try object.sending(session) {
                try isServerSide || !ClientSideApply.suits(object, over: before)
                    ? applyOnServer(object) : applyOnClient(object, over: before)
            }
        } catch let failure as APIFailure {
            switch failure.reason {
            case .conflict:
                throw object.located(failure, as: CommandFailure(Self.advice(failure)), session)
            case .invalid: throw object.withPlaces(failure)
            default:
                let place = "\(GoText.quoted(object.source)), line \(object.line)"
                let words = failure.adding("error when applying \(place)")
                throw object.located(failure, as: words, session)
            }
        }
    }

    private func applyOnServer(_ object: ManifestObject) throws -> JSON {
        let isForced = forcesConflicts || !isServerSide
        return try session.patch(
            object.place, object.value, type: .apply, manager: fieldManager ?? Self.manager,
            isDryRun: dryRun == .server,
            query: [("force", isForced ? "true" : ""), ("fieldValidation", validation.parameter)])
    }

    private func applyOnClient(_ object: ManifestObject, over before: JSON?) throws -> JSON {
        let (place, manager) = (object.place, fieldManager ?? ClientSideApply.manager)
        let wanted = ClientSideApply.configuration(object.value, over: before, isNoted: isNoted)
        guard let before else {
            return try Creation.create(
                wanted, place, manager: manager, validation: validation, dryRun: dryRun, session)
        }
        let (patch, type) = place.kind.threeWayPatch(
            last: try ClientSideApply.last(in: before, place), wanted: wanted, live: before)
        guard patch != .emptyObject else { return before }
        return try session.patch(
            place, patch, type: type, manager: manager, isDryRun: dryRun == .server,
            query: [("fieldValidation", validation.parameter)])
    }

    /// Whether it is known without a server that an object would stay as it is.
    package static func changesNothing(_ object: ManifestObject, over before: JSON) throws -> Bool {
        guard ClientSideApply.suits(object, over: before) else { return false }
        let wanted = ClientSideApply.configuration(object.value, over: before, isNoted: true)
        let last = try ClientSideApply.last(in: before, object.place)
        return object.place.kind.threeWayPatch(last: last, wanted: wanted, live: before).patch
            == .emptyObject
    }

    /// Whether nothing but the bookkeeping differs, and what others have written meanwhile.
    package func isSame(_ before: JSON, _ after: JSON, by file: ManifestObject) -> Bool {
        func bare(_ object: JSON) -> JSON {
            var object = object.withoutManagedFields
            object["metadata"]["resourceVersion"] = nil
            if file.value["status"] == nil { object["status"] = nil }
            return object
        }
        if bare(before) == bare(after) { return true }
        return OwnedFields.areSame(before, after) { entry in
            ClientSideApply.isClientSide(entry)
                || entry["manager"].stringValue == fieldManager ?? Self.manager
        }
    }

    /// What to do about fields that others manage.
    private static func advice(_ failure: APIFailure) -> String {
        guard failure.details?.causes.isEmpty == false else { return failure.message }
        return """
            \(failure.message)
            Please review the fields above--they currently have other managers. Here
            are the ways you can resolve this warning:
            * If you intend to manage all of these fields, please re-run the apply
              command with the `--force-conflicts` flag.
            * If you do not intend to manage all of the fields, please edit your
              manifest to remove references to the fields that should keep their
              current managers.
            * You may co-own fields by updating your manifest to match the existing
              value; in this case, you'll become the manager if the other manager(s)
              stop managing the field (remove it from their configuration).
            See https://kubernetes.io/docs/reference/using-api/server-side-apply/#conflicts
            """
    }
}
