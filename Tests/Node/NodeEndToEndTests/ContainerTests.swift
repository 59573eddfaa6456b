import Foundation
import TestThreads
import Testing

@testable import EndToEndSupport

/// What a pod's containers are given, are asked, and leave behind.
@Suite(.serialized, .ownThreads)
struct ContainerTests {
    /// Runs `body` with a server that has these objects.
    private static func run(
        _ manifest: String, _ body: (ControlPlane, PodProcesses) throws -> Void
    ) throws {
        let plane = try ControlPlane(roles: nil)
        let pods = PodProcesses(of: plane)
        defer { pods.end() }
        let text = manifest.replacing("SCRATCH", with: plane.scratch.path)
        try plane("apply", "-f", "-", input: text)
        try body(plane, pods)
        try plane("delete", "pods", "--all")
        try eventually("all processes to end") { pods.all.isEmpty ? true : nil }
    }

    private static func value(
        _ plane: ControlPlane, _ pod: String, _ path: String
    ) throws -> String {
        try plane("get", "pod", pod, "-o", "jsonpath={.status.\(path)}")
    }

    @Test func `what crashes waits in CrashLoopBackOff, its last words can be read`() throws {
        let manifest = """
            apiVersion: v1
            kind: Pod
            metadata: {name: crash}
            spec:
              containers:
              - {name: c, image: host, command: [sh, -c, 'echo last words; exit 3']}
            """
        try Self.run(manifest) { plane, _ in
            try eventually("the back-off") {
                let line = try plane("get", "pod", "crash", "--no-headers")
                let path = "containerStatuses[0].state.waiting.reason"
                let isTold = try Self.value(plane, "crash", path) == "CrashLoopBackOff"
                return isTold && line.contains("CrashLoopBackOff") ? true : nil
            }
            let last = "containerStatuses[0].lastState.terminated"
            #expect(try Self.value(plane, "crash", last + ".exitCode") == "3")
            #expect(try plane("logs", "crash", "--previous") == "last words\n")
            #expect(try plane("logs", "-f", "--previous", "crash") == "last words\n")
            let events = try plane("events", "--for", "pod/crash")
            #expect(events.contains("BackOff"), "\(events)")
            // The third run begins after ten seconds, others later; the last two are kept.
            try eventually("the first run to be forgotten") {
                let logs = plane.scratch.path + "/data/node/logs"
                let names = try FileManager.default.subpathsOfDirectory(atPath: logs)
                    .filter { $0.hasSuffix(".log") }.map { $0.suffix(7) }.sorted()
                return names.count == 2 && !names.contains("c/0.log") ? true : nil
            }
        }
    }

    @Test func `what cannot be made yet is tried again after a while, and told once`() throws {
        let manifest = """
            apiVersion: v1
            kind: Pod
            metadata: {name: early}
            spec:
              volumes: [{name: late, hostPath: {path: SCRATCH/late, type: Directory}}]
              containers:
              - {name: c, image: host, command: [sleep, '1000']}
            """
        try Self.run(manifest) { plane, _ in
            try eventually("the reason") {
                let waiting = "containerStatuses[0].state.waiting.message"
                let reason = try Self.value(plane, "early", waiting)
                return reason.contains("/late is not a directory") ? true : nil
            }
            try FileManager.default.createDirectory(
                atPath: plane.scratch.path + "/late", withIntermediateDirectories: false)
            try plane("wait", "pod/early", "--for=condition=Ready", "--timeout=100s")
            let count = try plane(
                "get", "events", "--field-selector=reason=Failed", "-o",
                "jsonpath={.items[*].count}")
            #expect(count == "1")
        }
    }

