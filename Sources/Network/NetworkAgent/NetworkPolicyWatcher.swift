internal import APIClient
internal import Logging
internal import Planning
internal import Reconciliation
internal import ResourceModel

/// Keeps a `PodNetworkAgent` informed of the NetworkPolicies. The cluster's pods and namespaces
/// are watched only from the first policy on, so a cluster without any pays nothing for them.
actor NetworkPolicyWatcher {
    static let policyKind: GroupVersionKind = GroupVersionKind(
        group: "networking.k8s.io", version: "v1", kind: "NetworkPolicy")

    private let client: ObjectClient
    private let node: String
    private let agent: PodNetworkAgent
    /// Told before `agent`, so that no gateway listens before it knows the policies.
    private let onChange: @Sendable (NetworkPolicies) async -> Void
    private let clockwork: Clockwork
    private let log: Logger
    private let wakes: AsyncStream<Void>
    private let wake: AsyncStream<Void>.Continuation
    private var state: NetworkPolicies = NetworkPolicies()
    private var hasPolicyList: Bool = false
    private var unlisted: Set<GroupVersionKind> = [.pod, .coreNamespace]

    init(
        _ client: ObjectClient, node: String, agent: PodNetworkAgent, clockwork: Clockwork,
        log: Logger, onChange: @escaping @Sendable (NetworkPolicies) async -> Void
    ) {
        self.onChange = onChange
        self.client = client
        self.node = node
        self.agent = agent
        self.clockwork = clockwork
        self.log = log
        (wakes, wake) = AsyncStream.makeStream(bufferingPolicy: .bufferingNewest(1))
    }

    /// Nil until they are listed, with all that they refer to.
    var current: NetworkPolicies? {
        hasPolicyList && (state.policies.count == 0 || unlisted.isEmpty) ? state : nil
    }

    /// Runs until the task is cancelled.
    func run() async {
        await withDiscardingTaskGroup { group in
            group.addTask { await self.follow(Self.policyKind) }
            var unwatched: [GroupVersionKind] = [.pod, .coreNamespace]
            for await _ in wakes {
                if state.policies.count > 0 {
                    while let kind = unwatched.popLast() {
                        group.addTask { await self.follow(kind) }
                    }
                    guard unlisted.isEmpty else { continue }
                }
                let listed: NetworkPolicies = state
                await onChange(listed)
                await agent.enforce(listed.isolation(on: node))
                // A burst of changes shares the next round.
                await clockwork.pause(milliseconds: 50)
            }
        }
    }

    private func follow(_ kind: GroupVersionKind) async {
        await Informer(client, kind, clockwork: clockwork, log: log).run {
            await self.learn($0, kind)
        }
    }

    private func learn(_ news: Informer.News, _ kind: GroupVersionKind) {
        let changes: [ObjectCache.Change] =
            switch kind {
            case .pod: state.pods.take(news)
            case .coreNamespace: state.namespaces.take(news)
            default: state.policies.take(news)
            }
        if case .list = news {
            unlisted.remove(kind)
            if kind == Self.policyKind { hasPolicyList = true }
            wake.yield()
        }
        for change in changes {
            if kind == .pod, case .changed(let old, let new) = change,
                !NetworkPolicies.matters(from: old, to: new)
            {
                continue
            }
            wake.yield()
        }
    }
}
