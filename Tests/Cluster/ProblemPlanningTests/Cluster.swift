import ClusterPlanning
import Diagnosis
import Objects
import ProblemPlanning
import ResourceModel

/// Performs a planner's steps and messages every two seconds, as the controller does.
struct Cluster {
    var planner = ProblemPlanner()
    var stored: [Problem] = []
    var messages: [[String]] = []
    var texts: [String] = []
    var working: [String: WallTime] = [:]
    var writes = 0
    var receives = true
    var now = WallTime(seconds: 1_000)

    mutating func run(_ findings: [Finding], for seconds: Int) {
        for _ in 0..<seconds / 2 {
            now = WallTime(seconds: now.seconds + 2)
            planner.observe(findings, working: working, stored: stored, at: now)
            let due = planner.announcements(stored: stored, at: now)
            if receives, !due.isEmpty {
                messages.append(due.map { ($0.isOpen ? "+" : "-") + $0.subject.name }.sorted())
                texts.append(
                    String(
                        decoding: ProblemMessage(due, as: .ntfy, .absent, at: now).body,
                        as: UTF8.self))
            }
            for var problem in due where receives || problem.notification == nil {
                problem.notification = !receives ? .pending : problem.isOpen ? .opened : .ended
                save(problem)
            }
            for step in planner.steps(stored: stored, at: now) {
                switch step {
                case .open(var problem, let finding):
                    problem.record(finding)
                    problem.recordHosts(of: finding, among: [])
                    save(problem)
                case .explain(var problem, let outage, let cause):
                    problem.record(outage, cause: cause)
                    save(problem)
                case .end(let problem), .change(let problem): save(problem)
                case .delete(let problem): stored.removeAll { $0.name == problem.name }
                }
            }
        }
    }

    private mutating func save(_ problem: Problem) {
        writes += 1
        stored = stored.filter { $0.name != problem.name } + [problem]
    }
}
