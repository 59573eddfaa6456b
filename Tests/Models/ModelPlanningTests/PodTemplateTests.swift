import ModelKinds
import ResourceModel
import Testing

@Suite struct PodTemplateTests {
    @Test func `resources merge by key, and an inherited amount gives way`() {
        let base: JSON = [
            "resources": [
                "requests": ["cpu": "1", "memory": "2Gi"], "limits": ["cpu": "1", "memory": "2Gi"],
            ]
        ]
        let over: JSON = [
            "resources": ["requests": ["memory": "8Gi"], "limits": ["cpu": "500m", "a/gpu": "1"]]
        ]
        #expect(
            ModelPodTemplate.merge(base, over)["resources"] == [
                "requests": ["cpu": "500m", "memory": "8Gi"],
                "limits": ["cpu": "500m", "memory": "8Gi", "a/gpu": "1"],
            ])
    }

    @Test func `containers merge by name, and a probe or a variable is replaced whole`() {
        let base: JSON = [
            "name": "a", "image": "i", "readinessProbe": ["httpGet": ["port": 1]],
            "env": [["name": "X", "value": "1"]],
        ]
        var over: JSON = [
            "name": "a", "readinessProbe": ["tcpSocket": ["port": 2]],
            "env": [["name": "X", "valueFrom": [:]]],
        ]
        let merged = ModelPodTemplate.merge(
            ["containers": [base]], ["containers": [["name": "b"], over]])
        over["image"] = "i"
        #expect(merged["containers"] == [over, ["name": "b"]])
    }

    @Test func `all of a template but placement takes the permission to create pods`() {
        func reason(_ pod: JSON, was old: JSON? = nil) -> String? {
            ModelAPI.serverExtension.needsPodPermission(
                ["spec": ["template": ["spec": pod]]],
                old.map { ["spec": ["template": ["spec": $0]]] })
        }
        #expect(reason(["affinity": [:]]) == nil)
        #expect(reason(["hostPID": true], was: ["hostPID": true]) == nil)
        #expect(reason(["hostPID": true])?.contains("hostPID") == true)
        #expect(
            reason([:], was: ["runtimeClassName": "sandbox"])?.contains("runtimeClassName") == true)
    }

    @Test(arguments: [
        ("models:/iris@champion", RegistryURI?.some(.alias(name: "iris", "champion"))),
        ("models:/my model/3", .version(name: "my model", "3")),
        ("models:/a/Production", .stage(name: "a", "Production")),
        ("models:/m-1f", .logged("m-1f")), ("runs:/r/a/b", .run("r", path: "a/b")),
        ("models:/iris", nil),
        ("models:/iris@", nil), ("models://u:p@host/iris/1", nil), ("runs:/r/../x", nil),
        ("runs:/", nil),
    ])
    func `MLflow's URIs are read`(_ text: String, _ expected: RegistryURI?) {
        #expect(RegistryURI(text) == expected)
        #expect((ModelVolume.redacted(text) == text) || expected == nil)
    }
}
