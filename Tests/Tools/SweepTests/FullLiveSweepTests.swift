import Foundation
import ResourceModel
import TestThreads
import Testing

@testable import APIServer
@testable import EndToEndSupport

/// The sweep against a real server, whose shells the pure part does not reach.
@Suite(.ownThreads) struct FullLiveSweepTests {
    /// The server has no node, which would run what the pods say.
    @Test func `a server outlives every swept object`() throws {
        let plane = try ControlPlane(roles: "store,api,controllers")
        let enabled = try ChildProcess.run(
            [
                Programs.keelson, "model", "enable-kserve", "--kubeconfig=/dev/null",
                "--server=https://127.0.0.1:\(plane.apiPort)",
                "--certificate-authority=\(plane.certificateAuthority)",
                "--token=\(ControlPlane.token)",
            ],
            within: .seconds(120))
        try #require(enabled.exitCode == 0, "\(enabled.errors)")
        let sweep = try Sweep(seed: SweepRunner.seed, isWhole: false)
        let path = plane.scratch.path + "/objects"
        try Data().write(to: URL(filePath: path))
        let file = try FileHandle(forWritingTo: URL(filePath: path))
        func write(_ object: JSON, _ description: String, stays: Bool) throws {
            guard let kind = sweep.world.resource(of: object)?.kind else { return }
            let line: JSON = [
                "object": object, "resource": .string(kind.resource), "stays": .bool(stays),
                "hasStatus": .bool(kind.hasStatus), "description": .string(description),
            ]
            try file.write(contentsOf: line.encoded + [UInt8(ascii: "\n")])
        }
        for sample in sweep.world.samples
        where sample["kind"] == "Model" || sample["kind"] == "ServingRuntime" {
            try write(sample, "a sample", stays: true)
        }
        for test in sweep.cases {
            if let object = sweep.admitted(test) {
                try write(object, test.description, stays: false)
            }
        }
        try file.close()
        try run("objects", plane, path)
    }

    @Test func `a server outlives extreme queries and headers`() throws {
        let plane = try ControlPlane(roles: nil)
        let pods = PodProcesses(of: plane)
        defer { pods.end() }
        try plane(
            "run", "p", "--image=host", "--command", "--", "sh", "-c", "echo line; exec sleep 10000"
        )
        try plane("wait", "pod/p", "--for=condition=Ready", "--timeout=120s")
        try run(
            "requests", plane,
            World.directory.appending(path: "../../../Sources/API/APIServer").path)
    }

    private func run(_ part: String, _ plane: ControlPlane, _ argument: String) throws {
        let script = World.directory.appending(path: "live.py").path
        let answer = try ChildProcess.run(
            [
                "/usr/bin/python3", "-B", script, "\(plane.apiPort)", plane.certificateAuthority,
                ControlPlane.token, part, argument,
            ],
            within: .seconds(3_600))
        let log = plane.scratch.text("log")
        print(answer.output)
        #expect(answer.exitCode == 0, "\(answer.errors)\n\(log.suffix(4_000))")
        // A supervised process is restarted, and only the log tells of its end.
        #expect(!log.contains("Fatal error") && !log.contains("crashed"), "\(log.suffix(4_000))")
    }
}
