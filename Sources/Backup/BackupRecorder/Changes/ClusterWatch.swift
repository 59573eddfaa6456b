package import APIClient
internal import BackupPlan
internal import BackupScheduling
internal import HostSystem
internal import Logging
internal import Primitives
internal import ResourceModel
internal import Synchronization

/// A cluster as a recorder reaches it.
package struct RecordedAPI: Sendable {
    /// The resources that can be listed and watched, the stored ones that cannot be watched, and the API
    /// groups whose discovery fails.
    package typealias Discovery = (
        resources: [RecordedResource], unwatchable: [String], failedGroups: [String]
    )

    /// The `Accept` header for lists of metadata. An aggregated server may have only whole objects.
    package static let metadataType: String =
        "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1,application/json"

    let transport: any APITransport
    /// Asks for `metadataType`.
    let metadata: any APITransport
    let scope: RecordingScope
    /// Blocks.
    let discover: @Sendable () throws -> Discovery

    package init(
        _ transport: any APITransport, metadata: any APITransport, scope: RecordingScope,
        discover: @escaping @Sendable () throws -> Discovery
    ) {
        (self.transport, self.scope, self.discover) = (transport, scope, discover)
        self.metadata = metadata
    }
}

/// Follows every resource that a cluster serves, also those that it gets later.
final class ClusterWatch: Sendable {
    private struct State {
        var followed: Set<String> = []
        /// Those whose first list is still to succeed or fail.
        var untried: Set<String> = []
        var lists: Int = 0
        var failedGroups: [String] = []
        /// When a CRD or an APIService last changed. Discovery follows a moment later.
        var kindsChanged: Int64 = 0
    }

    static let forbidden: String = "forbidden. Grant list and watch, or give --exclude-resources"
    private static let definitions: String = "customresourcedefinitions.apiextensions.k8s.io"
    /// Each holds two pages in memory.
    private static let listsMax: Int = 4

    let mirror: Mirror
    let audit: RecordingAudit
    let isContinuous: Bool
    private let api: RecordedAPI
    private let coverage: SharedCoverage
    private let state: Mutex<State> = Mutex(State())

    var scope: RecordingScope { api.scope }

    init(
        _ api: RecordedAPI, into mirror: Mirror, _ coverage: SharedCoverage, isContinuous: Bool,
        log: Logger
    ) {
        audit = RecordingAudit(log: log)
        (self.api, self.mirror, self.coverage, self.isContinuous) = (
            api, mirror, coverage, isContinuous
        )
    }

    /// Runs until the task is cancelled; without `isContinuous`, until all is listed.
    /// - Parameter onListed: called once, when every resource has been tried.
    func run(_ discovery: RecordedAPI.Discovery, onListed: () -> Void) async throws {
        try await withThrowingDiscardingTaskGroup { group in
            func follow(_ resources: [RecordedResource]) {
                for resource in resources where scope.includes(resource: resource.name) {
                    let isNew: Bool = state.withLock {
                        $0.followed.insert(resource.name).inserted
                            && $0.untried.insert(resource.name).inserted
                    }
                    guard isNew else { continue }
                    group.addTask {
                        defer { self.state.withLock { _ = $0.followed.remove(resource.name) } }
                        var follower: ResourceFollower = ResourceFollower(resource, of: self)
                        try await follower.run()
                    }
                }
            }
            note(discovery)
            // One that has gone since the last run ends with a 404.
            follow(discovery.resources + mirror.positions.values.map(\.resource))
            while !state.withLock({ $0.untried.isEmpty }) {
                try await Task.sleep(for: .milliseconds(5))
            }
            onListed()
            if isContinuous { group.addTask { try await self.audit.run(self) } }
            var last: Int64 = BackupService.now
            while isContinuous {
                try await Task.sleep(for: .milliseconds(250))
                let now: Int64 = BackupService.now
                guard abs(now - last) > 30_000 || now - state.withLock({ $0.kindsChanged }) < 3_000
                else { continue }
                last = now
                // The followers report a server that is away.
                guard let found = try? await runBlocking(api.discover) else { continue }
                note(found)
                follow(found.resources)
            }
        }
    }

    private func note(_ discovery: RecordedAPI.Discovery) {
        // Those of metrics have nothing that could be watched.
        let failed: [String] = discovery.failedGroups.filter { !$0.hasSuffix("metrics.k8s.io") }
            .map { "*." + $0 }.filter(scope.includes(resource:))
        let before: [String] = state.withLock { exchange(&$0.failedGroups, with: failed) }
        cover { coverage in
            for name in before { coverage.unreadable[name] = nil }
            for name in discovery.unwatchable where scope.includes(resource: name) {
                coverage.unreadable[name] = RecordingStatus.notWatchable
            }
            for name in failed { coverage.unreadable[name] = "its APIService is not available" }
        }
    }

    /// After a 404: how the resource is served now; nil if it is gone.
    func rediscover(_ resource: RecordedResource) async -> RecordedResource? {
        guard let found = try? await runBlocking(api.discover) else { return resource }
        if let served = found.resources.first(where: { $0.name == resource.name }) { return served }
        // A server that is starting does not know its custom resources yet.
        let isExpected: Bool =
            mirror.has(ObjectName(kind: Self.definitions, name: resource.name))
            || found.failedGroups.contains(ObjectName(kind: resource.name, name: "").group)
        return isExpected ? resource : nil
    }

    func reader(of resource: RecordedResource, isMetadata: Bool = false) -> ResourceReader {
        ResourceReader(
            resource: resource, scope: scope, transport: isMetadata ? api.metadata : api.transport,
            isMetadata: isMetadata)
    }

    /// Asks once more, for a recorder that stops: a quiet watch was last heard up to 45 s ago.
    func confirmCoverage() async {
        let began: Int64 = BackupService.now
        await withTaskGroup(of: Bool.self) { group in
            let positions: [Position] = coverage.value.withLock { $0.heard.values.map(\.position) }
            for position in positions {
                group.addTask {
                    // After a failure, coverage ends where it was.
                    if (try? await self.reader(of: position.resource).isUnchanged(
                        since: position.resourceVersion)) == true
                    {
                        self.cover { $0.hear(position, at: began) }
                    }
                    return true
                }
            }
            group.addTask {
                try? await Task.sleep(for: .seconds(3))
                return false
            }
            for _ in positions { guard await group.next() == true else { break } }
            group.cancelAll()
        }
    }

    func cover(_ change: (inout Coverage) -> Void) { coverage.value.withLock { change(&$0) } }

    func didTry(_ resource: String) { state.withLock { _ = $0.untried.remove(resource) } }

    func noteChange(of resource: String) {
        guard resource == Self.definitions || resource == "apiservices.apiregistration.k8s.io"
        else { return }
        state.withLock { $0.kindsChanged = BackupService.now }
    }

    func beginList() async {
        func take() -> Bool {
            state.withLock { state in
                guard state.lists < Self.listsMax || Task.isCancelled else { return false }
                state.lists += 1
                return true
            }
        }
        // A cancelled task gets its turn at once.
        while !take() { try? await Task.sleep(for: .milliseconds(10)) }
    }

    func endList() { state.withLock { $0.lists -= 1 } }
}

final class SharedCoverage: Sendable {
    let value: Mutex<Coverage> = Mutex(Coverage())
}
