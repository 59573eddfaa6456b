internal import ArgumentParser
internal import BackupScheduling
internal import Commands
internal import Dispatch
internal import HostSystem
internal import Primitives
internal import ResourceModel

/// A cluster with two applications and a bucket, and the operator who runs the shipped commands on it.
///
/// SAFETY: `@unchecked Sendable` because a run has one thread.
final class BackupTeam: @unchecked Sendable {
    struct Result {
        /// False also for a command that has crashed.
        let isSuccess: Bool
        let lines: [String]
        /// Whether a fault has struck since it began.
        let wasDisturbed: Bool

        func text(after prefix: String) -> String? {
            lines.lazy.compactMap { line in
                line.firstRange(of: prefix).map { String(line[$0.upperBound...]) }
            }.first
        }
    }

    static let intervalSeconds: Int64 = 45

    let cluster: Cluster
    let admin: Operator
    let ledgers: [Ledger]
    private let bucket: SimulatedBucket
    private let kernel = SimulatedProcess(on: nil)
    /// Those that have been planned, and have not healed yet.
    private var faultCount: Int = 0

    var story: Story { cluster.story }
    var desk: Workstation { admin.desk }

    init(_ cluster: Cluster, fault: BackupFault?) {
        (self.cluster, admin, bucket) = (cluster, Operator(cluster), SimulatedBucket(fault: fault))
        ledgers = ["shop", "bank"].map { Ledger(in: $0, cluster.story) }
        (cluster.network.bucket, cluster.network.backupFault) = (bucket, fault)
        cluster.safety.causes.insert("ledger")
    }

    func found() throws {
        story.tell(
            "found a cluster of \(cluster.setup.servers) servers and two agents, with a bucket")
        let first: Machine = cluster.add("s1", .server)
        cluster.start(first)
        guard admin.wait(for: { desk.isServing(first) }) else {
            story.fail("join", "s1 does not start")
        }
        cluster.id = first.clusterID
        for index in 1..<cluster.setup.servers {
            try admin.join(cluster.add("s\(index + 1)", .server))
        }
        for index in 1...2 { try admin.join(cluster.add("a\(index)", .agent)) }
        for machine in cluster.machines {
            machine.runtime.backupFault = cluster.network.backupFault
        }
        let settings: JSON = [
            "AWS_ENDPOINT_URL": .string(SimulatedBucket.endpoint), "AWS_ACCESS_KEY_ID": "id",
            "AWS_SECRET_ACCESS_KEY": "secret",
            "encryptionKey": .string(Base64.encode(Bytes(0..<32))),
        ]
        try desk.request(
            "POST", "/api/v1/namespaces/kube-system/secrets",
            ["metadata": ["name": "bucket"], "stringData": settings])
        let spec: JSON = [
            "location": "s3://bucket/prod", "secretName": "bucket", "continuous": true,
            "segmentInterval": "4s",
            "interval": .string("\(Self.intervalSeconds)s"), "retention": ["count": 3],
            "drill": ["enabled": false],
        ]
        try desk.request(
            "POST", BytePath(BackupPolicy.path).directory,
            [
                "apiVersion": "backup.keelson.dev/v1alpha1", "kind": "BackupPolicy",
                "metadata": ["name": "default"],
                "spec": spec,
            ])
        for ledger in ledgers {
            try desk.request(
                "POST", "/api/v1/namespaces", ["metadata": ["name": .string(ledger.namespace)]])
            try desk.request(
                "POST", "/apis/apps/v1/namespaces/\(ledger.namespace)/statefulsets", ledger.manifest
            )
        }
        write()
        try settle()
    }

    private func write() {
        do {
            for ledger in ledgers { try ledger.write(on: cluster.machines) }
        } catch {
            story.fail("volume", "an application cannot write: \(error)")
        }
        later(.milliseconds(500), write)
    }

    private func later(_ delay: Duration, _ body: @escaping () -> Void) {
        Scheduler.shared.add((kernel, body), after: delay.nanoseconds)
    }

