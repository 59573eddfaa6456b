import Objects
import Primitives
import ResourceModel
import StoreModel
import Testing

@testable import APIServer

/// ServiceAccount admission, default tolerations and the default priority.
@Suite(.timeLimit(.minutes(15))) struct PodAdmissionTests {
    private static let pods = "/api/v1/namespaces/default/pods"
    private static let accounts = "/api/v1/namespaces/default/serviceaccounts"

    private static func pod(_ fields: JSON = [:]) -> JSON {
        var spec = fields
        spec["initContainers"] = [["name": "first", "image": "i:1"]]
        spec["containers"] = [
            ["name": "main", "image": "i:1", "volumeMounts": [["name": "v", "mountPath": "/v"]]]
        ]
        spec["volumes"] = [["name": "v", "emptyDir": [:]]]
        return ["apiVersion": "v1", "kind": "Pod", "metadata": ["name": "p"], "spec": spec]
    }

    @Test func `a new pod gets a token, tolerations and a priority that nobody owns`() async throws
    {
        try await TestServer.run { server in
            let tried = try await server.create(Self.pods + "?dryRun=All", "p", Self.pod())
            let pod = try await server.create(Self.pods, "p", Self.pod())
            let spec = pod["spec"]
            #expect(spec == tried["spec"])
            let name = try #require(spec["volumes"][1]["name"].stringValue)
            #expect(name.wholeMatch(of: #/kube-api-access-[a-z0-9]{5}/#) != nil)
            #expect(spec["volumes"][1] == TokenVolume.volume(named: name).json)
            #expect(spec["containers"][0]["volumeMounts"][1] == TokenVolume.mount(of: name).json)
            #expect(
                spec["initContainers"][0]["volumeMounts"][0] == TokenVolume.mount(of: name).json)
            #expect(spec["tolerations"][1]["key"] == "node.kubernetes.io/unreachable")
            #expect(spec["tolerations"][1]["tolerationSeconds"] == 300)
            #expect(spec["priority"] == 0)
            #expect(spec["preemptionPolicy"] == "PreemptLowerPriority")
            let owned = try #require(pod["metadata"]["managedFields"]).encodedText
            #expect(owned.contains("f:volumes"))
            for word in [name, "tolerations", "priority"] { #expect(!owned.contains(word)) }
        }
    }

    @Test func `the pod's choice of a token outranks its account's`() async throws {
        try await TestServer.run { server in
            let field = "automountServiceAccountToken"
            try await server.create(Self.accounts, "off", [field: false])
            let cases: [(JSON, Bool)] = [
                ([field: false], false), (["serviceAccountName": "off"], false),
                (["serviceAccount": "off"], false),
                (["serviceAccountName": "off", field: true], true),
            ]
            for (fields, isMounted) in cases {
                let pod = try await server.create(Self.pods + "?dryRun=All", "p", Self.pod(fields))
                #expect((TokenVolume.name(in: Pod(pod).spec) != nil) == isMounted)
            }
        }
    }

    @Test func `a missing account is a warning for a user and an error for a controller`()
        async throws
    {
        try await TestServer.run { server in
            var pod = Self.pod(["serviceAccountName": "late"])
            let bare = try await server.post(Self.pods, "bare", pod)
            #expect(bare.status == 201)
            #expect(bare.header("warning")?.contains("late") == true)
            #expect(TokenVolume.name(in: Pod(bare.json).spec) == nil)
            pod["metadata"]["ownerReferences"] = [
                [
                    "apiVersion": "apps/v1", "kind": "ReplicaSet", "name": "r", "uid": "u",
                    "controller": true,
                ]
            ]
            let owned = try await server.post(Self.pods, "owned", pod)
            #expect(owned.status == 403)
            #expect(owned.message.hasSuffix(#"default/late: serviceaccount "late" not found"#))
            try await server.create(Self.accounts, "late")
            try await server.create(Self.pods, "owned", pod)
        }
    }

    @Test func `sending the manifest again changes nothing`() async throws {
        try await TestServer.run { server in
            try await server.create(Self.accounts, "default", ["imagePullSecrets": [["name": "s"]]])
            let own: JSON = [
                "key": "node.kubernetes.io/not-ready", "operator": "Exists", "effect": "NoExecute",
                "tolerationSeconds": 5,
            ]
            let manifest = Self.pod(["tolerations": [own]])
            let pod = try await server.create(Self.pods, "p", manifest)
            #expect(pod["spec"]["imagePullSecrets"] == [["name": "s"]])
            #expect(pod["spec"]["tolerations"].arrayValue?.count == 2)
            let requests = [
                ("PUT", "", "application/json"), ("PATCH", "", "application/merge-patch+json"),
                ("PATCH", "", "application/strategic-merge-patch+json"),
                ("PATCH", "?fieldManager=m&force=true", "application/apply-patch+yaml"),
                ("PATCH", "?fieldManager=m", "application/apply-patch+yaml"),
            ]
            for (method, query, type) in requests {
                let again = try await server.send(
                    method, Self.pods + "/p" + query, manifest, type: type)
                #expect(again.json["spec"] == pod["spec"], "\(type): \(again.text)")
                #expect(again.json["metadata"]["generation"] == pod["metadata"]["generation"])
            }
            let without = try await server.merge(Self.pods + "/p", ["spec": ["volumes": []]])
            #expect(without.status == 422)
        }
    }

    @Test func `a pod that was stored without the additions gets none later`() async throws {
        try await TestServer.run { server in
            var old = try await server.create(
                Self.pods + "?dryRun=All", "p", Self.pod(["automountServiceAccountToken": false]))
            for field in [
                "automountServiceAccountToken", "tolerations", "priority", "preemptionPolicy",
            ] {
                old["spec"][field] = nil
            }
            let put = PutRequest(
                key: Bytes("/registry/core/pods/default/p".utf8), value: VersionedObject(old).bytes)
            _ = try await server.store.transaction(TransactionRequest(success: [.put(put)]))
            let labelled = try await server.merge(
                Self.pods + "/p", ["metadata": ["labels": ["a": "b"]]])
            #expect(labelled.json["spec"] == old["spec"], "\(labelled.text)")
        }
    }
}
