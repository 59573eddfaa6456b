import Testing

@testable import ClusterHost

@Suite struct ServerRolesTests {
    @Test func `a server has every role unless told otherwise`() throws {
        let all = try ServerRoles(nil, needsStore: true)
        #expect(ServerRoles.Role.allCases.allSatisfy(all.contains))
        let some = try ServerRoles("api,store", needsStore: true)
        #expect(ServerRoles.Role.allCases.filter(some.contains) == [.store, .api])
    }

    @Test(arguments: [
        ("store,api,nodes", ServerRoles.Problem.unknown("nodes")), ("api", .missing(.store)),
        ("store,node", .missing(.api)), ("", .missing(.store)),
    ])
    func `a list that cannot work is refused`(_ text: String, _ problem: ServerRoles.Problem) {
        #expect(throws: problem) { try ServerRoles(text, needsStore: true) }
    }

    @Test func `an external store replaces the store role`() throws {
        #expect(try !ServerRoles("api", needsStore: false).contains(.store))
    }
}
