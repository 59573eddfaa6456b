internal import APIClient
internal import Dispatch
internal import HostSystem
internal import Objects
internal import Primitives
internal import ResourceModel
internal import SyncPlanning
internal import Transport

/// Renders charts with a dry run of `helm upgrade --install` (docs/internals/decisions/0031-helm-renders.md).
struct ChartRenderer: Sendable {
    /// A chart that is on the disk.
    struct Input: Sendable {
        let source: ChartSource
        /// Absolute, or beginning with `./` in the tree.
        var path: String
        let digest: String
        /// Where Helm's records of the release are.
        let recordsNamespace: String
        var skipsSchema: Bool = false
    }

    /// The second render of a chart runs beside the first.
    private static let secondQueue = DispatchQueue(label: "keelson.render.second")

    let files: Renderer
    let checker: ObjectChecker
    let served: [MemberKind]
    let serverVersion: String

    private var sandbox: Sandbox { files.sandbox }

    /// Adds the charts to the output, and those that come out differently the second time to `repeated`.
    func render(_ inputs: [Input], into output: inout SourceOutput, repeated: inout SourceOutput)
        async throws
    {
        var (attempt, again): (SourceOutput, SourceOutput) = (output, repeated)
        do {
            try await renderOnce(inputs, into: &attempt, repeated: &again)
            (output, repeated) = (attempt, again)
        } catch let failure as SyncFailure where failure.programErrors.contains(.remoteSchema) {
            var checked: [Input] = inputs
            for index in inputs.indices {
                try await checkValues(of: inputs[index])
                checked[index].skipsSchema = true
            }
            try await renderOnce(checked, into: &output, repeated: &repeated)
        }
    }

    /// Has Helm check the values against a copy of the chart's schemas, whose URLs have been downloaded.
    private func checkValues(of input: Input) async throws {
        var copy: Input = input
        copy.path = try await sandbox.perform(within: SourceLimits.dependencyTime) {
            var skeleton = ChartSkeleton(in: sandbox, hosts: AllowedHosts(files.set.spec))
            return try skeleton.write(ofChartAt: input.path)
        }
        _ = try await template(copy)
    }

    private func renderOnce(
        _ inputs: [Input], into output: inout SourceOutput, repeated: inout SourceOutput
    ) async throws {
        // Helm knows only the kinds that exist. Rendering without the cluster finds the CRDs that will add more.
        var previews: [SourceOutput.Chart?] = []
        for input in inputs {
            previews.append(
                try await preview(input, isNeeded: inputs.count > 1 || !Sandbox.confinesPorts))
        }
        for (index, input) in inputs.enumerated() {
            var renders: [SourceOutput.Chart]
            do {
                renders = try await dryRuns(input, beside: previews, &output)
            } catch let failure as SyncFailure
                where previews[index] == nil && failure.programErrors.contains(.unknownKind)
            {
                previews[index] = try await preview(input, isNeeded: true)
                renders = try await dryRuns(input, beside: previews, &output)
            } catch let failure as SyncFailure
                where failure.programErrors.contains(.unknownFlag)
            {
                renders = [try await template(input), try await template(input)]
                previews[index] = renders[0]
                output.warnings.append(
                    "\(input.source.release) is rendered without lookup, and helm list does not show it: that needs helm 3.17 or later"
                )
            }
            renders[0].definitions = previews[index]?.definitions ?? []
            if input.source.createsNamespace {
                let namespace = CoreV1.Namespace.with { $0.metadata.name = input.source.namespace }
                renders[0].definitions.append(
                    SourceDocument(namespace.json, origin: input.source.origin))
            }
            output.charts.append(renders[0])
            repeated.charts += renders.dropFirst()
        }
    }

    /// - Returns: the render, and a second one if that differs.
    private func dryRuns(
        _ input: Input, beside previews: [SourceOutput.Chart?], _ output: inout SourceOutput
    )
        async throws -> [SourceOutput.Chart]
    {
        var known: SourceOutput = output
        known.charts = previews.compactMap(\.self)
        let relay = APIRelay(
            checker, records: (input.source.namespace, input.recordsNamespace),
            pending: Set(MemberKind.defined(among: known)).subtracting(served).sorted {
                $0.groupResource < $1.groupResource
            })
        let records: [JSON] = try await relay.serve { port, config in
            let words: [String] =
                try ["helm", "upgrade", "--install"] + arguments(input) + [
                    "--kubeconfig=" + file(config.encoded), "--dry-run=server", "--take-ownership",
                    "--reset-values",
                    "--disable-openapi-validation", "--output=json", "--burst-limit=10000",
                    "--qps=10000",
                    // A schema can name URLs. Where the kernel would let Helm reach them, the preview has checked the values.
                    "--skip-schema-validation=\(!Sandbox.confinesPorts || input.skipsSchema)",
                ]
            @Sendable func run(on queue: DispatchQueue) async throws -> JSON {
                try await sandbox.perform(within: SourceLimits.renderTime, on: queue) {
                    try JSON(parsing: sandbox.run(words, network: .port(port)))
                }
            }
            async let second: JSON = run(on: Self.secondQueue)
            do {
                return [try await run(on: Renderer.queue), try await second]
            } catch {
                // Cancelling it would close the sandbox for the caller's next attempt too.
                _ = try? await second
                throw error
            }
        }
        output.warnings += relay.warnings
        return try await sandbox.perform(within: SourceLimits.renderTime, on: Renderer.queue) {
            let texts: [Bytes] = records.map { record in
                Bytes(
                    ([record] + record[items: "hooks"]).map { $0[string: "manifest"] }.joined(
                        separator: "\n---\n"
                    ).utf8)
            }
            var first: SourceOutput.Chart = try chart(input, texts[0])
            var record: JSON = records[0]
            let metadata: JSON = record["chart"]["metadata"] ?? [:]
            first.release.chart = metadata[string: "name"] + "-" + metadata[string: "version"]
            first.release.values = ChartRelease.digest(ofValues: record["config"] ?? [:])
            // Release 0.4.0 installed charts without a record.
            first.isUpgrade =
                record[int: "version"] > 1
                || files.set.status.lastReady != 0
                    && !files.before.members(from: input.source.origin).isEmpty
            // The manifest is made again from the objects, once they have their generated values back.
            if record["manifest"] != records[1]["manifest"] { record["manifest"] = nil }
            if input.source.isRecorded { first.release.record = HelmStorage.packed(record) }
            guard texts[0] != texts[1] else { return [first] }
            var second: SourceOutput.Chart = try chart(input, texts[1])
            second.isUpgrade = first.isUpgrade
            return [first, second]
        }
    }

