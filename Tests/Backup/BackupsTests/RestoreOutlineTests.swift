import Primitives
import ResourceModel
import StoreModel
import Testing

@testable import BackupPlan
@testable import BackupRestore

@Suite struct RestoreOutlineTests {
    private func list(_ objects: [String: String]) throws -> ObjectList {
        ObjectList(
            try objects.map { key, value in
                KeyValue(
                    try #require(ObjectName(key: Bytes("/registry/\(key)".utf8))), Bytes(value.utf8)
                )
            })
    }

    private var shop: RestoreSelection {
        var selection = RestoreSelection()
        selection.namespace = "shop"
        return selection
    }

    @Test func `a namespace needs what it refers to, and a copy has no part of the original`()
        throws
    {
        let (crds, rbac) = (
            "apiextensions.k8s.io/customresourcedefinitions/", "rbac.authorization.k8s.io/"
        )
        let source = try list([
            "example.org/databases/shop/db": #"{"spec":{"a":[{"storageClassName":"fast"}]}}"#,
            "example.org/queues/shop-2/q": "{}",
            "core/persistentvolumeclaims/shop/a": #"{"spec":{"volumeName":"nfs"}}"#,
            "core/persistentvolumeclaims/shop/b": #"{"spec":{"volumeName":"disk"}}"#,
            "core/persistentvolumes/nfs": #"{"spec":{"persistentVolumeReclaimPolicy":"Retain"}}"#,
            "core/persistentvolumes/disk": #"{"spec":{"persistentVolumeReclaimPolicy":"Delete"}}"#,
            "storage.k8s.io/storageclasses/fast": "{}", "storage.k8s.io/storageclasses/slow": "{}",
            crds + "databases.example.org": "{}", crds + "dumps.example.org": "{}",
            crds + "queues.example.org": "{}",
            rbac + "clusterroles/operator":
                #"{"rules":[{"apiGroups":["example.org"],"resources":["dumps"]}]}"#,
            rbac + "clusterrolebindings/own":
                #"{"subjects":[{"namespace":"shop"}],"roleRef":{"kind":"ClusterRole","name":"operator"}}"#,
            rbac + "clusterrolebindings/other": #"{"subjects":[{"namespace":"shop-2"}]}"#,
        ])
        let found = ClusterDependencies(source, shop)
        #expect(found.required.map(\.name) == ["databases.example.org", "nfs", "fast"])
        #expect(found.related.map(\.name) == ["dumps.example.org", "own", "operator"])
        var copied: [String] = []
        var copies = RestoreSelection()
        try source.copying("shop", to: "copy", &copies).forEachObject(
            in: "", includesClusterScoped: true
        ) {
            name, _ in
            copied.append(name.name)
        }
        #expect(copied == ["databases.example.org", "fast"])
    }

    @Test func `pruning spares what controllers make, and the history of a restored release`()
        throws
    {
        let record = #"{"data":{"release":""}}"#
        let saved = [
            "core/configmaps/shop/old": "{}", "core/secrets/shop/sh.helm.release.v1.a.v1": record,
        ]
        let later = [
            "core/configmaps/shop/new": "{}", "core/configmaps/bank/new": "{}",
            "apps/deployments/shop/web": "{}",
            "core/configmaps/shop/kube-root-ca.crt": "{}",
            "core/secrets/shop/sh.helm.release.v1.a.v2": record,
            "core/secrets/shop/sh.helm.release.v1.b.v1": record,
            "core/pods/shop/web":
                #"{"metadata":{"ownerReferences":[{"apiVersion":"apps/v1","kind":"ReplicaSet","controller":true}]}}"#,
        ]
        let surplus = RestoreOutline(try list(saved), shop).surplus(
            among: try list(saved.merging(later) { $1 }))
        #expect(surplus.map(\.name) == ["web", "sh.helm.release.v1.b.v1", "new"])
    }

    @Test func `a release that was upgraded since is rolled back once`() throws {
        func name(_ revision: Int) -> ObjectName {
            ObjectName(
                kind: "secrets", namespace: "shop", name: "sh.helm.release.v1.a.v\(revision)")
        }
        func record(_ status: JSON, _ manifest: JSON) throws -> JSON {
            let release = HelmRelease.encoded(
                ["manifest": manifest, "info": ["status": status]], isSecret: true)
            return [
                "metadata": ["labels": ["status": status]],
                "data": ["release": try #require(release)],
            ]
        }
        let saved = [name(9): try record("deployed", "old")]
        #expect(HelmRelease.rollbacks(to: saved, from: saved, time: nil).isEmpty)
        var present = [
            name(9): try record("superseded", "old"), name(10): try record("deployed", "new"),
        ]
        for _ in 1...2 {
            present.merge(
                HelmRelease.rollbacks(to: saved, from: present, time: nil).mapValues(\.record)
            ) { $1 }
            #expect(present.count == 3)
            #expect(
                Array(
                    present.filter { $0.value["metadata"]["labels"]["status"] == "deployed" }.keys)
                    == [name(11)])
        }
        let latest = HelmRelease.decoded(present[name(11)]["data"]["release"], isSecret: true)
        #expect(latest["manifest"] == "old" && latest["version"] == 11)
    }
}
