internal import ArgumentParser
internal import ClusterAccess
internal import ClusterPlanning
internal import CommandSupport
internal import Diagnosis
internal import HostSystem
internal import Objects
internal import ProblemPlanning
internal import ResourceModel

struct ProblemDismissCommand: ClusterCommand {
    static let configuration = CommandConfiguration(
        commandName: "dismiss", abstract: "Close the outage of a host that you removed on purpose.",
        discussion: """
            An outage normally ends when a request to the host succeeds. A dismissed host is \
            reported again only if it recovers and then fails again.

            keelson problem dismiss old.example.org
            """)
    @Argument(help: "The host, as keelson status names it.") var host: String
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    func run(_ session: Session) throws {
        let namespace: String = session.namespaceIsGiven ? session.namespace : ""
        let open: [Problem] = try RecordedProblems.all(in: namespace, session).filter {
            $0.isOfHost && $0.isOpen
        }
        let meant: [Problem] = open.filter { $0.subject.name == host }
        guard !meant.isEmpty else {
            let others: String = open.map(\.subject.name).joined(separator: ", ")
            throw CommandFailure(
                "\(GoText.quoted(host)) has no open outage"
                    + (others.isEmpty
                        ? "; an outage is recorded after 15 seconds"
                        : "; these hosts have one: " + others))
        }
        for problem in meant {
            let place = ObjectPlace(
                try session.directory.kind(named: "problems.keelson.dev"),
                namespace: problem.namespace, name: problem.name)
            let patch: JSON = ["spec": ["dismissedAt": WallTime(seconds: Standard.nowSeconds).json]]
            _ = try session.patch(place, patch, type: .merge, manager: "keelson")
            Standard.say("problem/\(problem.name) dismissed")
        }
    }
}
