import Foundation
import TestSupport
import TestThreads
import Testing

/// Runs a script of Scenarios, and expects its last words.
private func passes(_ command: String...) throws {
    let log = NSTemporaryDirectory() + "keelson-models-" + UUID().uuidString
    _ = FileManager.default.createFile(atPath: log, contents: nil)
    defer { try? FileManager.default.removeItem(atPath: log) }
    let output = try FileHandle(forWritingTo: URL(filePath: log))
    let process = Process()
    process.executableURL = URL(filePath: "/bin/bash")
    process.arguments =
        [BuiltPrograms.root + "/Tests/Models/ModelServingTests/Scenarios/" + command[0]]
        + [BuiltPrograms.keelson] + command.dropFirst()
    process.standardInput = FileHandle.nullDevice
    (process.standardOutput, process.standardError) = (output, output)
    try process.run()
    process.waitUntilExit()
    let text = try String(contentsOfFile: log, encoding: .utf8)
    #expect(process.terminationStatus == 0 && text.contains("scenario passed"), "\(text)")
}

private func areInstalled(_ tools: String...) -> Bool {
    tools.allSatisfy { FileManager.default.fileExists(atPath: "\(BuiltPrograms.tools)/\($0)/bin") }
}

@Suite(
    .serialized, .ownThreads, .tags(.allSubjects),
    .enabled(if: TestHost.isRoot, "network namespaces need root"))
struct ModelServingTests {
    @Test func `models are served, rolled out and scaled on the pod network`() throws {
        try passes("run.sh", "containerd", "cases")
    }

    @Test func `versions are judged by their own failures, and steered by headers`() throws {
        try passes("run.sh", "containerd", "judging")
    }

    @Test func `KServe's kinds, MLflow's registry and cloud sources work with mocks`() throws {
        try passes("run.sh", "containerd", "migration")
    }

    @Test func `webhooks and checks gate rollouts, and refused writes show`() throws {
        try passes("run.sh", "containerd", "gates")
    }

    @Test func `the LLM gateway checks keys, counts tokens and routes by prefix`() throws {
        try passes("run.sh", "process", "llm")
    }

    @Test func `one command uploads, serves and rolls back a local model`() throws {
        try passes("run.sh", "process", "serve")
    }

    @Test func `a server on all addresses does not answer for its successor`() throws {
        try passes("run.sh", "process", "cases", "all_addresses")
    }

    @Test func `an Ingress serves hosts, paths and TLS to another machine`() throws {
        try passes("run.sh", "containerd", "ingress")
    }

    @Test func `a device plugin's devices reach one container each`() throws {
        try passes("run.sh", "containerd", "devices")
    }
}

@Suite(.serialized, .ownThreads, .enabled(if: TestHost.isRoot, "network namespaces need root"))
struct FullModelServingTests {
    @Test(arguments: ["cases", "devices", "ingress"])
    func `the scenario passes on the process runtime too`(script: String) throws {
        try passes("run.sh", "process", script)
    }

    @Test func `no request is lost on three nodes`() throws { try passes("nodes.sh") }

    @Test(.enabled(if: areInstalled("mlserver"), "needs `make model-servers`"))
    func `nor by MLServer from an image, under restricted`() throws { try passes("mlserver.sh") }

    @Test func `the installation on a stock Kubernetes guards, downloads and is removed`() throws {
        try passes("stock.sh", "stock_install")
    }

    @Test func `gateway pods share their limits, and lose no request`() throws {
        try passes("stock.sh", "stock_gateways")
    }

    /// The cases that are left out need Keelson's nodes or its other controllers.
    @Test func `the rollout scenarios pass on a stock Kubernetes too`() throws {
        try passes(
            "stock.sh", "rollouts",
            "judging:never_answers,bad_input,health,checks_decide,failing,dot",
            "operations:promoted,steps,shadow,slower,replicas,alias,one_line,without_effect",
            "cases:promotion,wakes,500,crash,timeout", "gates:webhook_holds,first_revision",
            "llm:engine,late_first,server_is_down")
    }

    @Test(.enabled(if: areInstalled("mlserver"), "needs `make model-servers`"))
    func `one manifest serves a real model on both systems`() throws {
        try passes("run.sh", "containerd", "portable")
        try passes("stock.sh", "portable")
    }

    @Test func `a tenant serves models on two nodes`() throws { try passes("tenant.sh") }

    @Test(.enabled(if: areInstalled("built-in", "llama"), "needs `make model-servers`"))
    func `a tenant's files run on the built-in runtimes, and outlive all disks`() throws {
        try passes("serve-tenant.sh")
    }

    @Test(.enabled(if: areInstalled("built-in", "mlflow"), "needs `make model-servers`"))
    func `the guide works as it stands, and a node installs each runtime's packages`() throws {
        try passes("guide.sh")
    }

    @Test func `the LLM gateway works on the pod network too`() throws {
        try passes("run.sh", "containerd", "llm")
    }

    @Test func `rollouts are steered and watched with the CLI`() throws {
        try passes("run.sh", "containerd", "operations")
    }

    @Test(arguments: ["process", "containerd"])
    func `ten rollouts and a server restart lose no request`(runtime: String) throws {
        try passes("run.sh", runtime, "rollouts")
    }

    @Test(.enabled(if: areInstalled("kserve", "mlflow"), "needs `make model-servers`"))
    func `KServe's client gets a prediction, and MLflow's alias steers rollouts`() throws {
        try passes("run.sh", "containerd", "real_migration")
    }

    @Test(.enabled(if: areInstalled("mlserver", "seaweedfs"), "needs `make model-servers`"))
    func `MLServer and MLflow serve models from SeaweedFS`() throws {
        try passes("run.sh", "containerd", "servers")
    }

    @Test(.enabled(if: areInstalled("model-clients", "llama"), "needs `make model-servers`"))
    func `models from the hub answer the openai client`() throws { try passes("hub.sh") }
}
