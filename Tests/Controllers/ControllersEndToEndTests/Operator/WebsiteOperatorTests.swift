import Foundation
import TestSupport
import TestThreads
import Testing

@testable import EndToEndSupport

@Suite(.ownThreads) struct WebsiteOperatorTests {
    @Test func `the example works on Keelson across restarts and a compaction`() throws {
        try WebsiteStory.run(on: try ControlPlane())
    }

    @Test func `a standby is ready, and takes over after SIGTERM`() throws {
        let plane = try ControlPlane()
        let story = WebsiteStory(scratch: plane.scratch, kubeconfig: plane.kubeconfig)
        let addresses = try (0..<2).map { _ in "127.0.0.1:\(try Ports.free())" }
        func page(_ index: Int, _ path: String) throws -> String {
            try ChildProcess.run(["/usr/bin/curl", "--silent", "http://" + addresses[index] + path])
                .output
        }
        let first = try story.start("--health-address", addresses[0])
        try story.apply("blog", "image: a")
        try story.waitForImages("a")
        let second = try story.start("--health-address", addresses[1])
        defer { second.end() }
        try eventually("the standby") { try page(1, "/readyz") == "ok" ? true : nil }
        #expect(try page(0, "/healthz") == "ok")
        let leading = #"leader_election_master_status{name="website-controller"} 1"#
        let metrics = try page(0, "/metrics")
        #expect(metrics.contains(leading))
        #expect(metrics.contains(#/workqueue_adds_total\{.*\} [1-9]/#))
        #expect(try !page(1, "/metrics").contains(leading))
        let holder = "get lease website-controller -o jsonpath={.spec.holderIdentity}"
        let before = try story.kubectl(holder)
        first.signal(SIGTERM)
        try eventually("the leader to exit") { first.isRunning ? nil : true }
        #expect(try first.finish().exitCode == 0)
        #expect(try story.kubectl(holder) != before)
        try story.apply("blog", "image: b")
        try story.waitForImages("b")
    }

    @Test(.enabled(if: TestHost.isRoot, "needs root to mount the service account"))
    func `the example works in a pod with the documented permissions`() throws {
        try WebsiteStory.runInPod()
    }
}
