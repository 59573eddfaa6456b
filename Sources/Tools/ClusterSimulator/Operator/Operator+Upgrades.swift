internal import ClusterPlanning
internal import HostSystem
internal import KeelsonObjectModel
internal import Objects
internal import Primitives
internal import ResourceModel

/// `keelson upgrade`: as it should go, with faults and mistakes beside it, and rolled back.
extension Operator {
    private enum Variant: CaseIterable {
        case badRelease, powerCut, rollBack, confirm, plain, installByHand, wrongFile,
            wrongConfiguration, restore
    }

    private static let upgradePath: String = "/apis/keelson.dev/v1alpha1/clusterupgrades/default"

    func upgrade(_ step: Step, _ machine: Machine) throws {
        let variant: Variant = Variant.allCases[step.milliseconds % Variant.allCases.count]
        let fault: String = ["broken", "hangingServer", "hangingAgent", "podless"][
            step.milliseconds % 4]
        let version: String = (variant == .badRelease ? fault : "release") + "\(now)"
        let file: String = try releaseFile(version)
        let before: [String] = versions(of: cluster.servers)
        let own: String = machine.runningVersion
        if variant == .wrongConfiguration { try upgradeMisconfigured(machine, to: file) }
        guard try refusable({ try desk.keelson(command(file) + " --no-wait") }) else { return }
        release = (file, version)
        if [.powerCut, .restore].contains(variant) {
            block(for: .milliseconds(Scheduler.shared.random.below(20_000 * (setup.servers + 1))))
        }
        if variant == .powerCut {
            story.tell("\(machine.name) loses power, and boots")
            machine.powerOff()
            block(for: .seconds(3))
            cluster.start(machine)
        }
        if variant == .restore {
            return try restoreDuringUpgrade(
                goesBack: step.milliseconds.isMultiple(of: 2), to: before)
        }
        let phase: String = awaitUpgrade()
        // An upgrade ends without the agents that are away.
        let hasAgent: Bool = cluster.machines.contains {
            $0.role == .agent && intent.nodes.contains($0.node)
        }
        let mustFail: Bool =
            fault == "podless"
            ? isSound && (hasAgent || setup.serversRunPods)
            : fault != "hangingAgent" || isSound && hasAgent
        if variant == .badRelease ? mustFail && phase == "Upgraded" : isSound && phase != "Upgraded"
        {
            story.fail(
                "upgrade",
                "it is in the phase \(phase): "
                    + (try current().json["status"] ?? .null).encodedText)
        }
        guard phase == "Upgraded", variant != .badRelease else { return try rollBack(to: before) }
        switch variant {
        case .confirm: try finish("upgrade --confirm")
        case .rollBack: try rollBack(to: before)
        case .installByHand:
            story.tell("install \(own) on \(machine.name) by hand")
            if machine.isSound, machine.role == .agent || setup.servers == 1 || canSpare(machine) {
                try SimulatedInstallation(on: machine).replaceFiles(with: own)
                stop(machine)
                cluster.start(machine)
            }
            block(for: .milliseconds(Scheduler.shared.random.below(20_000)))
            try finish(command(file))
        case .wrongFile:
            if try finish(command(releaseFile(["foreign", "older"][step.milliseconds % 2]))) {
                story.fail("upgrade", "a wrong file was accepted")
            }
            try rollBack(to: before)
        default: try finish(command(file))
        }
    }

    private var isSound: Bool {
        !mayRepair && cluster.machines.allSatisfy { cluster.works($0) && $0.skewSeconds == 0 }
    }

    private func upgradeMisconfigured(_ machine: Machine, to file: String) throws {
        guard isSound, machine.role == .server || intent.nodes.contains(machine.node),
            !cluster.hasClone(machine)
        else { return }
        story.tell("write a mistake into the configuration of \(machine.name)")
        let host: SimulatedHost? = machine.host
        machine.hasWrongConfiguration = true
        defer { machine.hasWrongConfiguration = false }
        if try finish(command(file)), machine.host !== host {
            story.fail("upgrade", "\(machine.name) was restarted")
        }
    }

    /// Without a backup, the ClusterUpgrade is deleted, as a restore would do.
    private func restoreDuringUpgrade(goesBack: Bool, to before: [String]) throws {
        _ = wait(seconds: 300) {
            cluster.servers.allSatisfy {
                SimulatedInstallation(on: $0).directory.state?.isChanging != true
            }
        }
        if backup != nil, isSound {
            try restore(on: cluster.servers[0], stopsOthers: true)
        } else if desk.findServer() {
            story.tell("delete the ClusterUpgrade")
            try desk.request("DELETE", Self.upgradePath, unless: 404)
        }
        _ = wait(seconds: 300) {
            cluster.machines.allSatisfy {
                SimulatedInstallation(on: $0).directory.state?.isChanging != true
            }
        }
        block(for: .seconds(20))
        guard let file = release?.file else { return }
        if goesBack, isSound, versions(of: cluster.servers) != before {
            return try rollBack(to: before)
        }
        if try !finish(command(file)), try current().uid.isEmpty { release = nil }
    }

