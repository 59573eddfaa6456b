package import APIClient
package import Logging
internal import Objects
internal import Primitives
internal import Reconciliation
package import ResourceModel

/// Stands between everything on a node and the API. Each selection is listed and watched once, however
/// many ask for it; objects that pods keep reading are watched instead; and while no server answers, the
/// node goes on with what it last saw, after a reboot from its disk.
///
/// A list from the disk has the resource version 0. Writes, and reads that do not say
/// `resourceVersion=0`, always go to a server.
package actor NodeCache: APITransport {
    /// An object that is read again within this time is watched, until it has not been for as long.
    static let idleSeconds: Int64 = 150

    nonisolated let upstream: any APITransport
    let disk: CacheDisk?
    let clockwork: Clockwork
    let log: Logger
    var feeds: [Selection: Feed] = [:]
    /// The last response to each request for a token, by that request.
    var tokens: [String: (pod: String, response: Bytes, isUnsaved: Bool)] = [:]
    /// What the node's pods refer to, and their UIDs, as of a version of their list.
    var needs: (version: Int64?, paths: Set<String>, uids: Set<String>) = (nil, [], [])
    /// The selections that a busy server has rejected, and that have no watch yet. Only the first tries again:
    /// a server always has room for one request of each node, and the others would only add to its load.
    var throttled: [Selection] = []
    var turnWaiters: [Selection: AsyncStream<Void>.Continuation] = [:]
    /// Whether the last request has found no server.
    var isAway: Bool = false
    /// Nil where the cache ends with its server, and so never resumes a watch after a restart.
    var epochCheck: EpochCheck?
    /// Why the disk does not take the cache, while that is so.
    package internal(set) var diskProblem: String?
    let starts: AsyncStream<(Selection, AsyncStream<Void>)>
    private let start: AsyncStream<(Selection, AsyncStream<Void>)>.Continuation
    private var watchCount: Int = 0

    /// - Parameter disk: nil keeps everything in memory.
    package init(
        _ upstream: any APITransport, disk: CacheDisk?, checksEpochs: Bool = false,
        clockwork: Clockwork, log: Logger
    ) {
        epochCheck = checksEpochs ? EpochCheck() : nil
        (self.upstream, self.disk, self.clockwork, self.log) = (upstream, disk, clockwork, log)
        (starts, start) = AsyncStream.makeStream()
    }

    var now: Int64 { clockwork.monotonic().nanoseconds / 1_000_000_000 }

    package nonisolated func send(_ request: APIRequest) async throws(APIFailure) -> any APIAnswer {
        switch CacheRoute(request) {
        case .list(let selection, let namespace): try await list(selection, in: namespace)
        case .watch(let selection, let version): await watch(selection, after: version)
        case .object(let selection): try await object(selection)
        case .token: try await token(request)
        // Each would hold up its pod for as long as a connection takes to fail.
        case .event where await isAway: throw .serviceUnavailable("no server answers")
        case .event, .other: try await pass(request)
        }
    }

    nonisolated func pass(_ request: APIRequest) async throws(APIFailure) -> any APIAnswer {
        do throws(APIFailure) {
            let answer: any APIAnswer = try await upstream.send(request)
            await note(isAway: false)
            return answer
        } catch {
            if !Task.isCancelled { await note(isAway: true) }
            throw error
        }
    }

    private func note(isAway: Bool) { self.isAway = isAway }

    /// Starts the list and watch of a selection, unless they run.
    private func follow(_ selection: Selection) {
        feeds[selection, default: Feed()].lastUse = now
        guard feeds[selection]?.stop == nil else { return }
        let (stopping, stop) = AsyncStream<Void>.makeStream()
        feeds[selection]?.stop = stop
        start.yield((selection, stopping))
    }

    private func list(_ selection: Selection, in namespace: String?) async throws(APIFailure)
        -> any APIAnswer
    {
        while !Task.isCancelled {
            follow(selection)
            if let failure = feeds[selection]?.failure {
                guard failure.isOutage else { throw failure }
                recall(selection)
            }
            if let feed = feeds[selection], feed.objects != nil {
                let mayStart: (Bytes) -> Bool =
                    selection.isNodePods && feed.version == 0 ? unconfirmedFilter() : { _ in true }
                let prefix: String = namespace.map { $0 + "/" } ?? ""
                return CachedResponse(feed.list { $0.hasPrefix(prefix) && mayStart($1) })
            }
            let (outcomes, outcome) = AsyncStream<Void>.makeStream()
            feeds[selection]?.waiters.append(outcome)
            for await _ in outcomes {}
        }
        throw .serviceUnavailable("cancelled")
    }

    private func unconfirmedFilter() -> (Bytes) -> Bool {
        let volumes: JSON? = disk?.read(Selection(path: "/api/v1/persistentvolumes").fileName)
        let claims: Set<String> = PodDependencies.localClaims(
            among: volumes["items"].arrayValue ?? [])
        // The cache has encoded them.
        return {
            PodDependencies.mayStartUnconfirmed(
                (try? JSON(parsing: $0)) ?? .null, localClaims: claims)
        }
    }

    /// Reads from the disk what is not known otherwise.
    func recall(_ selection: Selection) {
        guard feeds[selection]?.objects == nil,
            let items = disk?.read(selection.fileName)["items"].arrayValue
        else { return }
        feeds[selection, default: Feed()].replace(with: items, version: 0)
        feeds[selection]?.isUnsaved = false
    }

    private func watch(_ selection: Selection, after version: Int64) -> any APIAnswer {
        follow(selection)
        let (lines, line) = AsyncStream<Bytes>.makeStream(
            bufferingPolicy: .bufferingOldest(Feed.backlogMax))
        watchCount += 1
        feeds[selection]?.add(line, id: watchCount, after: version)
        return CachedResponse(lines, line)
    }

    private func object(_ selection: Selection) async throws(APIFailure) -> any APIAnswer {
        if let last = feeds[selection]?.lastUse, now - last < Self.idleSeconds { follow(selection) }
        feeds[selection, default: Feed()].lastUse = now
        if isAway { recall(selection) }
        if feeds[selection]?.isCurrent != true, !isAway || feeds[selection]?.objects == nil {
            do throws(APIFailure) {
                let found: JSON? = try await fetch(selection.objectPath ?? "")
                // A watch may have brought something newer meanwhile.
                if feeds[selection]?.isCurrent != true {
                    feeds[selection]?.replace(with: found.map { [$0] } ?? [], version: 0)
                }
            } catch {
                recall(selection)
                guard error.isOutage, feeds[selection]?.objects != nil else { throw error }
            }
        }
        guard let found = feeds[selection]?.objects?.first?.value else {
            let names: [Substring] = (selection.objectPath ?? "").split(separator: "/").suffix(2)
            throw APIFailure(404, .notFound, "\(names[0]) \"\(names[1])\" not found")
        }
        return CachedResponse(found)
    }

    nonisolated var client: ObjectClient { ObjectClient(Upstream(cache: self), manager: "kubelet") }

    private func fetch(_ path: String) async throws(APIFailure) -> JSON? {
        do throws(APIFailure) {
            return try await client.call(APIRequest("GET", path))
        } catch {
            guard error.code == 404 else { throw error }
            return nil
        }
    }

    /// Without a server, a container gets the token that it had.
    private func token(_ request: APIRequest) async throws(APIFailure) -> any APIAnswer {
        let name: String = request.target + String(decoding: request.body, as: UTF8.self)
        // The node has encoded it.
        let pod: String =
            AuthenticationV1.TokenRequest((try? JSON(parsing: request.body)) ?? .null).spec
            .boundObjectRef.uid
        func known() -> Bytes? { tokens[name]?.response ?? disk?.read(name)?.encoded }
        var response: Bytes? = isAway ? known() : nil
        var isNew: Bool = tokens[name]?.isUnsaved ?? false
        if response == nil {
            do throws(APIFailure) {
                (response, isNew) = (try await client.call(request).encoded, true)
            } catch {
                guard error.isOutage, let old = known() else { throw error }
                response = old
            }
        }
        tokens[name] = (pod, response ?? [], isNew)
        return CachedResponse(response ?? [], status: 201)
    }

    private struct Upstream: APITransport {
        let cache: NodeCache

        func send(_ request: APIRequest) async throws(APIFailure) -> any APIAnswer {
            try await cache.pass(request)
        }
    }
}