    @Test func `a log is followed until its container ends`() throws {
        let manifest = """
            apiVersion: v1
            kind: Pod
            metadata: {name: talk}
            spec:
              restartPolicy: Never
              containers:
              - name: c
                image: host
                command:
                - sh
                - -c
                - echo one; until [ -e SCRATCH/go ]; do sleep 0.05; done; echo two
            """
        try Self.run(manifest) { plane, _ in
            try plane(
                "wait", "pod/talk", "--for=jsonpath={.status.phase}=Running", "--timeout=100s")
            let reader = try plane.start("logs", "-f", "talk")
            try reader.listen(for: "the first line") { $0 == "one\n" }
            try Data().write(to: URL(filePath: plane.scratch.path + "/go"))
            #expect(try reader.finish().output == "one\ntwo\n")
            try plane(
                "wait", "pod/talk", "--for=jsonpath={.status.phase}=Succeeded", "--timeout=100s")
            #expect(try plane("logs", "talk", "--timestamps").contains("Z two\n"))
            #expect(try plane("logs", "talk", "--since=1h", "--tail=1") == "two\n")
        }
    }

    /// A pod with init containers, and with variables and files from everywhere.
    private static let given = """
        apiVersion: v1
        kind: ConfigMap
        metadata: {name: settings}
        data: {color: red, other: "7"}
        ---
        apiVersion: v1
        kind: Secret
        metadata: {name: hidden}
        stringData: {word: sesame}
        ---
        apiVersion: v1
        kind: Pod
        metadata: {name: given, labels: {tier: front}}
        spec:
          volumes:
          - {name: work, emptyDir: {}}
          - {name: settings, configMap: {name: settings}}
          - name: self
            downwardAPI:
              items: [{path: labels, fieldRef: {fieldPath: metadata.labels}}]
          initContainers:
          - name: first
            image: host
            command: [sh, -c, 'echo 1 >> SCRATCH/in/work/log']
            volumeMounts: [{name: work, mountPath: SCRATCH/in/work}]
          - name: second
            image: host
            command: [sh, -c, 'echo 2 >> SCRATCH/in/work/log']
            volumeMounts: [{name: work, mountPath: SCRATCH/in/work}]
          containers:
          - name: c
            image: host
            workingDir: /usr/bin
            command: [sh, -c]
            args:
            - |
              echo $(NAME) $COLOR $WORD $ADDRESS $CPU $ALL $GREETING $_other
              pwd
              tr '\\n' ' ' < SCRATCH/in/work/log; echo
              cat SCRATCH/in/self/labels; echo
              cat SCRATCH/in/settings/color; echo
              until grep -q blue SCRATCH/in/settings/color; do sleep 0.1; done
              cat SCRATCH/in/settings/color; echo
              exec sleep 1000
            env:
            - {name: NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: ADDRESS, valueFrom: {fieldRef: {fieldPath: status.hostIP}}}
            - {name: COLOR, valueFrom: {configMapKeyRef: {name: settings, key: color}}}
            - {name: WORD, valueFrom: {secretKeyRef: {name: hidden, key: word}}}
            - {name: CPU, valueFrom: {resourceFieldRef: {resource: limits.memory}}}
            - {name: ALL, value: "$(NAME)-$$(NAME)"}
            - {name: GREETING, value: "hi $(WORD)"}
            envFrom: [{prefix: _, configMapRef: {name: settings}}]
            resources: {limits: {memory: 64Mi}}
            volumeMounts:
            - {name: work, mountPath: SCRATCH/in/work}
            - {name: settings, mountPath: SCRATCH/in/settings}
            - {name: self, mountPath: SCRATCH/in/self}
        """

