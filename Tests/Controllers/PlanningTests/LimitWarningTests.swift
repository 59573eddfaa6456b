import Planning
import ResourceModel
import Testing

@testable import PlanningSupport

/// What a controller leaves out or ignores is visible to the user.
@Suite struct LimitWarningTests {
    @Test func `Endpoints over capacity keep the ready addresses, and say so until all fit`() throws
    {
        let name = "endpoints.kubernetes.io/over-capacity"
        let service = Scene.object(.service, "web").with([
            "spec": ["selector": ["app": "web"], "ports": [["port": 80]]]
        ])
        let pods = (0..<1_005).map { index in
            var pod = Scene.pod("p\(index)")
            pod["status"]["podIP"] = .string("10.0.\(index / 250).\(index % 250 + 1)")
            if index < 10 { pod["status"]["conditions"] = nil }
            return pod
        }
        func plan(_ objects: [JSON]) -> Plan {
            Scene(objects + [service]).plan(EndpointsPlanner(), service)
        }
        let endpoints = try #require(plan(pods).created.first)
        #expect(endpoints["subsets"][0]["addresses"].arrayValue?.count == 995)
        #expect(endpoints["subsets"][0]["notReadyAddresses"].arrayValue?.count == 5)
        #expect(Resource(endpoints).annotation(name) == "truncated")
        #expect(plan(pods + [endpoints]).isSettled)
        let patch = try #require(plan(pods.dropLast(5) + [endpoints]).patch(of: "web"))
        #expect(Resource(endpoints.with(patch)).annotation(name) == nil)
    }

    @Test(
        arguments: [
            ("Retain", []), ("Recycle", ["VolumeFailedRecycle"]),
            ("Delete", ["VolumeFailedDelete"]),
        ]
            as [(JSON, [String])])
    func `a released volume that is not erased has a warning`(policy: JSON, reasons: [String]) {
        let volume = Scene.object(.persistentVolume, "disk", in: "").with([
            "metadata": ["finalizers": ["kubernetes.io/pv-protection"]],
            "spec": ["claimRef": ["uid": "gone"], "persistentVolumeReclaimPolicy": policy],
        ])
        let plan = Scene([volume, Scene.object(.persistentVolumeClaim, "other")]).plan(
            VolumePlanner(), volume)
        #expect(plan.status["phase"] == "Released" && plan.reasons == reasons)
    }

    @Test func `the deprecated rollback annotation has a warning`() {
        let deployment = Scene.object(.deployment, "web").with([
            "metadata": ["annotations": ["deprecated.deployment.rollback.to": "1"]],
            "spec": ["selector": ["matchLabels": ["app": "web"]]],
        ])
        #expect(
            Scene([deployment]).plan(DeploymentPlanner(), deployment).reasons == ["FieldIgnored"])
    }
}
