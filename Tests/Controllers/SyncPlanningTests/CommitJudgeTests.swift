import Diagnosis
import Objects
import ResourceModel
import Testing

@testable import SyncPlanning

private func pod(_ container: String, _ status: String) throws -> PodReport {
    PodReport(
        Pod(
            try yaml(
                "{metadata: {name: db}, spec: {restartPolicy: Always, containers: [{name: c, \(container)}]}, status: {containerStatuses: [{name: c, \(status)}]}}"
            )),
        at: WallTime(seconds: 100))
}

private let running = "state: {running: {startedAt: '1970-01-01T00:01:20Z'}}"
private let probe = "startupProbe: {periodSeconds: 10, failureThreshold: 3}"

private func crashed(_ count: Int, after seconds: Int) -> String {
    "restartCount: \(count), lastState: {terminated: {startedAt: '1970-01-01T00:00:00Z', finishedAt: '1970-01-01T00:00:\(seconds < 10 ? "0" : "")\(seconds)Z'}}"
}

struct CommitJudgeTests {
    /// Each look is `SECONDS:HEALTH`, with further words for what else is seen. The timeout is 60 seconds, and pods must stay ready for 10.
    @Test(arguments: [
        ("0:ready", "wait"), ("0:ready 10:ready", "ready"), ("0:plain", "ready"),
        ("0:ready 5:waiting 6:ready 15:ready", "wait"),
        ("59:waiting", "wait"), ("60:waiting", "fail"), ("1:failed", "fail"),
        ("50:waiting:a 100:waiting:a", "wait"),
        ("50:waiting:a 100:waiting:b 150:waiting:a", "wait"),
        ("50:waiting:a 100:waiting:b 160:waiting:a", "fail"),
        ("500:waiting:starting 559:waiting", "wait"), ("500:waiting:starting 560:waiting", "fail"),
        ("500:supervised 559:waiting", "wait"),
        ("60:held", "hold"), ("60:held:Deployment", "fail"), ("60:waiting:Node", "hold"),
        ("0:ready 10:ready:Service", "wait"), ("0:ready 60:ready:Service", "fail"),
        ("0:ready 10:ready:crashing", "wait"), ("0:ready 60:ready:crashing", "fail"),
        ("0:ready 60:ready:restarted", "wait"), ("0:ready 10:ready:crashing 20:ready", "ready"),
    ])
    func `a commit gets its verdict`(looks: String, expected: String) throws {
        let healths: [Substring: MemberHealth] = [
            "ready": .ready(hasPods: true), "plain": .ready(hasPods: false),
            "waiting": .waiting("w"), "held": .held("h"),
            "failed": .failed("f"), "supervised": .supervised("s"),
        ]
        let reports: [Substring: PodReport] = try [
            "starting": pod(probe, running),
            "crashing": pod("", running + ", " + crashed(3, after: 15)),
            "restarted": pod("", running + ", " + crashed(1, after: 15)),
        ]
        var judge = CommitJudge(timeout: .seconds(60), settlingTime: .seconds(10))
        var verdicts: [String] = []
        for words in looks.split(separator: " ").map({ $0.split(separator: ":") }) {
            var facts = CommitJudge.Facts(
                now: .seconds(try #require(Int(words[0]))), health: try #require(healths[words[1]]))
            let extra = words.dropFirst(2).first ?? ""
            facts.pods = reports[extra] ?? PodReport()
            facts.milestones = extra.count == 1 ? [String(extra)] : []
            var verdict = judge.verdict(facts)
            if verdict == .inspect {
                facts.worse =
                    extra.first?.isUppercase == true
                    ? [
                        Finding(
                            ObjectID(String(extra), "", "x"), Finding.ReportedReason(rawValue: "R"),
                            "m")
                    ] : []
                verdict = judge.verdict(facts)
            }
            verdicts.append(String("\(verdict)".prefix { $0 != "(" }))
        }
        #expect(verdicts == Array(repeating: "wait", count: verdicts.count - 1) + [expected])
    }

    @Test(arguments: [
        (probe, running, true, false), (probe, running + ", started: true", false, false),
        ("startupProbe: {periodSeconds: 10, failureThreshold: 2}", running, false, false),
        ("", "state: {terminated: {exitCode: 1}}", false, true),
        ("readinessProbe: {initialDelaySeconds: 30}", running, true, false),
        ("", running, false, false),
        (probe, running + ", " + crashed(1, after: 15), false, true),
        ("", running + ", " + crashed(4, after: 2), false, false),
    ])
    func `probes give time, and restarts take it`(
        container: String, status: String, isStarting: Bool, hasRestarted: Bool
    ) throws {
        let report = try pod(container, status)
        #expect((report.starting != nil) == isStarting && (report.restarted != nil) == hasRestarted)
    }

    @Test(arguments: [
        ("Database", "", false), ("Database", "status: {observedGeneration: 1}", false),
        ("Database", "status: {observedGeneration: 2}", true),
        ("Database", "status: {phase: Up}", true),
        ("Database", "status: {conditions: [{type: Ready, status: 'False'}]}", false),
        ("Route", "", true), ("ReplicaSet", "status: {observedGeneration: 2}", false),
        ("ReplicaSet", "status: {observedGeneration: 2, availableReplicas: 1}", true),
    ])
    func `an object is healthy once its controller says so`(
        kind: String, status: String, isHealthy: Bool
    ) throws {
        let json = try yaml(
            "{apiVersion: apps/v1, kind: \(kind), metadata: {name: a, generation: 2}, \(status)}")
        #expect(
            (MemberHealth(json, rules: DiagnosisRules(), reportingKinds: ["Database.apps"]).obstacle
                == nil) == isHealthy)
    }
}
