// `swift build` without tests compiles this target as well, but has no testing library.
#if canImport(Testing)
import APIClient
import ResourceModel
import Synchronization
import Testing

/// A transport to a real API server, on which a test counts, refuses and delays requests.
package final class ObservedAPI: APITransport {
    fileprivate struct State {
        var server: any APITransport
        var requests: [String] = []
        var writes: [String] = []
        var watches: [any APIAnswer] = []
        var inFlight = 0
        var held: String?
        var isDown = false
        var refusal: @Sendable (String) -> APIFailure? = { _ in nil }
    }

    fileprivate let state: Mutex<State>

    /// The server is that of the trait `.apiServer`.
    package init() {
        guard let server = APIServerTrait.current else { fatalError("the suite lacks .apiServer") }
        state = Mutex(State(server: server))
    }

    /// Another client, whose requests are not observed.
    package var other: ObjectClient { ObjectClient(state.withLock { $0.server }, manager: "other") }
    package var requests: [String] { state.withLock { $0.requests } }
    /// `METHOD NAMESPACE/NAME` of the answered writes, refused ones included.
    package var writes: [String] { state.withLock { $0.writes } }
    package var watchCount: Int { state.withLock { $0.watches.count } }

    package func refuse(_ rule: @escaping @Sendable (String) -> APIFailure?) {
        state.withLock { $0.refusal = rule }
    }

    package func holdEvents(of resource: String) { state.withLock { $0.held = resource } }

    package func releaseEvents() { state.withLock { $0.held = nil } }

    /// Breaks the watches. Later requests reach the server of `api`, or fail.
    package func reconnect(to api: ObservedAPI?) {
        let server = api?.state.withLock { $0.server }
        let watches = state.withLock {
            ($0.server, $0.isDown) = (server ?? $0.server, server == nil)
            return $0.watches
        }
        for watch in watches { watch.close() }
    }

    /// Waits for so many writes.
    package func writes(_ count: Int) async { await wait { $0.writes.count >= count } }

    /// Waits until every request has its response, and no other task of the test can go on.
    package func settle() async {
        await wait { $0.inFlight == 0 && SerialTasks.areOthersSuspended }
    }

    fileprivate func wait(until isMet: (State) -> Bool) async {
        while !Task.isCancelled, !state.withLock({ isMet($0) }) {
            try? await Task.sleep(for: .milliseconds(1))
        }
    }

    package func send(_ request: APIRequest) async throws(APIFailure) -> any APIAnswer {
        let before = state.withLock {
            $0.inFlight += 1
            return $0
        }
        let (resource, key) = Self.subject(of: request)
        let write = request.method == "GET" ? nil : "\(request.method) \(key)"
        defer {
            state.withLock {
                $0.inFlight -= 1
                $0.requests.append(request.target)
                if let write { $0.writes.append(write) }
            }
        }
        if let failure = write.flatMap(before.refusal) { throw failure }
        guard !before.isDown else { throw .serviceUnavailable("down") }
        let answer = try await before.server.send(request)
        guard request.target.contains("watch=true") else { return answer }
        state.withLock { $0.watches.append(answer) }
        return HeldWatch(api: self, resource: resource, answer: answer)
    }

    private static func subject(of request: APIRequest) -> (resource: String, key: String) {
        var path = request.target.prefix { $0 != "?" }.split(separator: "/").map(String.init)
        path = Array(path.dropFirst(path[0] == "api" ? 2 : 3))
        if path.count < 3 || path[0] != "namespaces" { path = ["", ""] + path }
        let name =
            path.dropFirst(3).first
            ?? (try? JSON(parsing: request.body))["metadata"]["name"].stringValue
        return (path.dropFirst(2).first ?? "", "\(path[1])/\(name ?? "")")
    }
}

private struct HeldWatch: APIAnswer {
    let api: ObservedAPI
    let resource: String
    let answer: any APIAnswer

    var status: Int { answer.status }

    func next() async throws(APIFailure) -> [UInt8]? {
        let piece = try await answer.next()
        await api.wait { $0.held != resource }
        return piece
    }

    func close() { answer.close() }
}

/// Writes of another client. A failure fails the test.
extension ObservedAPI {
    /// Applies an object and its namespace. Each call is a change.
    @discardableResult
    package func put(_ resource: String, _ object: JSON) async -> JSON {
        let version = object["apiVersion"].stringValue ?? ""
        var path = version == "v1" ? "/api/v1" : "/apis/\(version)"
        if let namespace = object["metadata"]["namespace"].stringValue {
            if namespace != "default" { await putNamespace(namespace) }
            path += "/namespaces/\(namespace)"
        }
        var object = object
        object["metadata"]["labels"] = ["change": .string("\(UInt64.random(in: 0 ... .max))")]
        path +=
            "/\(resource)/\(object["metadata"]["name"].stringValue ?? "")?fieldManager=other&force=true"
        return await call(
            APIRequest(
                "PATCH", path, contentType: "application/apply-patch+yaml", body: object.encoded))
    }

    package func putNamespace(_ name: String) async {
        await put(
            "namespaces",
            ["apiVersion": "v1", "kind": "Namespace", "metadata": ["name": .string(name)]])
    }

    package func get(_ path: String) async -> JSON? {
        try? await other.call(APIRequest("GET", path))
    }

    package func delete(_ path: String) async { await call(APIRequest("DELETE", path)) }

    @discardableResult
    package func call(_ request: APIRequest) async -> JSON {
        do {
            return try await other.call(request)
        } catch {
            Issue.record("\(request.method) \(request.target): \(error.message)")
            return .null
        }
    }
}
#endif
