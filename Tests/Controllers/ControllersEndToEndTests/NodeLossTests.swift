import TestThreads
import Testing

@testable import EndToEndSupport

/// Three servers of one machine stand for three machines.
@Suite(.ownThreads) struct NodeLossTests {
    private static let manifest = """
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: app}
        spec:
          replicas: 6
          selector: {matchLabels: {app: app}}
          template:
            metadata: {labels: {app: app}}
            spec:
              terminationGracePeriodSeconds: 1
              tolerations:
              - {key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute,
                 tolerationSeconds: 1}
              containers:
              - {name: app, image: host, command: [sh, -c, exec sleep 987657]}
        """

    /// A node is given 40 seconds to be heard of, as in Kubernetes.
    @Test func `a node that dies has its pods rescheduled, and lets go of them when it is back`()
        throws
    {
        let planes = try ControlPlane.three(roles: nil)
        let pods = planes.map(PodProcesses.init(of:))
        defer { for node in pods { node.end() } }
        let (plane, lost) = (planes[0], planes[2])
        // A node that has only just become ready keeps pods away a moment longer.
        let nodes = "{range .items[*]}{.status.conditions[?(@.type==\"Ready\")].status}"
            + "{.spec.taints[*].key} {end}"
        try eventually("three nodes that take pods") {
            try plane("get", "nodes", "--output=jsonpath=" + nodes) == "True True True "
                ? true : nil
        }
        try plane("apply", "-f", "-", input: Self.manifest)
        try plane("rollout", "status", "deployment/app", "--timeout=100s")
        #expect(pods.map { $0.naming("sleep 987657").count } == [2, 2, 2])
        let name = try plane(
            "get", "pods", "--field-selector=spec.nodeName=m2", "-o",
            "jsonpath={.items[0].metadata.name}")
        try eventually("the way to it") { try plane("logs", name) }
        for words in [["logs", name], ["exec", name, "--", "true"]] {
            for server in planes {
                let answer = try server.start(words).finish()
                #expect(answer.exitCode == 0, "\(answer.errors)")
            }
        }

        lost.kill()
        // Its member may have led the store: what is asked before another one does may fail.
        try eventually("the others to answer") { try plane("get", "node", "m2") }
        let errors = try plane.start("logs", name).finish().errors
        let text = "\(lost.address.dropFirst(8)), is out of reach: connection refused"
        #expect(errors.contains("the server of node \"m2\", " + text), "\(errors)")
        try plane(
            within: .seconds(310), "wait", "node/m2", "--for=condition=Ready=Unknown",
            "--timeout=300s")
        try eventually("the others to run all pods") {
            let running = pods.prefix(2).map { $0.naming("sleep 987657").count }
            return running.reduce(0, +) == 6 ? true : nil
        }
        #expect(pods[2].naming("sleep 987657").count == 2)
        #expect(try plane("get", "node", "m2", "--no-headers").contains(" NotReady "))
        try eventually("the events") {
            let events = try plane("get", "events")
            return events.contains("NodeNotReady") && events.contains("TaintManagerEviction")
                ? true : nil
        }

        try lost.start()
        try eventually("the node to end what it has lost") { pods[2].all.isEmpty ? true : nil }
        try plane("wait", "node/m2", "--for=condition=Ready", "--timeout=100s")
        try plane("delete", "deployment", "app")
        try eventually("all processes to end") {
            pods.allSatisfy(\.all.isEmpty) ? true : nil
        }
    }
}
