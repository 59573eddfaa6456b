import Planning
import ResourceModel
import Testing

@testable import PlanningSupport

/// PodDisruptionBudgets, ReplicationControllers and Endpoints, with the server's defaults and checks.
@Suite struct DisruptionAndEndpointsTests {
    private func object(_ version: JSON, _ kind: JSON, _ fields: JSON) -> JSON {
        var object: JSON = [
            "apiVersion": version, "kind": kind, "metadata": ["name": "web", "namespace": "a"],
        ]
        object.merge(fields)
        return object
    }

    private func settled(_ objects: [JSON]) throws -> ControlLoop {
        var loop = ControlLoop([
            ReplicationControllerPlanner(), DisruptionPlanner(), EndpointsPlanner(),
        ])
        loop.cluster.realKinds = RealKinds()
        for object in objects { try loop.cluster.create(object) }
        #expect(loop.run() != nil)
        #expect(loop.cluster.refusals == [])
        return loop
    }

    private var controller: JSON {
        object(
            "v1", "ReplicationController",
            ["spec": ["replicas": 4, "template": Samples.template(["app": "web"])]])
    }

    @Test(
        arguments: [
            ("minAvailable", 3, 1), ("minAvailable", "30%", 2), ("maxUnavailable", "30%", 2),
            ("maxUnavailable", 0, 0),
        ] as [(String, JSON, Int64)])
    func `a budget counts what may be evicted`(field: String, value: JSON, allowed: Int64) throws {
        let spec: JSON = ["selector": ["matchLabels": ["app": "web"]], field: value]
        var loop = try settled([
            controller, object("policy/v1", "PodDisruptionBudget", ["spec": spec]),
        ])
        #expect(loop.cluster[.replicationController, "a", "web"]["status"]["readyReplicas"] == 4)
        #expect(
            loop.cluster[.disruptionBudget, "a", "web"]["status"]["disruptionsAllowed"]
                == .integer(allowed))
        // An evicted pod stops counting at once, and counts again if its deletion never comes.
        loop.cluster.now = loop.cluster.now.adding(seconds: 1)
        let (name, now) = (loop.cluster.all(.pod)[0].name, loop.cluster.now)
        loop.cluster.edit(ObjectReference(.disruptionBudget, "a", "web")) {
            $0["status"]["disruptedPods"] = [name: now.json]
        }
        #expect(loop.run() != nil)
        #expect(loop.cluster[.disruptionBudget, "a", "web"]["status"]["currentHealthy"] == 3)
        loop.cluster.now = now.adding(seconds: 121)
        #expect(loop.run() != nil)
        #expect(loop.cluster[.disruptionBudget, "a", "web"]["status"]["currentHealthy"] == 4)
        // The entry of an earlier pod of its name does not count.
        let created = loop.cluster.all(.pod)[0].creation
        loop.cluster.edit(ObjectReference(.disruptionBudget, "a", "web")) {
            $0["status"]["disruptedPods"] = [name: created.json]
        }
        loop.cluster.now = created
        #expect(loop.run() != nil)
        #expect(loop.cluster[.disruptionBudget, "a", "web"]["status"]["currentHealthy"] == 4)
    }

    @Test func `Endpoints follow the pods of a Service, and go with it`() throws {
        let spec: JSON = ["selector": ["app": "web"], "ports": [["port": 80, "targetPort": 8080]]]
        var loop = try settled([controller, object("v1", "Service", ["spec": spec])])
        loop.cluster.setReady(false, loop.cluster.all(.pod)[0].reference)
        #expect(loop.run() != nil)
        let subset = loop.cluster[.coreEndpoints, "a", "web"]["subsets"][0]
        #expect(
            subset["addresses"].arrayValue?.count == 3
                && subset["notReadyAddresses"].arrayValue?.count == 1)
        #expect(subset["ports"][0]["port"] == 8080 && loop.cluster.all(.endpointSlice).isEmpty)
        loop.cluster.delete(ObjectReference(.service, "a", "web"), .background)
        #expect(loop.run() != nil)
        #expect(loop.cluster.all(.coreEndpoints).isEmpty)
    }

    @Test func `a user's Endpoints are mirrored to slices`() throws {
        let subset: JSON = ["addresses": [["ip": "192.0.2.7"]], "ports": [["port": 5432]]]
        var loop = try settled([
            object("v1", "Service", ["spec": ["ports": [["port": 80]]]]),
            object("v1", "Endpoints", ["subsets": [subset]]),
        ])
        let slice = try #require(loop.cluster.all(.endpointSlice).first)
        #expect(slice.labels["kubernetes.io/service-name"] == "web")
        #expect(
            slice.json["endpoints"][0]["addresses"][0] == "192.0.2.7"
                && slice.json["ports"][0]["port"] == 5432)
        loop.cluster.delete(ObjectReference(.coreEndpoints, "a", "web"), .background)
        #expect(loop.run() != nil)
        #expect(loop.cluster.all(.endpointSlice).isEmpty)
    }
}
