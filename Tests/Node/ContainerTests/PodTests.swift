import Foundation
import ResourceModel
import TestSupport
import TestThreads
import Testing

/// Pods in containerd, as a user of kubectl sees them.
@Suite(
    .ownThreads,
    .enabled(if: ContainerCluster.isPossible, "needs root, containerd, runc and CNI plugins"))
struct PodTests {
    @Test func `containers get what their pod asks for`() async throws {
        try await ContainerCluster.run { cluster in
            let configuration = [
                "--config.entrypoint=echo", "--config.entrypoint=entry", "--config.cmd=cmd",
                "--config.user=www",
            ]
            try cluster.push(
                try cluster.busybox("echo", configuration: configuration), as: "echo:1")
            let mounts = """
                volumeMounts: [{name: scratch, mountPath: /scratch}, {name: memory, mountPath: /memory},
                  {name: all, mountPath: /all}, {name: all, mountPath: /etc/one.conf, subPath: one}]
                """
            try cluster.apply(
                "# settings\n{apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {one: first}}",
                pod("default", "image: 'echo:1'"), pod("args", "image: 'echo:1', args: [mine]"),
                pod("named", "image: 'echo:1', securityContext: {runAsNonRoot: true}"),
                pod("root", "image: busybox, securityContext: {runAsNonRoot: true}"),
                pod(
                    "locked",
                    script(
                        """
                        id; awk '/CapBnd|NoNewPrivs|Seccomp:/ {print $2}' /proc/self/status
                        touch /tmp/x 2>/dev/null || echo read-only; stat -c '%g %a' /scratch
                        df -k /memory | awk '/^tmpfs/ {print $2}'; cat /etc/one.conf /all/name; echo
                        hostname; grep -h 'alias\\|search\\|9.9' /etc/hosts /etc/resolv.conf
                        printf bye > /dev/termination-log
                        """)
                            + """
                            , \(mounts), securityContext: {allowPrivilegeEscalation: false,
                              readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
                            """,
                    spec: """
                        restartPolicy: Never, hostname: other, dnsPolicy: None,
                        dnsConfig: {nameservers: [10.9.9.9], searches: [a.test]},
                        hostAliases: [{ip: 10.1.2.3, hostnames: [alias]}],
                        securityContext: {runAsUser: 7, runAsGroup: 8, fsGroup: 9,
                          seccompProfile: {type: RuntimeDefault}},
                        volumes: [{name: scratch, emptyDir: {}},
                          {name: memory, emptyDir: {medium: Memory, sizeLimit: 1Mi}},
                          {name: all, projected: {sources: [{configMap: {name: settings}},
                            {downwardAPI: {items: [{path: name, fieldRef: {fieldPath: metadata.name}}]}}]}}]
                        """),
                pod(
                    "hungry",
                    script("until [ -e /host/eat ]; do sleep 0.2; done; exec tail /dev/zero")
                        + ", resources: {limits: {memory: 24Mi}}"
                        + ", volumeMounts: [{name: host, mountPath: /host}]",
                    spec: "restartPolicy: Never, volumes: [{name: host, hostPath:"
                        + " {path: \(cluster.directory)/signals, type: DirectoryOrCreate}}]"),
                pod(
                    "link",
                    script("ls /out") + ", volumeMounts: [{name: v, mountPath: /out, subPath: up}]",
                    spec: """
                        volumes: [{name: v, emptyDir: {}}], initContainers: [{name: first,
                          \(script("ln -s .. /v/up")), volumeMounts: [{name: v, mountPath: /v}]}]
                        """))
            #expect(try cluster.output(of: "default") == "entry cmd")
            #expect(try cluster.output(of: "args") == "entry mine")
            #expect(
                try cluster.waiting("named", "CreateContainerConfigError").contains(
                    "non-numeric user (www)"))
            #expect(
                try cluster.waiting("root", "CreateContainerConfigError").contains(
                    "will run as root"))
            let locked = try cluster.output(of: "locked").split(separator: "\n")
            #expect(locked.first?.wholeMatch(of: #/uid=7 gid=8 groups=(8,)?9/#) != nil, "\(locked)")
            #expect(
                locked.dropFirst() == [
                    "0000000000000000", "1", "2", "read-only", "9 2777", "1024", "firstlocked",
                    "other",
                    "10.1.2.3\talias", "search a.test", "nameserver 10.9.9.9",
                ])
            let status = try cluster.status(of: "locked") { _ in true }
            #expect(status.first["state"]["terminated"]["message"] == "bye")
            #expect(status.first["containerID"].stringValue?.hasPrefix("containerd://") == true)
            // containerd listens for OOM kills only once the container has started.
            try cluster.ready("hungry")
            try cluster.write("", to: "signals/eat")
            try cluster.status(of: "hungry") {
                $0.first["state"]["terminated"]["reason"] == "OOMKilled"
            }
            #expect(
                try cluster.waiting("link", "CreateContainerConfigError").hasSuffix(
                    "leads out of the volume"))
            try cluster.kubectl("delete", "pods", "--all")
            try until("the pods' files to go") {
                try FileManager.default.contentsOfDirectory(atPath: cluster.data + "/node/pods")
                    .isEmpty
            }
        }
    }

    @Test func `exec, attach, cp and port-forward reach into a pod`() async throws {
        try await ContainerCluster.run { cluster in
            let serve =
                "mkdir /w; echo page > /w/index.html; httpd -p 127.0.0.1:81 -h /w; httpd -p 80 -h /w; cat"
            try cluster.apply(
                """
                apiVersion: v1
                kind: Pod
                metadata: {name: web}
                spec:
                  terminationGracePeriodSeconds: 1
                  containers:
                    - {name: main, \(script(serve)), stdin: true, stdinOnce: true,
                       ports: [{containerPort: 80, hostPort: 8080}],
                       readinessProbe: {httpGet: {port: 80}, periodSeconds: 1, timeoutSeconds: 30},
                       startupProbe: {exec: {command: [test, -d, /w]}, periodSeconds: 1,
                         timeoutSeconds: 30, failureThreshold: 100}}
                    - {name: beside, image: host, command: [sleep, "1000"]}
                """)
            let address = try #require(try cluster.ready("web")["podIP"].stringValue)
            #expect(try cluster.fetch("http://\(address)/") == "page")
            #expect(try cluster.fetch("http://10.244.0.1:8080/") == "page")
            let exec = ["exec", "web", "-c", "main"]
            func run(_ words: [String], input: String = "") throws -> Shell.Result {
                try Shell.attempt(cluster.inside() + cluster.kubectlCommand + words, input: input)
            }
            let long = String(repeating: "0123456789", count: 300_000)
            #expect(try run(exec + ["-i", "--", "cat"], input: long).text == long)
            let failed = try run(exec + ["--", "sh", "-c", "echo no >&2; exit 3"])
            #expect(failed.code == 3 && failed.text.hasPrefix("no\n"))
            #expect(try run(exec + ["--", "nope"]).text.contains("executable file not found"))
            let terminal =
                (cluster.kubectlCommand + exec + ["-it", "--", "sh", "-c", "'sleep 1; tty'"])
            let said = try Shell.run(
                cluster.inside("script", "-qec", terminal.joined(separator: " "), "/dev/null"))
            #expect(said.contains("/dev/pts/"))
            try cluster.kubectl(
                "cp", "-c", "main", "web:/w/index.html", cluster.directory + "/copy")
            #expect(Shell.read(cluster.directory + "/copy") == "page\n")
            // The machine's own curl, in the pod's namespaces.
            #expect(
                try cluster.kubectl(
                    "exec", "web", "-c", "beside", "--", "sh", "-c",
                    "uname -n; curl -s localhost:81")
                    == "web\npage")
            try cluster.background(
                cluster.kubectlCommand + ["port-forward", "web", "9081:81"], log: "forward.log")
            try until("the forwarded port") {
                try cluster.fetch("http://127.0.0.1:9081/") == "page"
            }
            let python = """
                from kubernetes import client, config, stream
                config.load_kube_config("\(cluster.data)/kubeconfig")
                forward = stream.portforward(
                    client.CoreV1Api().connect_get_namespaced_pod_portforward, "web", "default", ports="81")
                socket = forward.socket(81)
                socket.sendall(b"GET / HTTP/1.0\\r\\n\\r\\n")
                print(b"".join(iter(lambda: socket.recv(999), b"")).decode().split()[-1])
                """
            let path = "PYTHONPATH=\(BuiltPrograms.tools)/python"
            #expect(
                try Shell.run(cluster.inside("env", path, "/usr/bin/python3", "-"), input: python)
                    == "page")
            try cluster.kubectl("attach", "-iq", "web", "-c", "main", input: "typed\n")
            try cluster.status(of: "web") {
                $0["containerStatuses"].arrayValue?.contains { $0["restartCount"] == 1 } == true
            }
            #expect(try cluster.kubectl("logs", "web", "-c", "main", "--previous") == "typed")
        }
    }

    @Test func `pods outlive the server and containerd, and come back after a reboot`() async throws
    {
        try await ContainerCluster.run { cluster in
            try cluster.apply(
                pod(
                    "web",
                    script("exec httpd -f -p 80 -h /w")
                        + ", volumeMounts: [{name: w, mountPath: /w}]"
                        + ", livenessProbe: {exec: {command: ['true']}, periodSeconds: 1, timeoutSeconds: 60}",
                    spec: """
                        volumes: [{name: w, emptyDir: {}}], initContainers: [{name: first,
                          \(script("echo -n x >> /w/index.html")), volumeMounts: [{name: w, mountPath: /w}]}]
                        """))
            let before = try cluster.ready("web")
            let url = "http://\(before["podIP"].stringValue ?? "")/"
            try until("the page") { try cluster.fetch(url) == "x" }
            for isServerKilled in [false, true] {
                let containerd = try #require(cluster.containerd())
                if isServerKilled { cluster.stopServer(SIGKILL) }
                kill(containerd, SIGKILL)
                #expect(try cluster.fetch(url) == "x")
                if isServerKilled { try cluster.startServer() }
                try until("exec") {
                    try cluster.attempt("exec", "web", "-c", "main", "--", "true").code == 0
                }
                #expect(try cluster.ready("web").first == before.first)
            }
            func signal(_ id: String) throws {
                try Shell.run([
                    "ctr", "-a", cluster.data + "/node/runtime-endpoint", "-n", "k8s.io", "tasks",
                    "kill", "-s", "9", id,
                ])
            }
            try signal(
                String(
                    try #require(before.first["containerID"].stringValue).trimmingPrefix(
                        "containerd://")))
            let restarted = try cluster.status(of: "web") {
                $0.isReady && $0.first["restartCount"] == 1
            }
            #expect(restarted.first["lastState"]["terminated"]["exitCode"] == 137)
            #expect(restarted["podIP"] == before["podIP"])
            // What a reboot leaves: the records, and no process.
            cluster.stopServer(SIGKILL)
            let tasks = try Shell.run([
                "ctr", "-a", cluster.data + "/node/runtime-endpoint", "-n", "k8s.io", "tasks", "ls",
                "-q",
            ])
            for task in tasks.split(separator: "\n") {
                do {
                    try signal(String(task))
                } catch let failure as Failure
                    where ["not found", "already finished"].contains(
                        where: failure.description.contains)
                {
                    // containerd ends a pod's containers with its sandbox, which may have come first.
                }
            }
            kill(try #require(cluster.containerd()), SIGKILL)
            try cluster.startServer()
            let after = try cluster.status(of: "web") {
                $0.isReady && $0.first["restartCount"] == 2
            }
            try until("the page of two starts") {
                try cluster.fetch("http://\(after["podIP"].stringValue ?? "")/") == "xx"
            }
        }
    }
}
