import Foundation
import Logging
import PodModel
import ResourceModel
import TestSupport
import TestThreads
import Testing

@testable import Containerd
@testable import Runtimes

/// What the node sends, read by name with Kubernetes' own .proto files.
@Suite(.ownThreads) struct CRIMessageTests {
    private let owner: JSON = ["dev.keelson.node": "/node"]

    private func differences(_ proto: String, _ files: [String]) throws -> String {
        let paths = files.map { BuiltPrograms.root + "/Sources/Node/\($0).swift" }
        return try Shell.run(ProtoPeer.command("check", proto) + paths)
    }

    @Test func `every field has the peer's name, number and type`() throws {
        let parts = ["Sandboxes", "Containers", "Images"].map { "Containerd/CRI/CRI+" + $0 }
        // Debian 13 has the file of Kubernetes 1.32, and `image_sub_path = 10` came with 1.33.
        #expect(try differences("cri", parts) == "Mount.imageSubPath is unknown")
        #expect(try differences("csi", ["Mounting/CSI/CSIMessages"]) == "")
        #expect(try differences("pluginregistration", ["Mounting/CSI/RegistrationMessages"]) == "")
        // Debian 12 has the file of Kubernetes 1.20, and CDI devices came with 1.28.
        #expect(
            try differences("deviceplugin", ["Runtimes/Devices/DevicePluginAPI"])
                == "ContainerAllocateResponse.cdiDevices is unknown\nCDIDevice is unknown")
    }

    private func runtime(_ peer: ProtoPeer, hasCgroupV2: Bool = false) -> CRIRuntime {
        CRIRuntime(
            socket: peer.socket, daemon: nil,
            hosts: ProcessRuntime(dataFolder: peer.directory, shimProgram: "") { "" },
            nodeDirectory: "/node", hasCgroupV2: hasCgroupV2, log: Logger(label: "test"))
    }

    /// The CreateContainerRequest for a pod's first container.
    private func created(
        _ pod: JSON, hasCgroupV2: Bool = false, grant: [UInt8] = [], imageUser: String = ""
    ) async throws -> JSON {
        let peer = try ProtoPeer("cri")
        var sandbox = SandboxSpec(name: "web", namespace: "shop", uid: "u", attempt: 2)
        (sandbox.hostname, sandbox.logDirectory) = ("host", peer.directory)
        sandbox.resolver = ResolverConfiguration(
            parsing: "nameserver 10.0.0.10\nsearch a b\noptions ndots:5")
        sandbox.hostPorts = HostPort.all(of: pod)
        sandbox.isolation = try PodIsolation(of: pod)
        sandbox.resources = PodResources(of: pod)
        var ground = PodGround(sandboxID: "s", volumes: ["v": "/volume"], logFolder: peer.directory)
        ground.image = ImageRecord(id: "sha256:1")
        ground.image?.userName = imageUser
        let container = try #require(pod["spec"]["containers"][0])
        var spec = try ContainerSpec(
            container, of: pod, attempt: 3,
            ContainerEnvironment(of: container, in: pod, PodSurroundings()), ground)
        spec.sandbox = sandbox
        try spec.devices.add(response: grant)
        _ = try await runtime(peer, hasCgroupV2: hasCgroupV2).makeContainer(spec)
        var request = try peer.request("CreateContainer")
        #expect(request["unknown fields"] == nil && request["pod_sandbox_id"] == "s")
        #expect(request["sandbox_config"]["log_directory"].stringValue == peer.directory)
        request["sandbox_config"]?["log_directory"] = nil
        return request
    }

    /// Compares without regard to the order of keys.
    private func expect(_ found: JSON?, _ wanted: JSON, at place: SourceLocation = #_sourceLocation)
    {
        func text(_ value: JSON?) -> String {
            if let members = value.objectValue?.members {
                return "{"
                    + members.map { "\($0.name): \(text($0.value))" }.sorted().joined(
                        separator: ", ") + "}"
            }
            return value.arrayValue.map { "[" + $0.map(text).joined(separator: ", ") + "]" }
                ?? String(decoding: value?.encoded ?? [], as: UTF8.self)
        }
        #expect(text(found) == text(wanted), sourceLocation: place)
    }

    @Test(arguments: [false, true])
    func `a container with every setting arrives whole`(hasCgroupV2: Bool) async throws {
        let pod = try JSON(
            parsing: """
                {"status": {"qosClass": "Guaranteed"}, "spec": {"shareProcessNamespace": true,
                 "securityContext": {"supplementalGroups": [0, 300], "fsGroup": 7,
                  "sysctls": [{"name": "kernel.shm_rmid_forced", "value": "1"}]},
                 "containers": [{"name": "c", "command": ["sh", ""], "args": ["-c"], "workingDir": "/w",
                  "env": [{"name": "A", "value": "b=c"}], "stdin": true, "stdinOnce": true, "tty": true,
                  "ports": [{"containerPort": 80, "hostPort": 8080, "hostIP": "10.0.0.1", "protocol": "TCP"},
                   {"containerPort": 53, "hostPort": 54, "protocol": "UDP"},
                   {"containerPort": 1, "hostPort": 2, "protocol": "SCTP"}],
                  "resources": {"limits": {"cpu": "500m", "memory": "1Mi"}, "requests": {"cpu": "500m"}},
                  "volumeMounts": [{"name": "v", "mountPath": "/a", "readOnly": true},
                   {"name": "v", "mountPath": "/b", "mountPropagation": "HostToContainer"},
                   {"name": "v", "mountPath": "/c", "mountPropagation": "Bidirectional"}],
                  "securityContext": {"runAsUser": 0, "runAsGroup": 9, "privileged": true, "procMount": "Unmasked",
                   "readOnlyRootFilesystem": true, "allowPrivilegeEscalation": false,
                   "capabilities": {"add": ["NET_ADMIN"], "drop": ["ALL"]},
                   "seLinuxOptions": {"user": "u", "role": "r", "type": "t", "level": "l"},
                   "seccompProfile": {"type": "Localhost", "localhostProfile": "p.json"},
                   "appArmorProfile": {"type": "Localhost", "localhostProfile": "armor"}}}]}}
                """)
        var grant = ProtobufMessage<DevicePluginAPI.ContainerAllocateResponse>()
        grant.annotations = ["k": "v"]
        grant.cdiDevices = [ProtobufMessage { $0.name = "example.com/gpu=0" }]
        grant.devices = [
            ProtobufMessage { ($0.hostPath, $0.containerPath, $0.permissions) = ("/h", "/d", "rw") }
        ]
        let request = try await created(pod, hasCgroupV2: hasCgroupV2, grant: grant.encoded)
        let limits =
            #""cpu_period": "100000", "cpu_quota": "50000", "cpu_shares": "512", "memory_limit_in_bytes": "1048576""#
        let labels = """
            "dev.keelson.node": "/node", "io.kubernetes.pod.uid": "u", "io.kubernetes.pod.name": "web",
            "io.kubernetes.pod.namespace": "shop"
            """
        let unified = hasCgroupV2 ? #", "unified": {"memory.oom.group": "1"}"# : ""
        let config = """
            {"metadata": {"name": "c", "attempt": 3}, "image": {"image": "sha256:1"}, "command": ["sh", ""],
             "args": ["-c"], "working_dir": "/w", "envs": [{"key": "A", "value": "b=c"}],
             "mounts": [{"container_path": "/a", "host_path": "/volume", "readonly": true},
              {"container_path": "/b", "host_path": "/volume", "propagation": "PROPAGATION_HOST_TO_CONTAINER"},
              {"container_path": "/c", "host_path": "/volume", "propagation": "PROPAGATION_BIDIRECTIONAL"}],
             "devices": [{"container_path": "/d", "host_path": "/h", "permissions": "rw"}],
             "CDI_devices": [{"name": "example.com/gpu=0"}], "annotations": {"k": "v"},
             "labels": {\(labels), "io.kubernetes.container.name": "c", "dev.keelson.stdin": "true",
              "dev.keelson.tty": "true"},
             "log_path": "c/3.log", "stdin": true, "stdin_once": true, "tty": true,
             "linux": {"resources": {\(limits), "oom_score_adj": "-997"\(unified)},
              "security_context": {"capabilities": {"add_capabilities": ["NET_ADMIN"], "drop_capabilities": ["ALL"]},
               "privileged": true, "namespace_options": {}, "run_as_user": {}, "run_as_group": {"value": "9"},
               "selinux_options": {"user": "u", "role": "r", "type": "t", "level": "l"},
               "readonly_rootfs": true, "supplemental_groups": ["0", "300", "7"], "no_new_privs": true,
               "seccomp": {"profile_type": "Localhost", "localhost_ref": "/node/seccomp/p.json"},
               "apparmor": {"profile_type": "Localhost", "localhost_ref": "armor"}}}}
            """
        expect(request["config"], try JSON(parsing: config))
        let sandbox = """
            {"metadata": {"name": "web", "uid": "u", "namespace": "shop", "attempt": 2}, "hostname": "host",
             "dns_config": {"servers": ["10.0.0.10"], "searches": ["a", "b"], "options": ["ndots:5"]},
             "port_mappings": [{"container_port": 80, "host_port": 8080, "host_ip": "10.0.0.1"},
              {"protocol": "UDP", "container_port": 53, "host_port": 54},
              {"protocol": "SCTP", "container_port": 1, "host_port": 2}],
             "labels": {\(labels), "dev.keelson.cgroup": "/keelson-pods"},
             "linux": {"cgroup_parent": "/keelson-pods", "sysctls": {"kernel.shm_rmid_forced": "1"},
              "resources": {\(limits)},
              "security_context": {"namespace_options": {}, "privileged": true, "seccomp": {}}}}
            """
        expect(request["sandbox_config"], try JSON(parsing: sandbox))
    }

    @Test func `a plain container gets the defaults`() async throws {
        let request = try await created(["spec": ["containers": [["name": "c"]]]])
        expect(
            request["config"]["linux"]["resources"], ["cpu_shares": "2", "oom_score_adj": "1000"])
        var context = try #require(request["config"]["linux"]["security_context"])
        #expect(context["masked_paths"].arrayValue?.contains("/proc/kcore") == true)
        #expect(context["readonly_paths"].arrayValue?.contains("/proc/sys") == true)
        (context["masked_paths"], context["readonly_paths"]) = (nil, nil)
        expect(
            context,
            [
                "capabilities": .emptyObject, "namespace_options": ["pid": "CONTAINER"],
                "seccomp": ["profile_type": "Unconfined"],
            ])
    }

    @Test func `a pod in the node's namespaces has no host name and no port mappings`() async throws
    {
        let container: JSON = [
            "name": "c", "ports": [["containerPort": 1, "hostPort": 1]],
            "securityContext": [
                "runAsGroup": 5, "seccompProfile": ["type": "RuntimeDefault"],
                "appArmorProfile": ["type": "Unconfined"],
            ],
        ]
        let request = try await created(
            [
                "spec": [
                    "hostNetwork": true, "hostPID": true, "hostIPC": true,
                    "containers": [container],
                ]
            ],
            imageUser: "www")
        let (sandbox, context) = (
            request["sandbox_config"], request["config"]["linux"]["security_context"]
        )
        #expect(sandbox["hostname"] == nil && sandbox["port_mappings"] == nil)
        for options in [context, sandbox["linux"]["security_context"]].map({
            $0["namespace_options"]
        }) {
            expect(options, ["network": "NODE", "pid": "NODE", "ipc": "NODE"])
        }
        #expect(context["run_as_username"] == "www" && context["run_as_user"] == nil)
        #expect(
            context["seccomp"] == .emptyObject
                && context["apparmor"] == ["profile_type": "Unconfined"])
    }

    @Test func `the sandbox of our own pause image needs no seccomp filter`() async throws {
        let peer = try ProtoPeer("cri")
        var spec = SandboxSpec(name: "web", namespace: "shop", uid: "u")
        (spec.resources.qosClass, spec.resources.cpuRequestThousandths) = (.burstable, 250)
        let requests = CRIRequests(
            owner: "/node", seccompDirectory: "", hasOwnPause: true, hasCgroupV2: true)
        try await CRIClient(socket: peer.socket).call(CRI.RunPodSandboxRequest.self) {
            $0.config = requests.config(of: spec, cgroup: "/a.slice")
            $0.runtimeHandler = "nvidia"
        }
        let request = try peer.request("RunPodSandbox")
        #expect(request["runtime_handler"] == "nvidia" && request["unknown fields"] == nil)
        #expect(request["config"]["labels"]["dev.keelson.burstable-cpu"] == "250")
        #expect(request["config"]["linux"]["cgroup_parent"] == "/a.slice")
        #expect(
            request["config"]["linux"]["security_context"]["seccomp"] == [
                "profile_type": "Unconfined"
            ])
    }

    @Test func `the other calls name what they are about`() async throws {
        let peer = try ProtoPeer("cri")
        let runtime = runtime(peer)
        try peer.respond(to: "ListPodSandbox", with: ["items": [["id": "s"]]])
        try peer.respond(
            to: "ListContainers", with: ["containers": [["id": "c", "state": "CONTAINER_RUNNING"]]])
        try peer.respond(
            to: "ContainerStatus",
            with: [
                "status": [
                    "id": "c", "state": "CONTAINER_RUNNING", "image": ["image": "i"],
                    "labels": ["dev.keelson.stdin": "true", "dev.keelson.tty": "true"],
                ]
            ])
        try peer.respond(
            to: "ContainerStats", with: ["stats": ["writable_layer": ["used_bytes": ["value": 9]]]])
        _ = await runtime.status()
        try await runtime.startContainer("c")
        try await runtime.stopContainer("c", grace: .seconds(7))
        try await runtime.removeContainer("c")
        try await runtime.removeSandbox("s")
        expect(
            try peer.request("ListPodSandbox"), ["filter": ["id": "s", "label_selector": owner]])
        _ = try await runtime.sandboxes()
        _ = try await runtime.containers(in: "s")
        expect(
            try peer.request("ListContainers"),
            ["filter": ["pod_sandbox_id": "s", "label_selector": owner]])
        #expect(try await runtime.stats("c").writableLayerBytes == 9)
        var probe = ExecSpec(["true"])
        probe.timeout = .seconds(3)
        _ = try await runtime.execute(probe, in: "c")
        // The peer names no streaming server.
        await #expect(throws: RuntimeFailure.self) {
            _ = try await runtime.execute(ExecSpec(["cat"], hasInput: true), in: "c")
        }
        await #expect(throws: RuntimeFailure.self) {
            _ = try await runtime.attach(to: "c", withInput: true)
        }
        let secret: JSON = [
            "data": [
                ".dockercfg": .string(
                    Data(
                        #"{"docker.io": {"username": "u", "password": "p", "identitytoken": "t"}}"#
                            .utf8
                    ).base64EncodedString())
            ]
        ]
        let login = RegistryCredential.all(in: secret, for: try #require(ImageReference("i"))).first
        try await runtime.library.pull("i", credential: login)
        try await runtime.client.removeImage("i")
        let wanted: [String: JSON] = [
            "StartContainer": ["container_id": "c"], "RemoveContainer": ["container_id": "c"],
            "StopContainer": ["container_id": "c", "timeout": "7"],
            "ContainerStatus": ["container_id": "c"],
            "ContainerStats": ["container_id": "c"], "StopPodSandbox": ["pod_sandbox_id": "s"],
            "RemovePodSandbox": ["pod_sandbox_id": "s"], "Version": .emptyObject,
            "ImageFsInfo": .emptyObject,
            "PodSandboxStatus": ["pod_sandbox_id": "s", "verbose": true],
            "ListContainers": ["filter": ["id": "c", "label_selector": owner]],
            "ExecSync": ["container_id": "c", "cmd": ["true"], "timeout": "4"],
            "Exec": [
                "container_id": "c", "cmd": ["cat"], "stdin": true, "stdout": true, "stderr": true,
            ],
            "Attach": ["container_id": "c", "stdin": true, "tty": true, "stdout": true],
            "ImageStatus": ["image": ["image": "i"]], "RemoveImage": ["image": ["image": "i"]],
            "PullImage": [
                "image": ["image": "i"],
                "auth": ["username": "u", "password": "p", "identity_token": "t"],
            ],
        ]
        for (method, request) in wanted { expect(try peer.request(method), request) }
    }

    @Test func `a device plugin reads our requests`() async throws {
        let peer = try ProtoPeer("deviceplugin")
        let plugin = DevicePlugin(resource: "example.com/gpu", socket: peer.socket)
        defer { plugin.close() }
        try peer.respond(to: "GetDevicePluginOptions", with: ["pre_start_required": true])
        try peer.respond(
            to: "GetPreferredAllocation", with: ["container_responses": [["deviceIDs": ["b"]]]])
        try peer.respond(to: "Allocate", with: ["container_responses": [["envs": ["GPU": "b"]]]])
        let options = try await plugin.options()
        #expect(options.needsPreStart && !options.hasPreferences)
        #expect(try await plugin.preferred(1, of: ["a", "b"], including: ["b"]) == ["b"])
        var grant = DeviceGrant()
        try grant.add(response: await plugin.allocate(["b"]))
        #expect(grant.variables == ["GPU": "b"])
        try await plugin.preStart(["b"])
        let wanted: JSON = [
            "available_deviceIDs": ["a", "b"], "must_include_deviceIDs": ["b"],
            "allocation_size": 1,
        ]
        expect(try peer.request("GetPreferredAllocation"), ["container_requests": [wanted]])
        expect(try peer.request("Allocate"), ["container_requests": [["devicesIDs": ["b"]]]])
        expect(try peer.request("PreStartContainer"), ["devicesIDs": ["b"]])
    }
}
