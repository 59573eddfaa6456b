internal import APIClient
internal import ClusterPlanning
internal import Joining
internal import Primitives
internal import ResourceModel

extension AgentSession {
    /// An agent gets a release from its server, and so needs neither the Internet nor an open port.
    nonisolated func piece(ofRelease sha256: String, at offset: Int) async throws(APIFailure)
        -> Bytes
    {
        let target: String = ClusterV1alpha1.ReleaseFile.route(sha256: sha256) + "?offset=\(offset)"
        let answer: any APIAnswer = try await transport.send(APIRequest("GET", target))
        let body: Bytes = try await answer.body()
        guard answer.status != 200 else { return body }
        throw (try? JSON(parsing: body)).flatMap { APIFailure(status: $0) }
            ?? .serviceUnavailable("HTTP \(answer.status)")
    }
}
