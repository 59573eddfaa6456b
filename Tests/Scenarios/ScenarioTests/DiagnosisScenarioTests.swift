import Foundation
import TestSupport
import TestThreads
import Testing

@Suite(.ownThreads, .enabled(if: TestHost.isRoot, "containers need root"))
struct DiagnosisScenarioTests {
    @Test func `status names the causes of a few breakages, and its undo lines repair them`() throws
    {
        try Scenario.run(
            "Diagnosis/run", "--pairs=1",
            "--only=tls-expired|service-target-number|config-password|policy-port|old-pod|commands")
    }
}

@Suite(.serialized, .ownThreads, .enabled(if: TestHost.isRoot, "containers need root"))
struct FullDiagnosisScenarioTests {
    @Test(arguments: [
        "Diagnosis/run", "Diagnosis/drain", "Diagnosis/commands", "Diagnosis/alerts",
        "Shop/outages",
    ])
    func `the scenario passes`(name: String) throws { try Scenario.run(name) }

    @Test(
        .enabled(
            if: FileManager.default.fileExists(
                atPath: BuiltPrograms.tools + "/kubernetes/bin/kubelet"),
            "Kubernetes is not installed"))
    func `status names the causes on a stock Kubernetes`() throws {
        try Scenario.run("Diagnosis/stock", "--count=14", "--pairs=1")
    }

    @Test func `a problem that cannot be written is sent`() throws {
        try Scenario.run("Diagnosis/refused-writes")
    }
}
