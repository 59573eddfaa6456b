internal import HTTPClient
internal import HostSystem
internal import ResourceModel

/// The runbooks of docs/guides/RECOVERY.md, on a continuous backup in a directory that all share.
extension Operator {
    /// - Returns: whether the step was one of these.
    func handleBackup(_ step: Step, _ machine: Machine) throws -> Bool {
        switch step.action {
        case .backUp where setup.hasBackups && forks == 0 && desk.findServer():
            // The revision of a list may be a heartbeat's, which is archived minutes later.
            let note: JSON = [
                "metadata": ["annotations": ["noted": .string("\(Scheduler.shared.now)")]]
            ]
            let revision: String = try desk.request("PATCH", "/api/v1/namespaces/default", note)
                .string("metadata.resourceVersion")
            story.tell("note that the backup has revision \(revision)")
            block(for: .seconds(5))
            backup = (intent, revision, cluster.id)
        case .restore where machine.role == .server, .restoreBeside where machine.role == .server:
            try restore(
                on: machine, stopsOthers: step.action == .restore, crashingAfter: step.crashPoint)
        case .rehearse: try rehearse(allowsEgress: step.milliseconds.isMultiple(of: 2))
        case .undo where backup != nil && desk.findServer(): try undo()
        default: return false
        }
        return true
    }

    func restore(on machine: Machine, stopsOthers: Bool, crashingAfter jobs: Int = .max) throws {
        guard let backup else { return }
        story.tell(
            "stop \(stopsOthers ? "the servers" : "only \(machine.name)"), and restore revision \(backup.revision) on \(machine.name)"
        )
        for server in cluster.servers where stopsOthers || server === machine { stop(server) }
        fork(to: backup.intent)
        machine.isForeign = false
        (machine.link, machine.joinFlags, machine.restoreFlags) = (
            .up, [], restoreFlags(backup.revision)
        )
        cluster.start(machine)
        machine.host?.process.jobsLeft = jobs
        guard wait(for: { desk.isServing(machine) }) else {
            story.fail("restore", "\(machine.name) does not serve: \(machine.lastError)")
        }
        (cluster.id, machine.restoreFlags) = (machine.clusterID, [])
        try compare(machine, with: backup.intent, "restore")
        // They do not believe a server of a CA that they have retired.
        for other in cluster.servers
        where other.isSound && other.clusterID == backup.id && !hasVoidedCredentials {
            let host: SimulatedHost? = other.host
            guard wait(for: { host?.process.state == .dead || other.clusterID == cluster.id })
            else {
                story.fail(
                    "restore", "\(other.name) goes on with the old cluster beside the restored one")
            }
        }
    }

    private func rehearse(allowsEgress: Bool) throws {
        guard let backup else { return }
        let machine: Machine = cluster.add("r\(cluster.newHostNumber())", .rehearsal)
        story.tell("rehearse the restore of revision \(backup.revision) on \(machine.name)")
        machine.restoreFlags =
            restoreFlags(backup.revision) + ["--rehearsal"]
            + (allowsEgress ? ["--rehearsal-egress"] : [])
        cluster.start(machine)
        guard wait(for: { desk.isServing(machine) }) else {
            story.fail("rehearsal", "it does not serve: \(machine.lastError)")
        }
        try compare(machine, with: backup.intent, "rehearsal")
        // Without the pod network, no pod can be kept from the original's services.
        guard
            wait(
                seconds: allowsEgress ? 60 : 5,
                for: { machine.runtime.running.contains { $0.app == "web" } }) == allowsEgress
        else {
            story.fail("rehearsal", allowsEgress ? "it does not run web" : "its pods have egress")
        }
        block(for: .seconds(3))
        if HostFiles.names(in: Cluster.backups).contains(where: { $0.hasPrefix(machine.name + "-") }
        ) {
            story.fail("rehearsal", "it writes backups")
        }
        if let server = acceptor(of: try desk.identity(from: machine)) {
            story.fail("rehearsal", "\(server.name) accepts its credentials")
        }
        cluster.discard(machine)
    }

    private func undo() throws {
        guard let backup else { return }
        story.tell("delete web by mistake")
        cluster.safety.causes.insert("web")
        try desk.request("DELETE", Workloads.deployments + "/web", unless: 404)
        block(for: .seconds(3))
        guard try desk.keelson("restore deployment/web --to r\(backup.revision) --yes --no-wait")
        else { story.fail("restore", "web cannot be restored") }
        (intent.web, intent.replicas) = (backup.intent.web, backup.intent.replicas)
    }

    /// A server that lets this client in.
    func acceptor(of identity: HTTPIdentity) -> Machine? {
        var client: HTTPIdentity = identity
        client.trustsAnyone = true
        return cluster.servers.first {
            cluster.works($0) && (try? desk.send("GET", Workloads.nodes, to: $0, as: client)) != nil
        }
    }

    private func restoreFlags(_ revision: String) -> [String] {
        ["--restore-from", Cluster.backups, "--to-revision", revision, "--cluster", archive]
    }

    private func compare(_ machine: Machine, with intent: Intent, _ invariant: String) throws {
        guard
            Observation.isWeb(
                try desk.send("GET", Workloads.deployments + "/web", to: machine), of: intent)
        else {
            story.fail(invariant, "web is not as it was at that revision")
        }
    }
}
