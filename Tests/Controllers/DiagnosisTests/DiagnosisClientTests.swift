import APIClient
import Diagnosis
import DiagnosisClient
import Objects
import Primitives
import ResourceModel
import Synchronization
import Testing

/// Answers the paths that it is given, and refuses all others.
private struct Server: APITransport {
    private final class Answer: APIAnswer {
        let status: Int
        private let rest: Mutex<Bytes?>

        init(_ status: Int, _ body: String) {
            self.status = status
            rest = Mutex(Bytes(body.utf8))
        }

        func next() -> Bytes? { rest.withLock { $0.take() } }
        func close() {}
    }

    let bodies: [String: String]

    func send(_ request: APIRequest) -> any APIAnswer {
        bodies[String(request.target.prefix { $0 != "?" })].map { Answer(200, $0) }
            ?? Answer(403, #"{"kind": "Status", "code": 403, "reason": "Forbidden"}"#)
    }
}

@Suite struct DiagnosisClientTests {
    private static let secret = "/api/v1/namespaces/shop/secrets/login"
    private static let crash =
        "Pod/web: {status: {conditions: [{type: Ready, status: 'False'}], containerStatuses: [{name: c, state: {waiting: {reason: CrashLoopBackOff}}, lastState: {terminated: {exitCode: 1}}}]}}"

    private func diagnose(_ server: Server, _ edit: String = crash) async throws -> ClusterDiagnosis
    {
        var snapshot = try Site([edit]).snapshot
        snapshot.answers = [:]
        return try await ClusterDiagnosis(snapshot, server, rules: DiagnosisRules()) {
            DiagnosisReport($0)
        }
    }

    @Test func `no value of a Secret stays in the snapshot or in a log line`() async throws {
        let value = Base64.encode("hunter2\nsecond-line".utf8)
        let server = Server(bodies: [
            Self.secret: #"{"kind": "Secret", "data": {"password": "\#(value)"}}"#,
            "/api/v1/namespaces/shop/pods/web/log":
                "\u{1B}[31mlogin\u{1B}[0m hunter2 or second-line failed\n",
        ])
        let diagnosis = try await diagnose(server)
        let answer = diagnosis.reader.snapshot.answers[.object(ObjectID("Secret", "shop", "login"))]
        guard case .object(let kept)? = answer else {
            throw APIFailure.serviceUnavailable("unread")
        }
        #expect(kept.json["data"] == ["password": ""])
        let details = await FindingDetails(server).adding(
            to: diagnosis.report.findings, of: diagnosis)
        #expect(details.findings.map(\.logLines) == [["login *** or *** failed"]])
    }

    @Test func `a runtime's error is masked, and is no part of the summary`() async throws {
        let value = Base64.encode(#"pass"word"#.utf8)
        let server = Server(bodies: [
            Self.secret: #"{"kind": "Secret", "data": {"password": "\#(value)"}}"#
        ])
        let diagnosis = try await diagnose(
            server,
            Self.crash.replacing(
                "exitCode: 1",
                with: #"exitCode: 128, reason: StartError, message: 'exec "pass\"word"'"#))
        let details = await FindingDetails(server).adding(
            to: diagnosis.report.findings, of: diagnosis)
        #expect(details.findings.map(\.message) == [#"container c cannot start: exec "***""#])
        #expect(
            details.findings.map(\.summary) == ["deployment/web in shop: container c cannot start"])
        // Only the first findings get details, and `status --brief` asks for none.
        let many = Array(
            repeating: diagnosis.report.findings[0], count: FindingDetails.findingsMax + 1)
        for masked in [
            await FindingDetails(server).masking(many),
            await FindingDetails(server).adding(to: many, of: diagnosis).findings,
        ] {
            #expect(Set(masked.map(\.message)) == [#"container c cannot start: exec "***""#])
        }
    }

    @Test func `a Secret that the user may not read is not checked, and not missing`() async throws
    {
        let diagnosis = try await diagnose(Server(bodies: [:]))
        #expect(diagnosis.reader.forbidden == ["secrets"])
        #expect(diagnosis.report.findings.map(\.reason) == ["CrashLoop"])
    }
}