    @Test func `a pod is given its files and variables, and files follow their source`() throws {
        try Self.run(Self.given) { plane, _ in
            try plane("wait", "pod/given", "--for=condition=Ready", "--timeout=100s")
            let reader = try plane.start("logs", "-f", "given")
            let before = """
                given red sesame 127.0.0.1 67108864 given-$(NAME) hi sesame 7
                /usr/bin
                1 2\(" ")
                tier="front"
                red

                """
            try reader.listen(for: "what it is given") { $0 == before }
            try plane(
                "patch", "configmap", "settings", "--type=merge", "-p",
                #"{"data":{"color":"blue"}}"#)
            try reader.listen(for: "the new file") { $0 == before + "blue\n" }
            reader.end()
            let initial = try Self.value(
                plane, "given", "initContainerStatuses[*].state.terminated.reason")
            #expect(initial == "Completed Completed")
        }
    }

    /// A pod gets a burst of 25 warnings, which faster probes would use up on a busy machine.
    @Test func `probes decide who is started, ready and alive`() throws {
        let manifest = """
            apiVersion: v1
            kind: Pod
            metadata: {name: probed}
            spec:
              terminationGracePeriodSeconds: 1
              containers:
              - name: c
                image: host
                command: [sh, -c, 'rm -f SCRATCH/sick; exec sleep 1000']
                startupProbe:
                  exec: {command: [sh, -c, 'test -e SCRATCH/started && ! test -e SCRATCH/sick']}
                  periodSeconds: 4
                  timeoutSeconds: 60
                  failureThreshold: 1000
                readinessProbe:
                  {exec: {command: [test, -e, SCRATCH/ready]}, periodSeconds: 4, timeoutSeconds: 9}
                livenessProbe:
                  exec: {command: [sh, -c, '! test -e SCRATCH/sick']}
                  periodSeconds: 1
                  timeoutSeconds: 60
                  failureThreshold: 1
            """
        try Self.run(manifest) { plane, _ in
            func mark(_ name: String) throws {
                try Data().write(to: URL(filePath: "\(plane.scratch.path)/\(name)"))
            }
            func becomes(_ value: String, _ path: String) throws {
                try eventually("\(path) to be \(value)") {
                    try Self.value(plane, "probed", "containerStatuses[0].\(path)") == value
                        ? true : nil
                }
            }
            try plane(
                "wait", "pod/probed", "--for=jsonpath={.status.phase}=Running", "--timeout=100s")
            try becomes("false", "started")
            try mark("started")
            try becomes("true", "started")
            #expect(try Self.value(plane, "probed", "containerStatuses[0].ready") == "false")
            try mark("ready")
            try becomes("true", "ready")
            try mark("sick")
            try becomes("1", "restartCount")
            try becomes("true", "ready")
            let events = try plane("events", "--for", "pod/probed")
            #expect(events.contains("Liveness probe failed"), "\(events)")
            #expect(events.contains("failed liveness probe, will be restarted"), "\(events)")
        }
    }

    @Test func `a container whose first hook fails is ended and started again`() throws {
        let manifest = """
            apiVersion: v1
            kind: Pod
            metadata: {name: hooked}
            spec:
              terminationGracePeriodSeconds: 1
              containers:
              - name: c
                image: host
                command: [sleep, '1000']
                lifecycle:
                  postStart: {exec: {command: [sh, -c, '! mkdir SCRATCH/once']}}
            """
        try Self.run(manifest) { plane, _ in
            try eventually("the second start") {
                let status = "containerStatuses[0]"
                let count = try Self.value(plane, "hooked", status + ".restartCount")
                let isReady = try Self.value(plane, "hooked", status + ".ready")
                return count == "1" && isReady == "true" ? true : nil
            }
            let last = "containerStatuses[0].lastState.terminated.exitCode"
            #expect(try Self.value(plane, "hooked", last) == "143")
            let events = try plane("events", "--for", "pod/hooked")
            #expect(events.contains("FailedPostStartHook"), "\(events)")
        }
    }

    @Test func `a container is ended when its HTTPS hook cannot connect`() throws {
        let manifest = """
            apiVersion: v1
            kind: Pod
            metadata: {name: excused}
            spec:
              restartPolicy: Never
              containers:
              - name: c
                image: host
                command: [sleep, '1000']
                lifecycle: {postStart: {httpGet: {path: /, port: 1, scheme: HTTPS}}}
            """
        try Self.run(manifest) { plane, _ in
            let end = "--for=jsonpath={.status.phase}=Failed"
            try plane("wait", "pod/excused", end, "--timeout=100s")
        }
    }

    @Test func `who deletes a pod once more can give it less time`() throws {
        let manifest = """
            apiVersion: v1
            kind: Pod
            metadata: {name: deaf}
            spec:
              terminationGracePeriodSeconds: 1000
              containers:
              - name: c
                image: host
                command: [sh, -c, "trap '' TERM; echo up; while :; do sleep 0.05; done"]
            """
        try Self.run(manifest) { plane, pods in
            try eventually("its output") { try plane("logs", "deaf") == "up\n" ? true : nil }
            try plane("delete", "pod", "deaf", "--wait=false")
            try eventually("its end to begin") {
                try plane("events", "--for", "pod/deaf").contains("Killing") ? true : nil
            }
            #expect(!pods.all.isEmpty)
            try plane("delete", "pod", "deaf", "--grace-period=1")
            #expect(pods.all.isEmpty)
        }
    }

    @Test(arguments: [1, 1000])
    func `a pod whose hook takes all the time is asked to end all the same`(seconds: Int) throws {
        let manifest = """
            apiVersion: v1
            kind: Pod
            metadata: {name: busy}
            spec:
              terminationGracePeriodSeconds: \(seconds)
              containers:
              - name: c
                image: host
                command:
                - sh
                - -c
                - |
                  trap 'echo asked > SCRATCH/heard; exit 0' TERM
                  echo up
                  sleep 1000 & wait
                lifecycle:
                  preStop: {exec: {command: [sh, -c, 'echo > SCRATCH/hook; exec sleep 1000']}}
            """
        try Self.run(manifest) { plane, pods in
            try eventually("its output") { try plane("logs", "busy") == "up\n" ? true : nil }
            if seconds > 20 {
                try plane("delete", "pod", "busy", "--wait=false")
                try eventually("its hook") { plane.scratch.text("hook") == "\n" ? true : nil }
            }
            try plane("delete", "pod", "busy", "--grace-period=\(min(seconds, 20))")
            #expect(plane.scratch.text("heard") == "asked\n")
            #expect(pods.all.isEmpty)
        }
    }

    @Test func `an end is announced, waited for, and then made`() throws {
        let manifest = """
            apiVersion: v1
            kind: Pod
            metadata: {name: stubborn}
            spec:
              terminationGracePeriodSeconds: 8
              containers:
              - name: polite
                image: host
                command:
                - sh
                - -c
                - |
                  trap 'cp SCRATCH/hook SCRATCH/heard; exit 0' TERM
                  echo up >> SCRATCH/up
                  while :; do sleep 0.05; done
                lifecycle:
                  preStop: {exec: {command: [sh, -c, 'echo before > SCRATCH/hook']}}
              - name: deaf
                image: host
                command:
                - sh
                - -c
                - |
                  trap '' TERM
                  setsid tail -F SCRATCH/child &
                  echo up >> SCRATCH/up
                  while :; do wait; done
            """
        try Self.run(manifest) { plane, pods in
            try plane("wait", "pod/stubborn", "--for=condition=Ready", "--timeout=100s")
            try eventually("both to mind signals") {
                plane.scratch.text("up") == "up\nup\n" ? true : nil
            }
            #expect(!pods.mentioning("tail -F " + plane.scratch.path + "/child").isEmpty)
            let start = Deadline.now
            try plane("delete", "pod", "stubborn")
            #expect(Deadline.now - start >= 7_500_000_000)
            #expect(plane.scratch.text("heard") == "before\n")
            #expect(pods.all.isEmpty)
            #expect(pods.mentioning(plane.scratch.path + "/child").isEmpty)
        }
    }
}
