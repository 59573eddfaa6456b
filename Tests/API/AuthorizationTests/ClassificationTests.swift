import Authorization
import ResourceModel
import Testing

@Suite struct ClassificationTests {
    private static let pods = AccessAttributes(verb: "list", resource: "pods", namespace: "a")
    private static let lease = AccessAttributes(
        verb: "update", group: "coordination.k8s.io", resource: "leases", namespace: "kube-system")
    private static let status = AccessAttributes(
        verb: "patch", resource: "nodes", subresource: "status")
    private static let accounts = "system:serviceaccounts"

    @Test(arguments: [
        ("admin", "system:masters", pods, "exempt", ""),
        ("jane", "", pods, "global-default", "jane"),
        ("jane", "", lease, "global-default", "jane"),
        ("jane", "", AccessAttributes(verb: "get", path: "/readyz/ping"), "exempt", ""),
        ("jane", "", AccessAttributes(verb: "get", path: "/readyzz"), "global-default", "jane"),
        ("n", "system:nodes", lease, "node-high", "n"),
        ("n", "system:nodes", status, "node-high", "n"),
        ("n", "system:nodes", pods, "system", "n"),
        ("system:kube-scheduler", "", lease, "leader-election", "system:kube-scheduler"),
        ("system:serviceaccount:kube-system:x", accounts, pods, "workload-high", "a"),
        (
            "system:serviceaccount:kube-systems:x", accounts, lease, "workload-low",
            "system:serviceaccount:kube-systems:x"
        ),
    ])
    func `the defaults classify as Kubernetes' do`(
        row: (String, String, AccessAttributes, String, String)
    ) {
        let flow = FlowConfiguration(
            schemas: DefaultFlows.schemas, levels: DefaultFlows.levels, serverSeats: 600
        ).flow(of: row.2, user: row.0, groups: [row.1, "system:authenticated"])
        #expect(flow.level == row.3 && flow.distinguisher == row.4)
    }

    @Test func `the mandatory objects hold, and a schema without its level matches nothing`() {
        let broken: JSON = ["metadata": ["name": "exempt"], "spec": ["type": "Limited"]]
        let configuration = FlowConfiguration(
            schemas: DefaultFlows.schemas, levels: [broken], serverSeats: 600)
        #expect(configuration.levels["exempt"]?.isExempt == true)
        #expect(configuration.levels["catch-all"]?.nominalSeats == 600)
        let flow = configuration.flow(of: Self.pods, user: "jane", groups: ["system:authenticated"])
        #expect(flow.level == "catch-all")
    }

    @Test func `a list costs by the size of its collection, and a write by its body`() {
        var costs = RequestCosts()
        costs.listed(Self.pods, objects: 3, bytes: 9_000, isComplete: true)
        #expect(costs.seats(of: Self.pods, bodyBytes: 0) == 1)
        costs.listed(Self.pods, objects: 500, bytes: 9_000, isComplete: false)
        costs.listed(Self.pods, objects: 0, bytes: 0, isComplete: false)
        #expect(costs.seats(of: Self.pods, bodyBytes: 0) == 6)
        costs.listed(Self.pods, objects: 2, bytes: 2_000_000, isComplete: true)
        #expect(costs.seats(of: Self.pods, bodyBytes: 0) == 10)
        #expect(costs.seats(of: Self.lease, bodyBytes: 500) == 1)
        #expect(costs.seats(of: Self.lease, bodyBytes: 300_000) == 4)
    }

    @Test func `greedy users leave memory to a newcomer, to nodes and to administrators`() {
        var budget = SharedBudget(capacity: 800)
        func fill(_ client: SharedBudget.Client) -> Int {
            (0..<800).count { _ in budget.take(1, for: client) }
        }
        let clients: [SharedBudget.Client] = [.user("a"), .user("b"), .node("n"), .administrator]
        let taken = clients.map(fill)
        #expect(taken == [300, 150, 125, 225])
        for (client, bytes) in zip(clients, taken) { budget.release(bytes, of: client) }
        #expect(budget.used == 0 && fill(.user("a")) == 300)
    }
}
