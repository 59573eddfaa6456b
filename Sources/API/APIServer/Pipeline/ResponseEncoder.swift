internal import Manifests
internal import Primitives
package import ResourceModel

/// The last stage of a request: the form of its response, as `Accept` asks.
package struct ResponseEncoder: Sendable {
    let surroundings: ServerEnvironment

    /// The form in which a client wants objects.
    package func view(_ call: ResourceCall) throws(APIFailure) -> ObjectView {
        let text = call.request.query["includeObject"] ?? ""
        guard let inclusion = ObjectView.TableInclusion(rawValue: text.isEmpty ? "Metadata" : text)
        else {
            throw .invalidOptions(
                "TableOptions",
                [.notSupported("includeObject", .string(text), ["Metadata", "None", "Object"])])
        }
        var negotiation = Negotiation(call.request.header("accept"))
        // Clients choose their decoder by the response's Content-Type.
        if negotiation.acceptsOnlyProtobuf, !call.resource.isCustom {
            negotiation = negotiation.asJSON
        }
        guard var form = negotiation.form(includeObject: inclusion) else {
            throw .notAcceptable(["application/json", Negotiation.yaml])
        }
        if let fields = call.request.query["fields"] {
            guard form == .object else {
                throw .badRequest("fields cannot be used with a Table or PartialObjectMetadata")
            }
            form = .fields(try FieldProjection(fields))
        }
        var view: ObjectView = ObjectView(call.resource, form: form, now: surroundings.now)
        // client-go clears the type of a single object, so a typed item would not equal it.
        view.typesItems =
            !call.kind.traits.strategyCoversSchema
            || call.request.header("user-agent")?.utf8.split(separator: 0x20).dropFirst().contains {
                $0.starts(with: "kubernetes/".utf8)
            } != true
        return view
    }

    /// A JSON response in YAML, for a client that prefers that. Streams stay JSON.
    static func negotiated(_ answer: Answer, for request: HTTPRequest) -> Answer {
        guard let accept = request.header("accept"), accept.utf8.contains(UInt8(ascii: "y")),
            Negotiation(accept).prefersYAML, answer.contentType == "application/json",
            // What is no JSON is left as it is.
            let json = try? JSON(parsing: answer.body)
        else { return answer }
        var converted: Answer = answer
        converted.contentType = Negotiation.yaml
        converted.body = Bytes(Manifest.text(of: json).utf8)
        return converted
    }
}
