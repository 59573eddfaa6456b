import Objects
import ResourceModel
import Testing

@testable import PodModel

/// Ephemeral containers and resizes, with a runtime that does at once what it is told.
@Suite struct PodChangeTests {
    private struct Node {
        var pod: JSON
        var life: PodStateMachine
        var runtime = RuntimeView()
        var refusal: ResizeRejection?
        var failsToResize = false
        var resizes = 0
        var statuses: [JSON] = []
        var events: [String] = []
        var actions: [String] = []
        var now = Duration.zero

        init(policy: JSON = [], restartPolicy: JSON = "Always", sidecars: JSON = []) {
            let container: JSON = [
                "name": "app", "image": "a:1", "resizePolicy": policy, "resources": size("1"),
            ]
            pod = ["metadata": ["uid": "u", "generation": 1], "spec": ["containers": [container]]]
            pod["spec"]["restartPolicy"] = restartPolicy
            pod["spec"]["initContainers"] = sidecars
            life = Self.agent(pod)
            settle()
        }

        static func agent(_ pod: JSON) -> PodStateMachine {
            PodStateMachine(
                pod, podAddress: "", hostAddress: "h", hasEngine: true, pace: RestartBackOff.Pace())
        }

        var app: JSON? { pod["status"]["containerStatuses"][0] }

        func condition(_ type: JSON) -> JSON? {
            pod["status"]["conditions"].arrayValue?.first { $0["type"] == type }
        }

        mutating func resize(to cpu: JSON) {
            pod["spec"]?["containers"]?.withItems { $0[0]["resources"] = size(cpu) }
            settle()
        }

        mutating func end(_ name: String) {
            for (index, run) in runtime.containers.enumerated() where run.name == name {
                runtime.containers[index].state = .terminated(
                    .init(
                        exitCode: 1, reason: "Error", startedAt: "t", finishedAt: "t",
                        containerID: run.id))
            }
        }

        mutating func settle() {
            now += .seconds(60)
            life.take(.podChanged(pod), at: now)
            while let effect = life.nextEffect(at: now, wallSeconds: 0) {
                life.take(perform(effect), at: now)
            }
        }

        private mutating func perform(_ effect: PodEffect) -> PodEvent {
            switch effect {
            case .observe: return .observed(runtime)
            case .admit(let launch, _, _): return .admitted(launch, hasImage: true)
            case .createSandbox(let launch, _):
                runtime.sandboxes = [.init(id: "s", attempt: 0, isReady: true, address: "10.0.0.1")]
                return .sandboxCreated(launch, runtime.sandboxes[0])
            case .createContainer(let launch, _):
                return .containerCreated(launch, id: "\(launch.name)-\(launch.attempt)")
            case .startContainer(let launch, let id):
                runtime.containers.append(
                    ContainerRun(
                        id: id, name: launch.name, attempt: launch.attempt, sandboxID: "s",
                        state: .running(startedAt: "t")))
                runtime.containers[runtime.containers.count - 1].image =
                    life.container(launch.name).image
            case .record(let note): events.append(note.reason + " " + note.fieldPath(in: Pod(pod)))
            case .runPostStart: actions.append("postStart after \(statuses.count) reports")
            case .stop(let stop):
                if stop.runsPreStop { actions.append("hook " + stop.name) }
                guard stop.sendsSignal else { return .stopped(container: stop.name) }
                actions.append("signal " + stop.name)
                for (index, run) in runtime.containers.enumerated() where run.id == stop.id {
                    runtime.containers[index].stopRecord = stop.record
                }
                end(stop.name)
                return .stopped(container: stop.name)
            case .allocate(let wanted): return .allocated(wanted, refusal: refusal)
            case .resize where failsToResize: return .failed(effect, .other("busy"))
            case .resize: resizes += 1
            case .updateStatus(let next):
                pod["status"] = next["status"]
                statuses.append(next["status"] ?? .null)
                return .statusStored(pod)
            default: break
            }
            return .performed(effect)
        }
    }

