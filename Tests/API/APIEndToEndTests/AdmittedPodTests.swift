import Foundation
import TestThreads
import Testing

@testable import EndToEndSupport

/// A running pod that admission has added to, as the clients see it.
@Suite(.ownThreads) struct AdmittedPodTests {
    private static let manifest = """
        apiVersion: v1
        kind: Pod
        metadata: {name: web, labels: {app: web}}
        spec:
          terminationGracePeriodSeconds: 0
          tolerations: [{key: own, operator: Exists}]
          volumes: [{name: unused, emptyDir: {}}]
          containers:
          - name: c
            image: host
            command: [python3, -m, http.server, --bind, $(POD_IP), "PORT"]
            workingDir: SCRATCH/pages
            env: [{name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}]
            readinessProbe: {httpGet: {port: PORT}, periodSeconds: 1, timeoutSeconds: 60}
        ---
        apiVersion: v1
        kind: Service
        metadata: {name: web}
        spec: {selector: {app: web}, ports: [{port: PORT}]}
        """

    @Test func `the process runtime starts no pod under Pod Security, and says why`() throws {
        let plane = try ControlPlane(roles: nil)
        let pods = PodProcesses(of: plane)
        defer { pods.end() }
        let (label, mark) = ("pod-security.kubernetes.io/enforce", plane.scratch.path + "/ran")
        try plane("create", "namespace", "team")
        // The pod is admitted before the label, and reaches its node after it.
        try plane(
            "run", "p", "--namespace=team", "--image=host", "--restart=Never",
            #"--overrides={"spec": {"schedulingGates": [{"name": "example.org/later"}]}}"#,
            "--command", "--",
            "touch", mark)
        try plane("label", "namespace", "team", label + "=baseline")
        try plane(
            "patch", "pod/p", "--namespace=team", "--type=merge",
            #"--patch={"spec": {"schedulingGates": null}}"#)
        try eventually("the reason in the pod's status") {
            let status = try plane("get", "pod/p", "--namespace=team", "-o", "jsonpath={.status}")
            return status.contains("enforces PodSecurity") ? true : nil
        }
        #expect(!FileManager.default.fileExists(atPath: mark))
        try plane("label", "namespace", "team", label + "-")
        try eventually("the pod's start") {
            FileManager.default.fileExists(atPath: mark) ? true : nil
        }
    }

    @Test func `its manifest shows no change, and the proxy reaches it`() throws {
        let plane = try ControlPlane(roles: nil)
        let pods = PodProcesses(of: plane)
        defer { pods.end() }
        let port = String(try Ports.free())
        let file = plane.scratch.path + "/web.yaml"
        try Self.manifest.replacing("SCRATCH", with: plane.scratch.path).replacing(
            "PORT", with: port
        )
        .write(toFile: file, atomically: false, encoding: .utf8)
        _ = try plane.shell("mkdir ../pages; echo hello > ../pages/page")
        try plane("apply", "-f", file)
        try plane("wait", "pod/web", "--for=condition=Ready", "--timeout=100s")
        let spec = try plane("get", "pod/web", "-o", "jsonpath={.spec}")
        #expect(spec.contains("kube-api-access-") && spec.contains("node.kubernetes.io/not-ready"))

        // The node may still be writing the pod's status, which a comparison would show.
        try eventually("a comparison without differences") {
            try plane.shell("keelson diff -f \(file)").exitCode == 0 ? true : nil
        }
        #expect(
            try plane.shell("keelson plan -f \(file)").output.contains("0 to change, 2 unchanged"))
        #expect(try plane.shell("keelson apply -f \(file)").output.hasPrefix("pod/web unchanged"))
        try plane("apply", "-f", file)
        #expect(try plane("get", "pod/web", "-o", "jsonpath={.spec}") == spec)

        for resource in ["pods", "services"] {
            let path = "/api/v1/namespaces/default/\(resource)/web:\(port)/proxy/page"
            try eventually("the page through \(resource)/proxy") {
                try plane.shell("kubectl get --raw \(path)").output == "hello\n" ? true : nil
            }
        }
        try plane("delete", "pod/web")
    }
}
