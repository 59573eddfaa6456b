import NIOCore
import Primitives
import ResourceModel
import StoreModel
import Testing

@testable import APIServer
@testable import Transport

/// How a server begins and ends.
@Suite(.timeLimit(.minutes(15))) struct ServerLifeTests {
    /// As while the other machines of a cluster are still to start, or another one begins to lead.
    @Test func `a server waits for a store that does not answer yet`() async throws {
        try await TestServer.run { server in
            let keys = RegistryKeys(group: "", resource: "namespaces", isNamespaced: false)
            let key = keys.key(namespace: nil, name: "kube-public")
            let deletion = DeleteRangeRequest(KeyRange(key: key))
            _ = try await server.store.transaction(
                TransactionRequest(success: [.deleteRange(deletion)]))
            let store = FleetingStore(server.store)
            // The first write is the one that brings the namespace back.
            store.interrupt { throw APIFailure.stopping }
            try await TestServer.run(on: store, server.parts.service.log) { other in
                let answer = try await other.send("GET", "/api/v1/namespaces/kube-public")
                #expect(answer.status == 200, "\(answer.text)")
            }
        }
    }

    /// `kubectl` would wait without a word for as long as the store has no leader.
    @Test func `who asks while a server waits for its store is told so`() async throws {
        try await TestServer.run { server in
            let store = FleetingStore(server.store)
            store.isAway = true
            let service = server.parts.service
            let parts = try await APIServerParts.make(
                loop: server.loop, store: store, authentication: service.authenticator.authentication,
                facts: service.facts, surroundings: service.surroundings, log: service.log)
            try await withThrowingTaskGroup { group in
                group.addTask { await parts.run {} }
                for _ in 0..<2 {
                    let early = try await server.open("GET", "/version", to: parts.router).answer()
                    #expect(early.status == 503)
                    #expect(early.message.hasPrefix("the server is starting: "), "\(early.text)")
                }
                group.cancelAll()
            }
        }
    }

    /// Requests under way may still take seconds then.
    @Test func `who asks a server that takes no more requests is told so`() async throws {
        try await TestServer.run { server in
            let (loop, service) = (server.loop, server.parts.service)
            let router = try await loop.submit {
                NIOLoopBound(
                    APIRouter(loop: loop, authentication: service.authenticator.authentication), eventLoop: loop)
            }.get()
            let incoming = try await loop.submit { router.value.incoming }.get()
            await withTaskGroup { group in
                group.addTask { for await _ in incoming {} }
                group.cancelAll()
            }
            let late = try await server.open("GET", "/version", to: router).answer()
            #expect(late.status == 503)
            let inFlight = try await loop.submit { router.value.inFlight }.get()
            #expect(inFlight == 0)
        }
    }

    /// Nothing more comes into the caches then, and a request may wait for a minute.
    @Test func `nobody waits for news of the store once the server ends`() async throws {
        try await TestServer.run { server in
            let service = server.parts.service
            let parts = try await APIServerParts.make(
                loop: server.loop, store: server.store, authentication: service.authenticator.authentication,
                facts: service.facts, surroundings: service.surroundings, log: service.log)
            let (ready, isReady) = AsyncStream<Void>.makeStream()
            await withTaskGroup { group in
                group.addTask { await parts.run { isReady.yield() } }
                for await _ in ready { break }
                group.cancelAll()
            }
            let keys = RegistryKeys(group: "", resource: "pods", isNamespaced: true)
            let isOpen = try await server.loop.submit {
                parts.service.caches.value.cache(keys) != nil
            }.get()
            #expect(!isOpen)
        }
    }
}
