import APIClient
import CommandSupport
import Commands
import Environment
import ResourceModel
import StoreModel
import Testing

@Suite struct SpellingTests {
    @Test(arguments: [
        ("-n shop get pods", "get -n shop pods"),
        ("--context=get apply -f a", "apply --context=get -f a"),
        ("rollout -n shop status deploy/web", "rollout status -n shop deploy/web"),
    ])
    func `connection flags may precede the verb`(given: String, expected: String) {
        let words = given.split(separator: " ").map(String.init)
        #expect(ClusterCommands.verbFirst(words).joined(separator: " ") == expected)
        #expect(
            ConnectionFlags.removed(from: words).first == ClusterCommands.verbFirst(words).first)
    }

    @Test func `errors of lower layers print as sentences`() {
        let errors: [any Error] = [
            DiskError.notFound(path: "/backups"), BackendError.noSpace,
            APIFailure(424, .unknown, "no backup"), KeyValueFailure.unavailable("no leader"),
        ]
        let expected = [
            "/backups does not exist", "no space left on the disk for the backend", "no backup",
            "no leader",
        ]
        #expect(errors.map { "\($0)" } == expected)
    }
}
