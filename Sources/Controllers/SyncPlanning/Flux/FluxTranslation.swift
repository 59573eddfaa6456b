internal import Objects
internal import Primitives
internal import ResourceModel

/// Reads Flux's objects where the cluster has no Flux: a HelmRelease becomes a release of the set, and
/// a Kustomization becomes a set of its own.
package struct FluxTranslation: Sendable {
    private static let sourceKinds: Set<String> = [
        "HelmRepository", "OCIRepository", "GitRepository", "ArtifactGenerator",
    ]

    let set: ManifestSet
    let objects: [FluxObject]
    /// The sources in the repository's other files. With Flux, another Kustomization applies those.
    package var otherSources: [FluxObject] = []
    /// The data of those `inputs` that exist.
    package var data: [FluxInput: [String: String]] = [:]

    /// Takes Flux's objects out of the documents. Nil if there are none, or if the documents install Flux.
    package init?(extractingFrom output: inout SourceOutput, of set: ManifestSet) {
        let found: [FluxObject?] = output.documents.map(FluxObject.init)
        guard found.contains(where: { $0 != nil }),
            !MemberKind.defined(among: output).contains(where: {
                $0.type.group.hasSuffix(".fluxcd.io")
            })
        else { return nil }
        self.set = set
        objects = found.compactMap { $0 }.map { given in
            var object: FluxObject = given
            if object.namespace.isEmpty { object.namespace = set.spec.defaultNamespace }
            return object
        }
        output.documents = zip(output.documents, found).filter { $0.1 == nil }.map(\.0)
        output.isTranslated = true
        data = FluxInput.data(of: inputs, among: output.documents, in: set.spec.defaultNamespace)
    }

    /// What the HelmReleases take values from.
    package var inputs: [FluxInput] {
        objects.filter { $0.kind == "HelmRelease" }.flatMap { release in
            release.spec[items: "valuesFrom"].map { FluxInput($0, in: release.namespace) }
        }
    }

    /// Adds the sets and the warnings to the output.
    /// - Returns: the releases.
    package func translate(into output: inout SourceOutput) throws(SyncFailure) -> [ChartSource] {
        var charts: [ChartSource] = []
        if let root = try root() {
            output.warnings += try root.check(for: set)
            output.neverPrunes = !root.prunes
        }
        for object in objects where !Self.sourceKinds.contains(object.kind) {
            switch object.kind {
            case "HelmRelease": charts.append(try chart(of: object, warnings: &output.warnings))
            case "Kustomization":
                if let child = try childSet(of: object, warnings: &output.warnings) {
                    output.documents.append(SourceDocument(child.json, origin: object.origin))
                }
            default:
                output.warnings.append(
                    "\(object.origin): \(object.kind) \(object.name) is not honoured")
            }
        }
        return charts
    }

    /// The source that the reference at `path` names; nil if the repository does not declare it.
    func source(at path: String, of owner: FluxObject) throws(SyncFailure) -> FluxObject? {
        let (kind, name): (String, String) = (owner[path + ".kind"], owner[path + ".name"])
        let namespace: String =
            owner[path + ".namespace"].isEmpty ? owner.namespace : owner[path + ".namespace"]
        func isMeant(_ candidate: FluxObject) -> Bool {
            guard candidate.namespace.isEmpty || candidate.namespace == namespace else {
                return false
            }
            return kind == "ExternalArtifact"
                ? candidate.spec[items: "artifacts"].contains { $0[string: "name"] == name }
                : candidate.kind == kind && candidate.name == name
        }
        if let own = objects.first(where: isMeant) { return own }
        let others: [FluxObject] = otherSources.filter(isMeant)
        if let rival = others.first(where: { $0.spec != others[0].spec }) {
            throw owner.refusal(
                "names \(kind) \(name), which \(others[0].origin) and \(rival.origin) declare differently"
            )
        }
        return others.first
    }

    /// Whether a GitRepository, which may be undeclared, stands for the set's own source.
    func isOwnRepository(named name: String, _ repository: FluxObject?) -> Bool {
        name == FluxObject.systemName
            || repository.map {
                $0["url"] == set.spec.git.url && $0["ref.branch"] == set.spec.git.branch
                    && $0["ref.tag"] == set.spec.git.tag && $0["ref.commit"] == set.spec.git.commit
            } == true
    }

    /// A path from the root of a repository.
    func localPath(_ text: String, of owner: FluxObject) throws(SyncFailure) -> String {
        let parts: [String] = BytePath(text).components.filter { $0 != "." }
        guard !BytePath(text).hasDotDot else {
            throw owner.refusal("names \(text), outside its source")
        }
        return parts.joined(separator: "/")
    }
}
