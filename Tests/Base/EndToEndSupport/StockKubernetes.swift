import Foundation

/// The API server, the controllers and the scheduler of a stock Kubernetes, which keep all that
/// they know in a store of ours. There is no machine that would run anything.
final class StockKubernetes {
    private let cluster: StoreCluster
    private let certificates: Certificates
    private let address: String
    private var processes: [ChildProcess] = []
    private var commands: [[String]] = []

    /// Starts `programs` on a store that wants certificates, and waits until they serve.
    init(_ programs: String, on cluster: StoreCluster, hasControllers: Bool = true) throws {
        self.cluster = cluster
        certificates = cluster.certificates!
        let port = try Ports.free()
        address = "https://127.0.0.1:\(port)"
        try write("secret,admin,1,\"system:masters\"\n", to: "tokens")
        try write(
            """
            apiVersion: v1
            kind: Config
            clusters:
            - name: stock
              cluster: {server: "\(address)", certificate-authority: \(certificates.authority)}
            users: [{name: admin, user: {token: secret}}]
            contexts: [{name: stock, context: {cluster: stock, user: admin}}]
            current-context: stock
            """, to: "kubeconfig")
        try start(
            programs, "kube-apiserver",
            [
                "--etcd-servers=" + cluster.endpoints.joined(separator: ","),
                "--etcd-cafile=" + certificates.authority,
                "--etcd-certfile=" + certificates.client.certificate,
                "--etcd-keyfile=" + certificates.client.key,
                // So often that watches and lists meet it.
                "--etcd-compaction-interval=2s",
                "--bind-address=127.0.0.1", "--secure-port=\(port)",
                "--tls-cert-file=" + certificates.server.certificate,
                "--tls-private-key-file=" + certificates.server.key,
                "--service-account-issuer=https://kubernetes.default.svc",
                "--service-account-key-file=" + certificates.server.certificate,
                "--service-account-signing-key-file=" + certificates.server.key,
                "--token-auth-file=" + path("tokens"), "--authorization-mode=RBAC",
                "--service-cluster-ip-range=10.0.0.0/24",
                // It must not be a loopback address; nobody uses it.
                "--advertise-address=192.0.2.1",
            ])
        try waitUntilReady()
        guard hasControllers else { return }
        let client = [
            "--kubeconfig=" + path("kubeconfig"), "--leader-elect=false", "--secure-port=0",
        ]
        try start(
            programs, "kube-controller-manager",
            client + [
                // Nobody speaks for the machine that the scheduler is told of.
                "--controllers=*,-node-lifecycle-controller",
                "--service-account-private-key-file=" + certificates.server.key,
            ])
        try start(programs, "kube-scheduler", client)
    }

    /// Kills the API server and starts it again.
    func restartAPIServer() throws {
        processes[0].end()
        processes[0] = try ChildProcess(commands[0], voice: .file(path("kube.log")))
        try waitUntilReady()
    }

    private func waitUntilReady() throws {
        try eventually("the API server to be ready") {
            try call("get", "--raw", "/readyz") == "ok" ? true : nil
        }
    }

    /// Runs kubectl; a failure is an error.
    @discardableResult
    func call(_ words: String..., input: String = "") throws -> String {
        let answer = try ChildProcess.run(
            [Programs.kubectls.last!.path, "--kubeconfig=" + path("kubeconfig")] + words,
            variables: ["HOME": cluster.scratch.path], input: input)
        guard answer.exitCode == 0 else {
            let ended = processes.contains { !$0.isRunning }
            throw TooLate(
                description: words.joined(separator: " ") + ": " + answer.errors
                    + (ended ? cluster.scratch.text("kube.log").suffix(2_000) : ""))
        }
        return answer.output
    }

    private func start(_ folder: String, _ program: String, _ flags: [String]) throws {
        commands.append([folder + "/" + program] + flags)
        processes.append(
            try ChildProcess([folder + "/" + program] + flags, voice: .file(path("kube.log"))))
    }

    private func path(_ name: String) -> String { cluster.scratch.path + "/" + name }

    private func write(_ text: String, to name: String) throws {
        try text.write(toFile: path(name), atomically: true, encoding: .utf8)
    }
}
