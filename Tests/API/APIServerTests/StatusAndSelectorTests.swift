import ResourceModel
import Testing

@Suite struct StatusAndSelectorTests {
    @Test(arguments: [
        ("device.attributes['a.dev'].model == 'x'", true), ("device.driver ==", false),
        ("device.colour == 'red'", false), ("device.driver", false),
    ])
    func `a DeviceClass needs selectors that compile`(source: String, isValid: Bool) async throws {
        try await TestServer.run { server in
            let selector: JSON = ["cel": ["expression": .string(source)]]
            let answer = try await server.post(
                "/apis/resource.k8s.io/v1/deviceclasses", "c", ["spec": ["selectors": [selector]]])
            #expect(answer.json["reason"] == (isValid ? nil : "Invalid"))
        }
    }

    @Test func `a write to the status of a policy leaves its annotations alone`() async throws {
        try await TestServer.run { server in
            let policies = "/apis/admissionregistration.k8s.io/v1/validatingadmissionpolicies"
            let rule: JSON = [
                "apiGroups": ["apps"], "apiVersions": ["v1"], "operations": ["CREATE"],
                "resources": ["deployments"],
            ]
            let spec: JSON = [
                "matchConstraints": ["resourceRules": [rule]],
                "validations": [["expression": "true"]],
            ]
            try await server.create(policies, "p", ["spec": spec])
            let answer = try await server.merge(
                policies + "/p/status", ["metadata": ["annotations": ["a": "b"]]])
            #expect(answer.json["metadata"]["name"] == "p")
            #expect(answer.json["metadata"]["annotations"] == nil)
        }
    }
}
