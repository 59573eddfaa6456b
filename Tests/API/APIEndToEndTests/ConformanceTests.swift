import TestThreads
import Testing

@testable import EndToEndSupport

/// Keelson's verdicts, warnings and stored objects beside those of kube-apiserver.
@Suite(.ownThreads) struct ConformanceTests {
    @Test(.enabled(if: !Programs.kubernetes.isEmpty, "needs Kubernetes, which micromamba installs"))
    func `newer features work as behind the feature gates of kube-apiserver`() throws {
        try run("newer.py")
    }

    @Test(.enabled(if: !Programs.kubernetes.isEmpty, "needs Kubernetes, which micromamba installs"))
    func `generated objects are treated as kube-apiserver treats them`() throws {
        try run("conformance.py", ["--seed=1", "--count=200", "--sequences=100"])
    }

    @Test(.enabled(if: !Programs.kubernetes.isEmpty, "needs Kubernetes, which micromamba installs"))
    func `the stock scheduler and controller manager run a Deployment`() throws {
        try run("stock_controllers.py")
    }

    @Test(.enabled(if: !Programs.kubernetes.isEmpty, "needs Kubernetes, which micromamba installs"))
    func `everyday commands print what kubectl prints, on both servers`() throws {
        try run("verbs.py")
    }

    @Test(.enabled(if: !Programs.kubernetes.isEmpty, "needs Kubernetes, which micromamba installs"))
    func `controllers and the scheduler reach what those of Kubernetes reach`() throws {
        try run(
            "controllers.py",
            ["--seed=1", "--sequences=12", "--width=6", "--no-shrink", "--families=(?!racy)"])
    }

    @Test func `the programs of envtest behave as a suite expects`() throws {
        try run("envtest.py")
    }

    private func run(_ script: String, _ flags: [String] = []) throws {
        let directory = Programs.root + "/Tests/API/APIEndToEndTests/Python/conformance/"
        let answer = try ChildProcess.run(
            ["/usr/bin/python3", "-B", directory + script, Programs.keelson] + flags,
            variables: ["PYTHONPATH": Programs.pythonPackages, "PATH": "/usr/bin:/bin"],
            within: .seconds(1_200))
        #expect(answer.exitCode == 0, "\(answer.output)\(answer.errors)")
    }
}
