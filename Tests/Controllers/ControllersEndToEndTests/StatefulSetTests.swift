import TestThreads
import Testing

@testable import EndToEndSupport

/// Pods that keep their names.
@Suite(.serialized, .ownThreads)
struct StatefulSetTests {
    private static let manifest = """
        apiVersion: v1
        kind: Service
        metadata: {name: data}
        spec: {clusterIP: None, selector: {app: db}, ports: [{port: 80}]}
        ---
        apiVersion: apps/v1
        kind: StatefulSet
        metadata: {name: db}
        spec:
          replicas: 2
          serviceName: data
          selector: {matchLabels: {app: db}}
          template:
            metadata: {labels: {app: db}}
            spec:
              terminationGracePeriodSeconds: 0
              containers:
              - {name: db, image: host, command: [sh, -c, 'exec sleep 987661']}
        """

    @Test func `a stateful set comes up, grows, gets a new version, shrinks and goes`() throws {
        let plane = try ControlPlane(roles: nil)
        let pods = PodProcesses(of: plane)
        defer { pods.end() }
        try plane("apply", "-f", "-", input: Self.manifest)
        try plane("rollout", "status", "statefulset/db", "--timeout=100s")
        #expect(try plane("get", "pods", "-o", "name") == "pod/db-0\npod/db-1\n")
        #expect(pods.naming("sleep 987661").count == 2)
        // By these the name service knows them.
        try eventually("the pods to have names in their service") {
            let names = try plane(
                "get", "endpointslices", "-o", "jsonpath={.items[*].endpoints[*].hostname}")
            return Set(names.split(separator: " ")) == ["db-0", "db-1"] ? true : nil
        }

        try plane("scale", "statefulset/db", "--replicas=3")
        try plane("rollout", "status", "statefulset/db", "--timeout=100s")
        #expect(try plane("get", "pods", "-o", "name") == "pod/db-0\npod/db-1\npod/db-2\n")

        try plane("set", "env", "statefulset/db", "VERSION=2")
        try plane("rollout", "status", "statefulset/db", "--timeout=100s")
        let versions = try plane(
            "get", "pods", "-o", "jsonpath={.items[*].spec.containers[0].env[0].value}")
        #expect(versions == "2 2 2")
        try eventually("the old processes to end") {
            pods.naming("sleep 987661").count == 3 ? true : nil
        }

        try plane("scale", "statefulset/db", "--replicas=1")
        try eventually("the highest pods to go") {
            try plane("get", "pods", "-o", "name") == "pod/db-0\n" ? true : nil
        }
        try goBackAndForth(plane)
        try plane("delete", "statefulset", "db", "--cascade=foreground", "--timeout=100s")
        #expect(try plane("get", "pods", "-o", "name").isEmpty)
        try eventually("all processes to end") { pods.all.isEmpty ? true : nil }
    }

    /// From the second version to the first with kubectl, and to the second again with keelson.
    private func goBackAndForth(_ plane: ControlPlane) throws {
        let history = try plane("rollout", "history", "statefulset/db")
        #expect(history.contains("\n1 ") && history.contains("\n2 "), "\(history)")
        let template = try plane("rollout", "history", "statefulset/db", "--revision=2")
        #expect(template.contains("VERSION:"), "\(template)")
        let said = try plane.shell(
            "keelson rollout history sts/db; keelson rollout history sts/db --revision=2")
        #expect(said.output.split(separator: "\n") == (history + template).split(separator: "\n"))

        let environment = "jsonpath={.items[0].spec.containers[0].env}"
        try plane("rollout", "undo", "statefulset/db")
        try plane("rollout", "status", "statefulset/db", "--timeout=100s")
        #expect(try plane("get", "pods", "-o", environment).isEmpty)
        let undone = try plane.shell(
            "keelson rollout undo sts/db && keelson rollout status sts/db --timeout=100s")
        #expect(undone.exitCode == 0, "\(undone.output)")
        #expect(try plane("get", "pods", "-o", environment).contains("VERSION"))
    }
}
