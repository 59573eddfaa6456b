import ResourceModel
import Testing

@testable import APIServer

@Suite(.timeLimit(.minutes(15))) struct NodePortTests {
    private static func service(_ name: String, _ ports: JSON) -> JSON {
        ["metadata": ["name": .string(name)], "spec": ["type": "NodePort", "ports": ports]]
    }

    @Test func `node ports are allocated, kept, refused when taken and freed`() async throws {
        try await TestServer.run { server in
            let path = ServiceTests.services
            let dns = Self.service(
                "dns",
                [
                    ["name": "a", "port": 53], ["name": "b", "port": 53, "protocol": "UDP"],
                    ["name": "c", "port": 80],
                ])
            let made = try await server.send("POST", path, dns)
            let ports = (made.json["spec"]["ports"].arrayValue ?? []).compactMap {
                $0["nodePort"].integerValue
            }
            try #require(ports.count == 3, "\(made.text)")
            #expect(ports[0] == ports[1] && ports[0] != ports[2])
            #expect(ports.allSatisfy { (30_000...32_767).contains($0) })
            let replaced = try await server.send("PUT", path + "/dns", dns)
            #expect(
                replaced.json["spec"]["ports"] == made.json["spec"]["ports"], "\(replaced.text)")

            let rival = Self.service("rival", [["port": 80, "nodePort": .integer(ports[2])]])
            let refused = try await server.send("POST", path, rival)
            #expect(refused.status == 422 && refused.text.contains("port is already allocated"))
            let low = try await server.send(
                "POST", path, Self.service("low", [["port": 80, "nodePort": 22]]))
            #expect(low.status == 422 && low.text.contains("valid ports is 30000-32767"))
            #expect(try await server.send("DELETE", path + "/dns").status == 200)
            #expect(try await server.send("POST", path, rival).status == 201)
        }
    }
}
