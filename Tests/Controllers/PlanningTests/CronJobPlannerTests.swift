import HostSystem
import Planning
import Primitives
import ResourceModel
import Testing

@testable import PlanningSupport

/// Cron jobs as Kubernetes runs them. The tests begin at eight o'clock, and the jobs are named for
/// the minutes since 1970.
@Suite struct CronJobPlannerTests {
    private let cronJob = ObjectReference(.cronJob, "a", "tidy")
    private let nine = "tidy-30000060"
    private let ten = "tidy-30000120"
    private let eleven = "tidy-30000180"

    private func loop(_ spec: JSON = [:]) throws -> ControlLoop {
        var loop = ControlLoop([CronJobPlanner(zones: { ZoneDatabase.zone(named: $0) })])
        var object: JSON = [
            "apiVersion": "batch/v1", "kind": "CronJob",
            "metadata": ["name": "tidy", "namespace": "a"],
            "spec": [
                "schedule": "0 * * * *",
                "jobTemplate": [
                    "metadata": ["labels": ["app": "tidy"], "annotations": ["by": "me"]],
                    "spec": ["template": Samples.template(["app": "tidy"])],
                ],
            ],
        ]
        object.merge(["spec": spec])
        try loop.cluster.create(object)
        return loop
    }

    /// Goes on to the next full hour or a later one, and lets happen what happens then.
    private func strike(_ loop: inout ControlLoop, hours: Int64 = 1) {
        let hour = loop.cluster.now.seconds / 3600 + hours
        loop.cluster.now = WallTime(seconds: 3600 * hour)
        #expect(loop.run() != nil)
    }

    /// Ends a job.
    private func end(_ loop: inout ControlLoop, _ name: String, _ verdict: JSON = "Complete") {
        let now = loop.cluster.now
        loop.cluster.edit(ObjectReference(.job, "a", name)) {
            $0["status"] = [
                "startTime": now.json, "completionTime": now.json,
                "conditions": [["type": verdict, "status": "True"]],
            ]
        }
        #expect(loop.run() != nil)
    }

    private func jobs(_ loop: ControlLoop) -> [String] { loop.cluster.all(.job).map(\.name) }

    private func active(_ loop: ControlLoop) -> [String] {
        let status = loop.cluster[.cronJob, "a", "tidy"]?["status"]
        return (status["active"].arrayValue ?? []).compactMap { $0["name"].stringValue }
    }

    private func hasTold(_ loop: ControlLoop, _ text: String) -> Bool {
        loop.log.contains { $0.contains(text) }
    }

    @Test(arguments: [
        (["schedule": "0 9 * * *"], false), (["schedule": "0 9,14 * * *"], false),
        (["timeZone": "Asia/Karachi"], false),
        (["schedule": "0 10 * * *"], true),
    ] as [(JSON, Bool)])
    func `a time that passed before the schedule was edited is not caught up`(edit: JSON, runs: Bool) throws {
        var loop = try loop(["schedule": "0 14 * * *"])
        strike(&loop, hours: 2)
        var observed = Observed()
        _ = observed[.cronJob].apply(try #require(loop.cluster[.cronJob, "a", "tidy"]))
        loop.cluster.edit(cronJob) { $0.merge(["spec": edit]) }
        let change = observed[.cronJob].apply(try #require(loop.cluster[.cronJob, "a", "tidy"]))
        observed.scheduleEdits.note(change, at: loop.cluster.now)
        let plan = CronJobPlanner(zones: { ZoneDatabase.zone(named: $0) }).plan(cronJob, in: observed, at: loop.cluster.now)
        #expect(plan.description.contains("Created job") == runs)
        // The loop's controller has not seen the edit, as after a restart.
        for case .patch(_, let patch) in plan.actions { loop.cluster.edit(cronJob) { $0.merge(patch) } }
        #expect(loop.run() != nil && jobs(loop) == (runs ? [ten] : []))
        strike(&loop, hours: 24)
        #expect(jobs(loop).count == (runs ? 2 : 1))
    }

    @Test func `when its time has come a job is made`() throws {
        var loop = try loop()
        #expect(loop.plans()[0].1.description == "requeue 3600s")
        loop.cluster.now = loop.cluster.now.adding(seconds: 3601)
        #expect(
            loop.plans()[0].1.description == """
                requeue 3599s
                patch CronJob a/tidy {}
                create Job a/tidy-30000060
                event CronJob a/tidy SuccessfulCreate: Created job tidy-30000060
                status CronJob a/tidy lastScheduleTime=2027-01-15T09:00:00Z
                """)
        #expect(loop.run() != nil)
        let job = try #require(loop.cluster.all(.job).first)
        #expect(job.controller?.name == "tidy" && job.labels == ["app": "tidy"])
        #expect(
            job.metadata["annotations"] == [
                "by": "me",
                "batch.kubernetes.io/cronjob-scheduled-timestamp": "2027-01-15T09:00:00Z",
            ])
        #expect(jobs(loop) == [nine] && active(loop) == [nine])
        #expect(loop.plans()[0].1.isSettled)
    }

