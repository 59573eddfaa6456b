import Foundation
import TestSupport
import TestThreads
import Testing

@Suite(.ownThreads, .enabled(if: TestHost.isRoot, "network namespaces need root"))
struct FullClusterTests {
    @Test func `running servers and agents renew their certificates`() throws {
        try Scenario.run("Cluster/renewal")
    }

    @Test func `a diverged server stops, is named, and can join again`() throws {
        try Scenario.run("Cluster/diverged")
    }

    @Test func `servers agree beside clones, a new key and a refused removal`() throws {
        try Scenario.run("Cluster/agreement")
    }

    @Test(arguments: ["package", "archive"])
    func `five machines are upgraded under load, through a power cut and a broken release`(
        format: String
    ) throws {
        try Scenario.run("Upgrades/rolling", format)
    }

    @Test func `servers on an external store are upgraded`() throws {
        try Scenario.run("Upgrades/rolling", "package", "etcd", "s1", "s2", "a1")
    }

    @Test func `problems show in status, metrics and Events`() throws {
        try Scenario.run("Cluster/problems")
    }

    @Test func `policies, models and Ingress work across nodes`() throws {
        try Scenario.run("Network/across")
    }

    @Test func `whatever breaks on a node is repaired or named`() throws {
        try Scenario.run("Network/breakage", "\(Scenario.seed)")
    }

    @Test func `churn leaves no descriptors or series behind`() throws {
        try Scenario.run("Cluster/soak", "3")
    }

    @Test func `agents serve the quickstart through ten minutes without a server`() throws {
        try Scenario.run("Cluster/long-outage")
    }
}
