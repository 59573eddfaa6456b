import Certificates
import Primitives
import ResourceModel
import Testing

@testable import APIServer

@Suite(.timeLimit(.minutes(15))) struct SubresourceTests {
    private static let pods = "/api/v1/namespaces/default/pods"
    private static let strategic = "application/strategic-merge-patch+json"
    private static let pod: JSON = [
        "metadata": ["name": "p"],
        "spec": [
            "containers": [["name": "c", "image": "i", "resources": ["requests": ["cpu": "1"]]]]
        ],
    ]

    @Test func `ephemeral containers are added through their subresource alone`() async throws {
        try await TestServer.run { server in
            let added: JSON = [["name": "debug", "image": "i"]]
            var early = Self.pod
            early["spec"]["ephemeralContainers"] = added
            #expect(try await server.send("POST", Self.pods, early).status == 422)
            #expect(try await server.send("POST", Self.pods, Self.pod).status == 201)
            func patch(_ path: String, _ spec: JSON) async throws -> TestAnswer {
                try await server.send(
                    "PATCH", "\(Self.pods)/p\(path)", ["spec": spec] as JSON, type: Self.strategic)
            }
            #expect(try await patch("", ["ephemeralContainers": added]).status == 422)
            let done = try await patch(
                "/ephemeralcontainers", ["ephemeralContainers": added, "hostname": "ignored"])
            #expect(done.json["spec"]["ephemeralContainers"][0]["name"] == "debug", "\(done.text)")
            #expect(done.json["spec"]["hostname"] == nil)
            #expect(done.header("warning") == nil)
            let changed: JSON = ["ephemeralContainers": [["name": "debug", "image": "other"]]]
            #expect(try await patch("/ephemeralcontainers", changed).status == 422)
        }
    }

    @Test func `a resize changes CPU and memory within the QoS class`() async throws {
        try await TestServer.run { server in
            _ = try await server.send("POST", Self.pods, Self.pod)
            func resize(_ requests: JSON) async throws -> TestAnswer {
                let container: JSON = [
                    "name": "c", "image": "j", "resources": ["requests": requests],
                ]
                return try await server.send(
                    "PATCH", "\(Self.pods)/p/resize", ["spec": ["containers": [container]]] as JSON,
                    type: Self.strategic)
            }
            let done = try await resize(["cpu": "2"])
            let container = done.json["spec"]["containers"][0]
            #expect(container["resources"]["requests"]["cpu"] == "2", "\(done.text)")
            #expect(container["image"] == "i")
            #expect(done.json["metadata"]["generation"] == 2)
            #expect(try await resize(["cpu": .null]).message.contains("QOS Class"))
            #expect(try await resize(["ephemeral-storage": "1Gi"]).message.contains("only cpu"))
        }
    }

    @Test func `an autoscaler is one object in both versions`() async throws {
        try await TestServer.run { server in
            func path(_ version: String) -> String {
                "/apis/autoscaling/\(version)/namespaces/default/horizontalpodautoscalers"
            }
            func patch(_ version: String, _ spec: JSON) async throws -> TestAnswer {
                try await server.send(
                    "PATCH", path(version) + "/a", ["spec": spec] as JSON,
                    type: "application/merge-patch+json")
            }
            let target: JSON = ["apiVersion": "apps/v1", "kind": "Deployment", "name": "a"]
            let object: JSON = [
                "metadata": ["name": "a"],
                "spec": [
                    "scaleTargetRef": target, "maxReplicas": 3,
                    "targetCPUUtilizationPercentage": 50,
                ],
            ]
            let made = try await server.send("POST", path("v1"), object)
            #expect(made.json["spec"]["targetCPUUtilizationPercentage"] == 50, "\(made.text)")
            let behavior: JSON = ["scaleDown": ["stabilizationWindowSeconds": 7]]
            #expect(try await patch("v2", ["behavior": behavior]).status == 200)
            #expect(try await patch("v1", ["targetCPUUtilizationPercentage": 60]).status == 200)
            let newer = try await server.send("GET", path("v2") + "/a").json
            let metric = newer["spec"]["metrics"][0]["resource"]["target"]
            #expect(metric["averageUtilization"] == 60)
            #expect(newer["spec"]["behavior"]["scaleDown"]["stabilizationWindowSeconds"] == 7)
            #expect(newer["metadata"]["annotations"] == nil)
            let listed = try await server.send("GET", path("v1")).json["items"][0]
            #expect(listed["spec"]["metrics"] == nil)
            #expect(listed["spec"]["targetCPUUtilizationPercentage"] == 60)
        }
    }

    @Test func `a signing request is approved through its approval alone`() async throws {
        try await TestServer.run { server in
            let path = "/apis/certificates.k8s.io/v1/certificatesigningrequests"
            var request: JSON = [
                "metadata": ["name": "r"],
                "spec": [
                    "request": "YQ==", "signerName": "example.org/a", "usages": ["client auth"],
                ],
            ]
            #expect(try await server.send("POST", path, request).fields == ["spec.request"])
            let pem = try SigningRequest.make(for: CertificateSubject(commonName: "a")).request
            request["spec"]["request"] = .string(Base64.encode(pem.utf8))
            #expect(try await server.send("POST", path, request).status == 201)
            func decide(_ part: String, _ type: JSON) async throws -> TestAnswer {
                let patch: JSON = ["status": ["conditions": [["type": type, "status": "True"]]]]
                return try await server.send(
                    "PATCH", "\(path)/r/\(part)", patch, type: "application/merge-patch+json")
            }
            let signed = try await decide("status", "Approved")
            #expect(signed.status == 200)
            #expect(signed.json["status"]["conditions"] == nil)
            let approved = try await decide("approval", "Approved")
            #expect(approved.json["status"]["conditions"][0]["type"] == "Approved")
            #expect(try await decide("approval", "Denied").status == 422)
        }
    }
}