    /// Runs `keelson LINE` in a process of its own.
    /// - Parameter victim: has a fault strike meanwhile, maybe at the machine of this application.
    func keelson(_ line: String, disturbing victim: Ledger? = nil) throws -> Result {
        story.tell("keelson " + line)
        guard desk.findServer(seconds: 120),
            let server = cluster.servers.first(where: desk.isServing)
        else {
            story.fail("recovery", "no server serves")
        }
        let words: [String] =
            line.split(separator: " ").map(String.init) + [
                "--kubeconfig", server.directory + "/kubeconfig",
            ]
        let process = SimulatedProcess(on: Scheduler.shared.current.machine)
        process.hasBlockingTasks = true
        process.post {
            DispatchQueue.global().async {
                let verb: (any ParsableCommand.Type)? = ClusterCommands.backups.first {
                    $0.configuration.commandName == words[0]
                }
                var command: (any ParsableCommand)? = try? verb?.parseAsRoot(
                    Array(words.dropFirst()))
                // It has printed its error.
                process.end(code: (try? command?.run()) == nil ? 1 : 0)
            }
        }
        if let victim { disturb(victim, process) }
        let hasEnded: Bool = admin.wait(seconds: 900) { process.state == .dead }
        let lines: [String] = (process.output ?? []).split(separator: 0x0A).map {
            String(decoding: $0, as: UTF8.self)
        }
        for line in lines where story.showsLogs || process.exitCode != 0 {
            story.tell("  | " + line)
        }
        if !hasEnded { story.fail("request", "the command does not end") }
        if victim == nil, process.exitCode != 0 {
            story.fail("request", "the command fails without a fault")
        }
        return Result(isSuccess: process.exitCode == 0, lines: lines, wasDisturbed: victim != nil)
    }

    private func disturb(_ ledger: Ledger, _ command: SimulatedProcess) {
        func pick(_ bound: Int) -> Int { Scheduler.shared.random.below(bound) }
        let node: Machine = ledger.place?.machine ?? cluster.machines[0]
        let server: Machine = cluster.servers[pick(cluster.servers.count)]
        let health: SimulatedBucket.Health = SimulatedBucket.Health.allCases[1 + pick(4)]
        let ofBucket: (String, () -> Void, () -> Void) = (
            "the bucket is \(health)", { self.bucket.health = health },
            { self.bucket.health = .sound }
        )
        let faults: [(text: String, strike: () -> Void, heal: () -> Void)] = [
            ofBucket, ofBucket, ofBucket,
            ("the command crashes", { command.end(code: nil) }, {}),
            ("\(node.name) loses power", node.powerOff, { self.cluster.start(node) }),
            (
                "the node agent of \(node.name) crashes", { node.children[.node]?.end(code: nil) },
                {}
            ),
            ("\(node.name) is cut off", { node.link = .cut }, { node.link = .up }),
            ("keelson crashes on \(server.name)", server.kill, { self.cluster.start(server) }),
        ]
        let (text, strike, heal): (String, () -> Void, () -> Void) = faults[pick(faults.count)]
        let length: Duration = .milliseconds(1_000 + pick(25_000))
        faultCount += 1
        later(.milliseconds(pick(16_000))) { [self] in
            story.tell("  " + text)
            strike()
            later(length) { [self] in
                story.tell("  that has healed")
                heal()
                faultCount -= 1
            }
        }
    }

    /// Waits until the faults have healed, no request is left, and both applications write.
    func settle() throws {
        _ = admin.wait(seconds: 60) { faultCount == 0 }
        guard desk.findServer(seconds: 120) else { story.fail("recovery", "no server serves") }
        for ledger in ledgers {
            var row: JSON?
            let path: String = "/keelson/v1/volumes/claims/\(ledger.namespace)/\(Ledger.claim)"
            let isIdle: Bool = admin.wait(seconds: 400) {
                row = try? desk.request("GET", path)
                if row != nil, row["request"] == nil, row["isNodeReady"] == true { return true }
                block(for: .seconds(2))
                return false
            }
            let count: Int = ledger.writeCount
            guard isIdle, admin.wait(seconds: 400, for: { ledger.writeCount > count + 1 }) else {
                story.fail(
                    "recovery", "\(ledger.namespace) does not run again: \(row?.encodedText ?? "")")
            }
        }
    }
}
