import Foundation
import Messages
import Objects
import ResourceModel
import TestSupport
import Testing

@testable import Generate

@Suite struct ViewTests {
    @Test func `the generated views are current`() throws {
        let root = BuiltPrograms.root + "/"
        let sources = Generate.sources()
        for (path, text) in sources {
            let isCurrent = try String(contentsOfFile: root + path, encoding: .utf8) == text
            #expect(isCurrent, "\(path) is stale: run `make views`")
        }
        let present = try Generate.directories.flatMap { directory in
            try FileManager.default.contentsOfDirectory(atPath: root + directory)
                .map { "\(directory)/\($0)" }
        }
        #expect(Set(present) == Set(sources.keys))
    }

    @Test func `an absent field can be told from its zero value, and removed`() {
        var pod = Pod(["spec": ["nodeName": "", "hostPID": .null, "future": true]])
        #expect(pod[optional: \.spec.nodeName] == "")
        #expect(pod[optional: \.spec.hostPID] == nil)
        #expect(pod[optional: \.spec.volumes] == nil)
        #expect(pod.status.isAbsent)
        pod[optional: \.spec.nodeName] = nil
        pod[optional: \.metadata.namespace] = nil
        pod.spec[optional: \.hostPID] = false
        #expect(pod.json == ["spec": ["hostPID": false, "future": true]])
    }

    @Test func `a message has only the fields that it is given, in the order of its schema`() {
        let request = KeelsonV1.ClaimRequest(overwrite: false, seconds: 7, node: nil)
        #expect(request.json.encodedText == #"{"overwrite":false,"seconds":7}"#)
        #expect(KeelsonV1.ClaimStatus(outcome: .absent).json == .emptyObject)
    }

    @Test func `a manifest names its kind, and a patch does not`() {
        #expect(
            Node.named("a") == ["apiVersion": "v1", "kind": "Node", "metadata": ["name": "a"]])
        #expect(Node.patch { $0.spec.unschedulable = false } == ["spec": ["unschedulable": false]])
        #expect(
            Resource.annotationPatch(["a": nil, "b": "1"])
                == ["metadata": ["annotations": ["a": .null, "b": "1"]]])
    }

    @Test func `a write makes the objects on its path, and keeps unknown fields`() {
        var deployment = Deployment(["spec": ["future": true, "replicas": 2]])
        deployment.spec.replicas = nil
        deployment.spec.template.metadata.labels["app"] = "web"
        deployment.spec.template.spec.volumes.append(.with { $0.name = "data" })
        let template: JSON = [
            "metadata": ["labels": ["app": "web"]], "spec": ["volumes": [["name": "data"]]],
        ]
        #expect(deployment.json == ["spec": ["future": true, "template": template]])
    }

    @Test func `removing what is absent makes no empty objects`() {
        var pod = Pod.with { _ in }
        pod.metadata.annotations["absent"] = nil
        pod.spec.securityContext?.runAsUser = 1
        #expect(pod.json == ["apiVersion": "v1", "kind": "Pod"])
    }

    @Test func `a field that was released as JSON is still inferred as JSON`() {
        let job = Job(["metadata": ["name": "a"], "spec": ["template": ["spec": [:]]]])
        let (metadata, template) = (job.metadata, job.spec.template)
        #expect(metadata["name"] == "a" && template["spec"] == [:])
    }

    @Test func `a view keeps unknown fields, and reads a wrong type as absent`() {
        let json: JSON = ["spec": ["replicas": "many", "paused": 1, "future": true]]
        let spec = Deployment(json).spec
        #expect(spec.replicas == nil && !spec.paused && spec.minReadySeconds == 0)
        #expect(spec.json["future"] == true)
    }

    @Test func `a time plus a duration saturates`() throws {
        let seconds = try #require(
            Toleration(["tolerationSeconds": .integer(.max)]).tolerationSeconds)
        #expect(WallTime(seconds: 10) + seconds == WallTime(seconds: .max))
    }
}
