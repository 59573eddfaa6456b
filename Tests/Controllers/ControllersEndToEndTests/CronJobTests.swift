import Foundation
import TestThreads
import Testing

@testable import EndToEndSupport

/// Jobs that begin by the clock.
@Suite(.serialized, .ownThreads)
struct CronJobTests {
    /// Held, so that nothing begins by itself at first.
    private static let manifest = """
        apiVersion: batch/v1
        kind: CronJob
        metadata: {name: tick}
        spec:
          schedule: "* * * * *"
          suspend: true
          jobTemplate:
            spec:
              template:
                spec:
                  restartPolicy: Never
                  terminationGracePeriodSeconds: 0
                  containers:
                  - {name: tick, image: host, command: [sh, -c, 'echo tick']}
        """

    @Test func `jobs begin by hand and by the clock, and go with their cron job`() throws {
        let plane = try ControlPlane(roles: nil)
        let pods = PodProcesses(of: plane)
        defer { pods.end() }
        try plane("apply", "-f", "-", input: Self.manifest)
        try plane("create", "job", "early", "--from=cronjob/tick")
        try plane("wait", "--for=condition=Complete", "job/early", "--timeout=100s")
        #expect(try plane("logs", "job/early") == "tick\n")

        try plane("patch", "cronjob", "tick", "--type=merge", "-p", #"{"spec":{"suspend":false}}"#)
        // The next minute has to come first.
        let job = try eventually("a job by the clock", within: Duration.patience + .seconds(60)) {
            let lines = try plane("get", "jobs", "--no-headers").split(separator: "\n")
            let line = lines.first { $0.hasPrefix("tick-") && $0.contains(" 1/1 ") }
            return line?.split(separator: " ").first.map(String.init)
        }
        #expect(try plane("logs", "job/" + job) == "tick\n")
        try eventually("the status to tell of it") {
            let times = try plane(
                "get", "cronjob", "tick", "-o",
                "jsonpath={.status.lastScheduleTime} {.status.lastSuccessfulTime}")
            return times.split(separator: " ").count == 2 ? true : nil
        }

        let change = """
            [{"op": "replace", "path": "/spec/suspend", "value": true},
             {"op": "replace", "value": ["sleep", "987671"],
              "path": "/spec/jobTemplate/spec/template/spec/containers/0/command"}]
            """
        try plane("patch", "cronjob", "tick", "--type=json", "-p", change)
        try plane("create", "job", "late", "--from=cronjob/tick")
        try eventually("the changed job to run") {
            pods.naming("sleep 987671").isEmpty ? nil : true
        }
        try plane("delete", "cronjob", "tick")
        try eventually("all jobs and pods to go") {
            try plane("get", "jobs,pods", "-o", "name").isEmpty ? true : nil
        }
        try eventually("all processes to end") { pods.all.isEmpty ? true : nil }
    }
}
