internal import ClusterPlanning
internal import HostSystem
internal import Logging
internal import Messages
internal import ResourceModel
internal import Synchronization

/// Does what an upgrade asks of this machine, be it a server or an agent.
final class MachineUpgrader: Sendable {
    /// A release on trial must last so long, which one that crashes soon after its start does not.
    private static let trialTime: Duration = .seconds(10)

    let files: ReleaseFiles
    private let directory: UpgradeDirectory
    private let installation: any Installation
    /// A server keeps the files for the other machines.
    private let isServer: Bool
    /// For the test pod, and so reported only during an upgrade.
    private let programFiles: [String]
    private let log: Logger
    private let began: ContinuousClock.Instant = .now
    private let wakeups = Wakeups()
    private let reported: Mutex<KeelsonV1.Release>
    private let received: Mutex<(order: KeelsonV1.UpgradeOrder?, hasPassedTrial: Bool)> = Mutex(
        (nil, false))

    init(
        _ machine: MachineSettings, dataDirectory: String, in environment: any HostEnvironment,
        _ log: Logger
    ) {
        let directory = UpgradeDirectory(in: dataDirectory)
        let installation: any Installation = environment.installation(directory)
        self.directory = directory
        self.installation = installation
        self.log = log
        files = ReleaseFiles(in: dataDirectory)
        isServer = machine.roles.contains(.api)
        var release: KeelsonV1.Release = installation.release
        release.formatVersion = FormatVersion.supported
        programFiles = machine.roles.contains(.node) ? release.programFiles : []
        release.json["programFiles"] = nil
        if !machine.acceptsUpgrades { release.isOptedOut = true }
        if machine.endsPods, release.obstacle == nil {
            release.obstacle = "its pods would end with it: start it without --pods-on-exit stop"
        }
        reported = Mutex(release)
        refresh()
    }

    var report: KeelsonV1.Release { reported.withLock { $0 } }
    var isChanging: Bool { MachineState(rawValue: report.state)?.isChanging == true }

    /// Call it whenever the cluster has taken this machine's report.
    /// - Parameter isWorking: whether its node agent runs.
    func receive(_ order: KeelsonV1.UpgradeOrder?, isWorking: Bool) {
        received.withLock { $0 = (order, isWorking && began.duration(to: .now) >= Self.trialTime) }
        if order != nil { wakeups.send() }
    }

    /// Runs until the task is cancelled.
    func run(fetchingFrom source: @escaping ReleaseFiles.Source) async {
        wakeups.send()
        for await _ in wakeups.stream {
            repeat {
                do {
                    try await step(source)
                } catch {
                    guard !Task.isCancelled else { return }
                    log.error(
                        "failed to take a step of the upgrade", metadata: ["reason": "\(error)"])
                }
                refresh()
                guard isChanging else { break }
            } while await Ticks.next(every: .seconds(1))
        }
    }

    private var releases: MachineReleases {
        directory.releases(running: installation.release.digest)
    }

    private func step(_ source: ReleaseFiles.Source) async throws {
        try await settle()
        refresh()
        let (order, hasPassedTrial) = received.withLock { $0 }
        if hasPassedTrial, directory.state == .trial { try directory.markHealthy() }
        guard let order, let action = report.step(for: order) else { return }
        switch action {
        case .stage: try await stage(order, source)
        case .install:
            log.info("installing the new release")
            try await install(releases.wanted, order, isRollBack: false)
        case .revert:
            log.info("returning to the previous release")
            try directory.set(.failed, message: MachineReleases.replacedMessage)
            try directory.join(order)
            try await install(releases.earlier.last ?? "", order, isRollBack: true)
        case .discard: try discard()
        }
    }

    /// While the wanted release runs, the stored state is for a binary that is installed over it by hand.
    /// Release 0.4.0 would believe `installed`.
    private func settle() async throws {
        guard directory.state == .installed, !installation.release.digest.isEmpty else { return }
        if directory.hasUndigestedCopies,
            let previous = try await installation.addUndigestedCopies()
        {
            let running: String = installation.release.digest
            try directory.save(
                MachineReleases(running: running, wanted: running, history: [previous]))
            try directory.removeUndigestedCopies()
        }
        try directory.set(.failed, message: MachineReleases.replacedMessage)
    }

