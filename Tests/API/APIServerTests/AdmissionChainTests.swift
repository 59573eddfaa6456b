import Foundation
import ResourceModel
import Testing

@testable import APIServer

/// Pod Security, LimitRange, priority, ValidatingAdmissionPolicy and ResourceQuota.
@Suite(.timeLimit(.minutes(15))) struct AdmissionChainTests {
    private static let quotas = "/api/v1/namespaces/default/resourcequotas"
    private static let maps = "/api/v1/namespaces/default/configmaps"
    private static let pods = "/api/v1/namespaces/default/pods"

    /// Recorded/record.py says how the file is made.
    @Test func `responses are those of kube-apiserver`() async throws {
        let file = URL(filePath: #filePath).deletingLastPathComponent().appending(
            path: "Recorded/admission.json")
        let steps = try #require(JSON(parsing: Array(Data(contentsOf: file))).arrayValue)
        #expect(steps.count > 50)
        try await TestServer.run { server in
            for (index, step) in steps.enumerated() {
                let (method, path) = (
                    step["method"].stringValue ?? "", step["path"].stringValue ?? ""
                )
                let type = method == "PATCH" ? "application/merge-patch+json" : "application/json"
                let answer = try await server.send(method, path, step["body"] ?? .null, type: type)
                #expect(
                    Int64(answer.status) == step["status"].integerValue, "\(index): \(answer.text)")
                // The others are about fields that this server stores but does not act on, and its node's runtime.
                let warnings = answer.headers.filter {
                    $0.name == "warning" && !$0.value.contains("Keelson")
                        && !$0.value.contains("the process runtime")
                }
                #expect(
                    warnings.map(\.value) == step["warnings"].arrayValue?.compactMap(\.stringValue),
                    "\(index)")
                for wanted in step["values"].objectValue?.members ?? [] {
                    let found = answer.json.value(at: wanted.name) ?? .null
                    let isSame = found == wanted.value
                    #expect(isSame, "\(index): \(found.encodedText)\n\(wanted.value.encodedText)")
                }
            }
        }
    }

    @Test func `concurrent creations fill a quota exactly, and deletions free it`() async throws {
        try await TestServer.run { server in
            try await server.create(Self.maps, "before")
            try await server.create(Self.quotas, "q", ["spec": ["hard": ["configmaps": "10"]]])
            try await server.create(Self.maps + "?dryRun=All", "dry")
            let statuses = try await withThrowingTaskGroup(of: Int.self) { group in
                for number in 0..<40 {
                    group.addTask { try await server.post(Self.maps, "m\(number)").status }
                }
                return try await group.reduce(into: [Int: Int]()) { $0[$1, default: 0] += 1 }
            }
            #expect(statuses == [201: 9, 403: 31])
            #expect(
                try await server.send("GET", Self.quotas + "/q").json["status"]["used"] == [
                    "configmaps": "10"
                ])
            _ = try await server.send("DELETE", Self.maps + "/before")
            try await server.poll(Self.quotas + "/q") {
                $0["status"]["used"] == ["configmaps": "9"]
            }
            try await server.create(Self.maps, "after")
        }
    }

    @Test func `a claim's beta annotation names its class for quota and expansion`() async throws {
        try await TestServer.run { server in
            let claims = "/api/v1/namespaces/default/persistentvolumeclaims"
            try await server.create(
                "/apis/storage.k8s.io/v1/storageclasses", "gold",
                ["provisioner": "disks.test", "allowVolumeExpansion": true])
            let hard: JSON = ["gold.storageclass.storage.k8s.io/persistentvolumeclaims": "1"]
            try await server.create(Self.quotas, "q", ["spec": ["hard": hard]])
            func size(_ size: JSON) -> JSON {
                ["spec": ["resources": ["requests": ["storage": size]]]]
            }
            var claim = size("1Gi")
            claim["spec"]["accessModes"] = ["ReadWriteOnce"]
            claim["metadata"]["annotations"] = ["volume.beta.kubernetes.io/storage-class": "gold"]
            try await server.create(claims, "a", claim)
            #expect(try await server.post(claims, "b", claim).status == 403)
            _ = try await server.merge(claims + "/a/status", ["status": ["phase": "Bound"]])
            #expect(try await server.merge(claims + "/a", size("2Gi")).status == 200)
        }
    }

    @Test func `a quota counts the running pods of its scope`() async throws {
        try await TestServer.run { server in
            try await server.create(
                Self.quotas, "q", ["spec": ["hard": ["pods": "1"], "scopes": ["BestEffort"]]])
            let small: JSON = ["spec": ["containers": [["name": "c", "image": "i"]]]]
            let sized: JSON = [
                "spec": [
                    "containers": [
                        ["name": "c", "image": "i", "resources": ["requests": ["cpu": "1"]]]
                    ]
                ]
            ]
            try await server.create(Self.pods, "a", small)
            try await server.create(Self.pods, "b", sized)
            #expect(try await server.post(Self.pods, "c", small).status == 403)
            _ = try await server.merge(Self.pods + "/a/status", ["status": ["phase": "Succeeded"]])
            try await server.poll(Self.quotas + "/q") { $0["status"]["used"] == ["pods": "0"] }
            try await server.create(Self.pods, "c", small)
        }
    }
}
