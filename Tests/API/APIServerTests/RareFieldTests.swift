import ResourceModel
import Testing

@Suite(.timeLimit(.minutes(15))) struct RareFieldTests {
    @Test func `an SCTP port draws a warning`() async throws {
        try await TestServer.run { server in
            let services = "/api/v1/namespaces/default/services?dryRun=All"
            for (name, isWarned) in ["SCTP": true, "UDP": false] {
                let port: JSON = ["port": 9, "protocol": .string(name)]
                let answer = try await server.post(services, "s", ["spec": ["ports": [port]]])
                #expect(answer.status == 201)
                #expect((answer.header("warning")?.contains("SCTP") == true) == isWarned)
            }
        }
    }

    @Test func `a validation rule reads the system's time zones`() async throws {
        try await TestServer.run { server in
            var schema = CustomResourceTests.schema
            let noon: JSON = [
                "type": "string", "format": "date-time",
                "x-kubernetes-validations": [["rule": "self.getHours('Europe/Berlin') == 12"]],
            ]
            schema.setValue(noon, at: "properties.spec.properties.noon")
            let defined = try await server.send(
                "POST", CustomResourceTests.definitions, CustomResourceTests.definition(schema))
            try #require(defined.status == 201, "\(defined.text)")
            let verdicts = [
                "2025-01-15T11:00:00Z": 201, "2025-07-15T10:00:00Z": 201,
                "2025-07-15T11:00:00Z": 422,
            ]
            for (time, status) in verdicts {
                let widget = CustomResourceTests.widget(["size": 1, "noon": .string(time)])
                let answer = try await server.send(
                    "POST", CustomResourceTests.widgets + "?dryRun=All", widget)
                #expect(answer.status == status, "\(time): \(answer.text)")
            }
        }
    }
}
