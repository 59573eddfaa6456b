internal import Synchronization

/// A deliberate bug that the cluster simulator must find. Only builds with the flag `SIMULATION`
/// can switch one on. The store has its own, in `Mutation`.
package enum PlantedBug: String, CaseIterable, Sendable {
    case resumesWatchesBlindly
    case ignoresRevertedPods
    case acceptsEveryClaim
    case startsStatefulPodsFromDisk
    case neverRejoins
    case rejoinsAfterRemoval
    case cacheDropsDeletions
    case keepsUnlistedPods
    case keepsOrphanedSandboxes
    case forgetsRenewedCertificate
    case forgetsRevocation
    case finishesRotationEarly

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
