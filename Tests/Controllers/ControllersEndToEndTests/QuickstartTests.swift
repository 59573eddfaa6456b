import TestThreads
import Testing

@testable import EndToEndSupport

/// It asks the pods, since the Services' port 80 needs root. `WorkloadTests` go through those.
@Suite(.ownThreads) struct QuickstartTests {
    @Test func `the web page and the model respond, and go when they are deleted`() throws {
        let manifests = Programs.root + "/manifests"
        let plane = try ControlPlane(roles: nil)
        let pods = PodProcesses(of: plane)
        defer { pods.end() }
        func response(of selector: String, _ request: String) throws -> String {
            try eventually("a pod with \(selector) to respond") {
                let address = try plane(
                    "get", "pods", "-l", selector, "-o", "jsonpath={.items[0].status.podIP}")
                guard !address.isEmpty else { return nil }
                let answer = try plane.shell("curl -sf --max-time 30 \(address):8080" + request)
                return answer.exitCode == 0 ? answer.output : nil
            }
        }
        #expect(try plane.shell("keelson apply -f '\(manifests)/quickstart'").exitCode == 0)
        #expect(try !response(of: "app=web", "/").isEmpty)
        let prediction = try response(
            of: "models.keelson.dev/deployment=iris",
            "/v2/models/iris/infer -d '@\(manifests)/iris-request.json'")
        #expect(prediction.contains(#"["setosa", "versicolor"]"#))
        try plane("delete", "-f", manifests + "/quickstart")
        try eventually("all processes to end") { pods.all.isEmpty ? true : nil }
    }
}
