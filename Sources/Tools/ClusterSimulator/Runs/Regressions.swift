internal import PlantedBugs

extension Trial {
    /// A short plan that passes, and fails with this bug.
    init(exposing bug: PlantedBug) {
        // With an odd seed the agents keep their join tokens.
        let (seed, plan): (UInt64, String) =
            switch bug {
            case .resumesWatchesBlindly, .keepsUnlistedPods:
                (1, "snapshot:0:0,rollOut:0:15000,revert:0:0")
            case .ignoresRevertedPods:
                (
                    1,
                    "snapshot:0:0,rotate:0:0,runJob:0:0,runJob:0:0,runJob:0:0,runJob:0:20000,killContainers:1:20000,revert:0:0"
                )
            case .acceptsEveryClaim: (1, "clone:1:0")
            case .startsStatefulPodsFromDisk, .rejoinsAfterRemoval:
                (1, "powerOff:1:0,remove:1:10000,cut:1:0,start:1:15000")
            case .neverRejoins: (1, "snapshot:0:0,rotate:0:25000,finishRotation:0:15000,revert:0:0")
            case .cacheDropsDeletions: (1, "forceDelete:0:0")
            case .keepsOrphanedSandboxes: (1, "snapshot:0:0,rollOut:0:15000,crash:1:0,revert:0:0")
            case .forgetsRenewedCertificate: (2, "rotate:0:25000,finishRotation:0:0,crash:1:0")
            case .forgetsRevocation: (1, "cut:1:0,remove:1:0")
            case .finishesRotationEarly: (2, "powerOff:1:0,rotate:0:0,finishRotation:0:0")
            }
        self.init(seed: seed, agents: 2, steps: plan.split(separator: ",").compactMap(Step.init))
    }
}