    private func rollBack(to before: [String]) throws {
        release = nil
        let isDone: Bool = try finish("upgrade --roll-back")
        if isSound, !isDone || versions(of: cluster.servers) != before {
            story.fail("upgrade", "the servers have not gone back")
        }
    }

    /// Runs a command to its end. After exit code 0, each machine must run what the command has reported.
    @discardableResult
    private func finish(_ line: String) throws -> Bool {
        guard desk.findServer() else { return false }
        story.tell("keelson " + line)
        let (isSuccess, lines): (Bool, [String]) = try desk.run(line)
        story.tell("  " + (lines.last ?? ""))
        guard isSuccess else { return false }
        let excused: Set<Substring> = Set(
            lines.filter { $0.hasPrefix("These machines") }.flatMap {
                $0.split { $0 == " " || $0 == "," }
            })
        let isBack: Bool = line.hasSuffix("--roll-back")
        let statuses: [ClusterV1alpha1.MachineStatus] =
            try desk.findServer() ? current().status.machines : []
        for machine in cluster.machines
        where cluster.works(machine) && !cluster.hasClone(machine)
            && !excused.contains(machine.node[...])
        {
            guard let status = statuses.first(where: { $0.name == machine.node }) else { continue }
            let isWanted: Bool =
                isBack || line.hasSuffix("--confirm")
                || line.contains("-\(machine.runningVersion)-linux")
            if status.version != machine.runningVersion || !isWanted {
                story.fail(
                    "upgrade",
                    "\(machine.name) runs \(machine.runningVersion), and is reported as \(status.json.encodedText)"
                )
            }
        }
        return true
    }

    private func releaseFile(_ version: String) throws -> String {
        let file: String = Machine.root + "keelson-\(version)-linux-amd64.tar.gz"
        try HostFiles.replace(file, with: SimulatedInstallation.magic + version.utf8)
        return file
    }

    /// A machine that failed while it caught up is tried again, as `keelson status` says.
    func repeatUpgrade() throws {
        guard let release else {
            _ = try desk.keelson("upgrade --roll-back --no-wait")
            return
        }
        try desk.keelson(command(release.file) + " --no-wait")
        _ = awaitUpgrade()
    }

    /// In the end every machine runs the release, also those that were off or have joined since.
    func checkReleases() throws {
        guard let release, forks == 0 else { return }
        let members: [Machine] = cluster.machines.filter {
            $0.role == .server || intent.nodes.contains($0.node) && !cluster.hasClone($0)
        }
        guard
            !wait(seconds: 150, for: { versions(of: members).allSatisfy { $0 == release.version } })
        else { return }
        story.fail(
            "upgrade",
            "the machines run \(versions(of: members)): " + (try current().status.message))
    }

    private func command(_ file: String) -> String {
        "upgrade \(file) --timeout \(UpgradeGuard.timeoutSeconds)s"
            + (setup.hasBackups ? "" : " --skip-backup")
    }

    private func versions(of machines: [Machine]) -> [String] {
        machines.map { SimulatedInstallation(on: $0).version }
    }

    private func current() throws -> ClusterUpgrade {
        ClusterUpgrade(try desk.request("GET", Self.upgradePath, unless: 404))
    }

    /// - Returns: the phase at which it has ended, or is stuck.
    private func awaitUpgrade() -> String {
        var phase: String = ""
        _ = wait(seconds: 600) {
            block(for: .seconds(3))
            guard desk.findServer(seconds: 0), let upgrade = try? current() else { return false }
            phase = upgrade.status.phase
            return UpgradePhase(rawValue: phase)?.isActive == false
        }
        story.tell("  the upgrade is in the phase \(phase)")
        return phase
    }

    /// Runs a command, and checks that it has changed nothing if it is refused.
    func refusable(_ command: () throws -> Bool) throws -> Bool {
        func state() throws -> [String] {
            try desk.list(Workloads.nodes).filter { $0["spec"]["unschedulable"] == true }.map(
                \.itemName)
                + [current().uid]
                + (desk.request("GET", "/keelson/v1/servers")["items"].arrayValue ?? []).map {
                    $0.string("member")
                }.sorted()
        }
        let before: [String] = try state()
        guard try !command() else { return true }
        if desk.findServer(), try state() != before {
            story.fail("refusal", "a refused command has changed the cluster")
        }
        return false
    }
}
