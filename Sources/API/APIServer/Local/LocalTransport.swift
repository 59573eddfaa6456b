package import APIClient
internal import NIOCore
internal import Primitives
package import ResourceModel
internal import Synchronization
package import Transport

/// The API for what runs in the server's own process: no socket, no TLS, and the rights of an
/// administrator.
package struct LocalTransport: APITransport {
    let connection: LocalConnection
    /// What shows that a request comes from within.
    var token: String
    package var server: APIServerInfo = APIServerInfo()

    package init(
        connection: LocalConnection, token: String, server: APIServerInfo = APIServerInfo()
    ) {
        self.connection = connection
        self.token = token
        self.server = server
    }

    /// The users as which a server's child processes act.
    package enum Component: String, CaseIterable {
        case controllers = "system:keelson-controllers"
        case node = "system:keelson-node"

        package func token(from local: String) -> String { "\(local).\(rawValue)" }
    }

    /// The same way in, under a component's name and with its request budget.
    package func acting(as component: Component) -> LocalTransport {
        var transport: LocalTransport = self
        transport.token = component.token(from: token)
        return transport
    }

    /// Sends a request.
    package func send(_ request: APIRequest) async throws(APIFailure) -> any APIAnswer {
        var headers: [(name: String, value: String)] = [("authorization", "Bearer \(token)")]
        if !request.contentType.isEmpty { headers.append(("content-type", request.contentType)) }
        for (name, value) in request.headers { headers.append((name, value)) }
        let head = RequestHead(
            method: request.method, target: request.target, headers: headers, version: 2)
        do {
            let answer = connection.open(head, request.body)
            let (status, body) = try await answer.head()
            return body.map { BufferedResponse(status: status, $0) } ?? LocalAPIAnswer(answer: answer, status: status)
        } catch {
            throw .stopping
        }
    }
}

/// An answer from within the process.
private struct LocalAPIAnswer: APIAnswer {
    let answer: CachedResponse
    let status: Int

    func next() async throws(APIFailure) -> Bytes? {
        do {
            return try await answer.next()
        } catch {
            throw .stopping
        }
    }

    func close() {
        answer.close()
    }
}
