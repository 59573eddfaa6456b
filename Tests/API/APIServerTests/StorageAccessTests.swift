import ResourceModel
import Testing

@Suite(.timeLimit(.minutes(15))) struct StorageAccessTests {
    private static let space = "/api/v1/namespaces/default"
    private static let storage = "/apis/storage.k8s.io/v1"
    private static let size: JSON = ["storage": "1Gi"]

    @discardableResult
    private static func create(_ path: String, _ name: String, _ fields: JSON, _ server: TestServer)
        async throws -> JSON
    {
        var object = fields
        object["metadata"]["name"] = .string(name)
        let answer = try await server.send("POST", path, object)
        try #require(answer.status == 201, "\(answer.text)")
        return answer.json
    }

    private static func status(
        _ server: TestServer, as node: String? = nil, _ path: String, patch: JSON? = nil
    )
        async throws -> Int
    {
        let headers: [(name: String, value: String)] =
            node.map {
                [("impersonate-user", "system:node:" + $0), ("impersonate-group", "system:nodes")]
            } ?? []
        return try await server.send(
            patch == nil ? "GET" : "PATCH", path, patch ?? .emptyObject,
            type: "application/merge-patch+json",
            headers: headers
        ).status
    }

    /// The claim `data` has the volume `disk` and a pod on `n`. The claim `thief` only names the
    /// volume, and has a pod on `m`.
    private static func setUp(_ server: TestServer) async throws {
        for (claim, node) in [("data", "n"), ("thief", "m")] {
            let spec: JSON = [
                "accessModes": ["ReadWriteOnce"], "resources": ["requests": size],
                "volumeName": "disk",
                "storageClassName": "disks",
            ]
            try await create(space + "/persistentvolumeclaims", claim, ["spec": spec], server)
            let pod: JSON = [
                "nodeName": .string(node), "containers": [["name": "c", "image": "i"]],
                "volumes": [["name": "v", "persistentVolumeClaim": ["claimName": .string(claim)]]],
            ]
            try await create(space + "/pods", claim, ["spec": pod], server)
        }
        let path = space + "/persistentvolumeclaims/data"
        try #require(
            try await status(server, path + "/status", patch: ["status": ["phase": "Bound"]]) == 200
        )
        let uid = try await server.send("GET", path).json["metadata"]["uid"] ?? .null
        var csi: JSON = ["driver": "disks.test", "volumeHandle": "1"]
        for (field, name) in [("nodeStage", "stage"), ("controllerPublish", "controller")] {
            csi[field + "SecretRef"] = ["namespace": "kube-system", "name": .string(name)]
            try await create("/api/v1/namespaces/kube-system/secrets", name, [:], server)
        }
        let term: JSON = ["matchExpressions": [["key": "host", "operator": "In", "values": ["n"]]]]
        let volume: JSON = [
            "accessModes": ["ReadWriteOnce"], "capacity": size, "csi": csi,
            "claimRef": ["namespace": "default", "name": "data", "uid": uid],
            "nodeAffinity": ["required": ["nodeSelectorTerms": [term]]],
        ]
        try await create("/api/v1/persistentvolumes", "disk", ["spec": volume], server)
        let attachment: JSON = [
            "attacher": "disks.test", "nodeName": "n", "source": ["persistentVolumeName": "disk"],
        ]
        try await create(storage + "/volumeattachments", "a", ["spec": attachment], server)
    }

    @Test func `a node reaches what it needs to mount its pods' volumes, and no more`() async throws
    {
        try await TestServer.run { server in
            try await Self.setUp(server)
            let secrets = "/api/v1/namespaces/kube-system/secrets/"
            let attachment = Self.storage + "/volumeattachments/a"
            let claim = Self.space + "/persistentvolumeclaims/data"
            let grown: JSON = ["status": ["capacity": ["storage": "2Gi"]]]
            let rows: [(String, String, JSON?, Int)] = [
                ("n", secrets + "stage", nil, 200), ("m", secrets + "stage", nil, 403),
                ("n", secrets + "controller", nil, 403),
                ("n", attachment, nil, 200), ("m", attachment, nil, 403),
                ("n", Self.storage + "/volumeattachments", nil, 403),
                ("n", attachment + "/status", ["status": ["attached": true]], 403),
                ("n", claim + "/status", grown, 200), ("m", claim + "/status", grown, 403),
                ("n", claim + "/status", ["status": ["phase": "Lost"]], 403),
                ("n", claim, ["metadata": ["labels": ["a": "b"]]], 403),
                ("n", "/api/v1/persistentvolumes/disk", ["metadata": ["finalizers": []]], 403),
            ]
            for (node, path, patch, expected) in rows {
                let found = try await Self.status(server, as: node, path, patch: patch)
                #expect(found == expected, "\(node) \(path)")
            }
        }
    }

    @Test(arguments: [true, false])
    func `a claim grows only if its class allows it`(isAllowed: Bool) async throws {
        try await TestServer.run { server in
            try await Self.setUp(server)
            try await Self.create(
                Self.storage + "/storageclasses", "disks",
                ["provisioner": "disks.test", "allowVolumeExpansion": isAllowed ? true : false],
                server)
            let found = try await Self.status(
                server, Self.space + "/persistentvolumeclaims/data",
                patch: ["spec": ["resources": ["requests": ["storage": "2Gi"]]]])
            #expect(found == (isAllowed ? 200 : 403))
        }
    }

    @Test func `another provisioner may take over the built-in class, once`() async throws {
        try await TestServer.run { server in
            let path = Self.storage + "/storageclasses/local-path"
            for (provisioner, expected) in [
                ("rancher.io/local-path", 200), ("example.org/other", 422),
            ] {
                let found = try await Self.status(
                    server, path, patch: ["provisioner": .string(provisioner)])
                #expect(found == expected)
            }
        }
    }
}
