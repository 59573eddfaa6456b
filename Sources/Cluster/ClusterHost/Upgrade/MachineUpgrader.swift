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

    private func step(_ source: ReleaseFiles.Source) async throws {
        // A power cut has interrupted the exchange of the two directories.
        if directory.state == nil, directory.hasEarlier { try directory.restoreEarlier() }
        refresh()
        let (order, hasPassedTrial) = received.withLock { $0 }
        if hasPassedTrial, directory.state == .trial { try directory.markHealthy() }
        guard let order, let action = report.step(for: order) else { return }
        switch action {
        case .stage: try await stage(order, source)
        case .adopt: try directory.join(order)
        case .install:
            log.info("installing the new release")
            do {
                try directory.clearHealth()
                try await installation.begin(.installing)
            } catch  where directory.state == .staged {
                try directory.set(.failed, message: "\(error)")
            }
        case .revert:
            log.info("returning to the previous release")
            try await installation.begin(.reverting)
        case .discard:
            try await installation.discard()
            if !isServer { try files.removeAll(but: []) }
            if [.installed, .current].contains(directory.state) {
                try directory.discardEarlier()
                try directory.set(.confirmed)
            } else if directory.hasEarlier {
                try directory.restoreEarlier()
            } else {
                try directory.set(.unchanged)
            }
        }
    }

    private func stage(_ order: KeelsonV1.UpgradeOrder, _ source: ReleaseFiles.Source) async throws
    {
        guard ClusterV1alpha1.ReleaseFile.isDigest(order.sha256) else {
            throw LifecycleError("invalid digest")
        }
        if report.state(inRun: order.run, attempt: order.attempt) != .staging {
            try directory.beginStaging(order)
        }
        refresh()
        do {
            if !isServer { try files.removeAll(but: [order.sha256]) }
            try await files.fetch(order.sha256, sizeBytes: order.sizeBytes, from: source)
            let state: MachineState = try await installation.stage(
                files.path(order.sha256), timeoutSeconds: order.timeoutSeconds)
            switch state {
            case .current where directory.hasEarlier:
                // The unconfirmed upgrade has installed this very release, so its way back still applies.
                try directory.restoreEarlier()
                try directory.join(order)
            case .newer:
                // A rollback cleans up only after a failure, and so restores the earlier directory.
                try directory.set(
                    directory.hasEarlier ? .failed : .newer, message: "it runs a later version")
            default: try directory.set(state)
            }
        } catch let failure as APIFailure {
            // The order is repeated.
            if directory.message != failure.message {
                try directory.set(.staging, message: failure.message)
            }
        } catch  where !Task.isCancelled {
            try directory.set(.failed, message: "\(error)")
        }
    }

    private func refresh() {
        guard let state = directory.state else { return }
        let (run, message) = (directory.run, directory.message)
        reported.withLock {
            $0.run = run.id
            $0.attempt = run.attempt
            $0.state = state.rawValue
            $0.message = message
        }
    }
}
