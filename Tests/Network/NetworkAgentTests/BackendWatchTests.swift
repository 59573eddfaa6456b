import GatewayModel
import Planning
import Testing

@testable import NetworkAgent

@Suite struct BackendWatchTests {
    /// Each word is a second, and each letter a request: `s` succeeds, `e` fails and `a` is abandoned.
    /// `N` replaces the pods.
    @Test(arguments: [
        ("e e e e", false), ("e e e e e", true), ("sssss eeeee", true), ("eeeee s", false),
        ("es es es es es s", true), ("ssssse ssssse ssssse ssssse ssssse ssssse", false),
        ("a a a a a", true), ("as as as as as as", false), ("eeeee N", false),
        ("eeeee N eeeee", true),
    ])
    func `a backend fails if enough of its recent requests do`(story: String, fails: Bool) {
        let watch = Self.watch(story)
        #expect((watch.failure != nil) == fails)
        #expect(watch.needsPublishing == fails)
    }

    @Test(arguments: [("s e e N eeeee", 2), ("s e e N s eeeee", 6)])
    func `an outage that new pods do not end keeps its start`(story: String, start: Int64) {
        #expect(Self.watch(story).failure?.since.seconds == start)
    }

    private static func watch(_ story: String) -> BackendWatch {
        var (watch, report, replicas) = (BackendWatch(), RouteReport(), ["old"])
        for (second, word) in (" " + story).split(separator: " ", omittingEmptySubsequences: false)
            .enumerated()
        {
            for letter in word {
                switch letter {
                case "N": replicas = ["new"]
                case "a": report.abandoned = (report.abandoned ?? 0) + 1
                default:
                    report.revisions["", default: RequestCounts()].record(
                        isError: letter == "e", microseconds: 1)
                }
            }
            watch.observe(report, replicas: replicas, at: WallTime(seconds: Int64(second)))
        }
        return watch
    }
}
