import Foundation
import KeelsonOperator
import KeelsonOperatorTesting
import TestSupport
import Testing

@testable import websites

func website(_ name: String = "blog", _ spec: JSON = ["image": "a"]) -> JSON {
    [
        "apiVersion": "example.org/v1", "kind": "Website",
        "metadata": ["name": .string(name), "namespace": "default"], "spec": spec,
    ]
}

let blog = ObjectReference(Website.groupVersionKind, "default", "blog")

/// The example with a mistake in its plan.
private struct Mutant: PlanController {
    typealias Change = @Sendable (_ steps: [Step], Object<Website>, Cache) throws -> [Step]

    let change: Change
    let right = WebsiteController()
    var owns: [GroupVersionKind] { right.owns }
    var watches: [Watch] { right.watches }
    var finalizer: String? { right.finalizer }

    func plan(_ site: inout Object<Website>, cache: Cache) throws -> [Step] {
        let before = site
        return try change(try right.plan(&site, cache: cache), before, cache)
    }

    func cleanup(_ site: inout Object<Website>, cache: Cache) -> [Step] {
        right.cleanup(&site, cache: cache)
    }
}

@Suite struct ExampleTests {
    private let deployment = ObjectReference(.deployment, "default", "blog")

    private func life(_ controller: some Controller) -> Scenario {
        var scenario = Scenario { [controller] }
        scenario.apply(website())
        scenario.settle()
        scenario.apply(website("blog", ["image": "b"]))
        scenario.apply(website("blog", ["image": "c", "replicas": 2]))
        scenario.settle()
        scenario.delete(blog)
        return scenario
    }

    private func caught(_ change: @escaping Mutant.Change) async throws -> Divergence {
        let scenario = life(Mutant(change: change))
        let found = try #require(try await scenario.check(randomRuns: 500))
        #expect(try await scenario.replay(seed: found.seed) == found)
        return found
    }

    @Test func `the document shows the file that is compiled`() throws {
        func text(_ path: String) throws -> String {
            try String(contentsOfFile: BuiltPrograms.root + "/" + path, encoding: .utf8)
        }
        let source = try text("Sources/Tools/websites/Websites.swift")
        #expect(try text("docs/guides/OPERATORS.md").contains("```swift\n\(source)```\n"))
    }

    @Test func `a website gets its objects, and drift is repaired`() async throws {
        var scenario = Scenario { [WebsiteController()] }
        scenario.apply(website())
        scenario.patch(deployment, ["spec": ["replicas": 7]])
        scenario.setStatus(deployment, ["readyReplicas": 1])
        scenario.delete(ObjectReference(WebsiteController.configMap, "kube-public", "default.blog"))
        let api = try await scenario.run()
        let site = try Object<Website>(try #require(api[blog]))
        #expect(site.status.conditions.map(\.status) == [.true])
        #expect(site.finalizers == ["example.org/directory"])
        #expect(api[deployment]?.json["spec"]["replicas"] == 1)
        #expect(api[deployment]?.controller?.uid == site.uid)
        #expect(api.objects.count { ["Service", "ConfigMap"].contains($0.kind.kind) } == 2)
        #expect(try await scenario.check(randomRuns: 30) == nil)
    }

    @Test func `the example survives every fault and leaves nothing behind`() async throws {
        let scenario = life(WebsiteController())
        let left = try await scenario.run().objects.map(\.kind.kind)
        #expect(left == ["CustomResourceDefinition", "Event"])
        #expect(try await scenario.check() == nil)
    }

    @Test func `a crash shows that the Deployment does not vouch for the Service`() async throws {
        let found = try await caught { steps, site, cache in
            try cache.get(.deployment, site.key) == nil ? steps : [steps[0]]
        }
        #expect(found.differences.contains("settle 1: Service default/blog is missing"))
        #expect(found.trace.contains("fault: the operator crashes"))
    }

    @Test func `a stale cache shows that a generated name makes duplicates`() async throws {
        let found = try await caught { steps, site, cache in
            guard try cache.list(.service, ownedBy: site.uid).isEmpty,
                case .own(var service) = steps[1]
            else { return [steps[0], steps[2]] }
            service["metadata"] = [
                "generateName": "blog-", "namespace": "default",
                "ownerReferences": [site.controllerReference],
            ]
            return [steps[0], .create(service), steps[2]]
        }
        #expect(found.differences.contains("settle 1: Service default/blog-*' should not exist"))
    }

    @Test func `missed events show that not every generation is seen`() async throws {
        let found = try await caught { steps, site, _ in
            let seen = site.status.conditions.first?.observedGeneration ?? 0
            return site.generation == seen + 1 ? steps : []
        }
        #expect(found.differences.contains { $0.hasPrefix("settle 2: Deployment default/blog") })
    }
}
