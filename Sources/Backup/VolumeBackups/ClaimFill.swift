package import Objects
internal import ResourceModel
internal import VolumeProtocol

/// How far a restore has got with a claim of a stock Kubernetes. It is written before each step and outlives an aborted run,
/// so it never says whether the volume has data.
package enum FillPhase: String, Sendable {
    /// The restore has created the claim.
    case new
    /// The restore has created the claim, and bound it to its old volume.
    case retained
    /// The restore is going to replace the data, and has not touched it.
    case claimed
    /// The restore may have begun to replace files.
    case writing

    package init?(of claim: PersistentVolumeClaim) {
        guard let text = claim.annotation(VolumeKeys.filling) else { return nil }
        self = FillPhase(rawValue: text) ?? .writing
    }
}

/// What a restore may do to the volume of such a claim.
package enum ClaimFill: Sendable {
    /// What a worker finds in a volume.
    package enum Content: Sendable {
        case empty, files
        /// The replacement of its files was cut off.
        case partial
    }

    package enum Step: Sendable {
        case keep, write, refuse
    }

    case keep
    /// Fill it if it is empty. Files in it are its own.
    case fillOrKeep
    /// Fill it if it is empty. Files in it are an error.
    case fillOrRefuse
    /// Back it up, and replace whatever it has.
    case replace

    /// - Parameter canBackUp: whether the claim has its volume when the restore point is taken.
    package init(phase: FillPhase?, overwrites: Bool, canBackUp: Bool) {
        switch phase {
        case _ where overwrites: self = canBackUp ? .replace : .fillOrRefuse
        case nil, .claimed?: self = .keep
        case .retained?: self = .fillOrKeep
        case .new?, .writing?: self = .fillOrRefuse
        }
    }

    package func step(finding content: Content) -> Step {
        switch (self, content) {
        case (.keep, _), (.fillOrKeep, .files): .keep
        case (.replace, _), (_, .empty): .write
        default: .refuse
        }
    }
}
