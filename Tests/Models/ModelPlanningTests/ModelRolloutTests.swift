import GatewayModel
import ModelPlanning
import ModelRouting
import Planning
import ResourceModel
import Testing

@testable import PlanningSupport

/// Rollouts and scaling that follow what the gateways report.
@Suite struct ModelRolloutTests {
    private struct Cluster {
        let reference = ObjectReference(.modelDeployment, "a", "m")
        var loop = ControlLoop([
            ModelDeploymentPlanner(), DeploymentPlanner(), ReplicaSetPlanner(), GarbageCollector(),
        ])

        init(_ spec: JSON, versions: [String] = ["1", "2", "3"]) throws {
            for (index, version) in versions.enumerated() {
                try add(
                    "Model", "m-\(index)",
                    [
                        "modelName": "m", "version": .string(version), "format": ["name": "f"],
                        "uri": "data:,m", "aliases": index == 1 ? ["champion"] : [],
                    ])
                loop.cluster.now = loop.cluster.now.adding(seconds: 1)
            }
            let ports: JSON = [
                ["name": "web", "containerPort": 81], ["name": "grpc", "containerPort": 82],
            ]
            try add(
                "ServingRuntime", "r",
                [
                    "supportedModelFormats": [["name": "f", "autoSelect": true]],
                    "containers": [["name": "server", "command": ["serve"], "ports": ports]],
                ])
            var spec = spec
            spec["model"] = spec["model"] ?? ["name": "m", "version": "1"]
            try add("ModelDeployment", "m", spec)
            pass(seconds: 15)
        }

        private mutating func add(_ kind: String, _ name: String, _ spec: JSON) throws {
            try loop.cluster.create([
                "apiVersion": "models.keelson.dev/v1alpha1", "kind": .string(kind),
                "metadata": ["name": .string(name), "namespace": "a"], "spec": spec,
            ])
        }

        /// Rounds of a second each, without skipping ahead to a timer.
        mutating func pass(seconds: Int) {
            for _ in 0..<seconds {
                let now = loop.cluster.now
                _ = loop.run(roundsMax: 1)
                loop.cluster.now = now.adding(seconds: 1)
            }
        }

        mutating func setClockBack() {
            loop.cluster.now = loop.cluster.now.adding(seconds: -7_200)
            pass(seconds: 2)
        }

        mutating func set(_ path: String, _ value: JSON?) {
            loop.cluster.edit(reference) { $0.setValue(value, at: path) }
            pass(seconds: 15)
        }

        var service: Resource { Resource(loop.cluster[.service, "a", "m"] ?? .null) }

        subscript(path: String) -> JSON? {
            loop.cluster.objects[reference]?.value(at: "status." + path)
        }

        /// Version, share and replicas of each revision.
        var state: [String] {
            let shares = GatewayContract.route(of: service)?.shares ?? [:]
            return loop.cluster.all(.deployment).map {
                "\($0.annotation("models.keelson.dev/version") ?? "") \(shares[$0.name] ?? 0)% "
                    + "\($0.json["spec"]["replicas"].integerValue ?? -1)"
            }.sorted()
        }

