import Foundation
import GatewayModel
import KServe
import Kinds
import Manifests
import ModelKinds
import ModelPlanning
import ModelRouting
import Planning
import ResourceModel
import ServiceModel

@testable import APIServer
@testable import Controllers
@testable import PlanningSupport

/// The objects of samples.yaml and what the controllers make of them, in the middle of their rollouts.
struct World {
    static let directory = URL(filePath: #filePath).deletingLastPathComponent()
    static let network = ClusterNetwork(
        mode: .pod, pods: IPv4Range(containing: IPv4Address(10, 0, 0, 0), prefixBits: 16),
        services: IPv4Range(containing: IPv4Address(10, 96, 0, 0), prefixBits: 16))
    static let planners: [any Planner] =
        ControllerService.planners()
        + ControllerConfiguration(
            network: network, apiAddress: { IPv4Address(192, 0, 2, 1) }, apiPort: 6443
        )
        .planners
        + [GarbageCollector(), ModelDeploymentPlanner(), ModelPlanner(), InferenceServicePlanner()]

    /// Every kind that a server stores.
    let resources: [ServedResource]
    private(set) var samples: [JSON] = []
    private(set) var observed = Observed()
    private(set) var now = WallTime(seconds: 0)

    init() throws {
        let metadata = try (KindDefinition.namespace.schema.field("metadata")?.schema).orFail(
            "no metadata")
        resources =
            BuiltInKinds.served.map { ServedResource($0, table: BuiltInKinds.schemaTable) }
            + KServeDefinitions.definitions.flatMap {
                CustomDefinition($0, metadata: metadata).resources
            }
        var loop = ControlLoop(Self.planners)
        let text = try Data(contentsOf: Self.directory.appending(path: "samples.yaml"))
        for given in try Manifest.documents(in: Array(text)).map(\.value) {
            let resource = try self.resource(of: given).orFail("no kind \(given["kind"] ?? "")")
            var object = try resource.rules.decode(given, .strict).object
            if resource.kind.isNamespaced { object["metadata"]["namespace"] = "a" }
            object["metadata"]["uid"] = .string("uid-\(samples.count + 1)")
            object = try ObjectAdmission.admitted(object, old: nil, resource, .main)
            object["status"] = given["status"] ?? object["status"]
            samples.append(try loop.cluster.create(object))
        }
        func pass(rounds: Int) {
            for _ in 0..<rounds {
                let now = loop.cluster.now
                _ = loop.run(roundsMax: 1)
                loop.cluster.now = now.adding(seconds: 1)
            }
        }
        pass(rounds: 8)
        for sample in samples.map(Resource.init) {
            loop.cluster.edit(sample.reference) { object in
                if sample.kind == .modelDeployment { object["spec"]["restartedAt"] = "later" }
                if [.deployment, .statefulSet, .daemonSet].contains(sample.kind) {
                    object["spec"]["template"]["metadata"]["annotations"]["restarted"] = "later"
                }
            }
        }
        pass(rounds: 6)
        for service in loop.cluster.all(.service) {
            guard let trial = GatewayContract.route(of: service)?.trial else { continue }
            var report = RouteReport()
            (report.lastActive, report.trial) = (
                loop.cluster.now.seconds, CanaryReport(id: trial.id)
            )
            report.trial?.candidate.record(isError: false, microseconds: 1_000)
            report.trial?.stable.record(isError: false, microseconds: 1_000)
            report.trial?.evidence = [OutcomeCounts(), OutcomeCounts()]
            report.usage.engineLoad = 1.5
            report.usage.revisions = [trial.candidate: .init(), trial.stable: .init()]
            let lease = GatewayContract.lease(report, of: service, on: "n1", at: loop.cluster.now)
            try loop.cluster.create(lease.orFail("no report"))
        }
        _ = loop.plans()
        (observed, now) = (loop.observed, loop.cluster.now)
        samples = samples.map { loop.cluster.objects[Resource($0).reference] ?? $0 }
    }

    func resource(of object: JSON) -> ServedResource? {
        let kind = Resource(object).kind
        return resources.first { $0.kind.groupVersionKind == kind }
    }

    /// Of the objects that controllers have made, one for each kind and kind of owner.
    var generated: [JSON] {
        var seen: Set<[GroupVersionKind?]> = []
        return observed.kinds.flatMap { observed[$0].all }.filter { object in
            !samples.contains(object.json)
                && seen.insert([object.kind, object.controller?.kind]).inserted
        }.map(\.json)
    }

    /// An object without content for each kind that has no sample.
    var bare: [JSON] {
        resources.map(\.kind).filter { kind in
            !samples.contains { Resource($0).kind == kind.groupVersionKind }
        }
        .map { kind in
            var metadata: JSON = ["name": "bare", "uid": "bare", "creationTimestamp": now.json]
            if kind.isNamespaced { metadata["namespace"] = "a" }
            return [
                "apiVersion": .string(kind.apiVersion), "kind": .string(kind.kind),
                "metadata": metadata,
            ]
        }
    }

    /// Every key of a label or annotation that the sources of the swept code name.
    static func keysInSources() throws -> [String] {
        let sources = directory.appending(path: "../../../Sources").standardized
        var keys: Set<String> = []
        for subject in [
            "API/Kinds/Served", "CLI/Describing", "Controllers", "Models", "Network/NetworkAgent",
            "Node/PodModel",
        ] {
            let root = sources.appending(path: subject)
            for file in try FileManager.default.subpathsOfDirectory(atPath: root.path)
            where file.hasSuffix(".swift") {
                let text = Array(try Data(contentsOf: root.appending(path: file)))
                for piece in text.split(separator: UInt8(ascii: "\"")) where piece.count < 80 {
                    let key = String(decoding: piece, as: UTF8.self)
                    guard key.contains(".io/") || key.contains(".dev/") else { continue }
                    if key.wholeMatch(of: /[a-z0-9.-]+\/[A-Za-z0-9._-]*[A-Za-z0-9]/) != nil {
                        keys.insert(key)
                    }
                }
            }
        }
        return keys.sorted()
    }
}

struct Finding: Error, CustomStringConvertible {
    let description: String
}

extension Optional {
    func orFail(_ problem: @autoclosure () -> String) throws -> Wrapped {
        guard let self else { throw Finding(description: problem()) }
        return self
    }
}
