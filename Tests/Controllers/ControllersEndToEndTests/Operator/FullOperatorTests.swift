import Foundation
import TestSupport
import TestThreads
import Testing

@testable import EndToEndSupport

@Suite(.ownThreads, .enabled(if: !Programs.kubernetes.isEmpty, "needs Kubernetes from micromamba"))
struct FullOperatorTests {
    @Test func `the example works on kube-apiserver across restarts and a compaction`() throws {
        try WebsiteStory.runOnKubernetes()
    }
}

@Suite(.ownThreads, .enabled(if: !Programs.kubernetes.isEmpty, "needs Kubernetes from micromamba"))
struct FullReleaseOperatorTests {
    /// It builds the last commit, not the working tree.
    @Test(.enabled(if: TestHost.isRoot, "needs root to mount the service account"))
    func `the example builds as a package of its own, without the store`() throws {
        let scratch = try Scratch()
        func run(_ words: String...) throws -> String {
            let inherited = ProcessInfo.processInfo.environment.filter {
                !$0.key.hasPrefix("KEELSON") && $0.key != "PATH"
            }
            let path = "PATH=" + (ProcessInfo.processInfo.environment["PATH"] ?? "")
            let answer = try ChildProcess.run(
                ["/usr/bin/env", path] + words, variables: inherited, within: .seconds(3_600))
            try #require(answer.exitCode == 0, "\(answer.output.suffix(4_000)) \(answer.errors)")
            return answer.lines.last ?? ""
        }
        let (origin, package) = (scratch.path + "/keelson", scratch.path + "/outside")
        _ = try run("git", "clone", "--quiet", Programs.root, origin)
        // The package manager is stricter with a version than with a revision.
        _ = try run("git", "-C", origin, "tag", "v99.0.0")
        let files = FileManager.default
        try files.createDirectory(
            atPath: package + "/Sources/outside", withIntermediateDirectories: true)
        try files.copyItem(
            atPath: origin + "/Sources/Tools/websites/Websites.swift",
            toPath: package + "/Sources/outside/Websites.swift")
        // A user's own targets may have common names, and those of the program's modules.
        let own = [
            "Types", "Messages", "Webhooks", "ObjectModel", "Sync", "Diagnosis", "Benchmarks",
        ]
        for name in own {
            try files.createDirectory(
                atPath: package + "/Sources/" + name, withIntermediateDirectories: true)
            try "".write(
                toFile: package + "/Sources/\(name)/Own.swift", atomically: true, encoding: .utf8)
        }
        try """
        // swift-tools-version: 6.2
        import PackageDescription

        let library: Target.Dependency = .product(name: "KeelsonOperator", package: "keelson")
        let package = Package(
            name: "outside",
            dependencies: [.package(url: "file://\(origin)", from: "99.0.0")],
            targets: [.executableTarget(name: "outside", dependencies: [library] + \(own))]
                + \(own).map { .target(name: $0) })
        """.write(toFile: package + "/Package.swift", atomically: true, encoding: .utf8)
        _ = try run("swift", "build", "--package-path", package, "--product", "outside")
        let built = try files.contentsOfDirectory(atPath: package + "/.build/debug/Modules")
        #expect(built.contains("Operators.swiftmodule"))
        let store = try files.contentsOfDirectory(atPath: origin + "/Sources/Store")
        #expect(store.filter { built.contains($0 + ".swiftmodule") } == [])
        let program = package + "/.build/debug/outside"
        try WebsiteStory.run(on: try ControlPlane(), program: program)
        try WebsiteStory.runInPod(program: program)
        try WebsiteStory.runOnKubernetes(program: program)
    }
}