        mutating func report(
            requests: Int = 0, errors: Int = 0, inFlight: Double = 0,
            stable: (requests: Int, errors: Int) = (0, 0)
        ) throws {
            var report = RouteReport()
            (report.inFlight, report.lastActive) = (inFlight, loop.cluster.now.seconds)
            report.trial = GatewayContract.route(of: service)?.trial.map { CanaryReport(id: $0.id) }
            for index in 0..<requests {
                report.trial?.candidate.record(isError: index < errors, microseconds: 1_000)
            }
            for index in 0..<stable.requests {
                report.trial?.stable.record(isError: index < stable.errors, microseconds: 1_000)
            }
            let lease = try #require(
                GatewayContract.lease(report, of: service, on: "n", at: loop.cluster.now))
            loop.cluster.delete(Resource(lease).reference, .background)
            try loop.cluster.create(lease)
            pass(seconds: 12)
        }
    }

    @Test func `without settings the old revision is kept, and takes over if requests fail`() throws
    {
        var cluster = try Cluster([:])
        cluster.set("spec.model.version", "2")
        #expect(cluster.state == ["1 0% 1", "2 100% 1"] && cluster["rollout.phase"] == "Verifying")
        try cluster.report(requests: 6, errors: 6)
        #expect(cluster.state == ["1 100% 1", "2 0% 0"])
        #expect(cluster["modelStatus.lastFailureInfo.reason"] == "AnalysisFailed")
        cluster.set("spec.model.version", "3")
        cluster.pass(seconds: 40)
        #expect(cluster.state == ["1 0% 0", "3 100% 1"] && cluster["rollout"] == nil)
        let history = cluster.loop.cluster.all(.controllerRevision).map {
            "\($0.json["revision"].integerValue ?? 0) \($0.annotation(ModelDeploymentPlanner.outcomeAnnotation) ?? "")"
        }
        #expect(history.sorted() == ["1 Promoted", "2 RolledBack", "3 Promoted"])
    }

    @Test func `a crash after Ready rolls back`() throws {
        var cluster = try Cluster([:])
        cluster.set("spec.model.version", "2")
        let pod = try #require(
            cluster.loop.cluster.all(.pod).first {
                $0.annotation("models.keelson.dev/version") == "2"
            })
        cluster.loop.cluster.edit(pod.reference) {
            $0["status"]["containerStatuses"] = [
                ["name": "server", "state": ["terminated": ["exitCode": 1]]]
            ]
        }
        cluster.pass(seconds: 5)
        #expect(cluster.state == ["1 100% 1", "2 0% 0"])
        #expect(
            cluster["modelStatus.lastFailureInfo.message"].stringValue?.hasPrefix("crashed") == true
        )
    }

    @Test func `each stage is held until it has seen its requests`() throws {
        let steps: JSON = [["percent": 10], ["percent": 50, "minRequests": 100]]
        var cluster = try Cluster(["replicas": 4, "rollout": ["shadow": [:], "steps": steps]])
        cluster.set("spec.model.version", "2")
        cluster.pass(seconds: 60)
        #expect(GatewayContract.route(of: cluster.service)?.trial?.shadows == true)
        for (requests, state) in [
            (19, "2 0% 1"), (20, "2 10% 1"), (40, "2 50% 2"), (139, "2 50% 2"), (140, "2 100% 4"),
        ] {
            try cluster.report(requests: requests)
            #expect(cluster.state.last == state, "\(requests)")
        }
    }

    @Test func `a canary that names its stable version gives the same split on an empty cluster`()
        throws
    {
        var cluster = try Cluster([
            "model": ["name": "m", "version": "2", "stableVersion": "1"],
            "canaryTrafficPercent": 20,
        ])
        cluster.pass(seconds: 60)
        #expect(cluster.state == ["1 80% 1", "2 20% 1"])
        let id = cluster["rollout.id"]
        cluster.loop.cluster.edit(cluster.reference) {
            $0["metadata"]["annotations"][ModelDeploymentPlanner.abortAnnotation] = id
        }
        cluster.pass(seconds: 5)
        #expect(cluster.state == ["1 100% 1", "2 0% 0"])
    }

    @Test func `Recreate never runs two revisions`() throws {
        var cluster = try Cluster(["rollout": ["strategy": "Recreate"]])
        cluster.loop.cluster.edit(cluster.reference) { $0["spec"]["model"]["version"] = "2" }
        for _ in 0..<70 {
            cluster.pass(seconds: 1)
            #expect(cluster.loop.cluster.all(.pod).count <= 1)
        }
        #expect(cluster.state == ["1 0% 0", "2 100% 1"])
    }

    @Test(arguments: [(20, ["1 100% 1", "2 0% 0"]), (0, ["2 100% 1"])])
    func `the old revision is a fallback until the new one has answered requests`(
        errors: Int, state: [String]
    ) throws {
        var cluster = try Cluster(["rollout": ["fallbackSeconds": 20]])
        cluster.set("spec.model.version", "2")
        cluster.pass(seconds: 90)
        #expect(cluster.state == ["1 0% 0", "2 100% 1"])
        #expect(cluster["modelStatus.transitionStatus"] == "UpToDate")
        try cluster.report(requests: 26)
        #expect(cluster["fallback"] != nil)
        try cluster.report(requests: 27, errors: errors)
        #expect(cluster.state == state && cluster["fallback"] == nil)
    }

    @Test(arguments: [0, 60])
    func `the last cleared revision stays the fallback through uncleared ones`(pause: Int) throws {
        var cluster = try Cluster([:], versions: ["1", "2", "3", "4"])
        for version in ["2", "3", "4"] {
            cluster.set("spec.model.version", .string(version))
            cluster.pass(seconds: pause)
        }
        cluster.pass(seconds: 60)
        #expect(cluster.state == ["1 0% 0", "4 100% 1"])
        try cluster.report(requests: 20, errors: 20)
        #expect(cluster.state == ["1 100% 1", "4 0% 0"])
    }

    @Test(arguments: [false, true])
    func `a revision that traffic has cleared replaces the fallback`(duringTrial: Bool) throws {
        var cluster = try Cluster([:])
        cluster.set("spec.model.version", "2")
        cluster.pass(seconds: 60)
        if !duringTrial { try cluster.report(requests: 27) }
        cluster.set("spec.model.version", "3")
        if duringTrial { try cluster.report(stable: (27, 0)) }
        cluster.pass(seconds: 60)
        #expect(cluster.state == ["2 0% 0", "3 100% 1"])
    }

    @Test func `an uncleared revision does not excuse its successor`() throws {
        var cluster = try Cluster(["rollout": ["verifySeconds": 100]])
        cluster.set("spec.model.version", "2")
        cluster.pass(seconds: 120)
        cluster.set("spec.model.version", "3")
        let id = GatewayContract.route(of: cluster.service)?.trial?.id
        try cluster.report(requests: 30, errors: 30, stable: (30, 30))
        #expect(cluster.state == ["1 0% 1", "3 100% 1"])
        #expect(GatewayContract.route(of: cluster.service)?.trial?.id != id)
        try cluster.report(requests: 6, errors: 6)
        #expect(cluster.state == ["1 100% 1", "3 0% 0"])
    }

    @Test func `bad input to an uncleared revision does not bring back the fallback`() throws {
        var cluster = try Cluster(["rollout": ["verifySeconds": 100]])
        cluster.set("spec.model.version", "2")
        cluster.pass(seconds: 120)
        cluster.set("spec.model.version", "3")
        try cluster.report(stable: (10, 8))
        #expect(cluster.state == ["1 0% 0", "2 0% 1", "3 100% 1"])
    }

    @Test func `going back to the fallback does not make the uncleared revision one`() throws {
        var cluster = try Cluster([:])
        for version in ["2", "1"] {
            cluster.set("spec.model.version", .string(version))
            cluster.pass(seconds: 60)
        }
        #expect(cluster.state == ["1 100% 1"] && cluster["fallback"] == nil)
    }

    @Test func `replicas follow the load, down to zero and up again`() throws {
        var cluster = try Cluster(["minReplicas": 0, "maxReplicas": 3, "scaleTarget": 2])
        try cluster.report(inFlight: 50)
        #expect(cluster.state == ["1 100% 3"])
        try cluster.report(inFlight: 1)
        #expect(cluster.state == ["1 100% 3"])
        cluster.pass(seconds: 130)
        #expect(
            cluster.state == ["1 100% 0"]
                && cluster["modelStatus.states.activeModelState"] == "Standby")
        #expect(GatewayContract.route(of: cluster.service)?.queueLimit == 1_000)
        try cluster.report()
        #expect(cluster.state == ["1 100% 1"])
    }

    @Test func `a clock that is set back delays neither a rollout nor scaling down`() throws {
        var cluster = try Cluster(["maxReplicas": 3, "scaleTarget": 2])
        try cluster.report(inFlight: 50)
        cluster.set("spec.model.version", "2")
        #expect(cluster["rollout.phase"] == "Verifying")
        cluster.setClockBack()
        try cluster.report(inFlight: 1)
        cluster.pass(seconds: 90)
        #expect(cluster.state == ["1 0% 0", "2 100% 1"])
    }

    @Test(arguments: [0, 60])
    func `a clock that is set back hides no crash, before or after the promotion`(pause: Int) throws
    {
        var cluster = try Cluster([:])
        cluster.set("spec.model.version", "2")
        cluster.pass(seconds: pause)
        cluster.setClockBack()
        let pod = try #require(
            cluster.loop.cluster.all(.pod).first {
                $0.annotation("models.keelson.dev/version") == "2"
            })
        let end: JSON = ["exitCode": 1, "finishedAt": cluster.loop.cluster.now.json]
        cluster.loop.cluster.edit(pod.reference) {
            $0["status"]["containerStatuses"] = [
                ["name": "server", "state": ["running": [:]], "lastState": ["terminated": end]]
            ]
        }
        cluster.pass(seconds: 15)
        #expect(cluster.state == ["1 100% 1", "2 0% 0"])
    }

    @Test func `replicas 0 without autoscaling refuses requests`() throws {
        let cluster = try Cluster(["replicas": 0])
        #expect(GatewayContract.route(of: cluster.service)?.queueLimit == 0)
        let ports = (cluster.service.json["spec"]["ports"].arrayValue ?? []).map {
            [$0["port"], $0["targetPort"]]
        }
        #expect(ports == [[80, "web"], [81, "web"], [82, "grpc"]])
    }

    @Test(arguments: [
        (["10", "9", "2"], "10"), (["1.10.0", "v1.9.3", "1.10.0-rc1"], "1.10.0"),
        (["2026-11-01", "2026-05-09"], "2026-11-01"), (["run-12", "run-7"], "run-12"),
        (["9fceb02", "1a2b3c4"], "1a2b3c4"), (["red", "blue"], "blue"),
    ])
    func `newest means version order where there is one`(_ versions: [String], _ newest: String)
        throws
    {
        #expect(
            try Cluster(["model": ["name": "m"]], versions: versions).state == [newest + " 100% 1"])
    }

    @Test func `an alias selects its version`() throws {
        #expect(try Cluster(["model": ["name": "m", "alias": "champion"]]).state == ["2 100% 1"])
    }
}
