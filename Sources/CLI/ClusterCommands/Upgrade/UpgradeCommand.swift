internal import ArgumentParser
internal import ClusterAccess
internal import ClusterPlanning
internal import CommandSupport
internal import HostSystem
internal import Messages
internal import Objects
internal import Printing
internal import ResourceModel

/// `keelson upgrade`: writes the ClusterUpgrade, and follows it.
package struct UpgradeCommand: ClusterCommand {
    static let configuration = CommandConfiguration(
        commandName: "upgrade",
        abstract: "Upgrade all servers and agents without restarting a pod.",
        discussion: """
            Checks every machine and takes a backup first. The upgrade is rolled back \
            automatically if a machine does not come back, a test pod fails or a new problem \
            persists. Without arguments, the command shows the release that each machine runs.

            keelson upgrade keelson-0.5.0-linux-amd64.tar.gz
            keelson upgrade --roll-back
            keelson upgrade --confirm
            """)

    @Argument(help: "The release's archive or package, for each architecture.", completion: .file())
    var files: [String] = []
    @Option(help: "Agents that restart at once (default: a fifth).") var batchSize: Int?
    @Option(help: "How long a machine may take to come back (default 5m).") var timeout: String?
    @Flag(help: "Take no backup.") var skipBackup: Bool = false
    @Flag(help: "Skip the test pod, and ignore new problems except those of the store.")
    var ignoreStatus: Bool = false
    @Flag(help: "Return all machines to their previous release.") var rollBack: Bool = false
    @Flag(help: "Delete the previous release, and allow new storage formats.") var confirm: Bool =
        false
    @Flag(help: "Do not wait for the result.") var noWait: Bool = false
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    private static let path: String = KindDefinition.clusterUpgrade.singletonPath

    package init() {}

    func run(_ session: Session) throws {
        let requests: Int = [!files.isEmpty, rollBack, confirm].count { $0 }
        guard requests <= 1 else {
            throw CommandFailure("give files, --roll-back or --confirm, but only one of them")
        }
        guard !files.isEmpty || batchSize == nil && timeout == nil && !skipBackup && !ignoreStatus,
            requests == 1 || !noWait
        else {
            throw CommandFailure(
                "these flags need a release file: give the archive or the .deb to upgrade to")
        }
        let releases: [LocalRelease] = try files.map(LocalRelease.init)
        let client: ClusterClient = session.client
        guard let list = try client.callIfFound("GET", "/keelson/v1/releases") else {
            throw CommandFailure(
                "this server can only be upgraded by hand: it is not Keelson 0.4.0 or later")
        }
        let machines: [KeelsonV1.Machine] = KeelsonV1.MachineList(list).items
        let last: ClusterUpgrade? = try client.callIfFound("GET", Self.path).map {
            ClusterUpgrade($0)
        }
        guard requests == 1 else { return show(machines, last) }
        var isNew: Bool = false
        if releases.isEmpty {
            try conclude(last, machines, client)
        } else {
            isNew = try start(releases, machines, after: last, session)
        }
        guard !noWait else { return Standard.say("To follow it, run: keelson upgrade") }
        try UpgradeProgress(
            client: client, withdrawsIfRefused: isNew, wantsRelease: !rollBack, replaced: last
        ).follow()
    }

    private func show(_ machines: [KeelsonV1.Machine], _ upgrade: ClusterUpgrade?) {
        let statuses: [String: ClusterV1alpha1.MachineStatus] = Dictionary(
            (upgrade?.status.machines ?? []).map { ($0.name, $0) }
        ) { $1 }
        let rows: [[String]] = machines.map { machine in
            let (release, status) = (machine.release, statuses[machine.name])
            let note: String =
                status?.message
                ?? (release?.isOptedOut == true ? "it has opted out" : release?.obstacle ?? "")
            let cells: [String?] = [
                machine.name, machine.isServer ? "server" : "agent", release?.version,
                release?.architecture,
                release?.format, status?.state, release.map { String($0.digest.prefix(12)) },
            ]
            return (cells.map { $0?.isEmpty == false ? $0 ?? "" : "-" } + [note]).map {
                PlainText.line($0)
            }
        }
        Standard.say(
            PrintedTable(
                names: ["MACHINE", "ROLE", "VERSION", "ARCH", "FORMAT", "STATE", "DIGEST", "NOTE"],
                rows: rows
            ).lines)
        guard let upgrade else { return }
        let detail: String = upgrade.status.message.isEmpty ? "" : ": " + upgrade.status.message
        Standard.say(
            PlainText.line("The upgrade is in the phase \(upgrade.phase.rawValue)\(detail)"))
        if upgrade.status.held || !upgrade.status.rollBackCause.isEmpty,
            let problem = upgrade.problem
        {
            Standard.say(PlainText.line("Note: " + problem))
        }
    }

    private func conclude(
        _ last: ClusterUpgrade?, _ machines: [KeelsonV1.Machine], _ client: ClusterClient
    ) throws {
        guard let last else {
            guard ClusterUpgrade.isUnconfirmed(on: machines),
                let back = ClusterUpgrade.rollingBack(machines)
            else {
                throw CommandFailure("there is no upgrade to \(confirm ? "confirm" : "roll back")")
            }
            guard rollBack else {
                throw CommandFailure(
                    "cannot tell whether the last upgrade reached every machine, because its ClusterUpgrade is gone: run keelson upgrade FILE again, and then confirm"
                )
            }
            return try client.create(upgrade: back)
        }
        if rollBack, last.spec.confirmed {
            throw CommandFailure("the upgrade is confirmed, and the previous release is deleted")
        }
        if confirm, last.spec.rollBack || ![.upgraded, .confirmed].contains(last.phase) {
            throw CommandFailure(
                "the upgrade cannot be confirmed in the phase \(last.phase.rawValue)")
        }
        let strays: [String] = machines.filter {
            $0.release?.state(inRun: last.uid, attempt: last.spec.attempt) == .failed
        }.map(\.name)
        guard !confirm || last.spec.confirmed || strays.isEmpty else {
            throw CommandFailure(
                "the upgrade cannot be confirmed, because these machines do not run its release: "
                    + strays.joined(separator: ", ") + ". Run keelson upgrade FILE again")
        }
        try client.patch(last) {
            if confirm { $0.confirmed = true } else { $0.rollBack = true }
            // Each machine answers a new attempt with what it runs now.
            if confirm || last.problem != nil && last.spec.rollBack {
                $0.attempt = last.spec.attempt + 1
            }
        }
    }

    /// Changes nothing until all checks have passed.
    /// - Returns: false if it continues the last upgrade.
    private func start(
        _ releases: [LocalRelease], _ machines: [KeelsonV1.Machine], after last: ClusterUpgrade?,
        _ session: Session
    ) throws -> Bool {
        let client: ClusterClient = session.client
        let upgrade: ClusterUpgrade = .with {
            $0.metadata.name = ClusterKinds.objectName
            $0.spec.files = releases.map(\.file)
            configure(&$0.spec)
        }
        if let error = KindDefinition.clusterUpgrade.strategy.validate(upgrade.json, nil).first {
            throw CommandFailure("invalid upgrade: " + error.text)
        }
        let isSame: Bool =
            last.map {
                !$0.spec.rollBack && $0.status.rollBackCause.isEmpty
                    && Set($0.spec.files.map(\.sha256)) == Set(releases.map(\.file.sha256))
            } ?? false
        if let last, last.phase.isActive {
            guard isSame else {
                throw CommandFailure(
                    "another upgrade is in the phase \(last.phase.rawValue): wait for it, or run: keelson upgrade --roll-back"
                )
            }
        } else {
            try check(upgrade, machines, session)
        }
        if last?.phase.isActive != true || last?.phase == .checking {
            for release in releases {
                Standard.say("sending \(release.path)")
                try release.upload(client)
            }
        }
        if let last, isSame {
            try client.patch(last) {
                configure(&$0)
                // Each machine answers a new attempt with what it runs now. A held upgrade keeps its known problems.
                if !last.phase.isActive { $0.attempt = last.spec.attempt + 1 }
            }
            return false
        }
        _ = try client.callIfFound("DELETE", Self.path)
        try client.create(upgrade: upgrade)
        return true
    }

    private func configure(_ spec: inout ClusterV1alpha1.ClusterUpgradeSpec) {
        if let batchSize { spec.batchSize = batchSize }
        if let timeout { spec.timeout = timeout }
        if skipBackup { spec.skipBackup = true }
        if ignoreStatus { spec.ignoreStatus = true }
    }

    private func check(
        _ upgrade: ClusterUpgrade, _ machines: [KeelsonV1.Machine], _ session: Session
    ) throws {
        var obstacles: [String] = machines.filter(\.isUp).compactMap { machine in
            upgrade.obstacle(of: machine).map { "\(machine.name): \($0)" }
        }
        if !obstacles.isEmpty {
            obstacles.append("to leave a machine out, start it with --disable-upgrades")
        }
        if machines.allSatisfy({ $0.release?.isOptedOut == true }) {
            obstacles.append("every machine has opted out")
        }
        var status = ClusterStatus()
        try status.checkServers(cluster, endpoints: nil, session)
        obstacles += status.store.problems
        do {
            if !skipBackup { _ = try session.client.call("GET", "/keelson/v1/history/backups") }
        } catch let failure as APIFailure {
            obstacles.append(
                "cannot take a backup (--skip-backup goes without): "
                    + (failure.code == 404
                        ? "Keelson does not back up an external store" : failure.message))
        }
        guard !obstacles.isEmpty else { return }
        Standard.complain("error: the upgrade cannot start, and nothing was changed")
        for obstacle in obstacles { Standard.complain("  " + PlainText.line(obstacle)) }
        throw CommandFailure.told
    }
}

extension ClusterClient {
    func create(upgrade: ClusterUpgrade) throws {
        _ = try call("POST", KindDefinition.clusterUpgrade.collectionPath, upgrade.json)
    }

    func patch(
        _ upgrade: ClusterUpgrade,
        _ change: (inout ClusterV1alpha1.ClusterUpgradeSpec) -> Void
    ) throws {
        var request = ClusterClient.Request("PATCH", KindDefinition.clusterUpgrade.singletonPath)
        request.contentType = "application/merge-patch+json"
        request.body =
            ClusterUpgrade.patch {
                $0.metadata.uid = upgrade.uid

                change(&$0.spec)
            }.encoded
        _ = try json(request)
    }
}
