import BackupPlan
import ResourceModel
import StoreModel
import Testing

@testable import BackupRestore

@Suite struct RestorePlannerTests {
    private static let targets: [RestorePlanner.Target] = [.store, .api]
    private let claimName = ObjectName(kind: ObjectName.claims, namespace: "shop", name: "data")
    private let volumeName = ObjectName(kind: "persistentvolumes", name: "disk")
    private let claim: JSON = [
        "metadata": ["uid": "c"], "spec": ["volumeName": "disk", "storageClassName": "new"],
    ]
    private let job: JSON = [
        "spec": [:], "status": ["conditions": [["type": "Complete", "status": "True"]]],
    ]

    private func name(_ kind: String) -> ObjectName {
        ObjectName(kind: kind, namespace: "shop", name: "a")
    }

    private func volume(of claim: String = "data") -> JSON {
        [
            "spec": [
                "persistentVolumeReclaimPolicy": "Retain", "storageClassName": "old",
                "claimRef": ["namespace": "shop", "name": .string(claim), "uid": "c"],
            ]
        ]
    }

    private func planner(_ target: RestorePlanner.Target) -> RestorePlanner {
        RestorePlanner(ObjectList([]), RestoreSelection(), for: target)
    }

    private func plan(
        _ planner: RestorePlanner, _ saved: JSON, _ name: ObjectName,
        in cluster: [ObjectName: JSON] = [:],
        forbidding forbidden: LiveObjects.Query? = nil
    ) async throws -> (step: RestoreStep, object: JSON?) {
        let step = try await LiveObjects.resolve { query in
            guard query != forbidden else { throw APIFailure(403, .forbidden, "") }
            switch query {
            case .object(let name):
                return name.kind == "namespaces" ? [name: [:]] : cluster.filter { $0.key == name }
            case .list(let kind, _): return cluster.filter { $0.key.kind == kind }
            case .referent:
                return [self.name("referents"): cluster[self.name("referents")] ?? .null]
            case .mayCreate, .mayWriteStatus: return [:]
            }
        } _: {
            try planner.step(saved, name, over: cluster[name], $0)
        }
        return (step, step.value.isEmpty ? nil : try JSON(parsing: step.value))
    }

    @Test(
        arguments: targets,
        [
            ("persistentvolumes", "persistentVolumeReclaimPolicy", "Delete", "Retain"),
            ("persistentvolumes", "claimRef", ["uid": "old"], ["uid": "new"]),
            ("persistentvolumeclaims", "volumeName", "old", "new"),
            (
                "persistentvolumeclaims", "resources", ["requests": ["storage": "1Mi"]],
                ["requests": ["storage": "2Mi"]]
            ),
            ("services", "clusterIP", "10.96.0.8", "10.96.0.9"), ("pods", "nodeName", "one", "two"),
        ] as [(String, String, JSON, JSON)])
    func `a field that data or clients depend on stays`(
        target: RestorePlanner.Target, row: (String, String, JSON, JSON)
    ) async throws {
        let (kind, field, old, new) = row
        let (step, object) = try await plan(
            planner(target), ["metadata": ["name": "a"], "spec": [field: old]], name(kind),
            in: [name(kind): ["metadata": ["name": "a"], "spec": [field: new]]])
        #expect(step.action == .none && object["spec"][field] == new)
    }

