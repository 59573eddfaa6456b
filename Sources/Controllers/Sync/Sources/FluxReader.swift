internal import APIClient
internal import HostSystem
internal import Objects
internal import Primitives
internal import ResourceModel
internal import SyncPlanning

/// Fetches what the translation of Flux's objects needs from the cluster and from the source.
struct FluxReader: Sendable {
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

    /// Replaces Flux's objects with sets.
    /// - Returns: the releases of its HelmReleases.
    func translate(_ output: inout SourceOutput) async throws -> [ChartSource] {
        guard var flux = FluxTranslation(extractingFrom: &output, of: checker.set) else {
            return []
        }
        let live: [FluxInput: [String: String]] = try await data(
            of: flux.inputs.filter { flux.data[$0] == nil })
        flux.data.merge(live) { own, _ in own }
        flux.otherSources = try await runBlocking(on: Renderer.queue) { try sources() }
        return try flux.translate(into: &output)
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
