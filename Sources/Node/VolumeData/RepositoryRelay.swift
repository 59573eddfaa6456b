internal import APIClient
internal import Primitives
internal import ResourceModel
internal import VolumeProtocol

/// restic's REST back end for one run, on top of the node's connection to its servers. The node
/// therefore needs no credentials of the bucket, and the server checks each request.
actor RepositoryRelay {
    typealias Request = RepositoryListener.Request
    typealias Response = RepositoryListener.Response

    /// Where a run of `restic backup` stands, as its requests show.
    enum Stage {
        /// It has derived its key, and reads the first file after the response.
        case beforeReading
        /// It has read and stored every file.
        case afterReading
    }

    private static let attemptsMax: Int = 5
    private static let busyAttemptsMax: Int = 60
    private static let heldBytesMax: Int = 64 << 20

    private let transport: any APITransport
    private let route: String
    private let onStage: (@Sendable (Stage) async throws -> Void)?
    private let stop: @Sendable () -> Void
    /// The server lets one node write to a repository, so locks need not leave the node, and a
    /// killed restic leaves none behind.
    private var locks: [String: Bytes] = [:]
    /// Uploads that wait for the end of a freeze, which a slow link would prolong. Nil for a run
    /// without one. An index always waits: it must never name a pack that is not stored.
    private var held: [(kind: String, target: String, body: Bytes)]?
    private var pendingCount: Int = 0
    /// When a request last ended, or began as the only one.
    private var progressedAt: ContinuousClock.Instant = .now
    private var hasListedIndex: Bool = false
    /// Why the run was stopped. restic would retry for minutes, and then print a status code.
    private(set) var failure: String?
    private(set) var snapshot: String?
    private(set) var transferredBytes: Int64 = 0

    init(
        _ transport: any APITransport, route: String, stop: @escaping @Sendable () -> Void,
        onStage: (@Sendable (Stage) async throws -> Void)?
    ) {
        self.transport = transport
        self.route = route
        self.stop = stop
        self.onStage = onStage
        held = onStage == nil ? nil : []
    }

    func respond(to request: Request) async -> Response {
        do {
            if let failure { throw VolumeError(failure) }
            return try await relay(request)
        } catch let error as APIFailure where error.code == 404 {
            return Response(status: 404)
        } catch {
            // Requests are cancelled once restic has ended, which is then the cause.
            if !Task.isCancelled { failure = failure ?? VolumeError.text(of: error) }
            stop()
            return Response(status: 500)
        }
    }

    /// Writes a file that does not come from restic.
    func store(_ content: Bytes, as name: String) async throws {
        do {
            _ = try await send("POST", route + "/" + name, content)
        } catch {
            throw VolumeError(VolumeError.text(of: error))
        }
    }

    /// A bucket that trickles, or a server that hangs, ends no request with an error.
    func stopIfStalled(for limit: Duration) {
        guard pendingCount > 0, progressedAt.duration(to: .now) >= limit else { return }
        failure =
            failure
            ?? "the backup location has completed no request for \(limit.components.seconds)s"
        stop()
    }

    private func relay(_ request: Request) async throws -> Response {
        // Directories need not be created.
        guard let kind = request.path.first else { return Response() }
        if kind == "locks" { return lock(request) }
        var target: String = ([route] + request.path).joined(separator: "/")
        let isListing: Bool = kind != "config" && request.path.count == 1
        switch request.method {
        case "GET" where isListing:
            let names: Bytes = try await send("GET", target)
            if kind == "index", !hasListedIndex {
                hasListedIndex = true
                try await onStage?(.beforeReading)
            }
            return Self.listing(names)
        case "GET":
            let range: [Int?] = (request.range ?? "").trimmingPrefix("bytes=")
                .split(separator: "-").map { Int($0) }
            if let first = range.first ?? nil {
                target += "?offset=\(first)"
                if range.count == 2, let last = range[1] { target += "&count=\(last - first + 1)" }
            }
            let body: Bytes = try await send("GET", target)
            transferredBytes += Int64(body.count)
            return Response(status: request.range == nil ? 200 : 206, body: body)
        case "HEAD":
            let size: Bytes = try await send("GET", target + "?size=true")
            return Response(headers: [("content-length", String(decoding: size, as: UTF8.self))])
        default:
            let isSnapshot: Bool = kind == "snapshots" && request.method == "POST"
            if isSnapshot {
                guard hasListedIndex else {
                    throw VolumeError("this version of restic reads files before its index")
                }
                try await onStage?(.afterReading)
                try await uploadHeld()
            } else if let bytes = held?.reduce(0, { $0 + $1.body.count }), request.method == "POST",
                kind == "index" || (kind == "data" && bytes < Self.heldBytesMax)
            {
                held?.append((kind, target, request.body))
                return Response()
            }
            _ = try await send(request.method, target, request.body)
            transferredBytes += Int64(request.body.count)
            if isSnapshot { snapshot = request.path.last }
            return Response()
        }
    }

    private func uploadHeld() async throws {
        let files: [(kind: String, target: String, body: Bytes)] = held ?? []
        held = nil
        for file in files.filter({ $0.kind == "data" }) + files.filter({ $0.kind != "data" }) {
            _ = try await send("POST", file.target, file.body)
            transferredBytes += Int64(file.body.count)
        }
    }

    private func lock(_ request: Request) -> Response {
        guard request.path.count == 2 else {
            let all: [JSON] = locks.map {
                ["name": .string($0.key), "size": .integer(Int64($0.value.count))]
            }
            return Self.listing(JSON.array(all).encoded)
        }
        let name: String = request.path[1]
        switch request.method {
        case "POST": locks[name] = request.body
        case "DELETE": locks[name] = nil
        default:
            guard let body = locks[name] else { return Response(status: 404) }
            let length: (String, String) = ("content-length", "\(body.count)")
            return Response(headers: [length], body: request.method == "GET" ? body : [])
        }
        return Response()
    }

    private static func listing(_ body: Bytes) -> Response {
        Response(headers: [("content-type", "application/vnd.x.restic.rest.v2")], body: body)
    }

    private func send(_ method: String, _ target: String, _ body: Bytes = []) async throws -> Bytes
    {
        if pendingCount == 0 { progressedAt = .now }
        pendingCount += 1
        defer { (pendingCount, progressedAt) = (pendingCount - 1, .now) }
        return try await sendWithRetries(method, target, body)
    }

    /// Every request can be repeated: files are named by their content.
    private nonisolated func sendWithRetries(
        _ method: String, _ target: String, _ body: Bytes
    ) async throws -> Bytes {
        let type: String = method == "POST" ? "application/octet-stream" : ""
        var attempt: Int = 1
        while true {
            let failure: APIFailure
            do throws(APIFailure) {
                let answer: any APIAnswer = try await transport.send(
                    APIRequest(method, target, contentType: type, body: body))
                // An array that grows to the size of a pack would be copied several times.
                var (pieces, bytes): ([Bytes], Bytes) = ([], [])
                while let piece = try await answer.next() { pieces.append(piece) }
                bytes.reserveCapacity(pieces.reduce(0) { $0 + $1.count })
                for piece in pieces { bytes += piece }
                if answer.status == 200 { return bytes }
                // A proxy may respond with something other than a Status.
                failure =
                    (try? JSON(parsing: bytes)).flatMap { APIFailure(status: $0) }
                    ?? .serviceUnavailable("the server returned HTTP \(answer.status)")
            } catch {
                failure = error
            }
            // A server is busy while many nodes upload at once.
            let limit: Int = failure.code == 429 ? Self.busyAttemptsMax : Self.attemptsMax
            guard [429, 500, 503, 504].contains(failure.code), attempt < limit else {
                throw failure
            }
            let backoff = Backoff(firstMilliseconds: 500, longestMilliseconds: 8_000)
            try await Task.sleep(for: backoff.delay(retry: attempt, jitter: .random(in: 0...1)))
            attempt += 1
        }
    }
}
