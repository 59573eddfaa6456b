internal import Dispatch
internal import Glibc
internal import HostSystem
internal import Objects
internal import Primitives
internal import ResourceModel
internal import SyncPlanning

/// Turns the files in a sandbox into documents. A directory with a kustomization goes to kubectl, and an
/// encrypted file to sops first. Charts are only found.
struct Renderer: Sendable {
    /// One commit renders at a time, which bounds the memory of all sets together.
    /// Each controller binds a queue of its own, because the simulator runs several in one process, and kills some in mid-work.
    @TaskLocal static var queue = DispatchQueue(label: "keelson.render")
    private static let manifestEndings: [String] = [".yaml", ".yml", ".json"]

    let set: ManifestSet
    let sandbox: Sandbox
    let ageKeys: [String]
    /// Whether kustomizations may run Helm.
    let inflatesCharts: Bool
    /// The enforced commit.
    let before: RenderedCommit

    private var tree: FileTree { FileTree(root: sandbox.tree) }

    /// - Returns: the documents, those of a second render that came out differently, and the paths of the charts.
    func render() throws -> (output: SourceOutput, repeated: SourceOutput, charts: [String]) {
        let hasFiles: Bool = set.spec.helm.chart.isEmpty
        // This also refuses the links inside charts and kustomizations.
        let own: [String] = try ownFiles()
        let units: [String] = hasFiles ? try tree.units(in: set.spec.path) : []
        let charts: [String] = try units.filter(tree.isChart)
        let helm: SyncV1alpha1.HelmOptions = set.spec.helm
        guard
            !hasFiles || !charts.isEmpty
                || helm.releaseName.isEmpty && helm.valuesFiles.isEmpty && helm.values == nil
        else {
            throw SyncFailure.invalid("spec.helm is set, but spec.path has no Chart.yaml")
        }
        for path in own { try decrypt(path) }
        let locked: [String: any Error] =
            try units.contains { try tree.kustomization(in: $0) != nil } ? decryptBases() : [:]
        var (collected, repeated): (DocumentCollector, DocumentCollector) = (
            DocumentCollector(), DocumentCollector()
        )
        var result = SourceOutput()
        result.warnings = try unhonouredFiles()
        let markers: Set<String> =
            set.spec.manifestsDirectory ? Set(units.filter { $0.hasSuffix(".skip") }) : []
        for path in units {
            guard !markers.contains(path + ".skip") else {
                result.skippedFiles.append(path)
                continue
            }
            do {
                guard !charts.contains(path), let output = try output(of: path) else { continue }
                try refusePointers(in: output.text)
                try collected.add(output.text, name: output.name)
                if inflatesCharts, let again = try self.output(of: path), again.text != output.text
                {
                    try repeated.add(again.text, name: again.name)
                }
            } catch {
                throw try explained(locked.first { error.text.contains($0.key) }?.value ?? error)
            }
        }
        let overlay = FluxOverlay(set.spec.overlay)
        result.documents = try overlaid(collected.documents, with: overlay)
        var second = SourceOutput()
        second.documents = try overlaid(repeated.documents, with: overlay)
        return (result, second, charts.filter { !markers.contains($0 + ".skip") })
    }

    /// Applies the part of an overlay that Kustomize knows.
    func overlaid(_ documents: [SourceDocument], with overlay: FluxOverlay) throws
        -> [SourceDocument]
    {
        guard !documents.isEmpty,
            let kustomization = overlay.kustomization(path: set.spec.path)
        else { return documents }
        // The name is new, so no file or link of the source has it.
        let name: String = ".overlay-\(UInt64.random(in: 0...UInt64.max))"
        let directory: String = sandbox.tree + "/" + name
        try HostFiles.makeFolder(directory)
        try HostFiles.write(
            kustomization.encoded, at: directory + "/kustomization.yaml", mode: 0o600)
        try HostFiles.write(
            documents.flatMap { Bytes("---\n".utf8) + $0.bytes + [0x0A] },
            at: directory + "/" + FluxOverlay.resourcesFile, mode: 0o600)
        var collector = DocumentCollector()
        try collector.add(try kustomize(name), name: "output of the overlay")
        return collector.documents
    }

    /// The refusal of an LFS pointer, if the error is about one.
    func explained(_ error: any Error) throws -> any Error {
        try ownFiles().first {
            try error.text.contains(BytePath($0).name) && lfsPointer(at: $0) != nil
        }
        .map(Self.refusal(ofPointer:)) ?? error
    }

    /// The files with which Flux leaves manifests out, and Argo CD overrides them.
    private func unhonouredFiles() throws -> [String] {
        try Set(["", set.spec.path]).compactMap {
            try tree.first(of: [".sourceignore", ".argocd-source.yaml"], in: $0)
        }.sorted().map { $0 + " is not honoured" }
    }

    private func ownFiles() throws -> [String] {
        try
            (set.spec.helm.chart.isEmpty
            ? tree.files(in: set.spec.path, skipping: FileTree.isHidden) : [])
            + set.spec.helm.valuesFiles.flatMap { try tree.files(in: $0) { _ in true } }
    }

    /// A repository may have any number of LFS files that no manifest uses.
    func refusePointers(in output: Bytes) throws {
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

    private func output(of path: String) throws -> (text: Bytes, name: String)? {
        if try tree.kustomization(in: path) != nil {
            return (try kustomize(path), "output of kustomize ./" + path)
        }
        guard Self.manifestEndings.contains(where: path.lowercased().hasSuffix) else { return nil }
        let text: Bytes = try tree.read(path)
        // The command that was to write it may have failed.
        if set.spec.manifestsDirectory, text.isEmpty, !before.members(from: path).isEmpty {
            throw SyncFailure.invalid("\(path) is empty. To delete its objects, delete the file")
        }
        return (text, path)
    }

    private func kustomize(_ path: String) throws -> Bytes {
        func run(_ helm: [String]) throws -> Bytes {
            try sandbox.run(
                ["kubectl", "kustomize", "./" + path]
                    + helm.prefix(1).flatMap { ["--enable-helm", "--helm-command=" + $0] },
                helpers: helm)
        }
        do {
            guard inflatesCharts, let helm = Spawn.find("helm") else {
                return try run(inflatesCharts ? ["helm"] : [])
            }
            // The second attempt repeats any other error.
            if let output = try? run([helm]) { return output }
            // Before kubectl 1.35, Kustomize insists on Helm 3, although Helm 4 renders with the same flags.
            let wrapper: String = sandbox.newPath("helm")
            let script: String =
                "#!/bin/sh\n[ \"$1\" != version ] || exec echo v3.17.0\nexec \(helm.shellQuoted) \"$@\"\n"
            try HostFiles.write(Bytes(script.utf8), at: wrapper, mode: 0o700)
            return try run([wrapper, helm])
        } catch let failure as SyncFailure {
            throw SyncFailure(
                failure.reason,
                [failure.description, SyncPrograms.shortcoming(of: "kubectl")].compactMap(\.self)
                    .joined(separator: ". "))
        }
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
