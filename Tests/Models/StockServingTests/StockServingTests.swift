import GatewayModel
import ModelKinds
import ModelPlanning
import Planning
import ResourceModel
import Testing

@testable import ModelContainers
@testable import PlanningSupport
@testable import StockServing

@Suite struct StockServingTests {
    private let source: JSON = ["uri": "https://host/$(HOME)", "format": ["name": "sklearn"]]

    private func loop(_ spec: JSON) throws -> ControlLoop {
        let gateways = GatewayPlanner(image: "keelson:1", replicas: 2)
        var settings = ServingSettings()
        (settings.delivery, settings.gateways) = (
            InitContainerDelivery(image: "keelson:1"), gateways
        )
        var loop = ControlLoop([ModelDeploymentPlanner(settings), gateways])
        try loop.cluster.create([
            "apiVersion": "models.keelson.dev/v1alpha1", "kind": "ModelDeployment",
            "metadata": ["name": "m", "namespace": "a"], "spec": spec,
        ])
        #expect(loop.run() != nil)
        return loop
    }

    private func replica(_ loop: ControlLoop) -> JSON? {
        loop.cluster.all(.deployment).first { $0.name != "m-gateway" }?.json["spec"]["template"]
    }

    @Test func `a model gets gateways behind its Service, and is not ready without them`() throws {
        let loop = try loop(["model": source])
        let gateway = loop.cluster.all(.deployment).first { $0.name == "m-gateway" }?.json["spec"]
        #expect(
            loop.cluster.all(.service)[0].json["spec"]["selector"]
                == gateway["selector"]["matchLabels"])
        let ports = gateway["template"]["spec"]["containers"][0]["ports"].arrayValue ?? []
        #expect(ports.map { $0["name"] } == ["http", "grpc", "metrics"])
        #expect(
            Conditions(loop.cluster.all(.modelDeployment)[0])["Ready"]["reason"]
                == "GatewayNotReady")
    }

    @Test func `an init container downloads, and no volume needs a Keelson node`() throws {
        let pod = replica(try loop(["model": source]))["spec"]
        #expect(
            pod["volumes"] == [
                ["name": "python-cache", "emptyDir": [:]], ["name": "model", "emptyDir": [:]],
            ])
        #expect(
            pod["containers"][0]["env"][0] == ["name": "MODEL_PATH", "value": "/mnt/models/model"])
        let settings = try #require(pod["initContainers"][0]["args"][2].stringValue)
        #expect(!settings.contains("$"))
        #expect(
            try JSON(parsing: settings)["volume"].flatMap(ModelVolume.init(of:))?.uri
                == "https://host/$(HOME)")
    }

    @Test func `a cache claim shows a server only its own model`() throws {
        let cache: JSON = ["name": "model-cache", "persistentVolumeClaim": ["claimName": "c"]]
        let pod = replica(try loop(["model": source, "template": ["spec": ["volumes": [cache]]]]))[
            "spec"]
        let mount = pod["containers"][0]["volumeMounts"][0]
        #expect(mount["name"] == "model-cache" && mount["readOnly"] == true)
        let settings = try JSON(parsing: pod["initContainers"][0]["args"][2].stringValue ?? "")
        #expect(
            settings["directory"].stringValue
                == mount["subPath"].stringValue.map { "/mnt/models/" + $0 })
    }

    @Test func `only the shared Lease has several voices`() {
        func queued(inLease name: JSON) -> Int {
            var report = RouteReport()
            (report.queued, report.lastActive) = (1, 100)
            var metadata: JSON = ["name": name, "labels": [GatewayContract.gatewayLabel: "m"]]
            for key in [
                GatewayContract.reportAnnotation, GatewayContract.reportAnnotation(ofPod: "b"),
            ] {
                metadata["annotations"][key] = .string(GatewayContract.text(of: report))
            }
            return GatewayContract.total(
                of: [Resource(["metadata": metadata])], trial: nil, at: WallTime(seconds: 100)
            ).queued
        }
        #expect([queued(inLease: "m-gateway"), queued(inLease: "m-gateway-5d8f")] == [2, 1])
    }

    @Test func `the init container's end is the report of the download`() {
        func report(_ state: JSON, last: JSON = [:]) -> ModelReport? {
            let status: JSON = [
                "name": .string(ModelVolume.initContainer), "state": state, "lastState": last,
            ]
            return ModelReport(of: ["status": ["initContainerStatuses": [status]]])
        }
        let failed: JSON = ["terminated": ["exitCode": 1, "message": "no such bucket"]]
        #expect(report(["running": [:]])?.reason == "Fetching")
        #expect(report(["running": [:]], last: failed) == .failed("no such bucket"))
        #expect(
            report(["terminated": ["exitCode": 0, "message": "3 bytes, sha256 abc"]], last: failed)
                == .fetched(sha256: "abc", sizeBytes: 3))
    }

    @Test func `admission defaults, validates, and refuses what needs a node`() {
        func respond(_ spec: JSON) -> JSON {
            let object: JSON = [
                "apiVersion": "models.keelson.dev/v1alpha1", "kind": "ModelDeployment",
                "metadata": ["name": "m"], "spec": spec,
            ]
            return ModelAdmission().respond(to: ["object": object], mutates: true)
        }
        #expect(respond(["model": source])["allowed"] == true)
        #expect(
            respond(["model": source, "replicas": -1])["status"]["details"]["causes"][0]["field"]
                == "spec.replicas")
        let file = respond(["model": ["uri": "file:///a", "format": ["name": "a"]]])
        #expect(
            file["status"]["message"].stringValue?.contains("needs Keelson's own nodes") == true)
    }

    @Test(arguments: ModelAPI.kinds.indices)
    func `each CRD has its kind's columns, and fits kubectl's annotation`(index: Int) {
        let definition = ModelDefinitions.definition(of: ModelAPI.kinds[index])
        let columns = definition["spec"]["versions"][0]["additionalPrinterColumns"].arrayValue ?? []
        #expect(
            columns.count(where: { $0["jsonPath"] != "" }) == ModelAPI.kinds[index].columns.count)
        #expect(definition.encoded.count < 200_000)
    }

    @Test func `a replica drains while another address has an established connection`() {
        func has(_ local: String, _ remote: String, _ state: String) -> Bool {
            ModelContainer.hasClient(
                in: "  sl  local_address\n   0: \(local) \(remote) \(state) 0:0\n", at: [8080])
        }
        #expect(has("0200F40A:1F90", "0300F40A:C350", "01"))
        #expect(!has("0200F40A:1F90", "0300F40A:C350", "06"))
        #expect(!has("0100007F:1F90", "0100007F:C350", "01"))
        #expect(!has("0200F40A:C350", "0300F40A:1F90", "01"))
    }

    @Test func `a gateway routes to ready replicas, and the oldest ready one keeps the counts`()
        throws
    {
        func pod(
            _ name: String, _ address: JSON, _ labels: JSON, port: JSON, isLeaving: Bool = false
        ) -> Pod {
            var json: JSON = [
                "metadata": ["name": .string(name), "labels": labels],
                "spec": ["containers": [["ports": [["name": "http", "containerPort": port]]]]],
                "status": ["podIP": address, "conditions": [["type": "Ready", "status": "True"]]],
            ]
            if isLeaving { json["metadata"]["deletionTimestamp"] = "2026-01-01T00:00:00Z" }
            return Pod(json)
        }
        let gateway: JSON = [GatewayContract.gatewayLabel: "m"]
        let served: JSON = [GatewayContract.deploymentLabel: "m", ModelAPI.revisionLabel: "m-1"]
        let pods = [
            pod("g1", "10.0.0.1", gateway, port: 20_000, isLeaving: true),
            pod("g2", "10.0.0.2", gateway, port: 20_000),
            pod("g3", "10.0.0.3", gateway, port: 20_000), pod("r1", "10.0.0.4", served, port: 8080),
            pod("r2", "10.0.0.5", served, port: 8080, isLeaving: true),
        ]
        let service = try loop(["model": source]).cluster.all(.service)[0]
        let found = PodRoutes(own: pods[2], service: service, pods: pods, services: ObjectCache())
            .configuration(listeningOn: "0.0.0.0")
        #expect(
            found?.routes["a/m"]?.replicas == [
                Replica(address: "10.0.0.4", revision: "m-1", ports: ["http": 8080])
            ])
        #expect(found?.listeners.map(\.port) == [20_000])
        #expect(found?.peers?.gateway(of: "10.0.0.4") == "10.0.0.2")
    }
}
