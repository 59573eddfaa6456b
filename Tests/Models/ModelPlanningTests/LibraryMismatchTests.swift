import ModelKinds
import ModelPlanning
import Planning
import ResourceModel
import Testing

@testable import PlanningSupport

/// Models that were saved with other libraries than their runtime has.
@Suite struct LibraryMismatchTests {
    private let reference = ObjectReference(.modelDeployment, "a", "m")

    @Test(
        arguments: [
            ("xgboost==3.2.0", "xgboost==2.1.2", true),
            ("xgboost==3.1.0", "xgboost-cpu==3.0.5", true),
            ("xgboost==3.10.0", "xgboost==3.2.0", false),
            ("xgboost==3.0.5", "xgboost==2.1.2", false),
            ("xgboost==2.1.2", "xgboost==3.2.0", false),
            ("xgboost==3.2.0", "XGBoost[pandas]==3.2", nil),
            ("scikit-learn==1.3.2 tree-classifier", "scikit_learn==1.10.0", true),
            ("scikit-learn==1.3.2", "scikit-learn==1.9.1", false),
            ("scikit-learn==1.4.0 tree-classifier", "scikit-learn==1.9.1", false),
            ("scikit-learn==1.3.0 tree-classifier", "scikit-learn==1.3.2", false),
            ("scikit-learn==1.3.2 tree-classifier", "xgboost==3.2.0", nil),
        ] as [(String, String, Bool?)])
    func `only known pairs count as wrong`(file: String, runtime: String, isWrong: Bool?) {
        let found = LibraryMismatch(file: ModelLibraries(file), runtime: ModelLibraries(runtime))
        #expect(found?.predictsWrongly == isWrong)
    }

    /// The pods of a URI with "bad" in it do not become ready.
    private func loop(uri: JSON) throws
        -> ControlLoop
    {
        var loop = ControlLoop([
            ModelDeploymentPlanner(), DeploymentPlanner(),
            ReplicaSetPlanner(), GarbageCollector(),
        ])
        try loop.cluster.create([
            "apiVersion": "models.keelson.dev/v1alpha1", "kind": "ModelDeployment",
            "metadata": ["name": "m", "namespace": "a"],
            "spec": [
                "model": ["uri": uri],
                "template": [
                    "spec": [
                        "containers": [
                            [
                                "name": "server",
                                "image": "docker.io/seldonio/mlserver:1.7.1-xgboost",
                            ]
                        ]
                    ]
                ],
            ],
        ])
        #expect(loop.run() != nil)
        return loop
    }

    private func report(_ text: String, onStock: Bool = false, _ loop: inout ControlLoop) throws {
        let pod = try #require(loop.cluster.all(.pod).first)
        loop.cluster.edit(pod.reference) { pod in
            if onStock {
                let ended: JSON = [
                    "exitCode": 0, "message": .string("1 bytes, sha256 ab\n" + text),
                ]
                pod["status"]["initContainerStatuses"] = [
                    ["name": .string(ModelVolume.initContainer), "state": ["terminated": ended]]
                ]
                #expect(ModelReport(of: pod) == .fetched(sha256: "ab", sizeBytes: 1))
            } else {
                let condition: JSON = [
                    "type": .string(ModelLibraries.conditionType), "status": "True",
                    "message": .string(text),
                ]
                pod["status"]["conditions"] = .array(
                    (pod["status"]["conditions"].arrayValue ?? []) + [condition])
            }
        }
        #expect(loop.run() != nil)
    }

    @Test(arguments: [false, true])
    func `a first revision is refused, and stays so without its pods`(onStock: Bool) throws {
        var loop = try loop(uri: "data:,bad")
        try report("xgboost==3.2.0", onStock: onStock, &loop)
        let status = loop.cluster.objects[reference]["status"]
        #expect(status["modelStatus"]["transitionStatus"] == "BlockedByFailedLoad")
        let message = status["modelStatus"]["lastFailureInfo"]["message"].stringValue ?? ""
        #expect(message.contains("saved with xgboost 3.2.0, but its runtime has xgboost 2.1.2"))
        #expect(status["traffic"][0]["percent"] == 0 && loop.cluster.all(.pod).isEmpty)
    }

    @Test func `a revision that serves keeps its pods, and is marked even while it sleeps`() throws
    {
        var loop = try loop(uri: "data:,x")
        let pods = loop.cluster.all(.pod).map(\.uid)
        try report("xgboost==3.2.0", &loop)
        #expect(loop.cluster.all(.pod).map(\.uid) == pods)
        #expect(loop.cluster.objects[reference]["status"]["traffic"][0]["percent"] == 100)
        loop.cluster.edit(reference) { $0["spec"]["replicas"] = 0 }
        #expect(loop.run() != nil && loop.cluster.all(.pod).isEmpty)
        #expect(
            loop.cluster.objects[reference].flatMap(LibraryMismatch.init(of:))?.predictsWrongly
                == true)
    }
}
