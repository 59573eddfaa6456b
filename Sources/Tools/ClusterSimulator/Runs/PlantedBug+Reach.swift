internal import HostSystem

extension PlantedBug {
    /// False if the run lacks what this bug needs, which saves the search that seed.
    func mayShow(in trial: Trial) -> Bool {
        let setup = Setup(seed: trial.seed, isFull: trial.isFull)
        func has(_ actions: Step.Action...) -> Bool {
            trial.steps.contains { actions.contains($0.action) }
        }
        return switch self {
        case .ignoresRevertedPods, .keepsUnlistedPods, .keepsOrphanedSandboxes,
            .resumesWatchesBlindly:
            has(.revert, .restore, .restoreBeside)
        case .cacheDropsDeletions: has(.forceDelete)
        case .startsStatefulPodsFromDisk, .acceptsEveryClaim: has(.clone, .remove)
        case .deletesWithoutGrace: has(.rollOutDatabase)
        case .missesTimers: true
        case .dropsFailedWork:
            has(.breakWebhook)
        case .neverTakesOverLease, .neverFailsOver:
            setup.servers > 1 && trial.steps.contains { $0.milliseconds > 100_000 }
        case .rejoinsAfterRemoval, .forgetsRevocation: has(.remove)
        case .neverRejoins: has(.rotate) && has(.revert, .restore, .restoreBeside)
        case .forgetsRenewedCertificate, .finishesRotationEarly, .trustsRetiredCA:
            has(.finishRotation)
        case .letsPeerCertificateExpire: setup.servers > 1 && has(.passMonths, .passYears)
        case .letsAgentCertificateExpire: has(.passMonths)
        case .archivesStaleValues: has(.backUp)
        case .forgetsOtherServers, .ignoresSuccessor:
            setup.servers > 1 && has(.restore, .restoreBeside)
        case .rehearsalKeepsCredentials: has(.rehearse)
        }
    }
}
