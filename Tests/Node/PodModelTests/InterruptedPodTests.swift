import ResourceModel
import Testing

@testable import PodModel

/// Containers that the node stops, and containers that it loses. Each exits with 0 on SIGTERM.
@Suite struct InterruptedPodTests {
    private struct Node {
        var pod: JSON
        var life: PodStateMachine
        var runtime = RuntimeView()
        var starts: [String] = []
        var failsHook = false
        /// Whether the agent dies between its next record and the signal. It always dies after the signal.
        var diesBeforeSignal = false
        var now = Duration.zero

        init(_ policy: JSON, hasInit: Bool = false) {
            let container: JSON = [
                "name": "app", "image": "a:1", "resources": ["requests": ["cpu": "1"]],
                "resizePolicy": [["resourceName": "cpu", "restartPolicy": "RestartContainer"]],
                "livenessProbe": ["exec": ["command": ["true"]], "failureThreshold": 1],
                "lifecycle": ["postStart": ["exec": ["command": ["true"]]]],
            ]
            pod = [
                "metadata": ["uid": "u"],
                "spec": ["restartPolicy": policy, "containers": [container]],
            ]
            if hasInit { pod["spec"]["initContainers"] = [["name": "init", "image": "a:1"]] }
            life = Self.agent(pod)
        }

        static func agent(_ pod: JSON) -> PodStateMachine {
            PodStateMachine(
                pod, podAddress: "", hostAddress: "h", hasEngine: true, pace: RestartBackOff.Pace())
        }

        var phase: JSON? { pod["status"]["phase"] }

        mutating func finish() {
            for (index, run) in runtime.containers.enumerated() where run.isRunning {
                runtime.containers[index].state = .terminated(
                    .init(
                        exitCode: 0, reason: "Completed", startedAt: "t", finishedAt: "t",
                        containerID: run.id))
            }
        }

        mutating func failProbe() {
            let key = ProbeKey(name: "app", id: "app-0", purpose: .liveness)
            life.take(
                .probed(key, ProbeAnswer(isGood: false, message: ""), isEarly: false), at: now)
        }

        mutating func loseContainers() {
            runtime = RuntimeView()
            life = Self.agent(pod)
            settle()
        }

        mutating func settle() {
            for _ in 0..<3 {
                now += .seconds(60)
                life.take(.podChanged(pod), at: now)
                while let effect = life.nextEffect(at: now, wallSeconds: 0) {
                    let event = perform(effect)
                    life.take(event, at: now)
                }
            }
        }

        mutating func perform(_ effect: PodEffect) -> PodEvent {
            switch effect {
            case .observe: return .observed(runtime)
            case .admit(let launch, _, _): return .admitted(launch, hasImage: true)
            case .createSandbox(let launch, _):
                runtime.sandboxes = [.init(id: "s", attempt: 0, isReady: true, address: "10.0.0.1")]
                return .sandboxCreated(launch, runtime.sandboxes[0])
            case .createContainer(let launch, _):
                return .containerCreated(launch, id: "\(launch.name)-\(launch.attempt)")
            case .startContainer(let launch, let id):
                var run = ContainerRun(
                    id: id, name: launch.name, attempt: launch.attempt, sandboxID: "s",
                    state: .running(startedAt: "t"))
                run.image = life.spec(of: launch.name)["image"].stringValue
                runtime.containers.append(run)
                starts.append(id)
            case .runPostStart where failsHook:
                failsHook = false
                return .failed(effect, .other(""))
            case .stop(let stop):
                runtime.containers[runtime.containers.count - 1].stopRecord = stop.record.flatMap {
                    StopRecord($0.json)
                }
                if !diesBeforeSignal { finish() }
                diesBeforeSignal = false
                life = Self.agent(pod)
            case .allocate(let wanted): return .allocated(wanted, refusal: nil)
            case .updateStatus(let next):
                pod["status"] = next["status"]
                return .statusStored(pod)
            default: break
            }
            return .performed(effect)
        }
    }

    @Test(arguments: ["probe", "resize", "image", "hook"], [false, true])
    func `a container that is stopped for a restart has not succeeded`(
        cause: String, diesBeforeSignal: Bool
    ) {
        var node = Node("OnFailure")
        node.diesBeforeSignal = diesBeforeSignal
        node.failsHook = cause == "hook"
        node.settle()
        if cause == "probe" { node.failProbe() }
        node.pod["spec"]?["containers"]?.withItems {
            if cause == "image" { $0[0]["image"] = "a:2" }
            if cause == "resize" { $0[0]["resources"] = ["requests": ["cpu": "2"]] }
        }
        node.settle()
        #expect(node.starts == ["app-0", "app-1"])
        #expect(node.phase == "Running")
        node.finish()
        node.settle()
        #expect(node.phase == "Succeeded")
    }

    @Test func `an init container that is stopped has not initialized its pod`() {
        var node = Node("Always", hasInit: true)
        node.settle()
        node.pod["spec"]?["initContainers"]?.withItems { $0[0]["image"] = "a:2" }
        node.settle()
        #expect(node.starts == ["init-0", "init-1"])
    }

    @Test func `a failed probe restarts nothing under the policy Never`() {
        var node = Node("Never")
        node.settle()
        node.failProbe()
        node.settle()
        #expect(node.starts == ["app-0"] && !node.runtime.containers[0].isRunning)
    }

    @Test(arguments: ["Evicted", "Terminated"])
    func `a pod that the node fails stays failed if the agent dies before it reports that`(
        reason: String
    ) {
        var node = Node("OnFailure")
        node.settle()
        if reason == "Evicted" {
            node.life.take(.evicted("no memory"), at: node.now)
        } else {
            for stop in node.life.shutdownStops(of: node.runtime, by: node.now, at: node.now) {
                _ = node.perform(.stop(stop))
            }
        }
        node.settle()
        #expect(node.phase == "Failed")
        #expect(node.pod["status"]["reason"].stringValue == reason)
    }

    @Test(
        arguments: [
            ("Never", "Failed", "state", []),
            ("OnFailure", "Running", "lastState", ["init-1", "app-1"]),
            ("Always", "Running", "lastState", ["init-1", "app-1"]),
        ] as [(JSON, JSON, String, [String])])
    func `a container that the node has lost has failed`(
        policy: JSON, phase: JSON, field: String, starts: [String]
    ) {
        var node = Node(policy, hasInit: true)
        node.settle()
        node.finish()
        node.settle()
        node.starts = []
        node.loseContainers()
        node.finish()
        node.settle()
        #expect(node.starts == starts)
        #expect(node.phase == phase)
        #expect(
            node.pod["status"]["containerStatuses"][0][field]["terminated"]["reason"]
                == "ContainerStatusUnknown")
    }

    @Test func `a lost init container fails a pod that never restarts`() {
        var node = Node("Never", hasInit: true)
        node.settle()
        node.loseContainers()
        #expect(node.starts == ["init-0"])
        #expect(node.phase == "Failed")
    }

    @Test func `a finished init container that is removed does not run again`() {
        var node = Node("Never", hasInit: true)
        node.settle()
        node.finish()
        node.settle()
        node.runtime.containers.removeFirst()
        node.settle()
        #expect(node.starts == ["init-0", "app-0"])
        #expect(node.phase == "Running")
    }
}
