import KeelsonOperator
import KeelsonOperatorTesting
import Testing

@testable import websites

/// One ConfigMap for each replica, of which only the labelled ones are cached.
private struct Pages: PlanController {
    let owns = [ConfigMap.groupVersionKind]
    var prunes = true
    var label: JSON = "pages"
    var selectors = [ConfigMap.groupVersionKind: LabelSelector([.init("of", .equals, ["pages"])])]
    let webhooks: [AdmissionWebhook] = [
        .mutate(Website.self) { $0.spec.image = $0.spec.image.lowercased() },
        .validate(Website.self) { site, _ in
            if site.spec.replicas > 5 { throw OperatorError("too many") }
        },
    ]

    func plan(_ site: inout Object<Website>, cache: Cache) throws -> [Step] {
        site.status.readyReplicas = Int64(
            try cache.list(ConfigMap.self).count { $0.data["image"] == .string(site.spec.image) })
        return (0..<site.spec.replicas).map {
            .own([
                "apiVersion": "v1", "kind": "ConfigMap",
                "data": ["image": .string(site.spec.image)],
                "metadata": ["name": .string("page-\($0)"), "labels": ["of": label]],
            ])
        }
    }
}

@Suite struct LibraryTests {
    private let other: JSON = [
        "apiVersion": "v1", "kind": "ConfigMap",
        "metadata": ["name": "other", "namespace": .string(blog.namespace)], "data": ["image": "a"],
    ]

    private func shrinking(_ controller: Pages) -> Scenario {
        var scenario = Scenario { [controller] }
        scenario.apply(other)
        scenario.apply(website("blog", ["image": "A", "replicas": 3]))
        scenario.settle()
        scenario.apply(website("blog", ["image": "A", "replicas": 1]))
        return scenario
    }

    @Test(arguments: [true, false]) func `what a plan no longer owns is pruned by choice`(
        _ prunes: Bool
    ) async throws {
        let api = try await shrinking(Pages(prunes: prunes)).run()
        #expect(api.objects.count { $0.kind.kind == "ConfigMap" } == (prunes ? 2 : 4))
        // The webhook has lowered the image, and the selector has kept `other` out of the cache.
        #expect(api[blog]?.json["status"]["readyReplicas"] == (prunes ? 1 : 3))
    }

    @Test func `pruning survives faults`() async throws {
        #expect(try await shrinking(Pages()).check() == nil)
    }

    @Test func `an owned object outside the selector is an error`() async throws {
        let api = try await shrinking(Pages(label: "else")).run()
        #expect(
            api.objects.contains {
                $0.json["message"].stringValue?.contains("without the labels of its selector")
                    == true
            })
    }

    @Test(arguments: [(6, "too many"), (-1, "spec.replicas")] as [(Int64, String)])
    func `webhooks and the schema refuse an object`(_ replicas: Int64, _ reason: String) async {
        var scenario = Scenario { [Pages()] }
        scenario.apply(website("blog", ["image": "a", "replicas": .integer(replicas)]))
        let error = await #expect(throws: (any Error).self) { try await scenario.run() }
        #expect("\(error as Any)".contains(reason))
    }

    @Test func `built-in kinds are defaulted and validated`() async throws {
        var scenario = Scenario { [WebsiteController()] }
        scenario.apply(website())
        let api = try await scenario.run()
        let deployment = try #require(api.objects.first { $0.kind == .deployment })
        #expect(Deployment(deployment.json).spec.revisionHistoryLimit == 10)
        await #expect(throws: APIFailure.self) {
            try await KubernetesClient(api, manager: "test").patch(
                deployment.reference, ["spec": ["selector": .null]])
        }
    }

    @Test func `an operator without a webhook server refuses webhooks`() {
        #expect(throws: OperatorError.self) { try Operator([Pages()], transport: InMemoryAPI()) }
    }
}
