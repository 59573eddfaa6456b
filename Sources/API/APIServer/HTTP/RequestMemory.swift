internal import Authorization
internal import NIOCore
internal import Transport

/// The memory of all requests in flight, from a body's first byte until the client has read the
/// response. Belongs to the event loop.
final class RequestMemory {
    static let bytesMax: Int = 256 << 20
    /// What a request costs besides its body: its head, its task and a small response.
    static let requestBytes: Int = 16 << 10
    /// What a body costs once it is complete: its bytes, the decoded object and its copies.
    static let bodyFactor: Int = 4

    private struct Response {
        let stream: HTTPStream
        let client: SharedBudget.Client
        let bytes: Int
        let deadline: NIODeadline
    }

    private let loop: any EventLoop
    private var budget: SharedBudget = SharedBudget(capacity: RequestMemory.bytesMax)
    private var unread: [Response] = []
    private var isSweepScheduled: Bool = false
    private var lastSweep: NIODeadline = .distantPast

    init(loop: any EventLoop) { self.loop = loop }

    var usedBytes: Int { budget.used }

    func take(_ bytes: Int, for client: SharedBudget.Client) -> Bool {
        if budget.take(bytes, for: client) { return true }
        // A client at its limit must not cause a sweep with each request.
        guard loop.now - lastSweep > .milliseconds(5) else { return false }
        sweep()
        return budget.take(bytes, for: client)
    }

    func release(_ bytes: Int, of client: SharedBudget.Client) { budget.release(bytes, of: client) }

    /// Releases bytes once a complete response has been sent, or has not been read for a minute.
    func release(_ bytes: Int, of client: SharedBudget.Client, afterSending stream: HTTPStream) {
        while let last = unread.last, last.stream.bufferedBytes == 0 {
            budget.release(last.bytes, of: last.client)
            unread.removeLast()
        }
        guard stream.bufferedBytes > 0 else { return budget.release(bytes, of: client) }
        unread.append(
            Response(stream: stream, client: client, bytes: bytes, deadline: loop.now + .minutes(1))
        )
        scheduleSweep()
    }

    private func scheduleSweep() {
        guard !isSweepScheduled, !unread.isEmpty else { return }
        isSweepScheduled = true
        loop.assumeIsolated().scheduleTask(in: .seconds(1)) {
            self.isSweepScheduled = false
            self.sweep()
            self.scheduleSweep()
        }
    }

    private func sweep() {
        lastSweep = loop.now
        // A reset may end other requests, which come back here.
        for response in exchange(&unread, with: []) {
            if response.stream.bufferedBytes > 0 {
                guard lastSweep > response.deadline else {
                    unread.append(response)
                    continue
                }
                response.stream.reset()
            }
            budget.release(response.bytes, of: response.client)
        }
    }
}

extension SharedBudget.Client {
    /// The service accounts of a namespace are one client, since a user can create any number.
    init(_ user: UserInfo?) {
        if let user, user.isMaster {
            self =
                LocalTransport.Component(rawValue: user.name) == nil
                ? .administrator : .component(user.name)
        } else if let node = user?.node {
            self = .node(node)
        } else {
            self = .user(
                user?.account.map { "system:serviceaccounts:" + $0.namespace } ?? user?.name ?? "")
        }
    }
}

extension HTTPRequest {
    /// Whether it is for a file of a restic repository, or for a piece of an upload or an image.
    /// These may be larger than any object.
    package var isVolumeFile: Bool {
        segments.count > 6 && segments.starts(with: ["keelson", "v1", "volumes", "node"])
            || segments.count == 6 && segments.starts(with: ["keelson", "v1", "uploads"])
            || segments.count == 6 && segments.starts(with: ["keelson", "v1", "volumes", "images"])
    }

    /// What the limits on memory and concurrency go by: such a file is only passed on.
    var decodedBodyBytes: Int { isVolumeFile ? 0 : body.count }
}
