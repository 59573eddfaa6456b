import Foundation
import TestThreads
import Testing

@testable import EndToEndSupport

/// Storage that outlives the pods that use it.
@Suite(.serialized, .ownThreads)
struct VolumeTests {
    /// Each pod writes its name into its volume, and says all that is there.
    private static let manifest = """
        apiVersion: apps/v1
        kind: StatefulSet
        metadata: {name: db}
        spec:
          replicas: 2
          serviceName: db
          selector: {matchLabels: {app: db}}
          template:
            metadata: {labels: {app: db}}
            spec:
              terminationGracePeriodSeconds: 0
              containers:
              - name: db
                image: host
                command: [sh, -c, 'cd SCRATCH/in; echo $HOSTNAME >> log; cat log; exec sleep 1000']
                volumeMounts: [{name: data, mountPath: SCRATCH/in}]
          volumeClaimTemplates:
          - metadata: {name: data}
            spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
        """

    private static func awaitLog(
        _ plane: ControlPlane, _ pod: String, _ text: String
    ) throws {
        try eventually("\(pod) to say \(text)") {
            // There may be no pod at the moment.
            try plane.shell("kubectl logs \(pod)").output == text ? true : nil
        }
    }

    private static func scale(_ plane: ControlPlane, to count: Int) throws {
        try plane("scale", "statefulset/db", "--replicas=\(count)")
        try eventually("\(count) pods") {
            let names = try plane("get", "pods", "-o", "name")
            return names.split(separator: "\n").count == count ? true : nil
        }
    }

    @Test func `what a pod has written is there for the next one, until its claim is deleted`()
        throws
    {
        let plane = try ControlPlane(roles: nil)
        let pods = PodProcesses(of: plane)
        defer { pods.end() }
        let folder = plane.scratch.path + "/data/node/volumes"
        try plane(
            "apply", "-f", "-", input: Self.manifest.replacing("SCRATCH", with: plane.scratch.path))
        try plane("rollout", "status", "statefulset/db", "--timeout=100s")
        try Self.awaitLog(plane, "db-0", "db-0\n")
        try plane(
            "wait", "pvc/data-db-0", "--for=jsonpath={.status.phase}=Bound", "--timeout=100s")
        let claim = try plane("get", "pvc", "data-db-0", "--no-headers")
        for word in ["Bound", "1Gi", "RWO", "local-path"] { #expect(claim.contains(word)) }
        #expect(try plane("get", "storageclass").contains("local-path (default)"))

        try plane("delete", "pod", "db-0")
        try Self.awaitLog(plane, "db-0", "db-0\ndb-0\n")
        try Self.scale(plane, to: 1)
        #expect(try FileManager.default.contentsOfDirectory(atPath: folder).count == 2)
        try Self.scale(plane, to: 2)
        try Self.awaitLog(plane, "db-1", "db-1\ndb-1\n")

        try Self.scale(plane, to: 1)
        try plane("delete", "pvc", "data-db-1", "--timeout=100s")
        try eventually("its volume to go") {
            let claims = try plane("get", "pv", "-o", "jsonpath={.items[*].spec.claimRef.name}")
            return claims == "data-db-0" ? true : nil
        }
        #expect(try FileManager.default.contentsOfDirectory(atPath: folder).count { $0 != ".kept" } == 1)
        try plane("delete", "statefulset", "db", "--cascade=foreground", "--timeout=100s")
        #expect(try plane("get", "pvc", "-o", "name") == "persistentvolumeclaim/data-db-0\n")
    }

    // It stayed bound to the volume that had gone with it, and its pod never ran.
    @Test func `a claim that comes back from a backup without its volume gets its kept data`() throws {
        let plane = try ControlPlane(roles: nil)
        let pods = PodProcesses(of: plane)
        defer { pods.end() }
        let manifest = Self.manifest.replacing("SCRATCH", with: plane.scratch.path)
        try plane("apply", "-f", "-", input: manifest.replacing("replicas: 2", with: "replicas: 1"))
        try Self.awaitLog(plane, "db-0", "db-0\n")
        #expect(try plane.shell("keelson snapshot save before").exitCode == 0)
        try Self.scale(plane, to: 0)
        try plane("delete", "pvc", "data-db-0", "--timeout=100s")
        let said = try plane.shell("keelson snapshot apply before pvc/data-db-0")
        #expect(said.exitCode == 0)
        #expect(said.output.contains("volume default/data-db-0: as of its deletion"))
        try Self.scale(plane, to: 1)
        try Self.awaitLog(plane, "db-0", "db-0\ndb-0\n")

        try Self.scale(plane, to: 0)
        try plane("delete", "pvc", "data-db-0", "--timeout=100s")
        try eventually("its volume to go") { try plane("get", "pv", "-o", "name").isEmpty ? true : nil }
        try FileManager.default.removeItem(atPath: plane.scratch.path + "/data/node/volumes/.kept")
        try eventually("the node to notice") {
            try plane.shell("keelson snapshot apply before pvc/data-db-0 --dry-run").output
                .contains("as of its deletion") ? nil : true
        }
        let again = try plane.shell("keelson snapshot apply before pvc/data-db-0")
        #expect(again.exitCode == 1)
        #expect(again.output.contains("data-db-0 (its volume is gone: it gets an empty one)"))
        try Self.scale(plane, to: 1)
        try Self.awaitLog(plane, "db-0", "db-0\n")
    }
}
