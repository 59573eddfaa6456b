package import Logging
package import NIOCore
internal import Primitives
package import ResourceModel
internal import ServiceModel
package import StoreModel
internal import Transport

/// The server without its port: what answers requests, and the tasks that have to run for it.
package struct APIServerParts: Sendable {
    package let service: APIService
    /// Takes requests from connections, on the loop.
    package let router: NIOLoopBound<APIRouter>
    /// To be set before `run`, in the order in which they are asked.
    package var routes: [any APIRoutes] = []
    private let incoming: AsyncStream<Exchange>
    private let feeds: AsyncStream<CacheFeed>
    private let wakes: AsyncStream<Void>
    private let wake: AsyncStream<Void>.Continuation

    /// Puts the parts together.
    package static func make(
        loop: any EventLoop, store: any KeyValueClient, authentication: Authentication,
        facts: ServerFacts, surroundings: ServerEnvironment,
        added: KindExtension = KindExtension(), log: Logger
    ) async throws -> APIServerParts {
        try await loop.submit {
            APIServerParts(
                onLoop: loop, store, authentication, facts, surroundings, added, log)
        }.get()
    }

    private init(
        onLoop loop: any EventLoop, _ store: any KeyValueClient, _ authentication: Authentication,
        _ facts: ServerFacts, _ surroundings: ServerEnvironment,
        _ added: KindExtension, _ log: Logger
    ) {
        // At most one feed for each cache, and those are bounded.
        let (feeds, starts) = AsyncStream<CacheFeed>.makeStream(
            bufferingPolicy: .bufferingOldest(CacheDirectory.cachesMax))
        // One wake-up stands for any number of them.
        let (wakes, wake) = AsyncStream<Void>.makeStream(bufferingPolicy: .bufferingNewest(1))
        let caches = CacheDirectory(
            client: store, loop: loop, clock: surroundings.clock, log: log, starts: starts)
        let accounts = AccountTokens(now: surroundings.now)
        var authentication = authentication
        authentication.accounts = accounts
        authentication.now = surroundings.now
        let router = APIRouter(loop: loop, authentication: authentication)
        router.notesSources = facts.audit != nil
        self.router = NIOLoopBound(router, eventLoop: loop)
        incoming = router.incoming
        self.feeds = feeds
        self.wakes = wakes
        self.wake = wake
        service = APIService(
            store: ObjectStore(client: store), authentication: authentication, accounts: accounts,
            caches: NIOLoopBound(caches, eventLoop: loop), surroundings: surroundings, facts: facts,
            added: added, wakeHousekeeper: { wake.yield() }, log: log)
    }

    /// Makes the first namespaces and roles, serves the definitions that are there, then answers
    /// requests until the task is cancelled.
    package func run(ready: @escaping @Sendable () -> Void) async {
        let housekeeper = Housekeeper(service: service, wakes: wakes)
        guard await prepare(housekeeper) else { return }
        let isComplete = await service.bootstrap.prepareDefaults()
        await withDiscardingTaskGroup { group in
            group.addTask { await answerRequests() }
            group.addTask { await runFeeds() }
            group.addTask { await housekeeper.run() }
            group.addTask { await service.heartbeats.run() }
            for source in AdmissionState.Source.allCases {
                group.addTask { await service.feed.follow(source) }
            }
            if service.facts.features.contains(.quotaUsage) {
                group.addTask { await service.committer.maintainQuotas() }
            }
            group.addTask {
                await service.aggregation.maintainAPIServices {
                    await service.facts.clientAuthorities()
                }
            }
            group.addTask {
                await service.authenticator.authentication.identityProviders.maintain(
                    service.surroundings.clock, log: service.log)
            }
            let flowSchemas: FlowSchemaStatus = FlowSchemaStatus(
                admission: service.external.admission, store: service.store,
                surroundings: service.surroundings, log: service.log)
            group.addTask { await flowSchemas.maintain() }
            for added in routes { group.addTask { await added.run() } }
            if !isComplete { group.addTask { await service.bootstrap.keepPreparingDefaults() } }
            for case let client? in [service.store.client, service.committer.split?.store.events] {
                let compaction = HistoryCompaction(
                    client: client, clock: service.surroundings.clock, log: service.log)
                group.addTask { await compaction.run() }
            }
            for keys in service.bootstrap.watchedByHousekeeper {
                let watch = DefinitionWatch(
                    keys: keys, client: service.store.client,
                    surroundings: service.surroundings, wake: wake)
                group.addTask { await watch.run() }
            }
            ready()
        }
    }

    /// Does what comes before the first request. A store that does not answer is asked until it
    /// does: of several machines one starts first, and its member is needed for there to be a
    /// leader.
    /// - Returns: whether it is done; else the task was cancelled, or the network flags conflict
    ///   with the store.
    private func prepare(_ housekeeper: Housekeeper) async -> Bool {
        var isTold = false
        while !Task.isCancelled {
            do throws(APIFailure) {
                guard try await service.bootstrap.prepareNetwork() else { return false }
                for added in routes { try await added.prepare() }
                try await service.bootstrap.prepareNamespaces()
                try await service.feed.loadAdmissionState()
                _ = try await housekeeper.tendDefinitions()
                return true
            } catch {
                if !isTold {
                    service.log.warning(
                        "waiting for the store", metadata: ["reason": "\(error.message)"])
                }
                isTold = true
                await refuseWaiting(.serviceUnavailable("the server is starting: \(error.message)"))
            }
            // Cancelled while asleep: the loop ends.
            try? await service.surroundings.clock.sleep(for: Housekeeper.pause)
        }
        return false
    }

    /// Answers those who have asked already: they would wait for as long as the server does.
    private func refuseWaiting(_ failure: APIFailure) async {
        // All are in the line, for nobody else takes from it yet. Without a loop there are none.
        let count = try? await service.caches.eventLoop.submit { [router] in router.value.inFlight }.get()
        var waiting = incoming.makeAsyncIterator()
        for _ in 0..<(count ?? 0) {
            await waiting.next()?.answer(Answer(failure))
        }
    }

    /// In place of `run`, for a store that must not be written or acted on.
    package func answerReads(where isAllowed: @escaping @Sendable (HTTPRequest) -> Bool) async {
        await withDiscardingTaskGroup { group in
            group.addTask { await runFeeds() }
            for await exchange in incoming {
                guard isAllowed(exchange.request) else {
                    exchange.answer(Answer(APIFailure(403, .forbidden, "a backup has only objects, and is read-only")))
                    continue
                }
                group.addTask { await service.answer(exchange, routes) }
            }
        }
    }

    /// Lets no more requests in and ends the watches; on the loop.
    package func stop() {
        router.value.stop()
        service.caches.value.stop()
    }

    /// Answers each request in a task of its own; the router bounds how many there are.
    private func answerRequests() async {
        await withDiscardingTaskGroup { group in
            for await exchange in incoming {
                group.addTask { await service.answer(exchange, routes) }
            }
        }
    }

    private func runFeeds() async {
        await withDiscardingTaskGroup { group in
            for await feed in feeds {
                group.addTask { await feed.run() }
            }
        }
        // Nothing more comes into the caches: who waits for it would keep the server from ending.
        service.caches.eventLoop.execute { [caches = service.caches] in caches.value.stop() }
    }
}
