internal import Authorization
internal import ResourceModel
internal import Synchronization

/// What becomes known of one request while it is handled, and its audit events.
final class AuditEntry: Sendable {
    private struct Facts {
        var user: UserInfo?
        var impersonated: UserInfo?
        var attributes: AccessAttributes?
        var isAuthorized: Bool = false
    }

    private let facts: Mutex<Facts> = Mutex(Facts())
    private let request: HTTPRequest
    private let id: String
    private let policy: AuditPolicy
    private let sink: any AuditSink
    private let decoder: RequestDecoder
    private let receivedMicroseconds: Int64

    init(
        _ request: HTTPRequest, id: String, policy: AuditPolicy?, sink: any AuditSink,
        decoder: RequestDecoder
    ) {
        (self.request, self.id, self.policy) = (request, id, policy ?? .standard)
        (self.sink, self.decoder, receivedMicroseconds) = (sink, decoder, sink.nowMicroseconds)
    }

    func authenticated(as user: UserInfo) { facts.withLock { $0.user = user } }

    func acts(as user: UserInfo) {
        facts.withLock { if user != $0.user { $0.impersonated = user } }
    }

    func received(_ attributes: AccessAttributes) {
        facts.withLock { $0.attributes = attributes }
        write(stage: "RequestReceived", response: nil, body: [])
    }

    /// From now on the request's body may be logged: a stranger must not fill the log with them.
    func authorized() { facts.withLock { $0.isAuthorized = true } }

    func responded(
        status: Int, body: [UInt8] = [], failure: APIFailure? = nil, isStream: Bool = false
    ) {
        var response: JSON = ["metadata": .emptyObject, "code": .integer(Int64(status))]
        if let failure {
            // Not its message, which may quote a value of the body.
            response["status"] = "Failure"
            response["reason"] = failure.status["reason"]
        }
        write(
            stage: isStream ? "ResponseStarted" : "ResponseComplete", response: response, body: body
        )
    }

    /// Appends an `audit.k8s.io/v1` Event, if the policy wants it.
    private func write(stage: String, response: JSON?, body: [UInt8]) {
        let known: Facts = facts.withLock { $0 }
        let attributes: AccessAttributes =
            known.attributes
            ?? AccessAttributes(verb: request.method.lowercased(), path: request.path)
        let decision: AuditPolicy.Decision = policy.decide(
            attributes, user: known.user?.name ?? "", groups: known.user?.groups ?? [])
        guard decision.level != .none, !decision.omittedStages.contains(stage) else { return }
        var event: JSON = [
            "kind": "Event", "apiVersion": "audit.k8s.io/v1",
            "level": .string(AuditPolicy.Level.names[decision.level.rawValue]),
            "auditID": .string(id), "stage": .string(stage), "requestURI": .string(request.target),
            "verb": .string(attributes.verb),
            "user": known.user.map(Reviews.describe) ?? .emptyObject,
        ]
        event["impersonatedUser"] = known.impersonated.map(Reviews.describe)
        event["sourceIPs"] = request.sourceAddress.map { .array([.string($0)]) }
        event["userAgent"] = request.header("user-agent").map(JSON.string)
        if !attributes.resource.isEmpty { event["objectRef"] = Self.describe(attributes) }
        event["responseStatus"] = response
        // A body that is no object is left out.
        if decision.level != .metadata, known.isAuthorized, !request.body.isEmpty {
            let object: JSON? =
                (try? JSON(parsing: request.body)) ?? (try? decoder.body(of: request).json)
            event["requestObject"] = object.map { Self.shown($0, decision) }
        }
        if decision.level == .requestResponse {
            event["responseObject"] = (try? JSON(parsing: body)).map { Self.shown($0, decision) }
        }
        event["requestReceivedTimestamp"] = .string(
            Timestamp.text(microseconds: receivedMicroseconds))
        event["stageTimestamp"] = .string(Timestamp.text(microseconds: sink.nowMicroseconds))
        sink.append(event.encoded + [0x0A])
    }

    private static func shown(_ object: JSON, _ decision: AuditPolicy.Decision) -> JSON {
        guard decision.omitsManagedFields, object.objectValue != nil else { return object }
        var rest: JSON = object
        if rest["metadata"]["managedFields"] != nil { rest["metadata"]["managedFields"] = nil }
        if let items = rest["items"].arrayValue {
            rest["items"] = .array(items.map { shown($0, decision) })
        }
        return rest
    }

    private static func describe(_ attributes: AccessAttributes) -> JSON {
        let fields: [(String, String)] = [
            ("resource", attributes.resource), ("namespace", attributes.namespace),
            ("name", attributes.name), ("apiGroup", attributes.group),
            ("apiVersion", attributes.version), ("subresource", attributes.subresource),
        ]
        var json: JSON = .emptyObject
        for (name, value) in fields where !value.isEmpty { json[name] = .string(value) }
        return json
    }
}

/// Where audit events go.
package protocol AuditSink: Sendable {
    /// Since 1970.
    var nowMicroseconds: Int64 { get }
    /// Appends one line, which ends with a newline.
    func append(_ line: [UInt8])
}
