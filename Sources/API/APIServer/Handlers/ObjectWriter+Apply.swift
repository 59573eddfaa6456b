internal import Patching
internal import ResourceModel

/// Who manages which fields, and server-side apply.
extension ObjectWriter {
    /// Makes an object be as a configuration says, as far as it says something.
    func apply(
        _ call: ResourceCall, _ part: ObjectAdmission.Part
    ) async throws(APIFailure) -> Answer {
        let options = try Self.applyOptions(call)
        let view = try encoder.view(call)
        let given = try self.configuration(call, options)
        let name = given.object["metadata"]["name"].stringValue ?? ""
        guard name == call.name else {
            throw .badRequest(
                "the name of the object (\(name)) does not match the name on the URL "
                    + "(\(call.name))")
        }
        let (object, isNew) = try await apply(given.object, call, options, part)
        return Answer(
            status: isNew ? 201 : 200, headers: given.warningHeaders,
            body: view.bytes(of: object) + [UInt8(ascii: "\n")])
    }

    static func applyOptions(_ call: ResourceCall) throws(APIFailure) -> WriteOptions {
        var options = try WriteOptions(call.request, type: "PatchOptions")
        // Kubernetes refuses unknown fields in every apply. Here a client may ask for less.
        if call.request.query["fieldValidation"]?.isEmpty ?? true { options.fieldValidation = .strict }
        guard options.hasManager else {
            throw .invalidOptions(
                "PatchOptions", [.required("fieldManager", "is required for apply patch")])
        }
        return options
    }

    /// - Parameter check: may refuse the live object, which is nil if there is none.
    func apply(
        _ given: JSON, _ call: ResourceCall, _ options: WriteOptions, _ part: ObjectAdmission.Part,
        check: (JSON?) throws(APIFailure) -> Void = { _ in }
    ) async throws(APIFailure) -> (VersionedObject, isNew: Bool) {
        let configuration = Self.written(given, part, call.resource)
        let ownership = ownership(call, part)
        let manager = manager(call, options, .apply)
        let time = Timestamp.text(seconds: surroundings.now())
        return try await modify(call, options, part, isApply: true) {
            (present: JSON?) throws(APIFailure) in
            let applied: JSON
            do throws(Ownership.Failure) {
                applied = try ownership.applied(
                    configuration, to: present, by: manager, isForced: options.isForced,
                    time: time)
            } catch {
                throw error.apiFailure
            }
            try check(present)
            return applied
        }
    }

    /// The body of an apply. Its unknown fields are refused in the words that clients look for.
    private func configuration(_ call: ResourceCall, _ options: WriteOptions) throws(APIFailure)
        -> RequestDecoder.GivenObject
    {
        do {
            return try decoder.object(of: call, options)
        } catch {
            let unknown = (error.details?.causes ?? []).filter { $0.message.hasPrefix("unknown field") }
            guard !unknown.isEmpty else { throw error }
            var failure: APIFailure = error
            failure.message =
                "failed to create typed patch object (\(call.address.namespace ?? "")/\(call.name); "
                + "\(call.kind.apiVersion), Kind=\(call.kind.kind)): "
                + unknown.map { ".\($0.field): field not declared in schema" }.joined(separator: "; ")
            throw failure
        }
    }

    /// What a configuration says of the part that is written. The rest, as in what was read and is
    /// applied again, changes nothing: it is not to be owned, nor to conflict with who owns it.
    private static func written(
        _ configuration: JSON, _ part: ObjectAdmission.Part, _ resource: ServedResource
    ) -> JSON {
        var result = configuration
        switch part {
        case .main, .ephemeralContainers, .resize: if resource.kind.hasStatus { result["status"] = nil }
        case .status, .approval:
            let parts = ["apiVersion", "kind", "metadata", "status"]
            result.withMembers { $0.removeAll { !parts.contains($0.name) } }
            let named = ["name", "namespace", "uid", "resourceVersion", "managedFields"]
                + resource.metadataWithStatus
            result["metadata"]?.withMembers { $0.removeAll { !named.contains($0.name) } }
        // They are only replaced.
        case .finalizers: break
        }
        return result
    }

    /// The object with its managers up to date after a write that is no apply. It comes before
    /// admission: what that adds has no owner.
    func recorded(
        _ call: ResourceCall, _ object: JSON, old: JSON?, _ options: WriteOptions,
        _ part: ObjectAdmission.Part
    ) -> JSON {
        let written = old.map { part.merged(object, into: $0, call.resource) } ?? object
        var object = object
        object["metadata"]["managedFields"] =
            ownership(call, part).updated(
                written, from: old, by: manager(call, options, .update),
                time: Timestamp.text(seconds: surroundings.now()))["metadata"]["managedFields"]
        return object
    }

    private func ownership(_ call: ResourceCall, _ part: ObjectAdmission.Part) -> Ownership {
        let isMain = part == .main && call.kind.hasStatus
        return Ownership(call.resource.shape, resetPaths: isMain ? ["status"] : part == .status ? ["spec"] : [])
    }

    private func manager(
        _ call: ResourceCall, _ options: WriteOptions, _ operation: FieldOwner.Operation
    ) -> FieldOwner {
        FieldOwner(
            options.manager, operation, apiVersion: call.kind.apiVersion,
            subresource: call.address.subresource ?? "")
    }
}
