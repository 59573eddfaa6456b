internal import Kinds
internal import Objects
internal import Primitives
internal import ResourceModel

extension FluxTranslation {
    /// The fields of a Kustomization that a set honours, or that ask for what it does anyway.
    static let kustomizationFields = Set<String>(
        SyncV1alpha1.ManifestSetSpec.overlayFields + [
            "sourceRef", "path", "prune", "interval", "retryInterval", "timeout", "wait",
            "healthChecks", "dependsOn", "decryption", "suspend", "serviceAccountName",
        ])

    /// Nil for the Kustomization with which Flux follows the set's own path.
    func childSet(of object: FluxObject, warnings: inout [String]) throws(SyncFailure)
        -> ManifestSet?
    {
        let (git, path): (SyncV1alpha1.GitSource, String) = try location(
            of: object, warnings: &warnings)
        guard try !isParent(object) else { return nil }
        warnings += try object.check(read: Self.kustomizationFields, refused: ["kubeConfig"])
        var child = ManifestSet([
            "apiVersion": .string("\(ManifestSet.groupVersionKind.groupVersion)"),
            "kind": "ManifestSet",
        ])
        child.metadata.name = setName(of: object)
        child.metadata.annotations["argocd.argoproj.io/sync-wave"] = String(
            try depth(of: object, below: [], warnings: &warnings))
        var spec: JSON = .emptyObject
        for field in [
            "serviceAccount", "sopsSecretName", "allowedHosts", "interval", "minReady", "timeout",
            "drift", "prune", "rollback", "manifestsDirectory", "dataNamespaces",
        ] {
            spec[field] = set.spec.json[field]
        }
        child.spec = SyncV1alpha1.ManifestSetSpec(spec)
        if !git.url.isEmpty { (child.spec.git, child.spec.json["manifestsDirectory"]) = (git, nil) }
        if !path.isEmpty { child.spec.path = path }
        if !set.spec.helm.secretName.isEmpty {
            child.spec.helm.secretName = set.spec.helm.secretName
        }
        if !object["serviceAccountName"].isEmpty {
            child.spec.serviceAccount.namespace = object.namespace
            child.spec.serviceAccount.name = object["serviceAccountName"]
        }
        if PolicyDuration.milliseconds(object["timeout"]) != nil {
            child.spec.timeout = object["timeout"]
        }
        if object["prune"] != "true" { child.spec.prune = "Never" }
        if object["suspend"] == "true" { child.spec.suspend = true }
        for reference in object.spec[items: "dependsOn"] {
            // The parent waits for its sets, so they cannot wait for it.
            guard let needed = dependency(reference, of: object), try !isParent(needed) else {
                continue
            }
            child.spec.dependsOn.append(setName(of: needed))
        }
        child.spec.overlay = FluxOverlay.json(of: object)
        return child
    }

    func isParent(_ object: FluxObject) throws(SyncFailure) -> Bool {
        var repeated: [String] = []
        let (git, path): (SyncV1alpha1.GitSource, String) = try location(
            of: object, warnings: &repeated)
        let own: String = try localPath(set.spec.path, of: object)
        return git.json == set.spec.git.json && path == own
    }

    private func setName(of object: FluxObject) -> String {
        [set.name, object.namespace == FluxObject.systemName ? "" : object.namespace, object.name]
            .filter { !$0.isEmpty }.joined(separator: "-")
    }

    /// Nil if the set does not have that Kustomization.
    private func dependency(_ reference: JSON, of object: FluxObject) -> FluxObject? {
        objects.first {
            $0.kind == object.kind && $0.name == reference[string: "name"]
                && $0.namespace == reference["namespace"].stringValue ?? object.namespace
        }
    }

    /// How many Kustomizations must be Ready one after another before this one.
    private func depth(of object: FluxObject, below: [String], warnings: inout [String])
        throws(SyncFailure) -> Int
    {
        let id: String = object.namespace + "/" + object.name
        guard !below.contains(id) else { throw object.refusal("depends on itself") }
        var result: Int = 0
        for reference in object.spec[items: "dependsOn"] {
            let name: String = reference[string: "name"]
            if let needed = dependency(reference, of: object) {
                result = max(
                    result, 1 + (try depth(of: needed, below: below + [id], warnings: &warnings)))
            } else if below.isEmpty {
                warnings.append(
                    "\(object.origin): Kustomization \(object.name) does not wait for \(name), which is not in this set"
                )
            }
        }
        return result
    }

    private func location(of object: FluxObject, warnings: inout [String]) throws(SyncFailure) -> (
        SyncV1alpha1.GitSource, String
    ) {
        let (kind, name): (String, String) = (object["sourceRef.kind"], object["sourceRef.name"])
        let found: FluxObject? = try source(at: "sourceRef", of: object)
        let path: String = try localPath(object["path"], of: object)
        if kind == "GitRepository", isOwnRepository(named: name, found) {
            return (set.spec.git, path)
        }
        guard ["GitRepository", "ExternalArtifact"].contains(kind) else {
            throw object.refusal("needs a GitRepository as its source")
        }
        guard let found else {
            throw object.refusal("names \(kind) \(name), which the repository does not declare")
        }
        if kind == "ExternalArtifact" {
            return (
                set.spec.git,
                try localPath(try root(ofArtifact: name, of: found) + "/" + path, of: object)
            )
        }
        warnings += try found.check(
            read: ["url", "ref", "interval", "timeout", "secretRef", "recurseSubmodules"],
            refused: ["verify", "include"])
        guard (found["ref.semver"] + found["ref.name"]).isEmpty else {
            throw found.refusal("needs a branch, a tag or a commit in spec.ref")
        }
        try AllowedHosts(set.spec).check(found["url"], namedIn: found.origin)
        var git = SyncV1alpha1.GitSource(["url": .string(found["url"])])
        if let field = ["commit", "tag", "branch"].first(where: { !found["ref." + $0].isEmpty }) {
            git.json[field] = .string(found["ref." + field])
        }
        if !found["secretRef.name"].isEmpty {
            git.secretName =
                found["url"] == set.spec.git.url ? set.spec.git.secretName : found["secretRef.name"]
        }
        return (git, path)
    }

    /// The directory of the set's repository of which an ArtifactGenerator copies parts, each to its own place.
    private func root(ofArtifact name: String, of generator: FluxObject) throws(SyncFailure)
        -> String
    {
        let aliases: [String] = generator.spec[items: "sources"].filter {
            $0[string: "kind"] == "GitRepository" && $0[string: "name"] == FluxObject.systemName
        }.map { "@" + $0[string: "alias"] }
        let copies: [JSON] = generator.spec[items: "artifacts"].filter {
            $0[string: "name"] == name
        }
        .flatMap { $0[items: "copy"] }
        let roots: [String?] = copies.map { copy in
            let from: [String] = BytePath(copy[string: "from"]).components
            let to: [String] = Array(BytePath(copy[string: "to"]).components.dropFirst()) + ["**"]
            guard aliases.contains(from.first ?? ""), Array(from.suffix(to.count)) == to,
                copy["exclude"] == nil, copy["strategy"] == nil
            else { return nil }
            return from.dropFirst().dropLast(to.count).joined(separator: "/")
        }
        guard Set(roots).count == 1, let root = roots[0] else {
            throw generator.refusal(
                "rearranges files for \(name). Point the Kustomization at a path of a GitRepository"
            )
        }
        return root
    }
}
