import TestThreads
import Testing

@testable import EndToEndSupport

/// A daemon set as processes of this machine.
@Suite(.serialized, .ownThreads)
struct DaemonSetTests {
    private static func manifest(_ seconds: String) -> String {
        """
        apiVersion: apps/v1
        kind: DaemonSet
        metadata: {name: agent}
        spec:
          selector: {matchLabels: {app: agent}}
          template:
            metadata: {labels: {app: agent}}
            spec:
              terminationGracePeriodSeconds: 0
              containers:
              - {name: agent, image: host, command: [sh, -c, exec sleep \(seconds)]}
        """
    }

    @Test func `a node runs a daemon, replaces it by the next version and lets go of it`() throws {
        let plane = try ControlPlane(roles: nil)
        let pods = PodProcesses(of: plane)
        defer { pods.end() }
        try plane("apply", "-f", "-", input: Self.manifest("987671"))
        // Until its node is ready a daemon set wants no pods, and counts as rolled out.
        let first = try eventually("the daemon to run") { pods.naming("sleep 987671").first }
        try plane("rollout", "status", "daemonset/agent", "--timeout=100s")
        #expect(pods.naming("sleep 987671") == [first])

        try plane("delete", "pod", "-l", "app=agent")
        try eventually("another one to run") {
            let running = pods.naming("sleep 987671")
            return running.count == 1 && running != [first] ? true : nil
        }

        try plane("apply", "-f", "-", input: Self.manifest("987672"))
        try plane("rollout", "status", "daemonset/agent", "--timeout=100s")
        #expect(pods.naming("sleep 987672").count == 1)
        try eventually("the old version to end") {
            pods.naming("sleep 987671").isEmpty ? true : nil
        }
        let counts = try plane(
            "get", "daemonset", "agent", "-o",
            "jsonpath={.status.desiredNumberScheduled} {.status.numberAvailable}")
        #expect(counts == "1 1")

        try plane("rollout", "undo", "daemonset/agent", "--to-revision=1")
        try plane("rollout", "status", "daemonset/agent", "--timeout=100s")
        #expect(pods.naming("sleep 987671").count == 1)
        let history = try plane("rollout", "history", "daemonset/agent")
        #expect(history.contains("\n3 ") && !history.contains("\n1 "), "\(history)")

        try plane("delete", "daemonset", "agent")
        try eventually("all processes to end") { pods.all.isEmpty ? true : nil }
        try eventually("all pods to go") {
            try plane("get", "pods", "-o", "name").isEmpty ? true : nil
        }
    }
}
