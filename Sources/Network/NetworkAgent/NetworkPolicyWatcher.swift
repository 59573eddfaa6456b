package import APIClient
internal import Environment
package import Logging
internal import Planning
internal import Reconciliation
internal import ResourceModel

/// Keeps a node informed of the NetworkPolicies, and of the pods that those for its own pods refer
/// to. A cluster without any policy pays nothing for them.
package actor NetworkPolicyWatcher {
    private typealias Scope = NetworkPolicies.Scope

    static let policyKind: GroupVersionKind = GroupVersionKind(
        group: "networking.k8s.io", version: "v1", kind: "NetworkPolicy")
    /// For so long after `complete()`, all pods stay watched.
    private static let lingerMilliseconds: Int64 = 300_000

    private let client: ObjectClient
    private let node: String
    private let onChange: @Sendable (NetworkPolicies) async -> Void
    private let clockwork: Clockwork
    private let log: Logger
    private let wakes: AsyncStream<Void>
    private let wake: AsyncStream<Void>.Continuation
    private var state: NetworkPolicies = NetworkPolicies()
    private var unlisted: Set<GroupVersionKind> = [policyKind, .coreNamespace]
    /// What ends each watch of pods.
    private var watches: [Scope: AsyncStream<Void>.Continuation] = [:]
    private var routed: Set<String>? = []
    private var needsClusterUntil: MonotonicInstant?

    init(
        _ client: ObjectClient, node: String, clockwork: Clockwork, log: Logger,
        onChange: @escaping @Sendable (NetworkPolicies) async -> Void
    ) {
        (self.client, self.node, self.onChange) = (client, node, onChange)
        (self.clockwork, self.log) = (clockwork, log)
        (wakes, wake) = AsyncStream.makeStream(bufferingPolicy: .bufferingNewest(1))
    }

    /// For a simulated node, which enforces nothing.
    package init(_ client: ObjectClient, node: String, clockwork: Clockwork, log: Logger) {
        self.init(client, node: node, clockwork: clockwork, log: log) { _ in }
    }

    /// The policies with all pods of the cluster, for questions about any address.
    /// - Returns: nil if they are not listed within a few seconds.
    func complete() async -> NetworkPolicies? {
        guard !unlisted.contains(Self.policyKind) else { return nil }
        needsClusterUntil = clockwork.monotonic().adding(milliseconds: Self.lingerMilliseconds)
        wake.yield()
        for _ in 0..<500 where !Task.isCancelled {
            if state.policies.count == 0 || (unlisted.isEmpty && state.pods[.cluster] != nil) {
                return state
            }
            await clockwork.pause(milliseconds: 20)
        }
        return nil
    }

    /// The gateway needs the pods of the namespaces of its routes.
    /// - Parameter namespaces: nil if its replicas may be in any.
    func route(to namespaces: Set<String>?) {
        if exchange(&routed, with: namespaces) != namespaces { wake.yield() }
    }

    /// Reports the policies once more.
    func repeatLastChange() { wake.yield() }

    /// Runs until the task is cancelled.
    package func run() async {
        await withDiscardingTaskGroup { group in
            group.addTask { await self.follow(Self.policyKind) }
            var watchesNamespaces: Bool = false
            for await _ in wakes where !unlisted.contains(Self.policyKind) {
                var needed: Set<Scope> = []
                if state.policies.count > 0 {
                    if !exchange(&watchesNamespaces, with: true) {
                        group.addTask { await self.follow(.coreNamespace) }
                    }
                    needed = (routed.map(state.neededScopes) ?? [.cluster]).union([.node])
                }
                let lingers: Bool = needsClusterUntil.map { clockwork.monotonic() < $0 } ?? false
                let wanted: Set<Scope> =
                    lingers && !needed.isEmpty ? needed.union([.cluster]) : needed
                for scope in wanted where watches[scope] == nil {
                    let (stopping, stop) = AsyncStream<Void>.makeStream()
                    watches[scope] = stop
                    group.addTask {
                        async let _: Void = self.follow(scope)
                        for await _ in stopping {}
                    }
                }
                // Rules that lacked some peers would drop allowed traffic.
                guard needed.isEmpty || unlisted.isEmpty,
                    needed.allSatisfy({ state.pods[$0] != nil })
                else { continue }
                for scope in watches.keys where !wanted.contains(scope) {
                    watches.removeValue(forKey: scope)?.finish()
                    state.pods[scope] = nil
                }
                await onChange(state)
                // A burst of changes shares the next round.
                await clockwork.pause(milliseconds: 50)
            }
        }
    }

    private func follow(_ kind: GroupVersionKind) async {
        await Informer(client, kind, clockwork: clockwork, log: log).run {
            await self.learn($0, of: kind)
        }
    }

    private func learn(_ news: Informer.News, of kind: GroupVersionKind) {
        let changes: [ObjectCache.Change] =
            kind == Self.policyKind ? state.policies.take(news) : state.namespaces.take(news)
        if unlisted.remove(kind) != nil || !changes.isEmpty { wake.yield() }
    }

    private func follow(_ scope: Scope) async {
        let selector: String =
            switch scope {
            case .node: "spec.nodeName=\(node)"
            case .namespace(let name): "metadata.namespace=\(name)"
            case .cluster: ""
            }
        do throws(APIFailure) {
            _ = try await client.list(.pod, fieldSelector: selector)
        } catch {
            // Neither a server nor the node's disk has them. Pods must come up all the same, and
            // admit none of these meanwhile.
            if [401, 503].contains(error.code), scope != .node {
                learn(.list([], resourceVersion: 0), in: scope)
            }
        }
        await Informer(client, .pod, fieldSelector: selector, clockwork: clockwork, log: log).run {
            await self.learn($0, in: scope)
        }
    }

    private func learn(_ news: Informer.News, in scope: Scope) {
        // A watch that was ended must not touch its successor's state.
        guard !Task.isCancelled, watches[scope] != nil else { return }
        if case .list = news {
            wake.yield()
        } else if state.pods[scope] == nil {
            return
        }
        for change in state.pods[scope, default: ObjectCache()].take(news) {
            if case .changed(let old, let new) = change,
                !NetworkPolicies.matters(from: old, to: new)
            {
                continue
            }
            wake.yield()
        }
    }
}