    @Test func `the status tells how jobs have ended`() throws {
        var loop = try loop()
        strike(&loop)
        let success = loop.cluster.now
        end(&loop, nine)
        strike(&loop)
        end(&loop, ten, "Failed")
        #expect(hasTold(loop, "SawCompletedJob: Saw completed job: \(nine), condition: Complete"))
        #expect(hasTold(loop, "SawCompletedJob: Saw completed job: \(ten), condition: Failed"))
        #expect(
            loop.cluster[.cronJob, "a", "tidy"]?["status"] == [
                "lastScheduleTime": "2027-01-15T10:00:00Z", "lastSuccessfulTime": success.json,
            ])
    }

    @Test func `jobs run side by side if nothing else is said`() throws {
        var loop = try loop()
        strike(&loop)
        strike(&loop)
        #expect(jobs(loop) == [nine, ten] && active(loop) == [nine, ten])
    }

    @Test func `a job that may not run beside another waits for its end`() throws {
        var loop = try loop(["concurrencyPolicy": "Forbid"])
        strike(&loop)
        strike(&loop)
        #expect(jobs(loop) == [nine] && hasTold(loop, "JobAlreadyActive"))
        end(&loop, nine)
        #expect(jobs(loop) == [nine, ten] && active(loop) == [ten])
    }

    @Test func `a job can take the place of another`() throws {
        var loop = try loop(["concurrencyPolicy": "Replace"])
        strike(&loop)
        strike(&loop)
        #expect(jobs(loop) == [ten] && active(loop) == [ten])
        #expect(hasTold(loop, "SuccessfulDelete: Deleted job \(nine)"))
    }

    @Test func `a cron job that is held starts nothing, and then what was missed last`() throws {
        var loop = try loop(["suspend": true])
        strike(&loop, hours: 3)
        #expect(jobs(loop).isEmpty)
        #expect(loop.plans()[0].1.actions.isEmpty)
        loop.cluster.edit(cronJob) { $0["spec"]["suspend"] = false }
        #expect(loop.run() != nil)
        #expect(jobs(loop) == [eleven] && !hasTold(loop, "TooManyMissedTimes"))
    }

    @Test(arguments: [(100, false), (101, true)] as [(Int64, Bool)])
    func `of many missed times only the last counts, and somebody hears of it`(
        hours: Int64, isTold: Bool
    ) throws {
        var loop = try loop()
        strike(&loop, hours: hours)
        #expect(jobs(loop) == ["tidy-\(30_000_000 + 60 * hours)"])
        #expect(hasTold(loop, "TooManyMissedTimes") == isTold)
    }

    @Test func `what is too late is not done`() throws {
        var loop = try loop(["startingDeadlineSeconds": 100])
        loop.cluster.now = loop.cluster.now.adding(seconds: 3701)
        #expect(loop.run() != nil)
        #expect(jobs(loop).isEmpty)
        #expect(
            hasTold(
                loop, "MissSchedule: Missed scheduled time to start a job: "
                    + "Fri, 15 Jan 2027 09:00:00 +0000"))
        strike(&loop)
        #expect(jobs(loop) == [ten])
    }

    @Test func `the oldest jobs go when there are too many that have ended`() throws {
        var loop = try loop(["successfulJobsHistoryLimit": 1, "failedJobsHistoryLimit": 0])
        for name in [nine, ten] {
            strike(&loop)
            end(&loop, name)
        }
        #expect(jobs(loop) == [ten])
        strike(&loop)
        end(&loop, eleven, "Failed")
        #expect(jobs(loop) == [ten] && active(loop).isEmpty)
    }

    @Test(arguments: [("UTC", true), ("Etc/UTC", true), ("Europe/Berlin", true), ("Mars/Olympus", false)])
    func `an unknown time zone starts no jobs`(zone: String, isKnown: Bool) throws {
        var loop = try loop(["timeZone": .string(zone)])
        strike(&loop)
        #expect(jobs(loop) == (isKnown ? [nine] : []))
        #expect(hasTold(loop, "UnknownTimeZone: invalid timeZone: \"\(zone)\"") != isKnown)
    }

    // Berlin's clocks skip 02:30 on 28 March 2027 and repeat it on 31 October. The other rows need
    // the rule at the end of a zone's file, a southern summer, and an offset in minutes.
    @Test(arguments: [
        ("Europe/Berlin", "2027-01-15T08:00:00Z", "2027-01-16T01:30:00Z"),
        ("Europe/Berlin", "2027-03-27T08:00:00Z", "2027-03-29T00:30:00Z"),
        ("Europe/Berlin", "2027-10-30T08:00:00Z", "2027-10-31T00:30:00Z"),
        ("Europe/Berlin", "2027-10-31T00:31:00Z", "2027-10-31T01:30:00Z"),
        ("America/New_York", "2050-07-01T00:00:00Z", "2050-07-01T06:30:00Z"),
        ("Australia/Sydney", "2050-01-01T00:00:00Z", "2050-01-01T15:30:00Z"),
        ("Asia/Kathmandu", "2027-01-01T00:00:00Z", "2027-01-01T20:45:00Z"),
    ])
    func `a schedule is in local time`(zone: String, created: String, due: String) throws {
        var loop = try loop(["schedule": "30 2 * * *", "timeZone": .string(zone)])
        loop.cluster.edit(cronJob) { $0["metadata"]["creationTimestamp"] = .string(created) }
        let time = try #require(WallTime(JSON.string(due)))
        loop.cluster.now = time.adding(seconds: -40)
        #expect(loop.plans()[0].1.description == "requeue 40s")
        loop.cluster.now = time
        #expect(loop.plans()[0].1.description.contains("create Job a/tidy-\(time.seconds / 60)"))
    }

    @Test(arguments: [
        ("UTC", "2027-01-15T09:00:00Z"), ("America/New_York", "2027-01-15T04:00:00-05:00"),
        ("Asia/Kathmandu", "2027-01-15T14:00:00+05:45"),
    ])
    func `a Job has its scheduled time in the local zone`(zone: String, timestamp: String) throws {
        var loop = try loop(["timeZone": .string(zone)])
        strike(&loop)
        let job = try #require(loop.cluster.all(.job).first)
        #expect(job.annotation("batch.kubernetes.io/cronjob-scheduled-timestamp") == timestamp)
        #expect(loop.cluster[.cronJob, "a", "tidy"]["status"]["active"].arrayValue?.count == 1)
    }

    @Test(arguments: ["", "../../../etc/passwd", "/UTC", "Europe", "Local", "zone.tab", "leapseconds"])
    func `what is no zone is not found`(name: String) {
        #expect(ZoneDatabase.zone(named: name) == nil)
    }

    @Test func `a schedule that cannot be parsed is reported`() throws {
        var loop = try loop(["schedule": "often"])
        #expect(loop.plans()[0].1.reasons == ["UnparseableSchedule"])
    }

    @Test func `a time that never comes is told, and not waited for`() throws {
        var loop = try loop(["schedule": "0 0 31 2 *"])
        let plan = loop.plans()[0].1
        #expect(plan.description.contains("InvalidSchedule"))
        #expect(plan.isSettled && plan.requeueAfterSeconds == nil)
    }

    // Seconds become nanoseconds, of which there are not so many.
    @Test func `a time that is far away is waited for day by day`() throws {
        var loop = try loop(["schedule": "@every 9999999h"])
        #expect(loop.plans()[0].1.description == "requeue 86400s")
    }

    @Test func `a job that was started by hand is in nobody's way`() throws {
        var loop = try loop(["concurrencyPolicy": "Forbid"])
        let owner = Resource(try #require(loop.cluster[.cronJob, "a", "tidy"]))
        try loop.cluster.create([
            "apiVersion": "batch/v1", "kind": "Job",
            "metadata": [
                "name": "early", "namespace": "a", "ownerReferences": [owner.controllerReference],
            ],
        ])
        strike(&loop)
        #expect(jobs(loop) == ["early", nine] && active(loop) == [nine])
        // It is told until the next job is started, and not at each look for as long as it runs.
        #expect(loop.log.count { $0.contains("UnexpectedJob") } == 1)
    }

    @Test func `a job of the same name that is somebody else's is left alone`() throws {
        var loop = try loop()
        try loop.cluster.create([
            "apiVersion": "batch/v1", "kind": "Job",
            "metadata": ["name": .string(nine), "namespace": "a"],
        ])
        strike(&loop)
        #expect(jobs(loop) == [nine] && active(loop).isEmpty)
        strike(&loop)
        #expect(jobs(loop) == [nine, ten] && active(loop) == [ten])
    }

    @Test func `a deleted job is not made again, and a cron job that goes makes none`() throws {
        var loop = try loop()
        strike(&loop)
        loop.cluster.delete(ObjectReference(.job, "a", nine), .background)
        #expect(loop.run() != nil)
        #expect(jobs(loop).isEmpty && active(loop).isEmpty && hasTold(loop, "MissingJob"))
        loop.cluster.delete(cronJob, .foreground)
        strike(&loop)
        #expect(jobs(loop).isEmpty)
    }

    @Test func `who knows an old cron job alone starts nothing that was started already`() throws {
        var loop = try loop()
        let old = try #require(loop.cluster[.cronJob, "a", "tidy"])
        strike(&loop)
        loop.cluster.delete(ObjectReference(.job, "a", nine), .background)
        #expect(loop.run() != nil)
        var observed = Observed()
        _ = observed[.cronJob].apply(old)
        let plan = CronJobPlanner().plan(cronJob, in: observed, at: loop.cluster.now)
        #expect(plan.writes.contains { $0.description == "create Job a/\(nine)" })
        // To be refused is what is expected.
        let answer = try? loop.cluster.perform(plan.writes[0])
        #expect(answer == nil)
    }

    @Test func `a time has one job, whenever the process dies and however old its caches`() throws {
        for crashAfter in 0..<6 {
            for seed in 0..<10 {
                var loop = try loop()
                loop.lag = SplitMix64(seed: UInt64(seed))
                strike(&loop)
                loop.writesBeforeCrash = crashAfter
                strike(&loop)
                strike(&loop)
                let place: Comment = "crash after \(crashAfter), seed \(seed)"
                #expect(jobs(loop) == [nine, ten, eleven], place)
                #expect(Set(active(loop)) == [nine, ten, eleven], place)
                #expect(!hasTold(loop, "MissingJob"), place)
            }
        }
    }
}
