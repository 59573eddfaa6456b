internal import Authorization
internal import ResourceModel
internal import Synchronization

/// What becomes known of one request while it is handled, for its audit event.
final class AuditEntry: Sendable {
    private struct Facts {
        var user: UserInfo?
        var impersonated: UserInfo?
        var attributes: AccessAttributes?
    }

    private let facts: Mutex<Facts> = Mutex(Facts())
    private let received: Int64

    init(receivedAtMicroseconds: Int64) { received = receivedAtMicroseconds }

    func authenticated(as user: UserInfo) { facts.withLock { $0.user = user } }

    func acts(as user: UserInfo) {
        facts.withLock { if user != $0.user { $0.impersonated = user } }
    }

    func addresses(_ attributes: AccessAttributes) { facts.withLock { $0.attributes = attributes } }

    /// An `audit.k8s.io/v1` Event at the Metadata level, which has no bodies.
    func event(
        of request: HTTPRequest, id: String, status: Int, failure: APIFailure?, isStream: Bool,
        atMicroseconds now: Int64
    ) -> JSON {
        let known: Facts = facts.withLock { $0 }
        var event: JSON = [
            "kind": "Event", "apiVersion": "audit.k8s.io/v1", "level": "Metadata",
            "auditID": .string(id), "stage": isStream ? "ResponseStarted" : "ResponseComplete",
            "requestURI": .string(request.target),
            "verb": .string(known.attributes?.verb ?? request.method.lowercased()),
            "user": known.user.map { Self.describe($0) } ?? .emptyObject,
        ]
        event["impersonatedUser"] = known.impersonated.map { Self.describe($0) }
        event["sourceIPs"] = request.sourceAddress.map { .array([.string($0)]) }
        event["userAgent"] = request.header("user-agent").map(JSON.string)
        event["objectRef"] = known.attributes.map { Self.describe($0) }
        var response: JSON = ["metadata": .emptyObject, "code": .integer(Int64(status))]
        if let failure {
            // Not its message, which may quote a value of the body.
            response["status"] = "Failure"
            response["reason"] = failure.status["reason"]
        }
        event["responseStatus"] = response
        event["requestReceivedTimestamp"] = .string(Timestamp.text(microseconds: received))
        event["stageTimestamp"] = .string(Timestamp.text(microseconds: now))
        return event
    }

    private static func describe(_ user: UserInfo) -> JSON {
        var json: JSON = ["username": .string(user.name)]
        if !user.uid.isEmpty { json["uid"] = .string(user.uid) }
        json["groups"] = .array(user.groups.map(JSON.string))
        return json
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

extension APIService {
    func audit(
        _ entry: AuditEntry?, _ request: HTTPRequest, status: Int, failure: APIFailure? = nil,
        isStream: Bool = false
    ) {
        guard let entry, let sink = facts.cluster?.hooks.audit else { return }
        let event: JSON = entry.event(
            of: request, id: surroundings.uid(),
            status: status, failure: failure,
            isStream: isStream, atMicroseconds: sink.nowMicroseconds)
        sink.append(event.encoded + [0x0A])
    }
}