    @Test(arguments: targets)
    func `a retained volume is never given up, even if its class is mapped`(
        target: RestorePlanner.Target
    ) async throws {
        var planner = planner(target)
        planner.selection.filter.storageClasses = ["old": "new"]
        let (step, object) = try await plan(planner, claim, claimName, in: [volumeName: volume()])
        #expect(
            object["spec"]["volumeName"] == "disk" && object["spec"]["storageClassName"] == "old")
        #expect(
            step.caveats == ["its class is not mapped, because its volume disk still exists here"])
        #expect(step.releasedVolume == (target == .api ? volumeName : nil))
    }

    @Test func `a class is mapped in a claim's beta annotation too`() throws {
        func claim(_ name: JSON) -> JSON {
            ["metadata": ["annotations": ["volume.beta.kubernetes.io/storage-class": name]]]
        }
        var filter = RestoreFilter()
        filter.storageClasses = ["old": "new"]
        let mapped = filter.mapped(ObjectList([.init(claimName, claim("old").encoded)]))
        let entries = mapped.page(.init(key: [0], end: [0]), limit: 9, keysOnly: false)
        #expect(try entries.map { try JSON(parsing: $0.value) } == [claim("new")])
    }

    @Test(arguments: [true, false])
    func `another cluster takes over a retained disk unless its class is mapped`(isMapped: Bool)
        async throws
    {
        var planner = planner(.api)
        if isMapped { planner.selection.filter.storageClasses = ["old": "new"] }
        planner.portability = Portability(
            ObjectList([]), planner.selection, isMove: true, runsHostImages: false)
        let (step, created) = try await plan(planner, volume(), volumeName)
        #expect(step.action == (isMapped ? .skip : .create))
        planner.created[volumeName] = created
        #expect(
            try await plan(planner, claim, claimName).object["spec"]["volumeName"]
                == (isMapped ? nil : "disk"))
    }

    @Test(arguments: targets)
    func `another claim's volume is not taken`(target: RestorePlanner.Target) async throws {
        let step = try await plan(
            planner(target), claim, claimName, in: [volumeName: volume(of: "other")]
        ).step
        #expect(
            step.note == "its volume disk is now bound to shop/other" && step.releasedVolume == nil)
    }

    @Test func `a tenant is told who can bind a retained volume`() async throws {
        let step = try await plan(planner(.api), claim, claimName, forbidding: .object(volumeName))
            .step
        #expect(step.caveats == ["only an administrator binds a retained volume"])
    }

    @Test(arguments: targets, [true, false])
    func `a claim refers only to owners and sources that exist`(
        target: RestorePlanner.Target, exists: Bool
    ) async throws {
        let saved: JSON = [
            "metadata": ["ownerReferences": [["uid": "old"]]],
            "spec": ["dataSource": ["kind": "VolumeSnapshot", "name": "a"]],
        ]
        let object = try await plan(
            planner(target), saved, claimName,
            in: exists ? [name("referents"): ["metadata": ["uid": "new"]]] : [:]
        ).object
        #expect(object["metadata"]["ownerReferences"] == (exists ? [["uid": "new"]] : nil))
        #expect((object["spec"]["dataSource"] != nil) == exists)
    }

    @Test func `a finished Job never runs again`() async throws {
        let name = name("jobs.batch")
        #expect(try await plan(planner(.store), job, name).object == job)
        let (step, object) = try await plan(planner(.api), job, name)
        #expect(
            object["spec"]["suspend"] == true && step.patches.map(\.subresource) == ["/status", ""])
        #expect(
            try await plan(planner(.api), job, name, forbidding: .mayWriteStatus(name)).step.action
                == .skip)
    }

    @Test(arguments: [true, false])
    func `a store replaces a workload only if it owns no data`(ownsClaim: Bool) async throws {
        let name = name("statefulsets.apps")
        var cluster: [ObjectName: JSON] = [
            name: ["metadata": ["uid": "new"], "spec": ["selector": [:]]]
        ]
        if ownsClaim { cluster[claimName] = ["metadata": ["ownerReferences": [["uid": "new"]]]] }
        let step = try await plan(planner(.store), ["metadata": ["uid": "old"]], name, in: cluster)
            .step
        #expect(RestoreRecord(step).action == (ownsClaim ? .change : .replace))
    }

    @Test(
        arguments: [
            ("jobs.batch", true), ("persistentvolumeclaims", false), ("namespaces", false),
            ("pods", nil), ("boats.example.org", nil),
        ] as [(String, Bool?)])
    func `an API replaces what may hold data only with the flag, or never`(
        kind: String, replaces: Bool?
    ) throws {
        var planner = planner(.api)
        let present: JSON = ["spec": ["volumes": [["ephemeral": [:]]]]]
        let failure = APIFailure(422, .invalid, "field is immutable")
        #expect((try? planner.replaces(present, name(kind), after: failure)) == replaces)
        planner.allowsDataLoss = true
        #expect(try planner.replaces(present, name(kind), after: failure) == replaces ?? true)
    }
}
