import Planning
import ResourceModel
import Testing

@testable import PlanningSupport

/// The EndpointSlices of Endpoints that a user writes.
@Suite struct EndpointsMirrorTests {
    private let service = Scene.object(.service, "db")
    private let endpoints = Scene.object(.coreEndpoints, "db").with([
        "subsets": [
            ["addresses": [["ip": "10.0.0.1"], ["ip": "10.0.0.1"]], "ports": [["port": 80]]]
        ]
    ])

    private func plan(_ objects: [JSON]) -> Plan {
        Scene([service] + objects).plan(EndpointsPlanner(), service)
    }

    @Test(
        arguments: [
            ([:], 1), (["labels": ["endpointslice.kubernetes.io/skip-mirror": "true"]], 0),
            (["labels": ["endpointslice.kubernetes.io/skip-mirror": "no"]], 1),
            (["annotations": ["control-plane.alpha.kubernetes.io/leader": ""]], 0),
        ] as [(JSON, Int)])
    func `leader election records and Endpoints that opt out are not mirrored`(
        metadata: JSON, count: Int
    ) {
        #expect(plan([endpoints.with(["metadata": metadata])]).created.count == count)
    }

    @Test func `a slice has each address once, and follows the labels of its Endpoints`() throws {
        let labelled = endpoints.with(["metadata": ["labels": ["team": "x"]]])
        let slice = try #require(plan([labelled]).created.first)
        #expect(slice["endpoints"].arrayValue?.count == 1 && Resource(slice).labels["team"] == "x")
        #expect(plan([labelled, slice]).isSettled)
        let patch = plan([endpoints.with(["metadata": ["labels": ["tier": "y"]]]), slice]).patch(
            of: "db-mirror-0")
        #expect(patch == ["metadata": ["labels": ["tier": "y", "team": .null]]])
    }

    @Test func `a slice follows the annotations of its Endpoints, except kubectl's record`() throws
    {
        let annotated = endpoints.with([
            "metadata": [
                "annotations": [
                    "team": "x", "kubectl.kubernetes.io/last-applied-configuration": "{}",
                ]
            ]
        ])
        let slice = try #require(plan([annotated]).created.first)
        #expect(
            slice["metadata"]["annotations"] == ["team": "x"] && plan([annotated, slice]).isSettled)
        #expect(
            plan([endpoints, slice]).patch(of: "db-mirror-0") == [
                "metadata": ["annotations": ["team": .null]]
            ])
    }

    @Test(arguments: [(1_000, []), (1_001, ["TooManyAddressesToMirror"])])
    func `addresses beyond the limit are reported`(count: Int, reasons: [String]) {
        let addresses: [JSON] = (0..<count).map { ["ip": .string("10.0.\($0 / 256).\($0 % 256)")] }
        #expect(
            plan([endpoints.with(["subsets": [["addresses": .array(addresses)]]])]).reasons
                == reasons)
    }
}
