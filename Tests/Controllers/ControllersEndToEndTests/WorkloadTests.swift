import Foundation
import TestThreads
import Testing

@testable import EndToEndSupport

/// Pods as processes of this machine, from the manifests that a newcomer gets.
@Suite(.serialized, .ownThreads)
struct WorkloadTests {
    private static let quickstart = Programs.root + "/manifests/quickstart"

    @Test func `the quickstart comes up, heals, rolls over and goes without a trace`() throws {
        let plane = try ControlPlane(roles: nil)
        let pods = PodProcesses(of: plane)
        defer { pods.end() }
        try plane("apply", "-f", Self.quickstart)
        try plane("rollout", "status", "deployment/web", "--timeout=100s")
        let web = try Self.address(of: "web", plane)
        try eventually("the proxy to listen") {
            try Self.status("http://\(web)/") == "200" ? true : nil
        }

        // A process that dies comes back.
        let pod = try plane(
            "get", "pods", "-l", "app=web", "-o", "jsonpath={.items[0].status.podIP}")
        let victim = try #require(pods.naming(pod).first)
        kill(victim, SIGKILL)
        try eventually("the container to run again") {
            let count = try plane(
                "get", "pods", "-l", "app=web", "-o",
                "jsonpath={.items[0].status.containerStatuses[0].restartCount}")
            return count == "1" ? pods.naming(pod).first : nil
        }
        try plane("rollout", "status", "deployment/web", "--timeout=100s")

        // The server dies: the same processes go on, and are known again.
        let before = pods.naming("http.server --bind")
        #expect(before.count == 2)
        plane.kill()
        #expect(pods.naming("http.server --bind") == before)
        // A pod that was deleted by force while its node was away has left its files.
        try FileManager.default.createDirectory(
            atPath: plane.scratch.path + "/data/node/pods/gone/volumes/secret",
            withIntermediateDirectories: true)
        try plane.start()
        try plane("rollout", "status", "deployment/web", "--timeout=100s")
        #expect(pods.naming("http.server --bind") == before)

        try eventually("the proxy to listen again") {
            try Self.status("http://\(web)/") == "200" ? true : nil
        }

        // A new version takes over, and nobody notices.
        let load = try plane.start(counting: 150, of: "http://\(web)/")
        try plane("set", "env", "deployment/web", "VERSION=2")
        try plane("rollout", "status", "deployment/web", "--timeout=100s")
        let answers = try load.finish(within: .seconds(300)).lines
        #expect(answers.count == 150)
        #expect(Set(answers) == ["200"])

        try plane("delete", "-f", Self.quickstart)
        try eventually("all processes to end") { pods.all.isEmpty ? true : nil }
        try eventually("all files to go") { pods.files.isEmpty ? true : nil }
    }

