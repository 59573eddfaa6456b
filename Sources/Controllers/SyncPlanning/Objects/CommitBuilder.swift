internal import Objects
internal import Primitives
package import ResourceModel

/// Checks the documents of a source, and sorts them into objects and hooks.
package struct CommitBuilder {
    private let set: ManifestSet
    private let label: String
    private var kinds: [GroupVersionKind: MemberKind]
    private var commit = RenderedCommit()
    /// The objects that have each annotation without an effect.
    private var unhonoured: [String: [MemberID]] = [:]

    /// - Parameter before: the enforced commit.
    package static func commit(
        _ output: SourceOutput, of set: ManifestSet, served: [MemberKind],
        before: RenderedCommit = RenderedCommit(), mayBeEmpty: Bool = false
    ) throws(SyncFailure) -> RenderedCommit {
        var builder = CommitBuilder(
            set: set, label: Inventory.id(of: MemberID(set.json)),
            kinds: Dictionary(
                (served + MemberKind.defined(among: output)).map { ($0.type, $0) }
            ) { first, _ in first })
        builder.commit.warnings = output.warnings
        builder.commit.neverPrunes = output.neverPrunes
        builder.commit.variableSources = output.variableSources
        for document in output.documents { try builder.add(document, chart: nil) }
        for chart in output.charts { try builder.add(chart) }
        try builder.carry(output, from: before)
        guard
            mayBeEmpty || !builder.commit.objects.isEmpty || !builder.commit.hooks.isEmpty
                || !output.skippedFiles.isEmpty || !output.unchangedReleases.isEmpty
                || output.isTranslated
        else { throw .invalid("it declares no objects") }
        builder.commit.warnings += builder.unhonoured.sorted { $0.key < $1.key }.map { text, ids in
            "\(text) is not honoured, on \(ids[0])"
                + (ids.count > 1 ? " and \(ids.count - 1) more" : "")
        }
        return builder.commit
    }

    private mutating func add(_ chart: SourceOutput.Chart) throws(SyncFailure) {
        for document in chart.definitions {
            let (object, kind): (Resource, MemberKind) = try checked(
                Resource(document.json), document.origin, in: chart.release.namespace)
            guard !commit.hooks.contains(where: { $0.id == MemberID(object.json) }) else {
                continue
            }
            commit.skipped.insert(MemberID(object.json))
            commit.hookDigests.append(Digest.sha256(document.bytes))
            commit.hooks.append(
                Hook(
                    object: DeclaredObject(object.json, kind: kind, origin: document.origin),
                    timing: Hook.Timing(phase: .definitions)))
        }
        var release: ChartRelease = chart.release
        for document in chart.documents {
            if let id = try add(document, chart: chart) { release.members.append(id) }
        }
        commit.releases.append(release)
    }

    /// - Returns: nil unless it is an ordinary object.
    @discardableResult
    private mutating func add(_ document: SourceDocument, chart: SourceOutput.Chart?)
        throws(SyncFailure) -> MemberID?
    {
        var given = Resource(document.json)
        let directives = Directives(given.json)
        let namespace: String = chart?.release.namespace ?? set.spec.defaultNamespace
        let timings: [Hook.Timing]? = directives.timings(
            isUpgrade: chart?.isUpgrade ?? (set.status.lastReady != 0), isOfChart: chart != nil)
        if timings != nil, given.name.isEmpty, !given.metadata.generateName.isEmpty {
            // With one name, each run replaces the one before.
            given.metadata.name = given.metadata.generateName.prefix(58) + "hook"
            given.metadata[optional: \.generateName] = nil
        }
        let id = MemberID(given.json)
        for text in directives.unhonoured
            + directives.otherHelmEvents.map({ "the Helm hook " + $0 })
        {
            unhonoured[text, default: []].append(id)
        }
        if timings != nil { commit.hookDigests.append(Digest.sha256(document.bytes)) }
        if timings != nil || directives.reasonToSkip != nil {
            commit.skip(id, defaultNamespace: namespace)
        }
        if let reason = directives.reasonToSkip { commit.warnings.append("\(id) \(reason)") }
        guard directives.reasonToSkip == nil, timings?.isEmpty != true else { return nil }
        var (object, kind): (Resource, MemberKind) = try checked(
            given, document.origin, in: namespace)
        if let timings {
            let declared = DeclaredObject(object.json, kind: kind, origin: document.origin)
            commit.hooks += timings.map { Hook(object: declared, timing: $0) }
            return nil
        }
        object.metadata.labels[Inventory.memberLabel] = label
        object.metadata.annotations[Inventory.setAnnotation] = set.name
        chart?.release.mark(&object)
        return try insert(DeclaredObject(object.json, kind: kind, origin: document.origin))
    }

    private mutating func insert(_ object: DeclaredObject) throws(SyncFailure) -> MemberID {
        guard let first = commit.objects.updateValue(object, forKey: object.id) else {
            return object.id
        }
        throw .invalid(
            "\(object.document.origin): \(object.id) is also declared in \(first.document.origin)")
    }

    private mutating func carry(_ output: SourceOutput, from before: RenderedCommit)
        throws(SyncFailure)
    {
        guard !output.unchangedReleases.isEmpty || !output.skippedFiles.isEmpty else { return }
        commit.skipped.formUnion(before.skipped)
        commit.releases += output.unchangedReleases
        for id in output.unchangedReleases.flatMap(\.members) {
            if let object = before.objects[id] { _ = try insert(object) }
        }
        for file in output.skippedFiles {
            commit.skipped.formUnion(before.members(from: file))
            commit.warnings.append("\(file) is not applied, because of \(file).skip")
        }
    }

    private func checked(_ given: Resource, _ origin: String, in defaultNamespace: String)
        throws(SyncFailure) -> (Resource, MemberKind)
    {
        guard !given.kind.kind.isEmpty, !given.kind.version.isEmpty else {
            throw .invalid("\(origin): apiVersion and kind are required")
        }
        guard let kind = kinds[given.kind] else {
            throw .invalid(
                "\(origin): the cluster has no kind \(given.kind.kind) in \(given.kind.groupVersion), and the commit has no CRD for it"
                    + (GitOpsTool(ownerOf: given.kind).map {
                        ". Only \($0.name) acts on it: point a set at the manifests or the chart that it names"
                    } ?? ""))
        }
        let namespace: String = given.namespace.isEmpty ? defaultNamespace : given.namespace
        guard BytePath(given.name).isFileName else {
            throw .invalid("\(origin): metadata.name is missing or not a valid name")
        }
        guard NameRule.dns1123Label.allows(namespace),
            given.json["metadata"]["namespace"].map({ $0.isNull || $0.stringValue != nil }) != false
        else {
            throw .invalid("\(origin): metadata.namespace must be a DNS label")
        }
        // The server's message would quote a Secret's value.
        for path in ["metadata.labels", "metadata.annotations"]
            + (kind.groupKind == "Secret" ? ["data", "stringData"] : [])
        {
            guard let map = given.json.value(at: path), !map.isNull else { continue }
            guard
                map.objectValue?.members.allSatisfy({
                    $0.value.stringValue != nil || $0.value.isNull
                }) == true
            else {
                throw .invalid("\(origin): \(path) must be a map of strings")
            }
        }
        var object = Resource(ObjectComparison.withEncodedData(Inventory.manifest(of: given.json)))
        object.json["metadata"]["namespace"] = kind.isNamespaced ? .string(namespace) : nil
        return (object, kind)
    }
}

