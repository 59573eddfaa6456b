internal import APIClient
internal import ClusterAccess
internal import HostSystem
internal import NIOCore
internal import NIOPosix
package import Objects
package import ResourceModel

/// Requests by path, for threads that have no discovery.
extension ClusterClient {
    /// For another thread. Warnings about our own pods are of no use to the user.
    convenience init(quiet endpoint: ClusterEndpoint) {
        self.init(endpoint, requestTimeout: .seconds(90)) { _ in }
    }

    package static func path(
        _ resource: String, in namespace: String?, _ name: String? = nil, api: String = "/api/v1"
    ) -> String {
        api + (namespace.map { "/namespaces/" + $0 } ?? "") + "/" + resource
            + (name.map { "/" + $0 } ?? "")
    }

    /// A PATCH is a merge patch.
    @discardableResult
    package func call(_ method: String, _ path: String, _ body: JSON? = nil) throws -> JSON {
        var request = Request(method, path)
        request.body = body?.encoded
        if method == "PATCH" { request.contentType = "application/merge-patch+json" }
        return try json(request)
    }

    /// Nil if the object or its kind does not exist.
    @discardableResult
    package func callIfFound(_ method: String, _ path: String, _ body: JSON? = nil) throws -> JSON?
    {
        do {
            return try call(method, path, body)
        } catch let failure as APIFailure where failure.code == 404 {
            return nil
        }
    }

    package func items(_ path: String, labels: String = "") throws -> [Resource] {
        (try callIfFound("GET", path + "?labelSelector=" + ObjectClient.escaped(labels))["items"]
            .arrayValue ?? []).map { Resource($0) }
    }

    /// The pods that use one of these claims and have not ended, without our workers.
    func users(of claims: [String], in namespace: String) throws -> [Pod] {
        try items(Self.path("pods", in: namespace), labels: "!" + WorkerPodSpec.label).map {
            Pod($0.json)
        }
        .filter { !$0.isFinished && $0.claimsByVolume.values.contains(where: claims.contains) }
    }

    func exec(_ words: [String], in container: String, of pod: Pod, hasInput: Bool) throws
        -> RemoteCommand
    {
        try RemoteCommand(
            self,
            Self.path("pods", in: pod.namespace, pod.name)
                + "/exec?stdout=true&stderr=true&stdin=\(hasInput)&container=\(ObjectClient.escaped(container))"
                + words.map { "&command=" + ObjectClient.escaped($0) }.joined())
    }
}

extension RemoteCommand {
    /// What has come within a second.
    func nextEvents() throws -> [CommandChannels.Event] {
        let events: [CommandChannels.Event] = try exchange()
        if events.isEmpty {
            _ = Descriptors.wait(
                descriptor, isFull: hasUnsent, input: nil, signals: nil, milliseconds: 1_000)
        }
        return events
    }
}

/// Backups and restores of claims are sequences of blocking requests, each on a thread of its own.
package enum Blocking {
    /// Another attempt would end the same way.
    struct FinalError: Error, CustomStringConvertible {
        let description: String
    }

    /// For such a thread.
    static func wait<Value: Sendable>(_ work: @escaping @Sendable () async throws -> Value) throws
        -> Value
    {
        try MultiThreadedEventLoopGroup.singleton.any().makeFutureWithTask(work).wait()
    }

    /// An `onDelay` for commands.
    package static func printDelay(_ obstacle: String) {
        Standard.complain(PlainText.line("Waiting: " + obstacle))
    }

    /// - Parameters:
    ///   - timeout: nil for none.
    ///   - onDelay: hears each obstacle once, if the wait is long.
    ///   - obstacle: what is still waited for; nil ends the wait.
    package static func poll(
        for timeout: Duration?, onDelay: (String) -> Void = { _ in },
        _ obstacle: () throws -> String?
    ) throws {
        var reported: Set<String> = []
        let start: ContinuousClock.Instant = .now
        while let text = try obstacle() {
            let waited: Duration = start.duration(to: .now)
            if let timeout, waited > timeout {
                throw FinalError(
                    description: "timed out after \(timeout.components.seconds)s: " + text)
            }
            if waited > .seconds(20), reported.insert(text).inserted { onDelay(text) }
            Standard.pause(min(max(waited / 20, .milliseconds(100)), .seconds(2)))
        }
    }
}
