internal import Dispatch
internal import Glibc
internal import HostSystem
internal import Objects
internal import Primitives
internal import ResourceModel
internal import SyncPlanning

/// Turns the files in a sandbox into documents. A directory with a kustomization goes to kubectl, one
/// with a chart to helm, and an encrypted file to sops first.
struct Renderer: Sendable {
    /// One commit renders at a time, which bounds the memory of all sets together.
    static let queue = DispatchQueue(label: "keelson.render")
    private static let manifestEndings: [String] = [".yaml", ".yml", ".json"]

    let set: ManifestSet
    let sandbox: Sandbox
    let served: [MemberKind]
    let serverVersion: String
    let ageKeys: [String]

    private var tree: FileTree { FileTree(root: sandbox.tree) }

    func render() throws -> GeneratedValues {
        // This also refuses the links inside charts and kustomizations.
        let own: [String] =
            try tree.files(in: set.spec.path, skipping: FileTree.isHidden)
            + set.spec.helm.valuesFiles.flatMap { try tree.files(in: $0) { _ in true } }
        let units: [String] = try tree.files(in: set.spec.path, skipping: FileTree.isHidden) {
            try isKustomization($0) || isChart($0)
        }
        guard try set.spec.helm.json.isNull || units.contains(where: isChart) else {
            throw SyncFailure.invalid("spec.helm is set, but spec.path has no Chart.yaml")
        }
        for path in own { try decrypt(path) }
        let locked: [String: any Error] =
            try units.contains(where: isKustomization) ? decryptBases() : [:]
        var collected = DocumentCollector()
        var repeated = DocumentCollector()
        for path in units {
            do {
                if let output = try output(of: path) {
                    try refusePointers(in: output.text)
                    try collected.add(output.text, name: output.name)
                    if try !isKustomization(path) && isChart(path),
                        let again = try self.output(of: path), again.text != output.text
                    {
                        try repeated.add(again.text, name: again.name)
                    }
                }
            } catch {
                if let pointer = try own.first(where: {
                    try error.text.contains(BytePath($0).name) && lfsPointer(at: $0) != nil
                }) {
                    throw Self.refusal(ofPointer: pointer)
                }
                throw locked.first { error.text.contains($0.key) }?.value ?? error
            }
        }
        let commit = try RenderedCommit(collected.documents, of: set, served: served)
        return GeneratedValues(
            commit,
            repeated.documents.isEmpty
                ? RenderedCommit()
                : try RenderedCommit(
                    repeated.documents, of: set, served: served + commit.objects.values.map(\.kind),
                    mayBeEmpty: true))
    }

    /// A repository may have any number of LFS files that no manifest uses.
    private func refusePointers(in output: Bytes) throws {
        guard ManifestText.mentionsLFS(output) else { return }
        for path in try tree.files(
            in: "", skipping: { HostFiles.link(sandbox.tree + "/" + $0) != nil })
        {
            if let pointer = try lfsPointer(at: path),
                ManifestText.embeds(pointer: pointer, in: output)
            {
                throw Self.refusal(ofPointer: path)
            }
        }
    }

    private func lfsPointer(at path: String) throws -> Bytes? {
        guard try tree.status(path)?.st_size ?? .max < 1_024 else { return nil }
        let content: Bytes = try tree.read(path)
        return ManifestText.isLFSPointer(content) ? content : nil
    }

    private static func refusal(ofPointer path: String) -> SyncFailure {
        .invalid(
            "\(path) is a Git LFS pointer, and LFS files are not fetched. Commit its content without LFS"
        )
    }

    private func isKustomization(_ path: String) throws -> Bool {
        try has(["kustomization.yaml", "kustomization.yml", "Kustomization"], in: path)
    }
    private func isChart(_ path: String) throws -> Bool { try has(["Chart.yaml"], in: path) }

    private func has(_ names: [String], in path: String) throws -> Bool {
        try HostFiles.isFolder(sandbox.tree + "/" + path)
            && names.contains { try tree.status(path + "/" + $0) != nil }
    }

    private func output(of path: String) throws -> (text: Bytes, name: String)? {
        if try isKustomization(path) {
            return (
                try sandbox.run(["kubectl", "kustomize", "./" + path]),
                "output of kustomize ./" + path
            )
        }
        if try isChart(path) {
            return (try sandbox.run(helmCommand(path)), "output of helm ./" + path)
        }
        return Self.manifestEndings.contains(where: path.lowercased().hasSuffix)
            ? (try tree.read(path), path) : nil
    }

    private func helmCommand(_ chart: String) throws -> [String] {
        let helm: SyncV1alpha1.HelmOptions = set.spec.helm
        try HostFiles.write(
            (helm.values ?? [:]).encoded, at: sandbox.directory + "/values.json", mode: 0o600)
        let versions = Set(
            served.flatMap {
                ["\($0.type.groupVersion)", "\($0.type.groupVersion)/\($0.type.kind)"]
            })
        let options: [String] = [
            "--include-crds", "--skip-tests", "--namespace=" + set.spec.defaultNamespace,
            "--kube-version=" + serverVersion,
        ]
        let values: [String] = (helm.valuesFiles + ["../values.json"]).map { "--values=./" + $0 }
        return [
            "helm", "template", helm.releaseName.isEmpty ? set.name : helm.releaseName,
            "./" + chart,
        ] + options + values + versions.map { "--api-versions=" + $0 }
    }

    /// A kustomization may use any file of the repository. One that this set's keys do not open is
    /// removed, so that it fails only the kustomization that needs it.
    /// - Returns: why each such file stays encrypted.
    private func decryptBases() throws -> [String: any Error] {
        var locked: [String: any Error] = [:]
        for path in try tree.files(
            in: "", skipping: { HostFiles.link(sandbox.tree + "/" + $0) != nil })
        {
            do {
                try decrypt(path)
            } catch {
                locked[path] = error
                try HostFiles.remove(sandbox.tree + "/" + path)
            }
        }
        return locked
    }

    private func decrypt(_ path: String) throws {
        guard !path.hasSuffix(".md"),
            try tree.status(path)?.st_size ?? 0 <= SourceLimits.renderedBytes,
            ManifestText.isEncrypted(try tree.read(path))
        else { return }
        guard !ageKeys.isEmpty else {
            throw SyncFailure.invalid(
                "\(path) is encrypted with SOPS, and the set has no spec.sopsSecretName")
        }
        do {
            let keys: String = ageKeys.flatMap { $0.split(whereSeparator: \.isNewline) }.joined(
                separator: "\n")
            let format: [String] =
                ManifestText.sopsFormat(of: try tree.read(path)).map {
                    ["--input-type", $0, "--output-type", $0]
                } ?? []
            let plain: Bytes = try sandbox.run(
                ["sops", "--config", "/dev/null", "--decrypt"] + format + ["./" + path],
                environment: ["SOPS_AGE_KEY": keys])
            try HostFiles.write(plain, at: sandbox.tree + "/" + path, mode: 0o600)
        } catch let failure as SyncFailure {
            throw SyncFailure.invalid("\(path): \(failure)")
        }
    }
}
