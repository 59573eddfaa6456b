import ResourceModel
import Testing

@testable import PodModel

@Suite struct PodAdmissionTests {
    private func pod(cpu: String, isScheduled: Bool = false) -> JSON {
        let conditions: JSON = isScheduled ? [["type": "PodScheduled", "status": "True"]] : []
        return [
            "spec": [
                "containers": [["name": "c", "resources": ["requests": ["cpu": .string(cpu)]]]]
            ],
            "status": ["conditions": conditions],
        ]
    }

    @Test(
        arguments: [
            ("1", false, true, nil), ("1001m", false, true, "OutOfcpu"), ("9", true, true, nil),
            ("0", false, false, "NodeAffinity"),
        ] as [(String, Bool, Bool, String?)])
    func `a pod that bypasses the scheduler must fit beside the others`(
        cpu: String, isScheduled: Bool, matchesNode: Bool, reason: String?
    ) {
        let rejection = PodAdmission.rejection(
            of: pod(cpu: cpu, isScheduled: isScheduled), beside: [pod(cpu: "1")],
            allocatable: ["cpu": "2", "memory": "1Gi", "pods": "2"], matchesNode: matchesNode,
            hasHostPorts: true
        )
        #expect(rejection?.reason == reason)
    }

    @Test func `a full node takes no further pod`() {
        let rejection = PodAdmission.rejection(
            of: pod(cpu: "0"), beside: [pod(cpu: "0")], allocatable: ["pods": "1"],
            matchesNode: true, hasHostPorts: true)
        #expect(rejection?.reason == "OutOfpods")
    }
}
