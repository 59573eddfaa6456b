internal import ResourceModel

/// The last stage of a request: the form of its response, as `Accept` asks.
struct ResponseEncoder: Sendable {
    let surroundings: Surroundings

    /// The form in which a client wants objects.
    func view(_ call: ResourceCall) throws(APIFailure) -> ObjectView {
        let text = call.request.query["includeObject"] ?? ""
        guard let inclusion = ObjectView.TableInclusion(rawValue: text.isEmpty ? "Metadata" : text)
        else {
            throw .invalidOptions(
                "TableOptions",
                [.notSupported("includeObject", .string(text), ["Metadata", "None", "Object"])])
        }
        let negotiation = Negotiation(call.request.header("accept"))
        guard let form = negotiation.form(includeObject: inclusion) else {
            throw .notAcceptable(["application/json"])
        }
        return ObjectView(call.resource, form: form, now: surroundings.now)
    }
}
