import Primitives
import ResourceModel
import StoreModel
import Testing
import Transport

@testable import BackupArchive
@testable import BackupPlan

@Suite struct NamespaceMoveTests {
    @Test func `copies share no UID, address or volume with their originals`() throws {
        let folder = TestFolder()
        var source = try TestSource()
        for (key, value) in [
            "core/namespaces/a": #"{"metadata":{"name":"a","uid":"n"}}"#,
            "core/configmaps/other/x": #"{"metadata":{"uid":"x"}}"#,
            "core/configmaps/a/owner": #"{"metadata":{"uid":"o"},"data":{"text":"o"}}"#,
            "core/services/a/s": #"{"metadata":{"ownerReferences":[{"uid":"o"},{"uid":"node"}]},"#
                + #""spec":{"clusterIP":"10.0.0.1","ports":[{"port":80,"nodePort":30000}]}}"#,
            "core/persistentvolumeclaims/a/c": #"{"spec":{"volumeName":"v"}}"#,
        ] {
            try source.put("/registry/" + key, value)
        }
        try source.save(folder / "backup")
        var selection = RestoreSelection()
        let image = try BackupImage(folder / "backup").copying("a", to: "b", &selection)
        func object(_ key: String) throws -> JSON {
            let range = KeyRange(key: Bytes("/registry/core/\(key)".utf8))
            return try JSON(
                parsing: try #require(image.page(range, limit: 1, keysOnly: false).first).value)
        }
        #expect(image.page(.everything, limit: 9, keysOnly: true).count == 4)
        #expect(try object("namespaces/b")["metadata"]["name"] == "b")
        let (owner, service) = (try object("configmaps/b/owner"), try object("services/b/s"))
        #expect(owner["metadata"]["uid"].stringValue?.count == 36 && owner["data"]["text"] == "o")
        let owners = service["metadata"]["ownerReferences"].arrayValue?.map { $0["uid"] }
        #expect(owners == [owner["metadata"]["uid"], "node"])
        #expect(service["spec"]?.encodedText == #"{"ports":[{"port":80}]}"#)
        #expect(try object("persistentvolumeclaims/b/c")["spec"]?.encodedText == "{}")
    }

    @Test(arguments: [
        (#"{"targetNamespace":"shop","app":"shop"}"#, #"{"targetNamespace":"copy","app":"shop"}"#),
        (
            #"{"name":"WATCH_NAMESPACE","value":"shop"}"#,
            #"{"name":"WATCH_NAMESPACE","value":"copy"}"#
        ),
        (#"{"matchNames":["shop","bank"]}"#, #"{"matchNames":["copy","bank"]}"#),
        (
            #"["pg://db.shop:5432","a.db.shop.svc.cluster.local"]"#,
            #"["pg://db.copy:5432","a.db.copy.svc.cluster.local"]"#
        ),
        (#"["system:serviceaccount:shop:a"]"#, #"["system:serviceaccount:copy:a"]"#),
        (
            #"["www.shop","db.shop.example.org","db.workshop.svc","db.shop-2.svc","tls.shop.svc"]"#,
            nil
        ),
    ])
    func `a copy names its own namespace`(original: String, copy: String?) throws {
        let references = NamespaceReferences(
            source: "shop", target: "copy", names: ["tls.shop.svc"], services: ["db"])
        #expect(
            references.rewritten(try JSON(parsing: Bytes(original.utf8))).encodedText == copy
                ?? original)
    }

    @Test func `a copy of the namespace default still reaches the API`() {
        let references = NamespaceReferences(
            source: "default", target: "copy", services: ["kubernetes"])
        #expect(
            references.rewritten("https://kubernetes.default.svc")
                == "https://kubernetes.default.svc")
    }

    @Test func `a copy has no token, address or Helm object of the original`() throws {
        let manifest = """
            ---
            {kind: Service, metadata: {name: db, namespace: a}}
            ---
            {kind: ClusterRole, metadata: {name: db}}
            ---
            {kind: Service, metadata: {name: db, namespace: other}}
            """
        let release: JSON = ["namespace": "a", "manifest": .string(manifest), "hooks": ["delete"]]
        let record = Base64.encode(Base64.encode(try #require(GZIP.packed(release.encoded))).utf8)
        let folder = TestFolder()
        var source = try TestSource()
        for (key, value) in [
            "services/a/db":
                #"{"kind":"Service","metadata":{"name":"db"},"spec":{"externalIPs":["10.0.0.1"]}}"#,
            "secrets/a/token": #"{"kind":"Secret","type":"kubernetes.io/service-account-token","#
                + #""data":{"token":"YQ==","namespace":"YQ=="}}"#,
            "secrets/a/sh.helm.release.v1.web.v1":
                #"{"kind":"Secret","data":{"release":"\#(record)"}}"#,
        ] {
            try source.put("/registry/core/" + key, value)
        }
        try source.save(folder / "backup")
        var selection = RestoreSelection()
        let image = try BackupImage(folder / "backup").copying("a", to: "b", &selection)
        let copies = try image.page(.everything, limit: 3, keysOnly: false).map {
            try JSON(parsing: $0.value)
        }
        let text = try #require(copies[0]["data"]["release"].stringValue.flatMap(Base64.decode))
        let packed = try #require(Base64.decode(String(decoding: text, as: UTF8.self)))
        #expect(
            try JSON(parsing: GZIP.unpack(packed[...], bytesMax: 1_000)) == [
                "namespace": "b",
                "manifest": "---\nkind: Service\nmetadata:\n  name: db\n  namespace: b\n",
            ])
        #expect(copies[1]["data"] == ["namespace": "Yg=="])
        #expect(copies[2]["spec"]?.encodedText == "{}")
    }

    @Test(arguments: [
        ("apps/v1", "ReplicaSet", "pods", true), ("apps/v1", "Deployment", "secrets", false),
        ("example.org/v1", "Database", "secrets", false),
        ("example.org/v1", "ReplicaSet", "pods", false),
        ("models.keelson.dev/v1", "ModelDeployment", "services", true),
    ])
    func `only what Keelson recreates is skipped`(
        version: String, kind: String, resource: String, isSkipped: Bool
    ) throws {
        let name = try #require(ObjectName(key: Bytes("/registry/core/\(resource)/a/b".utf8)))
        let owner: JSON = [
            "apiVersion": .string(version), "kind": .string(kind), "controller": true,
        ]
        let object: JSON = ["metadata": ["ownerReferences": [owner]]]
        #expect(RestoreSelection().skips(object.encoded, name) == isSkipped)
    }

    // A second apply printed "change" with no fields under it.
    @Test func `an object that differs only in managedFields is the same`() throws {
        let name = try #require(ObjectName(key: Bytes("/registry/core/configmaps/a/b".utf8)))
        func action(_ old: String, _ new: String) -> RestoreStep.Action {
            RestoreStep.action(from: Bytes(old.utf8), to: Bytes(new.utf8), name)
        }
        #expect(action(#"{"metadata":{"managedFields":[1]}}"#, #"{"metadata":{}}"#) == .none)
        #expect(action(#"{"a":1}"#, #"{"a":2}"#) != .none)
        #expect(action("text", "other") == .change([]))
    }
}
