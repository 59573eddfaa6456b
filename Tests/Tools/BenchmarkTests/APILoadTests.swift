import Testing

@testable import Benchmarks

@Suite struct APILoadTests {
    @Test func `only calls with a body name its type`() {
        let get = HTTPCall(method: "GET", path: "/a", token: "t").headers
        #expect(!get.contains { $0.name == "content-type" })
        #expect(get.contains { $0.name == "authorization" && $0.value == "Bearer t" })
        let patch = HTTPCall(method: "PATCH", path: "/a", contentType: "x/y", token: "t").headers
        #expect(patch.contains { $0.name == "content-type" && $0.value == "x/y" })
    }
}
