internal import NIOCore
internal import Primitives
internal import ReplicatedStore
internal import Transport

/// Asks members of a running cluster who takes part, for a member that is about to join.
enum PeerQuestion {
    private static let patienceSeconds: Int64 = 3

    /// What a cluster says of itself.
    struct Answer: Sendable {
        var clusterID: UInt64
        var members: [MemberDescription]
    }

    /// Asks the member at `url`. Runs on the loop of `port`.
    static func ask(
        _ url: ServerURL, port: FramePort, loop: any EventLoop
    ) -> EventLoopFuture<Answer> {
        let greeting = PeerGreeting(
            purpose: .members, clusterID: 0, from: .zero, to: .zero, appliedIndex: .zero,
            peerURLs: [])
        return ask(url, greeting, seconds: patienceSeconds, port: port, loop: loop).flatMapThrowing {
            guard case .members(let clusterID, let members) = $0 else {
                throw PeerRefusal(.malformed, "\(url): no list of members")
            }
            return Answer(clusterID: clusterID, members: members)
        }
    }

    /// Greets the member at `url`, and waits so many seconds for its response. A refusal is an error.
    static func ask(
        _ url: ServerURL, _ greeting: PeerGreeting, seconds: Int64, port: FramePort,
        loop: any EventLoop
    ) -> EventLoopFuture<PeerAnswer> {
        let promise = loop.makePromise(of: PeerAnswer.self)
        let attempt = port.connect(
            host: url.host, port: url.port, usesTLS: url.isSecure, timeoutSeconds: patienceSeconds,
            unixPath: url.socketPath
        ) { connection in
            connection.acceptsBytesMax = 16 << 20
            connection.closed = { reason in
                promise.fail(PeerRefusal(.malformed, "\(url): \(reason)"))
            }
            connection.received = { body in
                do throws(PeerRefusal) {
                    let answer: PeerAnswer = try PeerAnswer(decoding: body)
                    if case .refused(let refusal) = answer { throw refusal }
                    promise.succeed(answer)
                } catch {
                    promise.fail(error)
                }
            }
        }
        attempt.assumeIsolated().whenComplete { result in
            switch result {
            case .failure(let error):
                promise.fail(PeerRefusal(.malformed, "\(url): \(error)"))
            case .success(let connection):
                connection.send(greeting.encoded)
                connection.flush()
                loop.assumeIsolated().scheduleTask(in: .seconds(seconds)) { [weak connection] in
                    connection?.close("the request timed out")
                }
            }
        }
        return promise.futureResult
    }
}
