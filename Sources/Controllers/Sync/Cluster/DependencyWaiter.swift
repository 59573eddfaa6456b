internal import APIClient
internal import Objects
internal import ResourceModel
internal import SyncPlanning

/// Reads the sets on which a set depends.
struct DependencyWaiter: Sendable {
    private static let pause: Duration = .milliseconds(500)
    /// After so many pauses the source is read again, since it may have moved on.
    private static let pausesMax: Int = 60

    let checker: ObjectChecker

    func states(at commit: String) async throws -> [SetDependency] {
        var states: [SetDependency] = []
        for name in checker.set.spec.dependsOn {
            let other: JSON? = try await checker.controller.find("\(SyncController.sets)/\(name)")
            states.append(
                SetDependency(name, other.map { ManifestSet($0) }, of: checker.set, at: commit))
        }
        return states
    }

    /// Has them look at their sources, and waits for the result.
    func wait(for revision: SyncV1alpha1.Revision) async -> SourceResult {
        checker.registry?.trigger(checker.set.spec.dependsOn)
        do {
            for pauses in 1...Self.pausesMax {
                try await Task.sleep(for: Self.pause)
                let states: [SetDependency] = try await states(at: revision.commit)
                if states.allSatisfy({ $0 == .ready }) { break }
                for state in states {
                    switch state {
                    case .troubled where pauses < Self.pausesMax, .ready, .underWay: continue
                    case .troubled(let text), .failed(let text):
                        return .failed(
                            revision,
                            SyncFailure(
                                .dependencyNotReady,
                                "commit \(revision.shortCommit) is not applied, because \(text)"))
                    }
                }
            }
            return .outdated
        } catch {
            return .failed(revision, SyncFailure(.notValidated, error.text))
        }
    }
}
