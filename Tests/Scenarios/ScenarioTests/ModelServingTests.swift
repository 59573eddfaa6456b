import Foundation
import TestSupport
import TestThreads
import Testing

private func areInstalled(_ tools: String...) -> Bool {
    tools.allSatisfy { FileManager.default.fileExists(atPath: "\(BuiltPrograms.tools)/\($0)/bin") }
}

@Suite(
    .serialized, .ownThreads,
    .enabled(if: TestHost.isRoot, "network namespaces need root"))
struct ModelServingTests {
    @Test func `models are served, rolled out and scaled on the pod network`() throws {
        try Scenario.run("Models/run", "containerd", "cases")
    }

    @Test func `one command uploads, serves and rolls back a local model`() throws {
        try Scenario.run("Models/run", "process", "serve")
    }

    @Test func `a Python model keeps its contract with stock clients and files`() throws {
        try Scenario.run(
            "Models/run", "process", "contracts", "each_client", "unit_tests", "scored")
    }
}

@Suite(.ownThreads, .enabled(if: TestHost.isRoot, "network namespaces need root"))
struct FullModelServingTests {
    @Test func `KServe's kinds, MLflow's registry and cloud sources work with mocks`() throws {
        try Scenario.run("Models/run", "containerd", "migration")
    }

    @Test func `webhooks and checks gate rollouts, and refused writes show`() throws {
        try Scenario.run("Models/run", "containerd", "gates")
    }

    @Test func `the LLM gateway checks keys, counts tokens and routes by prefix`() throws {
        try Scenario.run("Models/run", "process", "llm")
    }

    @Test func `a server on all addresses does not answer for its successor`() throws {
        try Scenario.run("Models/run", "process", "cases", "all_addresses")
    }

    @Test func `an Ingress serves hosts, paths and TLS to another machine`() throws {
        try Scenario.run("Models/run", "containerd", "ingress")
    }

    @Test func `a device plugin's devices reach one container each`() throws {
        try Scenario.run("Models/run", "containerd", "devices")
    }

    @Test(arguments: ["process", "tenant", "stock"])
    func `a model keeps its answers through git, a second cluster and a restore`(cluster: String)
        throws
    {
        try Scenario.run("Models/git", cluster)
    }

    @Test(arguments: ["cases", "devices", "ingress"])
    func `the scenario passes on the process runtime too`(script: String) throws {
        try Scenario.run("Models/run", "process", script)
    }

    @Test func `no request is lost on three nodes`() throws { try Scenario.run("Models/nodes") }

    @Test(.enabled(if: areInstalled("mlserver"), "needs `make model-servers`"))
    func `nor by MLServer from an image, under restricted`() throws {
        try Scenario.run("Models/mlserver", "3")
    }

    @Test func `the installation on a stock Kubernetes guards, downloads and is removed`() throws {
        try Scenario.run("Models/stock", "stock_install")
    }

    @Test func `the CLI reaches pods and patches models on a stock Kubernetes`() throws {
        try Scenario.run("Models/stock", "stock_cli")
    }

    @Test func `gateway pods share their limits, and lose no request`() throws {
        try Scenario.run("Models/stock", "stock_gateways")
    }

    /// The cases that are left out need Keelson's nodes or its other controllers.
    @Test func `the rollout scenarios pass on a stock Kubernetes too`() throws {
        try Scenario.run(
            "Models/stock", "rollouts",
            "judging:never_answers,bad_input,health,checks_decide,failing,dot",
            "operations:promoted,steps,shadow,slower,replicas,alias,one_line,without_effect",
            "cases:promotion,wakes,500,crash,timeout", "gates:webhook_holds,first_revision",
            "llm:engine,late_first,server_is_down")
    }

    @Test(.enabled(if: areInstalled("mlserver"), "needs `make model-servers`"))
    func `one manifest serves a real model on both systems`() throws {
        try Scenario.run("Models/run", "containerd", "portable")
        try Scenario.run("Models/stock", "portable")
    }

    @Test func `a tenant serves models on two nodes`() throws { try Scenario.run("Models/tenant") }

    @Test(.enabled(if: areInstalled("llama"), "needs `make model-servers`"))
    func `a tenant's files run on the built-in runtimes, and outlive all disks`() throws {
        try Scenario.run("Models/serve-tenant")
    }

    @Test func `the guide works as it stands`() throws {
        try Scenario.run("Models/online", "guide")
    }

    @Test func `the guide for a stock Kubernetes works as it stands`() throws {
        try Scenario.run("Models/stock", "stock_guide")
    }

    @Test func `models of the newest release of each library answer as in training`() throws {
        try Scenario.run(
            "Models/online", "predictions", "sklearn-3", "xgboost-3", "lightgbm-3", "onnx-3",
            "mlflow-3", "own-3", "others", "torch-3")
    }

    @Test(.enabled(if: areInstalled("model-libraries"), "needs `make model-servers`"))
    func `each objective and task of a library answers as the library does`() throws {
        try Scenario.run("Models/libraries")
    }

    @Test func `contracts hold on containerd and on a stock Kubernetes`() throws {
        try Scenario.run("Models/run", "containerd", "contracts")
        try Scenario.run("Models/stock", "contracts")
    }

    @Test func `clients of every earlier contract get the library's answers`() throws {
        try Scenario.runSeeded("Models/run", batch: 3) { ["process", "lives", $0] }
    }

    @Test func `Python models work alike on containerd and on a stock Kubernetes`() throws {
        try Scenario.run("Models/run", "containerd", "environments")
        try Scenario.run("Models/stock", "environments")
    }

    @Test func `the LLM gateway works on the pod network too`() throws {
        try Scenario.run("Models/run", "containerd", "llm")
    }

    @Test func `rollouts are steered and watched with the CLI`() throws {
        try Scenario.run("Models/run", "containerd", "operations")
    }

    @Test(arguments: ["process", "containerd"])
    func `ten rollouts and a server restart lose no request`(runtime: String) throws {
        try Scenario.run("Models/run", runtime, "rollouts")
    }

    @Test(.enabled(if: areInstalled("kserve", "mlflow"), "needs `make model-servers`"))
    func `KServe's client gets a prediction, and MLflow's alias steers rollouts`() throws {
        try Scenario.run("Models/run", "containerd", "real_migration")
    }

    @Test(.enabled(if: areInstalled("mlserver", "seaweedfs"), "needs `make model-servers`"))
    func `MLServer and MLflow serve models from SeaweedFS`() throws {
        try Scenario.run("Models/run", "containerd", "servers")
    }

    @Test(.enabled(if: areInstalled("model-clients", "llama"), "needs `make model-servers`"))
    func `models from the hub answer the openai client`() throws { try Scenario.run("Models/hub") }

    @Test func `versions are judged by their own failures, and steered by headers`() throws {
        try Scenario.run("Models/run", "containerd", "judging")
    }

    @Test func `Python models get their own packages, inputs and examples`() throws {
        try Scenario.run("Models/run", "process", "environments")
    }
}

@Suite(.ownThreads, .enabled(if: TestHost.isRoot, "network namespaces need root"))
struct FullReleaseModelServingTests {
    @Test func `models of three releases of each library answer as in training`() throws {
        try Scenario.run("Models/online", "predictions")
    }

    @Test(.enabled(if: areInstalled("mlserver"), "needs `make model-servers`"))
    func `thirty rollouts of MLServer on three nodes lose no request`() throws {
        try Scenario.run("Models/mlserver", "30")
    }
}
