import Foundation
import TestSupport
import Testing

@testable import EndToEndSupport

/// The example operator's life on any API server.
struct WebsiteStory {
    var program = BuiltPrograms.besideTests("websites")
    let scratch: Scratch
    let kubeconfig: String

    @discardableResult
    func kubectl(_ line: String, input: String = "") throws -> String {
        let answer = try ChildProcess.run(
            [Programs.kubectls.last!.path, "--kubeconfig=" + kubeconfig]
                + line.split(separator: " ").map(String.init),
            variables: ["HOME": scratch.path], input: input)
        guard answer.exitCode == 0 else { throw TooLate(description: line + ": " + answer.errors) }
        return answer.output
    }

    func wait(for line: String, toPrint expected: String) throws {
        try eventually("`\(line)` to print \(expected)") {
            let found = try kubectl(line)
            guard found != expected else { return true }
            throw TooLate(description: found + "\n" + scratch.text("operator.log").suffix(2_000))
        }
    }

    func start(_ flags: String...) throws -> ChildProcess {
        try ChildProcess(
            [program, "--kubeconfig", kubeconfig, "--health-address", "none"] + flags,
            voice: .file(scratch.path + "/operator.log"))
    }

    func apply(_ name: String, _ spec: String) throws {
        try eventually("the CRD") {
            try kubectl(
                "apply --server-side -f -",
                input: """
                    apiVersion: example.org/v1
                    kind: Website
                    metadata: {name: \(name)}
                    spec: {\(spec)}
                    """)
        }
    }

    func waitForImages(_ images: String) throws {
        try wait(for: "get deployments -o jsonpath={..image}", toPrint: images)
    }

    /// - Parameters:
    ///   - restart: kills and starts the API server.
    ///   - compact: makes the server forget its history.
    func run(restart: () throws -> Void, compact: () throws -> Void) throws {
        let process = try start("--no-leader-elect")
        try apply("bad", "image: a, replicas: 1")
        try apply("blog", "image: a, future: kept")
        try waitForImages("a a")
        try wait(
            for: "get service blog -o jsonpath={..ownerReferences[0].kind}", toPrint: "Website")
        let entry = "get configmap default.blog -n kube-public --ignore-not-found -o name"
        try wait(for: entry, toPrint: "configmap/default.blog\n")
        let ready = #"{"status":{"replicas":1,"readyReplicas":1}}"#
        try kubectl("patch deployment blog --subresource=status --type=merge -p " + ready)
        try kubectl("wait --for=condition=Ready website/blog --timeout=100s")
        #expect(try kubectl("get website blog -o jsonpath={.spec.future}") == "kept")

        // As after a newer version of the CRD has been installed.
        let field = "/spec/versions/0/schema/openAPIV3Schema/properties/spec/properties/image"
        try kubectl(
            "patch crd websites.example.org --type=json -p "
                + #"[{"op":"remove","path":"\#(field)"}]"#)
        try apply("bad", "image: [1]")
        try wait(
            for: "get events --field-selector=reason=DecodeFailed"
                + " -o jsonpath={.items[0].involvedObject.name}", toPrint: "bad")

        try restart()
        try apply("blog", "image: b")
        try waitForImages("a b")

        // The operator misses these changes, and cannot resume its watches.
        process.signal(SIGSTOP)
        try restart()
        try apply("blog", "image: c")
        try kubectl("delete service blog")
        try apply("bad", "image: d")
        try compact()
        process.signal(SIGCONT)
        try waitForImages("d c")
        try wait(for: "get service blog -o name", toPrint: "service/blog\n")
        #expect(scratch.text("operator.log").contains("listing again"))

        try kubectl("delete website blog --timeout=100s")
        #expect(try kubectl(entry) == "")
        process.signal(SIGTERM)
        try eventually("the operator to exit") { process.isRunning ? nil : true }
        #expect(try process.finish().exitCode == 0)
    }

    static func run(on plane: ControlPlane, program: String? = nil) throws {
        var story = WebsiteStory(scratch: plane.scratch, kubeconfig: plane.kubeconfig)
        story.program = program ?? story.program
        try story.run {
            plane.kill()
            try plane.start()
        } compact: {
            let revision = try story.kubectl("get website bad -o jsonpath={..resourceVersion}")
            let answer = try ChildProcess.run(
                [
                    Programs.etcdctls.last!.path, "--endpoints=" + plane.storeAddress, "compact",
                    revision, "--dial-timeout=60s", "--command-timeout=60s",
                ],
                variables: ["ETCDCTL_API": "3"])
            try #require(answer.exitCode == 0, "\(answer.errors)")
        }
    }

    static func runInPod(program: String? = nil) throws {
        let plane = try ControlPlane.endingPods()
        defer { try? plane.stop() }
        var story = WebsiteStory(scratch: plane.scratch, kubeconfig: plane.kubeconfig)
        story.program = program ?? story.program
        try story.kubectl(
            "apply -f -", input: try ChildProcess.run([story.program, "--print-crds"]).output)
        try story.kubectl("apply -f \(Programs.root)/Sources/Tools/websites/rbac.yaml")
        try story.kubectl(
            "apply -f -",
            input: """
                apiVersion: v1
                kind: Pod
                metadata: {name: operator}
                spec:
                  serviceAccountName: websites
                  containers:
                  - {name: a, image: host, command: ["\(story.program)", --health-address, none]}
                """)
        do {
            try story.apply("blog", "image: a, replicas: 0")
            try story.kubectl("wait --for=condition=Ready website/blog --timeout=100s")
            try story.kubectl("delete website blog --timeout=100s")
            try story.waitForImages("")
        } catch {
            Issue.record(error, "\(try story.kubectl("logs operator"))")
        }
    }

    static func runOnKubernetes(program: String? = nil) throws {
        let cluster = try StoreCluster(
            .keelson, Setup(memberCount: 1, isSecure: true), flags: StoreCluster.calm)
        let kubernetes = try StockKubernetes(
            try #require(Programs.kubernetes.first), on: cluster, hasControllers: false)
        var story = WebsiteStory(
            scratch: cluster.scratch, kubeconfig: cluster.scratch.path + "/kubeconfig")
        story.program = program ?? story.program
        try story.run(restart: kubernetes.restartAPIServer) {
            // It compacts every two seconds.
            let revision = try story.kubectl("get website blog -o jsonpath={..resourceVersion}")
            try eventually("a compaction") {
                try story.kubectl("annotate namespace default --overwrite tick=\(Deadline.now)")
                let read = try ChildProcess.run(
                    [Programs.etcdctls.last!.path] + cluster.flagsOfTools()
                        + ["get", "a", "--rev=" + revision], variables: ["ETCDCTL_API": "3"])
                return read.errors.contains("compacted") ? true : nil
            }
        }
    }
}
