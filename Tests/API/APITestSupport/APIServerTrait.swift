// `swift build` without tests compiles this target as well, but has no testing library.
#if canImport(Testing)
import APIServer
import EtcdServer
import Foundation
import Logging
import MembershipAPI
import Storage
import Testing

/// Gives each test the shipped API server on a store of its own.
package struct APIServerTrait: SuiteTrait, TestTrait, TestScoping {
    @TaskLocal static var current: LocalTransport?

    package let isRecursive = true

    package func provideScope(
        for test: Test, testCase: Test.Case?, performing function: @Sendable () async throws -> Void
    ) async throws {
        guard testCase != nil else { return try await function() }
        try await Self.serving(function)
    }

    package static func serving(_ body: @Sendable () async throws -> Void) async throws {
        var settings = APIServerSettings()
        (settings.port, settings.features) = (0, [])
        let directory = NSTemporaryDirectory() + "keelson-api-\(UUID())"
        settings.dataDirectory = directory
        defer { try? FileManager.default.removeItem(atPath: directory) }
        let log = Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }
        let store = StoreNode(
            settings: .embedded(dataDirectory: directory, segmentBytes: 1 << 20), disk: PosixDisk(),
            log: log
        ) { _ in }
        try await store.start()
        var surroundings = ServerEnvironment.ofMachine
        surroundings.bookmarkMilliseconds = 50
        let server = APIServerNode(
            settings: settings, store: store.client, surroundings: surroundings,
            keelsonVersion: "test", log: log)
        let (ready, isReady) = AsyncStream<LocalTransport>.makeStream()
        await withTaskGroup { group in
            group.addTask {
                defer { isReady.finish() }
                do { try await server.run(disk: PosixDisk()) { isReady.yield($1) } } catch {
                    Issue.record(error)
                }
            }
            defer { group.cancelAll() }
            guard let transport = await ready.first(where: { _ in true }) else { return }
            do { try await $current.withValue(transport) { try await body() } } catch {
                Issue.record(error)
            }
        }
        await store.stop()
    }
}

extension Trait where Self == APIServerTrait {
    package static var apiServer: Self { APIServerTrait() }
}
#endif