    @Test func `a model is served, a new one tried with a fifth of the requests`() throws {
        let plane = try ControlPlane(roles: nil)
        let pods = PodProcesses(of: plane)
        defer { pods.end() }
        try plane("apply", "-f", Self.quickstart + "/2-model.yaml")
        try plane("wait", "--for=condition=Ready", "modeldeployment/iris", "--timeout=100s")
        let address = "http://\(try Self.address(of: "iris", plane))/v2/models/iris/infer"
        let request = Programs.root + "/manifests/iris-request.json"
        let first = try eventually("an answer") {
            let answer = try ChildProcess.run(
                ["/usr/bin/curl", "--silent", "--fail", address, "--data", "@" + request])
            return answer.exitCode == 0 ? answer : nil
        }
        #expect(first.output.contains(#"["setosa", "versicolor"]"#))
        let second = """
            {"apiVersion": "models.keelson.dev/v1alpha1", "kind": "Model",
             "metadata": {"name": "iris-2"}, "spec": {"modelName": "iris", "version": "2",
             "format": {"name": "logistic"},
             "uri": "data:,{\\"weights\\":[1,1],\\"bias\\":-4,\\"classes\\":[\\"a\\",\\"b\\"]}"}}
            """
        try plane("patch", "modeldeployment", "iris", "--type=merge", "-p",
            #"{"spec":{"canaryTrafficPercent":20}}"#)
        try plane("apply", "-f", "-", input: second)
        do {
            try eventually("a fifth of the traffic for the new version") {
                let shares = try plane(
                    "get", "modeldeployment", "iris", "-o",
                    "jsonpath={.status.traffic[*].percent}")
                return shares == "80 20" ? true : nil
            }
        } catch {
            // What a person would look at.
            let state = try plane("get", "modeldeployments,models,deployments,pods,events")
            throw TooLate(description: "\(error)\n\(state)")
        }
        let loop = """
            for i in $(seq 100); do curl --silent '\(address)' --data '@\(request)'; echo; done
            """
        // The proxy may learn of the shares a moment after the status tells of them, and begins to
        // count anew when a copy was not ready for a moment.
        try eventually("exactly its share of a hundred requests") {
            let lines = try plane.shell(loop).lines
            let share = lines.count { $0.contains(#""model_version": "2""#) }
            guard lines.count == 100, share == 20 else {
                throw TooLate(description: "\(share) of \(lines.count)")
            }
            return true
        }
        try plane("delete", "modeldeployment", "iris")
        try eventually("all processes to end") { pods.all.isEmpty ? true : nil }
    }

    @Test func `what a pod says is in its log, and why it fails is in its status`() throws {
        let plane = try ControlPlane(roles: nil)
        let pods = PodProcesses(of: plane)
        defer { pods.end() }
        try plane("create", "job", "once", "--image=host", "--", "sh", "-c", "echo one; echo two")
        try plane("wait", "--for=condition=Complete", "job/once", "--timeout=100s")
        #expect(try plane("logs", "job/once") == "one\ntwo\n")
        #expect(try plane("logs", "job/once", "--tail=1") == "two\n")
        try plane("run", "bad", "--image=host", "--command", "--", "/nope")
        try eventually("the reason") {
            let reason = try plane(
                "get", "pod", "bad", "-o",
                "jsonpath={.status.containerStatuses[0].lastState.terminated.message}")
            return reason.contains("/nope") ? true : nil
        }
        try plane("delete", "pod", "bad")
        try plane("delete", "job", "once")
        try eventually("all processes to end") { pods.all.isEmpty ? true : nil }
    }

    @Test func `what has ended with or before a server is not run again by the next`() throws {
        let plane = try ControlPlane.endingPods()
        let pods = PodProcesses(of: plane)
        defer { pods.end() }
        let line = "echo said; echo run >> '\(plane.scratch.path)/runs'"
        try plane("create", "job", "once", "--image=host", "--", "sh", "-c", line)
        try plane("wait", "--for=condition=Complete", "job/once", "--timeout=100s")
        try plane("run", "long", "--image=host", "--restart=Never", "--command", "--", "sleep", "1000")
        try plane("wait", "--for=condition=Ready", "pod/long", "--timeout=100s")
        try plane.stop()
        #expect(pods.all.isEmpty)
        try plane.start()
        try plane("wait", "--for=jsonpath={.status.phase}=Failed", "pod/long", "--timeout=100s")
        #expect(try plane("logs", "job/once") == "said\n")
        #expect(plane.scratch.text("runs") == "run\n")
        try plane("delete", "job,pod", "--all")
        try eventually("all files to go") { pods.files.isEmpty ? true : nil }
    }

    /// As after a slip of somebody who writes to the store itself.
    @Test func `a pod that cannot be read in the store goes on until it is deleted`() throws {
        let plane = try ControlPlane(roles: nil)
        let pods = PodProcesses(of: plane)
        defer { pods.end() }
        for (name, seconds) in [("one", "987001"), ("two", "987002")] {
            try plane("run", name, "--image=host", "--command", "--", "sleep", seconds)
            try plane("wait", "--for=condition=Ready", "pod/" + name, "--timeout=100s")
        }
        let running = pods.naming("sleep 987001")
        #expect(running.count == 1)
        // Neither is a pod, though one of them is JSON.
        for (name, value) in [("one", "{}"), ("two", "{")] {
            let answer = try ChildProcess.run(
                [
                    Programs.etcdctls.last!.path, "--endpoints=" + plane.storeAddress,
                    "--dial-timeout=30s", "--command-timeout=60s", "put",
                    "/registry/core/pods/default/" + name, value,
                ], variables: ["ETCDCTL_API": "3"])
            #expect(answer.output == "OK\n", "\(answer.errors)")
        }
        // Once one of them is gone, the node lists its pods anew.
        let address = "/api/v1/namespaces/default/pods/"
        _ = try plane.request("DELETE", address + "two")
        try eventually("the deleted pod to end") {
            pods.naming("sleep 987002").isEmpty ? true : nil
        }
        #expect(pods.naming("sleep 987001") == running)

        plane.kill()
        // The files of a pod that is gone go after the processes of all such pods.
        let stranger = plane.scratch.path + "/data/node/pods/gone"
        try FileManager.default.createDirectory(
            atPath: stranger, withIntermediateDirectories: true)
        try plane.start()
        try eventually("the node to look for strangers") {
            FileManager.default.fileExists(atPath: stranger) ? nil : true
        }
        #expect(pods.naming("sleep 987001") == running)
        _ = try plane.request("DELETE", address + "one")
        try eventually("all processes to end") { pods.all.isEmpty ? true : nil }
        try eventually("all files to go") { pods.files.isEmpty ? true : nil }
    }

    @Test func `no privileges are needed`() throws {
        let plane = try ControlPlane.unprivileged()
        let pods = PodProcesses(of: plane)
        defer { pods.end() }
        let member = try ChildProcess.run(
            [
                Programs.etcdctls.last!.path, "--endpoints=" + plane.storeAddress,
                "--dial-timeout=30s", "--command-timeout=60s", "put", "a", "b",
            ], variables: ["ETCDCTL_API": "3"])
        #expect(member.output == "OK\n", "\(member.errors)")
        let line = "grep CapEff /proc/self/status"
        try plane("create", "job", "once", "--image=host", "--", "sh", "-c", line)
        try plane("wait", "--for=condition=Complete", "job/once", "--timeout=100s")
        #expect(try plane("logs", "job/once") == "CapEff:\t0000000000000000\n")
        try plane("delete", "job", "once")
        try eventually("all processes to end") { pods.all.isEmpty ? true : nil }
    }

    private static func address(of service: String, _ plane: ControlPlane) throws -> String {
        try eventually("the address of a service") {
            let address = try plane(
                "get", "service", service, "-o", "jsonpath={.spec.clusterIP}")
            return address.isEmpty ? nil : address
        }
    }

    private static func status(_ address: String) throws -> String {
        try ChildProcess.run(
            ["/usr/bin/curl", "--silent", "--output", "/dev/null", "--write-out", "%{http_code}",
            address]).output
    }
}

extension ControlPlane {
    /// Starts so many requests, one after the other; each status is a line of its output.
    fileprivate func start(counting count: Int, of address: String) throws -> ChildProcess {
        let loop = """
            for i in $(seq \(count)); do
                /usr/bin/curl --silent --max-time 100 --output /dev/null \
                    --write-out '%{http_code}\\n' '\(address)' || true
            done
            """
        return try ChildProcess(["/bin/sh", "-c", loop])
    }
}