    private static func size(_ cpu: JSON) -> JSON { ["requests": ["cpu": cpu]] }

    private static func refusal(of cpu: JSON, beside other: JSON) -> ResizeRejection? {
        func pod(_ cpu: JSON) -> JSON { ["spec": ["containers": [["resources": size(cpu)]]]] }
        return ResizeRejection(
            pod(cpu), present: pod("1"), beside: [pod(other)], allocatable: ["cpu": "4"])
    }

    @Test func `a pod without probes is ready as soon as it is reported running`() {
        let first = Node().statuses.first { $0["phase"] == "Running" }
        #expect(first["containerStatuses"][0]["ready"] == true)
    }

    @Test func `a node has room, has it later, or never`() {
        #expect(Self.refusal(of: "2", beside: "2") == nil)
        #expect(Self.refusal(of: "500m", beside: "9") == nil)
        #expect(Self.refusal(of: "3", beside: "2")?.reason == "Deferred")
        #expect(Self.refusal(of: "5", beside: "0")?.reason == "Infeasible")
    }

    @Test func `a resize waits for room, survives a restart, and is applied once`() {
        var node = Node()
        node.refusal = Self.refusal(of: "3", beside: "2")
        node.resize(to: "3")
        node.life = Node.agent(node.pod)
        node.settle()
        #expect(node.condition("PodResizePending")["reason"] == "Deferred")
        #expect(node.app["resources"] == Self.size("1") && node.resizes == 0)
        (node.refusal, node.failsToResize) = (nil, true)
        node.settle()
        #expect(node.condition("PodResizePending") == nil)
        #expect(node.condition("PodResizeInProgress")["message"] == "busy")
        #expect(
            node.app["resources"] == Self.size("1")
                && node.app["allocatedResources"] == ["cpu": "3"])
        (node.life, node.failsToResize) = (Node.agent(node.pod), false)
        node.settle()
        node.settle()
        #expect(node.app["resources"] == Self.size("3") && node.app["restartCount"] == 0)
        #expect(node.resizes == 1 && node.condition("PodResizeInProgress") == nil)
    }

    @Test func `a resize restarts the container that asks for it`() {
        var node = Node(policy: [["resourceName": "cpu", "restartPolicy": "RestartContainer"]])
        node.resize(to: "2")
        #expect(node.app["resources"] == Self.size("2") && node.app["restartCount"] == 1)
        #expect(node.resizes == 0)
        node.settle()
        #expect(node.events.count { $0 == "ResizeCompleted " } == 1)
    }

    @Test func `another image restarts a container even if the pod never restarts`() {
        var node = Node(restartPolicy: "Never")
        node.pod["spec"]?["containers"]?.withItems { $0[0]["image"] = "a:2" }
        node.settle()
        node.settle()
        #expect(node.app["restartCount"] == 1 && node.app["state"]["running"] != nil)
        #expect(node.statuses.allSatisfy { $0["phase"] != "Failed" })
        node.end("app")
        node.settle()
        #expect(node.pod["status"]["phase"] == "Failed")
    }

    @Test func `a status precedes postStart, and a sidecar has preStop before its turn`() {
        let hook: JSON = ["sleep": ["seconds": 1]]
        let sidecars: [JSON] = ["first", "second"].map { name in
            [
                "name": name, "image": "a:1", "restartPolicy": "Always",
                "lifecycle": ["preStop": hook],
            ]
        }
        var hooked = sidecars[0]
        hooked["lifecycle"]["postStart"] = hook
        var node = Node(sidecars: [hooked, sidecars[1]])
        node.settle()
        #expect(node.actions == ["postStart after 1 reports"])
        node.actions = []
        node.pod["metadata"]["deletionTimestamp"] = "2026-01-01T00:00:00Z"
        node.settle()
        #expect(
            node.actions == [
                "hook app", "signal app", "hook first", "hook second", "signal second",
                "signal first",
            ])
    }

    @Test func `at shutdown a sidecar has preStop at once, and only once`() {
        let sidecar: JSON = [
            "name": "side", "image": "a:1", "restartPolicy": "Always",
            "lifecycle": ["preStop": ["sleep": ["seconds": 1]]],
        ]
        var node = Node(sidecars: [sidecar])
        func stage() -> [String] {
            let stops = node.life.shutdownStops(of: node.runtime, by: node.now, at: node.now)
            for stop in stops { node.life.take(.stopped(container: stop.name), at: node.now) }
            return stops.map {
                $0.name + ($0.runsPreStop ? " hook" : "") + ($0.sendsSignal ? " signal" : "")
            }
        }
        #expect(stage() == ["app hook signal", "side hook"])
        node.end("app")
        #expect(stage() == ["side signal"])
    }

    @Test(arguments: [false, true])
    func `the final phase comes after the last container, which restarts nothing`(hasDeadline: Bool)
    {
        let rule: JSON = [
            "action": "RestartAllContainers", "exitCodes": ["operator": "In", "values": [1]],
        ]
        let sidecar: JSON = [
            "name": "side", "image": "a:1", "restartPolicy": "Always", "restartPolicyRules": [rule],
        ]
        var node = Node(restartPolicy: "Never", sidecars: [sidecar])
        if hasDeadline { node.pod["spec"]["activeDeadlineSeconds"] = 0 } else { node.end("app") }
        node.settle()
        #expect(node.pod["status"]["phase"] == "Failed" && node.runtime.containers.count == 2)
        #expect(node.pod["status"]["reason"] == (hasDeadline ? "DeadlineExceeded" : nil))
        let first = node.statuses.first { $0["phase"] == "Failed" }
        #expect(first["initContainerStatuses"][0]["state"]["terminated"] != nil)
        #expect(StopRecord(StopRecord.podEnd.json) == .podEnd)
    }

    @Test
    func
        `a failed probe stops its container within its own grace period, and readiness is probed meanwhile`()
    {
        let probe: JSON = ["exec": ["command": ["$(A) $(B) $$(A)"]], "failureThreshold": 1]
        var sidecar: JSON = [
            "name": "side", "image": "a:1", "restartPolicy": "Always", "livenessProbe": probe,
            "readinessProbe": probe, "env": [["name": "A", "value": "1"]],
        ]
        sidecar["livenessProbe"]["terminationGracePeriodSeconds"] = 50
        var node = Node(sidecars: [sidecar])
        node.life.stop("side", .probeFailed(.liveness))
        node.life.stop("side", .resumed(message: ""))
        #expect(node.life["side"].stopsBy == node.now + .seconds(50))
        let actions = [ProbePurpose.liveness, .readiness].map { purpose in
            node.life.probe(
                ProbeKey(name: "side", id: "side-0", purpose: purpose), isEarly: false, at: node.now
            )?.action
        }
        #expect(actions == [nil, .exec(["1 $(B) $(A)"])])
    }

    @Test func `the events of a start name their container`() {
        #expect(
            Node().events == ["Pulled", "Created", "Started"].map { $0 + " spec.containers{app}" })
    }

    @Test func `an ephemeral container runs once, even if the runtime forgets it`() {
        var node = Node()
        node.pod["spec"]["ephemeralContainers"] = [["name": "debug", "image": "b:1"]]
        node.settle()
        #expect(node.pod["status"]["ephemeralContainerStatuses"][0]["state"]["running"] != nil)
        node.end("debug")
        node.settle()
        node.runtime.containers.removeAll { $0.name == "debug" }
        node.life = Node.agent(node.pod)
        node.settle()
        #expect(node.runtime.containers.map(\.name) == ["app"])
        #expect(
            node.pod["status"]["ephemeralContainerStatuses"][0]["state"]["terminated"]["exitCode"]
                == 1)
        #expect(node.condition("Ready")["status"] == "True")
    }
}
