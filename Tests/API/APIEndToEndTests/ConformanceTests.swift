import TestThreads
import Testing

@testable import EndToEndSupport

/// Keelson's verdicts, warnings and stored objects beside those of kube-apiserver.
@Suite(.ownThreads) struct ConformanceTests {
    @Test(.enabled(if: !Programs.kubernetes.isEmpty, "needs Kubernetes, which micromamba installs"))
    func `generated objects are treated as kube-apiserver treats them`() throws {
        let script = Programs.root + "/Tests/API/APIEndToEndTests/Python/conformance/conformance.py"
        let answer = try ChildProcess.run(
            ["/usr/bin/python3", "-B", script, Programs.keelson, "--seed=1", "--count=200"],
            variables: ["PYTHONPATH": Programs.pythonPackages, "PATH": "/usr/bin:/bin"],
            within: .seconds(900))
        #expect(answer.exitCode == 0, "\(answer.output)\(answer.errors)")
    }

    @Test(.enabled(if: !Programs.kubernetes.isEmpty, "needs Kubernetes, which micromamba installs"))
    func `the stock scheduler and controller manager run a Deployment`() throws {
        let directory = Programs.root + "/Tests/API/APIEndToEndTests/Python/conformance"
        let answer = try ChildProcess.run(
            ["/usr/bin/python3", "-B", directory + "/stock_controllers.py", Programs.keelson],
            variables: ["PATH": "/usr/bin:/bin"], within: .seconds(1_200))
        #expect(answer.exitCode == 0, "\(answer.output)\(answer.errors)")
    }
}
