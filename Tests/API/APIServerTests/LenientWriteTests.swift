import ResourceModel
import Testing

@testable import APIServer

/// What charts and Kustomize render, and kube-apiserver takes.
@Suite(.timeLimit(.minutes(15))) struct LenientWriteTests {
    private static let applied = "application/apply-patch+yaml"

    @Test func `the namespace of an object that has none is dropped at each write`() async throws {
        try await TestServer.run { server in
            let object: JSON = [
                "apiVersion": "storage.k8s.io/v1", "kind": "StorageClass",
                "metadata": ["name": "a", "namespace": "b"], "provisioner": "c",
            ]
            let path = "/apis/storage.k8s.io/v1/storageclasses/a?fieldManager=m"
            for method in ["PATCH", "PATCH", "PUT"] {
                let answer = try await server.send(
                    method, path, object, type: method == "PUT" ? "application/json" : Self.applied)
                #expect(
                    answer.status < 300 && answer.json["metadata"]["namespace"] == nil,
                    "\(answer.text)")
            }
        }
    }

    @Test func `a pull secret without a name can be applied`() async throws {
        try await TestServer.run { server in
            var object = UpdateTests.deployment
            object["spec"]["template"]["spec"]["imagePullSecrets"] = [[:]]
            for status in [201, 200] {
                let answer = try await server.send(
                    "PATCH", UpdateTests.deployments + "/web?fieldManager=m", object,
                    type: Self.applied)
                #expect(answer.status == status, "\(answer.text)")
                #expect(answer.json["metadata"]["generation"] == 1)
            }
        }
    }

    @Test func `a PUT creates a Service`() async throws {
        try await TestServer.run { server in
            let service: JSON = [
                "apiVersion": "v1", "kind": "Service", "metadata": ["name": "a"],
                "spec": ["ports": [["port": 80]]],
            ]
            let answer = try await server.send(
                "PUT", "/api/v1/namespaces/default/services/a", service)
            #expect(answer.status == 201, "\(answer.text)")
        }
    }

    @Test func `a first apply to the status gives the spec no owner`() async throws {
        try await TestServer.run { server in
            let web = UpdateTests.deployments + "/web"
            _ = try await server.send("POST", UpdateTests.deployments, UpdateTests.deployment)
            _ = try await server.merge(web, ["metadata": ["managedFields": [[:]]]])
            var report = UpdateTests.deployment
            report["status"] = ["replicas": 1]
            let answer = try await server.send(
                "PATCH", web + "/status?fieldManager=m", report, type: Self.applied)
            let owners = answer.json["metadata"]["managedFields"].arrayValue ?? []
            #expect(!owners.isEmpty && owners.allSatisfy { $0["fieldsV1"]["f:spec"] == nil })
        }
    }
}
