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

@Suite(.ownThreads, .enabled(if: TestHost.isRoot, "containers need root"))
struct FullDiagnosisScenarioTests {
    @Test func `status names the cause of each breakage`() throws {
        try Scenario.run("Diagnosis/run", "--seed=\(Scenario.seed)")
    }

    @Test func `each outage of the reference application opens, is undone and ends`() throws {
        try Scenario.run("Shop/outages", "\(Scenario.seed)")
    }

    /// With this seed, the old Deployment is scaled down two seconds after the switch that breaks the site.
    @Test func `a harmless write just after the breakage does not hide it`() throws {
        try Scenario.run("Shop/outages", "481516", "blue_green")
    }

    @Test(arguments: ["Diagnosis/drain", "Diagnosis/commands", "Diagnosis/alerts"])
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