    /// The configuration may have changed since the release was staged, so it is checked again.
    private func install(_ digest: String, _ order: KeelsonV1.UpgradeOrder, isRollBack: Bool)
        async throws
    {
        do {
            try await installation.prepare(for: digest)
            var releases: MachineReleases = releases
            releases.history = isRollBack ? releases.earlier : releases.extended
            try directory.save(releases)
            try directory.clearHealth()
            try await installation.install(
                digest, isRollBack: isRollBack, timeoutSeconds: order.timeoutSeconds)
        } catch  where !Task.isCancelled && directory.state?.isChanging != true {
            try directory.set(.failed, message: "\(error)")
        }
    }

    /// After a confirmation no earlier release is left. After a rollback, those of earlier upgrades are.
    private func discard() throws {
        var releases: MachineReleases = releases
        // While a release is being staged, the wanted one is still that of the upgrade before.
        let isConfirmed: Bool = releases.running == releases.wanted && directory.state != .staging
        (releases.wanted, releases.history) =
            isConfirmed ? (releases.wanted, []) : ("", releases.earlier)
        try directory.save(releases)
        if !isServer { try files.removeAll(but: []) }
        try directory.removeUndigestedCopies()
        try directory.set(
            isConfirmed ? .newer : .unchanged,
            message: isConfirmed ? MachineReleases.replacedMessage : "")
    }

    private func stage(_ order: KeelsonV1.UpgradeOrder, _ source: ReleaseFiles.Source) async throws
    {
        guard ClusterV1alpha1.ReleaseFile.isDigest(order.sha256) else {
            throw LifecycleError("invalid digest")
        }
        var releases: MachineReleases = releases
        if order.run == report.run, releases.running == releases.wanted, directory.state != .staging
        {
            return try directory.join(order)
        }
        if report.state(inRun: order.run, attempt: order.attempt) != .staging {
            try directory.beginStaging(order)
        }
        refresh()
        do {
            var digest: String? = order.sha256
            if digest != releases.running {
                if !isServer { try files.removeAll(but: [order.sha256]) }
                try await files.fetch(order.sha256, sizeBytes: order.sizeBytes, from: source)
                digest = try await installation.add(files.path(order.sha256))
            }
            guard let digest else { return try refuse(.newer, "it runs a later version") }
            releases.wanted = digest
            if digest != releases.running {
                try await installation.prepare(for: digest)
                releases.history = releases.extended
            }
            try directory.save(releases)
            if digest == releases.running {
                try directory.set(.failed, message: MachineReleases.replacedMessage)
            } else {
                try directory.set(.staged)
            }
        } catch let failure as APIFailure {
            // The order is repeated.
            if directory.message != failure.message {
                try directory.set(.staging, message: failure.message)
            }
        } catch  where !Task.isCancelled {
            try refuse(.failed, "\(error)")
        }
    }

    private func refuse(_ state: MachineState, _ message: String) throws {
        try directory.save(
            MachineReleases(running: releases.running, wanted: "", history: releases.earlier))
        try directory.set(state, message: message)
    }

    private func refresh() {
        guard let stored = directory.state else { return }
        let (run, releases, message) = (directory.run, releases, directory.message)
        // Until `settle` has found their digests, the word of 0.4.0's guard holds.
        let isUndigested: Bool =
            releases.running.isEmpty || stored == .installed && directory.hasUndigestedCopies
        let state: MachineState = isUndigested ? stored : releases.state(stored: stored)
        let isWanted: Bool = releases.running == releases.wanted
        reported.withLock {
            $0.run = run.id
            $0.attempt = run.attempt
            $0.state = state.rawValue
            $0.message = isWanted && message == MachineReleases.replacedMessage ? "" : message
            $0.programFiles = [.staged, .installed].contains(state) ? programFiles : []
            $0.json["previousDigest"] = releases.earlier.last.map(JSON.string)
            // Servers ignore a larger report. This machine then runs no test pod.
            if !isServer, $0.json.encoded.count > 4_096 { $0.programFiles = [] }
        }
    }
}
