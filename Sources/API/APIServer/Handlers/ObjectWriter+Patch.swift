internal import Patching
internal import Primitives
internal import ResourceModel

/// PATCH, in its four forms.
extension ObjectWriter {
    /// Patches an object.
    func patch(
        _ call: ResourceCall, _ part: ObjectAdmission.Part = .main
    ) async throws(APIFailure) -> Answer {
        if call.request.contentType == RequestBody.applyType { return try await apply(call, part) }
        let options = try WriteOptions(call.request, type: "PatchOptions")
        if options.isForced {
            throw .invalidOptions(
                "PatchOptions",
                [.forbidden("force", "may not be specified for non-apply patch")])
        }
        let patch = try decoder.patcher(call, allowsStrategic: !call.resource.isCustom)
        let warnings = Warnings()
        var answer = try await modified(call, options, part) {
            (present: JSON?) throws(APIFailure) in
            guard let present else { throw .notFound(call.kind, call.name) }
            let given = try decoder.decoded(try patch(present), [], call.resource, options)
            warnings.set(given.warningHeaders)
            return given.object
        }
        answer.headers += warnings.headers
        return answer
    }
}

/// Warnings that are found while a change is worked out.
private final class Warnings {
    private(set) var headers: [(name: String, value: String)] = []

    func set(_ headers: [(name: String, value: String)]) {
        self.headers = headers
    }
}
