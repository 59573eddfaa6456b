internal import Synchronization

/// A deliberate bug that the cluster simulator must find. Only builds with the flag `SIMULATION`
/// can switch one on. The store has its own, in `Mutation`.
package enum PlantedBug: String, CaseIterable, Sendable {
    // The node and its cache.
    case ignoresRevertedPods, keepsUnlistedPods, keepsOrphanedSandboxes
    case resumesWatchesBlindly, cacheDropsDeletions, startsStatefulPodsFromDisk
    // Controllers.
    case deletesWithoutGrace, dropsFailedWork, missesTimers, neverTakesOverLease
    // Joining.
    case acceptsEveryClaim, neverRejoins, rejoinsAfterRemoval, forgetsRevocation, neverFailsOver
    // Rotation and renewal.
    case forgetsRenewedCertificate, finishesRotationEarly, trustsRetiredCA
    case letsPeerCertificateExpire, letsAgentCertificateExpire
    // Restore.
    case archivesStaleValues, forgetsOtherServers, ignoresSuccessor, rehearsalKeepsCredentials

    private static let planted: Mutex<PlantedBug?> = Mutex(nil)

    package func plant() { Self.planted.withLock { $0 = self } }

    package var isActive: Bool {
        #if SIMULATION
        Self.planted.withLock { $0 == self }
        #else
        false
        #endif
    }
}