extension RenderedCommit {
    mutating func skip(_ id: MemberID, defaultNamespace: String) {
        for namespace in ["", id.namespace.isEmpty ? defaultNamespace : id.namespace] {
            skipped.insert(MemberID(id.groupKind, namespace, id.name))
        }
    }

    /// The objects of a file or a directory, or of a renderer's output. Those of its HelmCharts count too.
    package func members(from file: String) -> [MemberID] {
        let origins: [String] = [file, "output of kustomize ./" + file, "output of helm ./" + file]
        return objects.values.filter { object in
            origins.contains { object.document.origin.hasPrefix($0 + ":") }
        }.map(\.id)
            + releases.filter { origins.contains($0.file) }.flatMap(\.members)
    }
}

/// Argo CD or Flux, whose own kinds only their controllers act on.
package struct GitOpsTool: Hashable, Sendable {
    package static let label: String = "app.kubernetes.io/part-of"

    package let name: String
    /// The value of `label` on its controllers.
    package let labelValue: String

    package init?(ownerOf kind: GroupVersionKind) {
        if kind.group.hasSuffix(".toolkit.fluxcd.io") {
            (name, labelValue) = ("Flux", "flux")
        } else if kind.group == "argoproj.io",
            ["Application", "ApplicationSet", "AppProject"].contains(kind.kind)
        {
            (name, labelValue) = ("Argo CD", "argocd")
        } else {
            return nil
        }
    }
}
