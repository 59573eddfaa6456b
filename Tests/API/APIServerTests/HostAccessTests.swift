import ModelKinds
import ResourceModel
import Testing

/// The ways from a pod to its node's files that admission closes.
@Suite(.timeLimit(.minutes(15))) struct HostAccessTests {
    private static func pod(_ fields: JSON) -> JSON {
        var spec = fields
        spec["containers"] = fields["containers"] ?? [["name": "c", "image": "i:1"]]
        return ["apiVersion": "v1", "kind": "Pod", "spec": spec]
    }

    private static func serving(_ kind: String, _ spec: JSON) -> JSON {
        ["apiVersion": "models.keelson.dev/v1alpha1", "kind": .string(kind), "spec": spec]
    }

    private static func collection(_ object: JSON, in namespace: String) -> String {
        let (version, kind) = (object["apiVersion"].stringValue!, object["kind"].stringValue!)
        return "/\(version == "v1" ? "api" : "apis")/\(version)/namespaces/\(namespace)/"
            + "\(kind.lowercased())s?dryRun=All"
    }

    private static func objects() -> [(JSON, String)] {
        let host: JSON = [["name": "h", "image": "host", "command": ["true"]]]
        let file: JSON = [ModelVolume(uri: "file:///s3cr3t").json]
        let (format, uri): (JSON, JSON) = (["name": "f"], "file:///s3cr3t")
        let runtime: JSON = [
            "supportedModelFormats": [format], "containers": [["name": "c", "command": ["true"]]],
        ]
        return [
            (pod(["containers": host]), "host image"),
            (pod(["initContainers": host]), "host image"),
            (pod(["volumes": file]), "file:// models"),
            (serving("ServingRuntime", runtime), "host image"),
            (serving("Model", ["format": format, "version": "1", "uri": uri]), "file:// models"),
            (
                serving("ModelDeployment", ["model": ["format": format, "uri": uri]]),
                "file:// models"
            ),
        ]
    }

    @Test func `a model's pod gets what restricted requires, unless it says otherwise`()
        async throws
    {
        try await TestServer.run { server in
            for level in ["baseline", "restricted"] {
                let labels: JSON = ["pod-security.kubernetes.io/enforce": .string(level)]
                try await server.create(
                    "/api/v1/namespaces", level, ["metadata": ["labels": labels]])
            }
            var pod = Self.pod(["initContainers": [["name": "i", "image": "i:1"]]])
            let path = Self.collection(pod, in: "restricted")
            #expect(try await server.post(path, "a", pod).status == 403)
            pod["metadata"]["labels"][ModelAPI.revisionLabel] = "m-1"
            let made = try await server.post(path, "a", pod)
            #expect(made.status == 201, "\(made.text)")
            let plain = try await server.post(Self.collection(pod, in: "baseline"), "a", pod)
            #expect(plain.status == 201 && !plain.text.contains("runAsNonRoot"))
            pod["spec"]["securityContext"]["runAsNonRoot"] = false
            #expect(try await server.post(path, "a", pod).message.contains("runAsNonRoot=false"))
        }
    }

    @Test(arguments: ["baseline", "restricted"])
    func `a level refuses or warns of host images and file models`(_ level: String) async throws {
        try await TestServer.run { server in
            for mode in ["enforce", "warn"] {
                var labels = JSON.emptyObject
                labels["pod-security.kubernetes.io/\(mode)"] = .string(level)
                labels["pod-security.kubernetes.io/\(mode)-version"] = "v1.0"
                try await server.create(
                    "/api/v1/namespaces", mode, ["metadata": ["labels": labels]])
            }
            for (object, control) in Self.objects() {
                let refused = try await server.post(
                    Self.collection(object, in: "enforce"), "a", object)
                #expect(
                    refused.status == 403 && refused.message.contains(control), "\(refused.text)")
                #expect(!refused.text.contains("s3cr3t"))
                let warned = try await server.post(Self.collection(object, in: "warn"), "a", object)
                #expect(
                    warned.status == 201 && warned.headers.contains { $0.value.contains(control) })
                try await server.create(Self.collection(object, in: "default"), "a", object)
            }
        }
    }

    @Test(arguments: ["../\u{301}x", "a\u{600}/../x", "a/../\u{200D}"])
    func `a dot-dot next to a combining character is refused`(_ text: String) async throws {
        let path = JSON.string(text)
        let mount: JSON = ["name": "v", "mountPath": "/v", "subPath": path]
        let claim: JSON = .string("pvc://c/" + text)
        let objects: [JSON] = [
            Self.pod([
                "volumes": [["name": "v", "emptyDir": [:]]],
                "containers": [["name": "c", "image": "i:1", "volumeMounts": [mount]]],
            ]),
            Self.pod(["volumes": [["name": "v", "hostPath": ["path": .string("/" + text)]]]]),
            Self.pod([
                "volumes": [
                    [
                        "name": "v",
                        "configMap": ["name": "c", "items": [["key": "k", "path": path]]],
                    ]
                ]
            ]),
            Self.serving("Model", ["format": ["name": "f"], "version": "1", "uri": claim]),
        ]
        try await TestServer.run { server in
            for object in objects {
                let answer = try await server.post(
                    Self.collection(object, in: "default"), "a", object)
                #expect(answer.status == 422 && answer.message.contains(".."), "\(answer.text)")
            }
        }
    }
}
