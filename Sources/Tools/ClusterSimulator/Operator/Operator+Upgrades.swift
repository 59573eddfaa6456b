internal import ClusterPlanning
internal import HostSystem
internal import Primitives
internal import ResourceModel

/// `keelson upgrade`: as it should go, with a power cut, with a release that does not start, and rolled back.
extension Operator {
    private static let upgradePath: String = "/apis/keelson.dev/v1alpha1/clusterupgrades/default"

    func upgrade(_ step: Step, _ machine: Machine) throws {
        let variant: Int = step.milliseconds % 5
        let fault: String = ["broken", "hangingServer", "hangingAgent"][step.milliseconds % 3]
        let version: String = (variant == 0 ? fault : "release") + "\(now)"
        let file: String = Machine.root + "keelson-\(version)-linux-amd64.tar.gz"
        try HostFiles.write(SimulatedInstallation.magic + version.utf8, at: file, mode: 0o600)
        let before: [String] = versions(of: cluster.servers)
        guard try refusable({ try start(file) }) else { return }
        release = (file, version)
        if variant == 1 {
            block(for: .milliseconds(Scheduler.shared.random.below(20_000 * (setup.servers + 1))))
            story.tell("\(machine.name) loses power, and boots")
            machine.powerOff()
            block(for: .seconds(3))
            cluster.start(machine)
        }
        let phase: String = awaitUpgrade()
        let isSound: Bool =
            !mayRepair && cluster.machines.allSatisfy { cluster.works($0) && $0.skewSeconds == 0 }
        // An upgrade ends without the agents that are away.
        let mustFail: Bool =
            fault != "hangingAgent"
            || isSound
                && cluster.machines.contains { $0.role == .agent && intent.nodes.contains($0.node) }
        if variant == 0 ? mustFail && phase == "Upgraded" : isSound && phase != "Upgraded" {
            story.fail(
                "upgrade",
                "it is in the phase \(phase): " + (try current().string("status.message")))
        }
        if phase == "Upgraded", variant != 0, variant != 2 {
            if variant == 3 { try desk.keelson("upgrade --confirm --no-wait") }
            return
        }
        guard desk.findServer(), try desk.keelson("upgrade --roll-back --no-wait") else {
            story.fail("upgrade", "it cannot be rolled back")
        }
        release = nil
        _ = awaitUpgrade()
        if isSound, versions(of: cluster.servers) != before {
            story.fail("upgrade", "the servers have not gone back")
        }
    }

    /// A machine that failed while it caught up is tried again, as `keelson status` says.
    func repeatUpgrade() throws {
        guard let release else {
            _ = try desk.keelson("upgrade --roll-back --no-wait")
            return
        }
        _ = try start(release.file)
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
            "the machines run \(versions(of: members)): " + (try current().string("status.message"))
        )
    }

    private func start(_ file: String) throws -> Bool {
        try desk.keelson(
            "upgrade \(file) --no-wait --timeout \(UpgradeGuard.timeoutSeconds)s"
                + (setup.hasBackups ? "" : " --skip-backup"))
    }

    private func versions(of machines: [Machine]) -> [String] {
        machines.map { SimulatedInstallation(on: $0).version }
    }

    private func current() throws -> JSON { try desk.request("GET", Self.upgradePath, unless: 404) }

    /// - Returns: the phase at which it has ended, or is stuck.
    private func awaitUpgrade() -> String {
        var phase: String = ""
        _ = wait(seconds: 300) {
            block(for: .seconds(3))
            guard desk.findServer(seconds: 0), let upgrade = try? current() else { return false }
            phase = upgrade.string("status.phase")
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
                + [current().string("metadata.uid")]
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
