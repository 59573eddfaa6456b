import Primitives
import ResourceModel
import StoreModel
import Testing

@testable import BackupArchive
@testable import BackupPlan

@Suite struct StockObjectsTests {
    private func field(_ number: UInt8, _ content: some Collection<UInt8>) -> Bytes {
        [number << 3 | 2, UInt8(content.count)] + content
    }

    private func store(_ values: [String: Bytes]) -> ObjectList {
        ObjectList(
            values.map {
                KeyValue(
                    key: Bytes("/registry/\($0.key)".utf8), value: $0.value, createRevision: .zero,
                    modRevision: .zero, version: 1, lease: .zero)
            })
    }

    @Test func `keys get their groups and present names`() throws {
        let keys = [
            "namespaces/kube-system", "minions/a", "services/specs/shop/web",
            "services/endpoints/shop/web",
            "deployments/shop/web", "ingress/shop/web", "events/shop/e", "example.org/boats/shop/b",
            "apiextensions.k8s.io/customresourcedefinitions/boats.example.org",
            "masterleases/10.0.0.1",
        ]
        let objects = try #require(
            StockObjects(store(Dictionary(uniqueKeysWithValues: keys.map { ($0, []) }))))
        var names: Set<String> = []
        objects.forEachObject(in: nil, includesClusterScoped: true) { name, _ in
            names.insert("\(name)")
        }
        #expect(
            names == [
                "namespaces kube-system", "nodes a", "services shop/web", "endpoints shop/web",
                "deployments.apps shop/web", "ingresses.networking.k8s.io shop/web",
                "events shop/e",
                "boats.example.org shop/b",
                "customresourcedefinitions.apiextensions.k8s.io boats.example.org",
            ])
        #expect(StockObjects(store(["core/namespaces/kube-system": []])) == nil)
    }

    @Test func `what cannot be decoded is reported`() throws {
        let message = field(1, field(1, "a".utf8)) + field(15, "new".utf8)
        let type = field(1, field(1, "v1".utf8) + field(2, "ConfigMap".utf8))
        let objects = try #require(
            StockObjects(
                store([
                    "namespaces/kube-system": Bytes("{}".utf8),
                    "secrets/shop/s": Bytes("k8s:enc:kms:v2:".utf8),
                    "configmaps/shop/a": Bytes("k8s\0".utf8) + type + field(2, message),
                ])))
        let saved = try #require(
            objects.entry(ObjectName(kind: "configmaps", namespace: "shop", name: "a")))
        #expect(try JSON(parsing: saved.value)["metadata"]["name"] == "a")
        #expect(
            objects.problems() == [
                "configmaps: field 15 of the object is not known (in 1, such as a)",
                "secrets: encrypted by a KMS plugin, which Keelson cannot use: record the cluster with "
                    + "keelson backup run (in 1, such as s)",
            ])
    }
}
