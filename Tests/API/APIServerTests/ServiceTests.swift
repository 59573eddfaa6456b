import Primitives
import ResourceModel
import StoreModel
import Testing

@testable import APIServer

/// Services and their virtual addresses.
@Suite(.timeLimit(.minutes(15))) struct ServiceTests {
    static let services = "/api/v1/namespaces/default/services"

    static func service(_ name: String, at address: JSON? = nil) -> JSON {
        var service: JSON = [
            "apiVersion": "v1", "kind": "Service", "metadata": ["name": .string(name)],
            "spec": ["ports": [["port": 80]]],
        ]
        service["spec"]["clusterIP"] = address
        return service
    }

    @Test func `a service has its address in the answer to its creation`() async throws {
        try await TestServer.run { server in
            let made = try await server.send("POST", Self.services, Self.service("web"))
            #expect(made.status == 201, "\(made.text)")
            let address = try #require(made.json["spec"]["clusterIP"])
            #expect(address.stringValue?.hasPrefix("127.") == true)
            #expect(made.json["spec"]["clusterIPs"] == [address])
            let read = try await server.send("GET", "\(Self.services)/web")
            #expect(read.json == made.json)
            let headless = try await server.send(
                "POST", Self.services, Self.service("headless", at: "None"))
            #expect(headless.json["spec"]["clusterIP"] == "None", "\(headless.text)")
        }
    }

    @Test func `two servers never give one address to two services`() async throws {
        try await TestServer.run { server in
            let store = FleetingStore(server.store)
            try await TestServer.run(on: store, server.parts.service.log) { other in
                // The address is free when the other server looks, and no more when it writes.
                store.interrupt {
                    let first = Self.service("first", at: "127.64.7.7")
                    _ = try await server.send("POST", Self.services, first)
                }
                let late = try await other.send(
                    "POST", Self.services, Self.service("late", at: "127.64.7.7"))
                #expect(late.status == 422, "\(late.text)")
                let addresses = try await withThrowingTaskGroup(of: String.self) { group in
                    for number in 0..<20 {
                        group.addTask {
                            let made = try await (number % 2 == 0 ? server : other).send(
                                "POST", Self.services, Self.service("web-\(number)"))
                            #expect(made.status == 201, "\(made.text)")
                            return made.json["spec"]["clusterIP"].stringValue ?? ""
                        }
                    }
                    var addresses: Set<String> = []
                    for try await address in group { addresses.insert(address) }
                    return addresses
                }
                #expect(addresses.count == 20)
            }
        }
    }

    @Test func `a new service costs the same however many there are`() async throws {
        try await TestServer.run { server in
            for name in ["a", "b", "c"] {
                _ = try await server.send("POST", Self.services, Self.service(name))
            }
            let store = FleetingStore(server.store)
            try await TestServer.run(on: store, server.parts.service.log) { other in
                func servicesRead() -> Int {
                    let prefix = Bytes("/registry/core/services/".utf8)
                    return store.keysRead.count(where: { $0.starts(with: prefix) })
                }
                _ = try await other.send("POST", Self.services, Self.service("d"))
                let before = servicesRead()
                #expect(before >= 3)
                for name in ["e", "f"] {
                    let made = try await other.send("POST", Self.services, Self.service(name))
                    #expect(made.status == 201, "\(made.text)")
                }
                #expect(servicesRead() == before)
            }
        }
    }

    /// As older versions and backups may have brought it about.
    @Test func `an address that two services have is free once neither has it`() async throws {
        try await TestServer.run { server in
            let keys = RegistryKeys(group: "", resource: "services", isNamespaced: true)
            let address: JSON = "127.64.7.7"
            for name in ["a", "b"] {
                var service = Self.service(name, at: address)
                service["metadata"]["namespace"] = "default"
                let put = PutRequest(
                    key: keys.key(namespace: "default", name: name), value: service.encoded)
                _ = try await server.store.transaction(TransactionRequest(success: [.put(put)]))
            }
            // The first time nothing goes: the server has to have seen both.
            for (gone, status) in [("nobody", 422), ("a", 422), ("b", 201)] {
                _ = try await server.send("DELETE", "\(Self.services)/\(gone)")
                let made = try await server.send(
                    "POST", Self.services, Self.service("next", at: address))
                #expect(made.status == status, "\(made.text)")
            }
        }
    }

    @Test func `an address that is asked for must be free and of the range`() async throws {
        try await TestServer.run { server in
            func make(
                _ name: String, at address: JSON, _ options: String = ""
            ) async throws -> TestAnswer {
                try await server.send(
                    "POST", Self.services + options, Self.service(name, at: address))
            }
            // What is only tried takes nothing.
            let tried = try await make("a", at: "127.64.7.7", "?dryRun=All")
            #expect(tried.status == 201, "\(tried.text)")
            let made = try await make("a", at: "127.64.7.7")
            #expect(made.status == 201, "\(made.text)")
            let problem = "spec.clusterIPs: Invalid value: "
            let taken = try await make("b", at: "127.64.7.7")
            #expect(taken.status == 422)
            #expect(
                taken.message.hasSuffix(
                    problem + #"["127.64.7.7"]: failed to allocate IP 127.64.7.7: "#
                        + "provided IP is already allocated"), "\(taken.text)")
            let outside = try await make("b", at: "10.0.0.1")
            #expect(
                outside.message.hasSuffix(
                    problem + #"["10.0.0.1"]: failed to allocate IP 10.0.0.1: "#
                        + "the provided IP (10.0.0.1) is not in the valid range. "
                        + "The range of valid IPs is 127.64.0.0/12"), "\(outside.text)")
            #expect(try await make("a", at: "127.64.7.7").reason == "AlreadyExists")
            _ = try await server.send("DELETE", "\(Self.services)/a")
            let next = try await make("b", at: "127.64.7.7")
            #expect(next.status == 201, "\(next.text)")
        }
    }

    @Test func `a service has an address for as long as it is no name`() async throws {
        try await TestServer.run { server in
            func change(_ spec: JSON) async throws -> JSON? {
                let answer = try await server.send(
                    "PATCH", "\(Self.services)/web", ["spec": spec],
                    type: "application/merge-patch+json")
                #expect(answer.status == 200, "\(answer.text)")
                return answer.json["spec"]["clusterIP"]
            }
            _ = try await server.send("POST", Self.services, Self.service("web"))
            let name: JSON = ["type": "ExternalName", "externalName": "example.com"]
            #expect(try await change(name) == nil)
            #expect(try await change(["type": "ClusterIP"]) != nil)
        }
    }
}
