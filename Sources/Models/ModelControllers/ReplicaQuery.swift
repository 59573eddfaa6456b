internal import APIClient
internal import ModelKinds
internal import ModelPlanning
internal import Planning
internal import Reconciliation
internal import ResourceModel

/// Asks a pod of the Python server through `pods/proxy`, and writes the response to a revision's ConfigMap. The pod
/// runs the user's code, so it has no access to the API, and its responses are bounded and checked.
struct ReplicaQuery: Hashable, Sendable {
    enum Kind: String {
        case baseline = "Baseline"
        case health = "Health"
        case report = "Report"
    }

    struct State {
        var attempts: Int64 = 0
        /// What the pod said when it was last recorded; empty if its workers were well.
        var health: String?
    }

    static let manager: String = "replica-inspector"
    /// A pod that has just become ready may be out of reach for a moment.
    static let quietAttempts: Int64 = 5
    private static let responseBytesMax: Int = 320_000
    private static let timeoutSeconds: Int64 = 60

    let kind: Kind
    let namespace: String
    /// The UID of the ModelDeployment.
    let owner: String
    let revision: String
    let pod: String

    init?(_ entry: ModelsV1alpha1.ModelQuery, of deployment: ModelsV1alpha1.ModelDeployment) {
        guard let kind = Kind(rawValue: entry.type) else { return nil }
        self.kind = kind
        namespace = deployment.namespace
        owner = deployment.uid
        revision = entry.revision
        pod = entry.pod
    }

    func step(_ state: inout State, _ transport: any APITransport, _ clockwork: Clockwork)
        async throws(APIFailure)
    {
        state.attempts += 1
        var health: String = ""
        if kind == .health {
            // Probes report a pod that does not respond.
            guard
                let json = try? JSON(
                    parsing: await ask("/keelson/health", nil, transport, clockwork))
            else { return }
            health = String(ServingV1.ReplicaProblem(json).problem.prefix(500))
            guard health != state.health || !health.isEmpty else { return }
        }
        let client: ObjectClient = ObjectClient(transport, manager: Self.manager).knowing([
            ModelDeploymentPlanner.configMapKind: "configmaps"
        ])
        let address = ObjectClient.Address(
            ModelDeploymentPlanner.configMapKind, namespace: namespace, name: revision)
        let environment = RevisionEnvironment(try await client.get(address))
        guard environment.controller?.uid == owner else { return }
        do throws(APIFailure) {
            let patch: JSON? =
                switch kind {
                case .health: patch(health: health, environment)
                case .baseline: try await baseline(environment, client, transport, clockwork)
                case .report: try await report(environment, transport, clockwork)
                }
            if let patch { _ = try await client.patch(address, patch) }
            state.health = health
        } catch {
            guard kind != .health, error.reason != .conflict else { throw error }
            guard state.attempts > Self.quietAttempts || error.code == 400 else { return }
            let problem: String =
                "cannot read the lock from port 8080 of pod \(pod) through the API server: \(error.message)"
            _ = try await client.patch(
                address,
                kind == .report
                    ? environment.patch(reportProblem: problem)
                    : environment.patch(baselineProblem: error.message))
        }
    }

    /// A pod clears only its own problem.
    private func patch(health: String, _ environment: RevisionEnvironment) -> JSON? {
        let wanted: String? = health.isEmpty ? nil : "pod \(pod): \(health)"
        let isOwn: Bool = environment.workerProblem?.hasPrefix("pod \(pod):") == true
        return wanted != environment.workerProblem && (isOwn || wanted != nil)
            ? environment.patch(workerProblem: wanted) : nil
    }

    /// The stable revision answers the new one's example if it can, and else its own.
    private func baseline(
        _ environment: RevisionEnvironment, _ client: ObjectClient, _ transport: any APITransport,
        _ clockwork: Clockwork
    ) async throws(APIFailure) -> JSON? {
        guard !environment.hasBaseline else { return nil }
        // After a restore through an API, the two revisions have different tokens.
        let stable = RevisionEnvironment(
            try await client.get(
                ObjectClient.Address(
                    ModelDeploymentPlanner.configMapKind, namespace: namespace,
                    name: environment.comparedRevision ?? revision)))
        let path: String =
            PythonServer.baselinePath + "?token=" + ObjectClient.escaped(stable.token ?? "")
        var example: ModelsV1alpha1.ModelRows = environment.example
        if !example.isAbsent {
            // The stable revision reads the rows by its own types.
            example[optional: \.types] = nil
            do {
                return environment.patch(
                    baseline: try await ask(
                        path, example.json, transport, clockwork))
            } catch {
                guard [400, 500].contains(error.code) else { throw error }
            }
        }
        return environment.patch(
            baseline: try await ask(path, .emptyObject, transport, clockwork))
    }

    private func report(
        _ environment: RevisionEnvironment, _ transport: any APITransport, _ clockwork: Clockwork
    ) async throws(APIFailure) -> JSON? {
        guard environment.lock == nil, let token = environment.token else { return nil }
        let text: String = try await ask(
            "/keelson/report/" + ObjectClient.escaped(token), nil, transport, clockwork)
        // What is no JSON has no lock.
        let report = ServingV1.ReplicaReport((try? JSON(parsing: text)) ?? .null)
        guard (1...PythonServer.lockBytesMax).contains(report.lock.utf8.count),
            report.comparison.json.encoded.count <= 10_000,
            report.contract.json.encoded.count <= PythonServer.schemaBytesMax
        else {
            throw .badRequest("its response is not a report")
        }
        return environment.patch(report: report)
    }

    private func ask(
        _ path: String, _ body: JSON?, _ transport: any APITransport, _ clockwork: Clockwork
    ) async throws(APIFailure) -> String {
        var request = APIRequest(
            body == nil ? "GET" : "POST",
            "/api/v1/namespaces/\(namespace)/pods/\(ObjectClient.escaped(pod)):8080/proxy" + path)
        request.trustsResponse = false
        if let body {
            request.contentType = "application/json"
            request.body = body.encoded
        }
        do {
            return try await withThrowingTaskGroup(of: String.self) { [request] group in
                group.addTask { try await Self.read(transport.send(request)) }
                group.addTask {
                    await clockwork.pause(milliseconds: Self.timeoutSeconds * 1_000)
                    throw APIFailure.serviceUnavailable(
                        "it did not respond within \(Self.timeoutSeconds) seconds")
                }
                defer { group.cancelAll() }
                return try await group.next() ?? ""
            }
        } catch {
            throw error as? APIFailure ?? .serviceUnavailable("the request was cancelled")
        }
    }

    private static func read(_ answer: any APIAnswer) async throws(APIFailure) -> String {
        defer { answer.close() }
        var body: [UInt8] = []
        while let piece = try await answer.next() {
            body += piece
            guard body.count <= responseBytesMax else {
                throw .badRequest("its response has more than \(responseBytesMax) bytes")
            }
        }
        guard answer.status != 200 else { return String(decoding: body, as: UTF8.self) }
        // The server's error or the API's Status; anything else has only its code.
        let json: JSON? = try? JSON(parsing: body)
        let message: String? = [json["error"], json["error"]["message"], json["message"]]
            .compactMap(\.stringValue).first
        throw APIFailure(
            answer.status, .unknown, String(message?.prefix(500) ?? "status \(answer.status)"))
    }
}
