internal import APIClient
internal import HostSystem
internal import Objects
internal import Primitives
internal import ResourceModel
internal import SyncPlanning

/// Fetches what the translation of Flux's objects needs from the cluster and from the source.
struct FluxReader: Sendable {
    private static let roundsMax: Int = 4

    let checker: ObjectChecker
    let sandbox: Sandbox

    /// The data of those that exist, read as the set's account.
    func data(of inputs: [FluxInput]) async throws -> [FluxInput: [String: String]] {
        var result: [FluxInput: [String: String]] = [:]
        for input in Set(inputs) {
            let path: String =
                "/api/v1/namespaces/\(ObjectClient.escaped(input.namespace))/"
                + (input.isSecret ? "secrets/" : "configmaps/") + ObjectClient.escaped(input.name)
            if let object = try await checker.account.find(path) {
                result[input] = FluxInput.data(of: object)
            }
        }
        return result
    }

    /// Applies the root Kustomization's overlay, and replaces Flux's objects with sets.
    /// - Parameter repeated: the documents of a second render.
    /// - Returns: the releases of the HelmReleases, and whether the root has replaced variables.
    func translate(_ output: inout SourceOutput, repeated: inout SourceOutput, _ files: Renderer)
        async throws -> (releases: [ChartSource], substitutes: Bool)
    {
        let given: SourceOutput = output
        guard var flux = FluxTranslation(extractingFrom: &output, of: checker.set) else {
            return ([], false)
        }
        let others: [FluxObject] = try await runBlocking(on: Renderer.queue) { try sources() }
        flux.otherSources = others
        var applied: JSON?
        var rounds: Int = 0
        // The root is among the objects that it patches, and Flux goes on with the patched one.
        while let root = try flux.root(), root.overlay != applied {
            rounds += 1
            guard rounds <= Self.roundsMax else { throw root.unsettled }
            applied = root.overlay
            output = try await overlaid(given, with: FluxOverlay(applied), files)
            guard let next = FluxTranslation(extractingFrom: &output, of: checker.set) else {
                throw root.unsettled
            }
            flux = next
            flux.otherSources = others
        }
        if applied != nil, !repeated.documents.isEmpty {
            repeated = try await overlaid(
                repeated, with: FluxOverlay(applied), files, declared: given.documents)
        }
        let live: [FluxInput: [String: String]] = try await data(
            of: flux.inputs.filter { flux.data[$0] == nil })
        flux.data.merge(live) { own, _ in own }
        return (try flux.translate(into: &output), applied["postBuild"] != nil)
    }

    /// Variables come from the source where it declares them, since nothing has been written yet.
    /// - Parameter declared: the documents that may have variables, if the output has only some.
    private func overlaid(
        _ given: SourceOutput, with overlay: FluxOverlay, _ files: Renderer,
        declared: [SourceDocument] = []
    ) async throws -> SourceOutput {
        var output: SourceOutput = given
        output.documents = try await sandbox.perform(
            within: SourceLimits.renderTime, on: Renderer.queue
        ) { try files.overlaid(given.documents, with: overlay) }
        let own: [FluxInput: [String: String]] = FluxInput.data(
            of: overlay.inputs, among: declared + output.documents,
            in: checker.set.spec.defaultNamespace)
        output.variableSources = overlay.inputs.filter { own[$0] == nil }
        let live: [FluxInput: [String: String]] = try await data(of: output.variableSources)
        try overlay.substitution(own.merging(live) { own, _ in own })?.apply(to: &output)
        return output
    }

    private func sources() throws -> [FluxObject] {
        let tree = FileTree(root: sandbox.tree)
        var found: [FluxObject] = []
        for path in try tree.files(
            in: "",
            skipping: { FileTree.isHidden($0) || HostFiles.link(sandbox.tree + "/" + $0) != nil })
        where path.hasSuffix(".yaml") || path.hasSuffix(".yml") {
            guard try tree.status(path)?.st_size ?? 0 <= SourceLimits.documentBytes else {
                continue
            }
            let text: Bytes = try tree.read(path)
            guard ManifestText.contains(".fluxcd.io/", in: text[...]) else { continue }
            var collector = DocumentCollector()
            // A file outside the set's path, such as a chart's template, need not be YAML.
            try? collector.add(text, name: path)
            found += collector.documents.compactMap(FluxObject.init)
        }
        return found
    }
}
