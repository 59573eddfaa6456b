import TestSupport
import TestThreads
import Testing

@Suite(.ownThreads, .enabled(if: TestHost.isRoot, "network namespaces need root"))
struct StoreLinkTests {
    @Test func `a member that nobody can dial serves and leads`() throws {
        try Scenario.run("Store/links", "one_way")
    }
}

@Suite(.ownThreads, .enabled(if: TestHost.isRoot, "network namespaces need root"))
struct FullStoreLinkTests {
    @Test func `a member joins a busy store over a slow and distant link`() throws {
        try Scenario.run("Store/links", "join", "300", "100", "100")
    }

    @Test func `distant members hold at most one needless election`() throws {
        try Scenario.run("Store/links", "steady", "300", "50")
    }
}
