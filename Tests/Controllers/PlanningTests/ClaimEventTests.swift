import Planning
import ResourceModel
import Testing

@testable import PlanningSupport

/// Why a PersistentVolumeClaim has no volume.
@Suite struct ClaimEventTests {
    private let claim = Scene.object(.persistentVolumeClaim, "data")

    private func plan(_ claim: JSON, _ others: [JSON] = []) -> Plan {
        Scene([claim] + others).plan(VolumePlanner(), claim)
    }

    @Test func `a claim without a class says that no volume matches`() {
        #expect(plan(claim).reasons == ["FailedBinding"])
    }

    @Test func `a claim says whether it waits for a pod or for the pod's node`() {
        let storageClass = Scene.object(.storageClass, "late", in: "").with([
            "provisioner": "example.org/disks", "volumeBindingMode": "WaitForFirstConsumer",
        ])
        let claim = claim.with(["spec": ["storageClassName": "late"]])
        let pod = Samples.pod("p").with([
            "spec": ["volumes": [["persistentVolumeClaim": ["claimName": "data"]]]]
        ])
        let stuck = pod.with([
            "status": ["conditions": [["type": "PodScheduled", "status": "False"]]]
        ])
        #expect(plan(claim, [storageClass]).reasons == ["WaitForFirstConsumer"])
        #expect(plan(claim, [storageClass, pod]).reasons == [])
        #expect(plan(claim, [storageClass, stuck]).reasons == ["WaitForPodScheduled"])
    }

    @Test(
        arguments: [
            ("Pending", nil, ["FailedBinding"]), ("Bound", "Lost", ["ClaimMisbound"]),
            ("Lost", nil, []),
        ]
            as [(JSON, JSON?, [String])])
    func `a bound claim is lost when its volume is given to another`(
        phase: JSON, written: JSON?, reasons: [String]
    ) {
        let volume = Scene.object(.persistentVolume, "disk", in: "").with([
            "spec": ["claimRef": ["namespace": "a", "name": "other", "uid": "other"]]
        ])
        let plan = plan(
            claim.with(["spec": ["volumeName": "disk"], "status": ["phase": phase]]), [volume])
        #expect(plan.status["phase"] == written && plan.reasons == reasons)
    }
}
