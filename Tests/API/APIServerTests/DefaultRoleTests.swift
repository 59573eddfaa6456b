import ResourceModel
import Testing

@testable import APIServer

/// The roles and bindings that a server makes when it starts.
@Suite(.timeLimit(.minutes(15))) struct DefaultRoleTests {
    private static let group = "/apis/rbac.authorization.k8s.io/v1"
    private static let view = "\(group)/clusterroles/view"

    @Test func `they are there, and come back with the next server`() async throws {
        try await TestServer.run { server in
            let roles = try await server.send("GET", "\(Self.group)/clusterroles")
            #expect(roles.json["items"].arrayValue?.count == 13, "\(roles.text)")
            let bindings = try await server.send("GET", "\(Self.group)/clusterrolebindings")
            #expect(bindings.json["items"].arrayValue?.count == 6, "\(bindings.text)")
            let view = try await server.send("GET", Self.view)
            #expect(
                view.json["metadata"]["labels"]["kubernetes.io/bootstrapping"] == "rbac-defaults")
            #expect(try await server.send("DELETE", Self.view).status == 200)
            try await TestServer.run(on: server.store, server.parts.service.log) { other in
                let back = try await other.send("GET", Self.view)
                #expect(back.json["rules"] == view.json["rules"], "\(back.text)")
                // What is as it should be is not written again.
                let edit = try await other.send("GET", "\(Self.group)/clusterroles/edit")
                let versions = (roles.json["items"].arrayValue ?? []).map { $0["metadata"] }
                #expect(versions.contains(edit.json["metadata"]))
            }
        }
    }

    /// A full store takes none, and the server is needed to mend it.
    @Test func `a server starts without them on a store that takes no writes`() async throws {
        try await TestServer.run { server in
            #expect(try await server.send("DELETE", Self.view).status == 200)
            let store = FleetingStore(server.store)
            store.interrupt { throw APIFailure.stopping }
            try await TestServer.run(on: store, server.parts.service.log) { other in
                while try await other.send("GET", Self.view).status != 200 {}
            }
        }
    }
}
