internal import ModelKinds
internal import Planning
internal import ResourceModel

/// Compares the libraries that wrote a revision's file with those of its runtime. A pod's report comes
/// before its readiness, so a revision that would predict wrongly gets no request.
extension ModelRollout {
    /// On a revision's Deployment: what its pods have reported, for the time when it has none.
    private static let librariesAnnotation: String = "models.keelson.dev/saved-with"

    private func fileLibraries(of revision: Revision) -> ModelLibraries? {
        pods(of: revision.resource.name).lazy.compactMap { ModelLibraries(fileOf: $0.json) }.first
            ?? revision.resource.annotation(Self.librariesAnnotation).map { ModelLibraries($0) }
    }

    private func mismatch(of name: String) -> LibraryMismatch? {
        guard let revision = revisions[name] else { return nil }
        let runtime = ModelLibraries(runtimeOf: revision.resource.spec.template.json)
        guard !runtime.versions.isEmpty, let file = fileLibraries(of: revision) else { return nil }
        return LibraryMismatch(file: file, runtime: runtime)
    }

    /// Why a revision must not begin to serve; nil if it may.
    func refusal(of name: String) -> Trouble? {
        if let problem = changedFiles(of: name) { return Trouble(message: problem) }
        guard let found = mismatch(of: name), found.predictsWrongly else {
            return comparisonFailure(of: name)
        }
        return Trouble(reason: "NoSupportingRuntime", message: found.message)
    }

    /// Stops a first revision. A later one is rolled back instead.
    mutating func refuse(_ name: String, because trouble: Trouble) {
        note(trouble, of: name)
        (traffic, isBlocked) = ([name: 0], true)
        progress = RolloutState(
            id: revisions[name]?.resource.uid, revision: name, phase: .rolledBack)
        scale(name, to: 0)
    }

    /// It must come first in a plan: the revision's pods may go next.
    /// - Returns: whether there was something to write, after which the revision is planned again.
    mutating func recordLibraries() -> Bool {
        for (name, revision) in revisions.sorted(by: { $0.key < $1.key })
        where revision.resource.annotation(Self.librariesAnnotation) == nil {
            guard let found = mismatch(of: name), let file = fileLibraries(of: revision) else {
                continue
            }
            let patch: JSON = Resource.annotationPatch([Self.librariesAnnotation: file.description])
            plan.append(.patch(revision.resource.reference, patch))
            tell(.warning, LibraryMismatch.conditionType, "Revision \(name): \(found.message)")
            return true
        }
        return false
    }

    /// About the revisions that serve or are on their way there; wrong predictions come first.
    func reportLibraries(in conditions: inout Conditions) {
        let all: [(name: String, found: LibraryMismatch)] = [isBlocked ? nil : targetName, stable]
            .compactMap { $0 }.compactMap { name in mismatch(of: name).map { (name, $0) } }
        guard let (name, found) = all.first(where: \.found.predictsWrongly) ?? all.first else {
            return conditions.remove(LibraryMismatch.conditionType)
        }
        conditions.set(
            LibraryMismatch.conditionType, "True", found.reason,
            "revision \(name): \(found.message)", at: now)
    }
}