    /// Nil for a chart that has no `crds` directory, unless it is needed all the same.
    private func preview(_ input: Input, isNeeded: Bool) async throws -> SourceOutput.Chart? {
        let hasDefinitions: Bool = try await sandbox.perform(
            within: SourceLimits.renderTime, on: Renderer.queue
        ) {
            try mayHaveDefinitions(input.path)
        }
        guard isNeeded || hasDefinitions else { return nil }
        do {
            return try await template(input)
        } catch let failure as SyncFailure
            where Sandbox.confinesPorts || !failure.programErrors.contains(.schema)
        {
            // The chart may fail only without the cluster. If not, the dry run says why.
            var result: SourceOutput.Chart = try chart(input, [])
            let text: Bytes = try await sandbox.perform(
                within: SourceLimits.renderTime, on: Renderer.queue
            ) {
                try sandbox.run(["helm", "show", "crds", input.path])
            }
            result.definitions = try chart(input, text).documents
            return result
        }
    }

    private func template(_ input: Input) async throws -> SourceOutput.Chart {
        try await sandbox.perform(within: SourceLimits.renderTime, on: Renderer.queue) {
            let versions = Set(
                served.flatMap {
                    ["\($0.type.groupVersion)", "\($0.type.groupVersion)/\($0.type.kind)"]
                })
            let text: Bytes = try sandbox.run(
                ["helm", "template"] + arguments(input) + [
                    "--include-crds", "--skip-tests", "--kube-version=" + serverVersion,
                ]
                    + (input.skipsSchema ? ["--skip-schema-validation"] : [])
                    + versions.map { "--api-versions=" + $0 })
            let parts: (definitions: Bytes, rest: Bytes) = ManifestText.separatingDefinitions(
                inHelmOutput: text)
            var result: SourceOutput.Chart = try chart(input, parts.rest)
            result.definitions = try chart(input, parts.definitions).documents
            result.isUpgrade = files.set.status.lastReady != 0
            return result
        }
    }

    private func chart(_ input: Input, _ text: Bytes) throws -> SourceOutput.Chart {
        try files.refusePointers(in: text)
        var collected = DocumentCollector()
        collected.allowsRepeatedKeys = true
        try collected.add(text, name: input.source.origin)
        var chart = SourceOutput.Chart(
            ChartRelease(
                name: input.source.release, namespace: input.source.namespace, inputs: input.digest)
        )
        chart.release.file = input.source.file
        chart.documents = collected.documents
        return chart
    }

    private func arguments(_ input: Input) throws -> [String] {
        let source: ChartSource = input.source
        let values: [String] =
            try source.valuesFiles.map { "./" + $0 }
            + source.values.map { try file(Bytes($0.utf8)) }
        return [source.release, input.path, "--namespace=" + source.namespace]
            + values.map { "--values=" + $0 } + source.settings
    }

    private func file(_ content: Bytes) throws -> String {
        let path: String = sandbox.newPath("input")
        try HostFiles.write(content, at: path, mode: 0o600)
        return path
    }

    private func mayHaveDefinitions(_ path: String) throws -> Bool {
        func hasDefinitions(archive: Bytes) -> Bool {
            (try? GZIP.unpack(archive[...], bytesMax: SourceLimits.renderedBytes)).map(
                ManifestText.mayHaveDefinitions(inTar:)) ?? true
        }
        guard path.hasPrefix("./") else {
            return hasDefinitions(
                archive: try HostFiles.read(path, bytesMax: SourceLimits.repositoryBytes))
        }
        let tree = FileTree(root: sandbox.tree)
        return try tree.files(in: path, skipping: FileTree.isHidden).contains {
            try BytePath($0).components.contains("crds")
                || $0.hasSuffix(".tgz") && hasDefinitions(archive: tree.read($0))
        }
    }
}
