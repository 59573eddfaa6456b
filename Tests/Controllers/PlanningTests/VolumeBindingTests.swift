import Planning
import ResourceModel
import Testing

@testable import PlanningSupport

/// What binding writes into claims and volumes, and how it is undone.
@Suite struct VolumeBindingTests {
    private static let bound = "pv.kubernetes.io/bind-completed"
    private static let chosen = "pv.kubernetes.io/bound-by-controller"
    private static let reference: JSON = ["namespace": "a", "name": "data", "uid": "data"]
    private static let provisioned = "pv.kubernetes.io/provisioned-by"
    private static let named: JSON = ["uid": .null]
    private static let gold: JSON = ["spec": ["storageClassName": "gold"]]
    private static let betaGold: JSON = [
        "metadata": ["annotations": ["volume.beta.kubernetes.io/storage-class": "gold"]]
    ]

    private let claim = Scene.object(.persistentVolumeClaim, "data")
    private let volume = Scene.object(.persistentVolume, "disk", in: "")

    private func plan(_ object: JSON, _ others: JSON...) -> Plan {
        Scene([object] + others).plan(VolumePlanner(), object)
    }

    @Test(arguments: [false, true], [false, true])
    func `annotations say that a claim is bound, and which side the controller chose`(
        isNamed: Bool, isReserved: Bool
    ) {
        let plan = plan(
            claim.with(isNamed ? ["spec": ["volumeName": "disk"]] : [:]),
            volume.with(
                isReserved ? ["spec": ["claimRef": Self.reference.with(["uid": .null])]] : [:]))
        let annotations = plan.patch(of: "data")["metadata"]["annotations"]
        #expect(annotations[Self.bound] == "yes" && (annotations[Self.chosen] == nil) == isNamed)
        #expect(
            (plan.patch(of: "disk")["metadata"]["annotations"][Self.chosen] == nil) == isReserved)
    }

    @Test(
        arguments: [
            (betaGold, gold, true), (gold, betaGold, true), (betaGold, [:], false),
            ([:], betaGold, false),
        ] as [(JSON, JSON, Bool)])
    func `the beta annotation names a class`(ofClaim: JSON, ofVolume: JSON, binds: Bool) {
        #expect(
            (plan(claim.with(ofClaim), volume.with(ofVolume)).patch(of: "disk") != nil) == binds)
    }

    @Test func `a claim whose binding was completed is lost without its volume`() {
        let claim = claim.with([
            "metadata": ["annotations": [Self.bound: "yes"]], "spec": ["volumeName": "disk"],
        ])
        #expect(
            plan(claim, Scene.object(.persistentVolume, "other", in: "")).status["phase"] == "Lost")
    }

    @Test(
        arguments: [(chosen, JSON.null), ("other", named), (provisioned, nil)] as [(String, JSON?)])
    func `a volume whose claim took another is freed, or released to its provisioner`(
        key: String, reference: JSON?
    ) {
        var annotations = JSON.emptyObject
        annotations[key] = "yes"
        let volume = volume.with([
            "metadata": ["annotations": annotations],
            "spec": ["claimRef": Self.reference, "persistentVolumeReclaimPolicy": "Delete"],
        ])
        let claim = claim.with(["spec": ["volumeName": "other"]])
        let plan = plan(volume, claim)
        #expect(plan.patch(of: "disk")["spec"]["claimRef"] == reference)
        #expect((plan.status["phase"] == "Released") == (reference == nil))
        let keys = VolumePlanner().keys(
            affectedBy: Resource(claim.with(["metadata": ["uid": "data"]])),
            in: Scene([volume]).observed)
        #expect(keys.contains(Resource(volume).reference))
    }

    @Test func `a reserved volume of another mode is not bound`() {
        let volume = volume.with(["spec": ["claimRef": Self.reference, "volumeMode": "Block"]])
        #expect(plan(claim, volume).patch(of: "data")["spec"] == nil)
        #expect(plan(volume, claim).reasons == ["VolumeMismatch", "VolumeMismatch"])
    }

    @Test func `a claim says that its class has no provisioner`() {
        let storageClass = Scene.object(.storageClass, "gold", in: "").with([
            "provisioner": "kubernetes.io/no-provisioner"
        ])
        #expect(plan(claim.with(Self.gold), storageClass).reasons == ["ProvisioningFailed"])
    }

    @Test func `claims and volumes get their finalizers back`() {
        let volume = volume.with(["status": ["phase": "Available"]])
        #expect(
            plan(claim).patch(of: "data")["metadata"]["finalizers"] == [
                "kubernetes.io/pvc-protection"
            ])
        #expect(
            plan(volume).patch(of: "disk")["metadata"]["finalizers"] == [
                "kubernetes.io/pv-protection"
            ])
        #expect(plan(claim.terminating).isSettled && plan(volume.terminating).isSettled)
    }
}
