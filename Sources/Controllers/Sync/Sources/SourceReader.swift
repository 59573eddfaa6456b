internal import APIClient
internal import Dispatch
internal import HostSystem
internal import Objects
internal import Primitives
internal import ResourceModel
internal import SyncPlanning

/// One look at a set's source.
struct SourceReader: Sendable {
    private let checker: ObjectChecker
    private let sandbox: Sandbox
    private var downloader: ChartDownloader
    private var gitCredentials: [String: String] = [:]
    private var checkOut: @Sendable () async throws -> GitRepository.Checkout
    /// The set's own chart, if its version had to be looked up.
    private var pulled: String?
    private var substitution: Substitution?
    /// The commit that the source names now.
    private(set) var head: String
    /// Changes when the same commit would render differently.
    private(set) var settings: String

    private var set: ManifestSet { checker.set }

    /// - Parameters:
    ///   - before: the enforced commit.
    ///   - directory: a local one to read in place of the source.
    ///   - server: answers in place of the program git.
    init(
        _ checker: ObjectChecker, in sandbox: Sandbox, before: RenderedCommit,
        directory: String? = nil, server: (any GitServer)? = nil
    ) async throws {
        self.checker = checker
        self.sandbox = sandbox
        let spec: SyncV1alpha1.ManifestSetSpec = checker.set.spec
        downloader = ChartDownloader(sandbox: sandbox)
        (head, settings) = ("", spec.renderSettings)
        checkOut = { GitRepository.Checkout(commit: "") }
        gitCredentials = try await secret(spec.git.secretName)
        let login: [String: String] = try await secret(spec.helm.secretName)
        let chart = RemoteChart(spec.helm)
        let overlay = FluxOverlay(spec.overlay)
        substitution = try overlay.substitution(
            try await FluxReader(checker: checker, sandbox: sandbox).data(of: overlay.inputs))
        if let variables = substitution?.variables {
            settings = Self.digest(
                ([settings] + variables.map { "\($0)=\($1)" }.sorted()).map { Bytes($0.utf8) })
        }
        if !before.variableSources.isEmpty {
            // The next commit may do without them. If it does not, its render says why they cannot be read.
            let found: [FluxInput: [String: String]]? = try? await FluxReader(
                checker: checker, sandbox: sandbox
            ).data(of: before.variableSources)
            let values: [String] = before.variableSources.flatMap {
                (found?[$0] ?? [:]).map { "\($0.key)=\($0.value)" }.sorted()
            }
            settings = Self.digest(([settings] + values).map { Bytes($0.utf8) })
        }
        if let config = login[".dockerconfigjson"] {
            downloader.addLogins(ofDockerConfig: config, beside: login)
        } else if let host = login["host"]?.filter({ !$0.isWhitespace })
            ?? chart.flatMap({ AllowedHosts.authority(of: $0.url) })
        {
            downloader.logins[host] = login
        } else if !spec.helm.secretName.isEmpty {
            throw SyncFailure(
                .sourceUnavailable,
                "secret/\(spec.helm.secretName) needs the key host, since spec.helm names no chart")
        }
        if let chart, !chart.isPinned {
            let path: String = try await sandbox.perform(within: SourceLimits.fetchTime) {
                [downloader] in try downloader.pull(chart)
            }
            pulled = path
            settings = Self.digest([
                Bytes(settings.utf8),
                try HostFiles.read(path, bytesMax: SourceLimits.repositoryBytes),
            ])
        }
        if let directory {
            try Self.requireSubmodules(of: directory, around: spec.path)
            checkOut = {
                try await runBlocking { try ManifestsDirectory.copy(directory, to: sandbox.tree) }
                return GitRepository.Checkout(commit: "")
            }
        } else if spec.manifestsDirectory {
            let published = try await ManifestsDirectory.Published(checker.controller)
            head = published.digest
            checkOut = {
                try await published.copy(to: sandbox.tree)
                return GitRepository.Checkout(commit: published.digest)
            }
        } else if spec.git.url.isEmpty {
            head = settings
            let subject: String =
                pulled.map { String(BytePath($0).name.dropLast(".tgz".count)) } ?? chart?.text ?? ""
            checkOut = { [head] in GitRepository.Checkout(commit: head, subject: subject) }
        } else if let server {
            head = try await server.head(of: spec.git.url)
            checkOut = {
                GitRepository.Checkout(
                    commit: try await server.checkOut(spec.git.url, to: sandbox.tree))
            }
        } else {
            let git = GitRepository(
                url: spec.git.url, reference: GitRepository.reference(of: spec.git),
                credentials: gitCredentials, sandbox: sandbox)
            head = try await sandbox.perform(within: SourceLimits.lookupTime) { try git.head() }
            checkOut = { [head] in
                try await sandbox.perform(within: SourceLimits.fetchTime) {
                    try git.checkOut(head: head)
                }
            }
        }
    }

    /// The objects of a submodule that is not checked out would seem to be pruned.
    private static func requireSubmodules(of directory: String, around path: String) throws {
        let wanted: [String] = BytePath(path).components.filter { $0 != "." }
        let text: String = HostFiles.text(directory + "/.gitmodules") ?? ""
        for match in text.matches(of: #/(?m)^\s*path\s*=\s*(.*\S)/#)
        where zip(BytePath(match.1).components, wanted).allSatisfy({ $0 == $1 })
            && HostFiles.names(in: "\(directory)/\(match.1)").isEmpty
        {
            throw SyncFailure.invalid(
                "the submodule \(match.1) is not checked out. Run: git submodule update --init --recursive"
            )
        }
    }

    /// - Parameters:
    ///   - revision: gets the commit that was fetched, which may be newer than `head`, and the digest of its inputs.
    ///   - before: the enforced commit.
    ///   - reuses: whether Helm need not run for a release of `before` whose chart and values are unchanged.
    ///   - isKnown: whether a digest of inputs is one for which no chart is rendered.
    /// - Returns: nil for the known inputs.
    func render(
        _ revision: inout SyncV1alpha1.Revision, before: RenderedCommit, reuses: Bool,
        isKnown: @Sendable (String) -> Bool
    )
        async throws -> GeneratedValues?
    {
        async let kinds: [MemberKind] = checker.controller.servedKinds()
        let fetched: GitRepository.Checkout = try await checkOut()
        (revision.commit, revision.subject) = (fetched.commit, fetched.subject)
        let fetcher: DependencyFetcher = try await sandbox.perform(
            within: SourceLimits.dependencyTime
        ) {
            var fetcher = DependencyFetcher(
                set.spec, submodules: fetched.submodules, credentials: gitCredentials, downloader)
            try fetcher.fetch()
            return fetcher
        }
        let files = Renderer(
            set: set, sandbox: sandbox,
            ageKeys: Array(try await secret(set.spec.sopsSecretName).values),
            inflatesCharts: fetcher.inflatesCharts, before: before)
        var (output, repeated, paths): (SourceOutput, SourceOutput, [String]) =
            try await sandbox.perform(
                within: SourceLimits.renderTime, on: Renderer.queue
            ) { try files.render() }
        output.warnings += fetcher.warnings
        let served: [MemberKind] = try await kinds
        var unreplaced: [String] =
            substitution == nil ? Substitution.warnings(forUnreplacedIn: output) : []
        try substitution?.apply(to: &output)
        try substitution?.apply(to: &repeated)
        let own: [ChartSource] = try charts(at: paths, &output, served: served)
        // A chart may install Flux, and then Flux acts on its objects.
        let mayHaveFlux: Bool =
            !own.isEmpty || served.contains { $0.type.group.hasSuffix(".toolkit.fluxcd.io") }
        var releases: [ChartSource] = own
        if !mayHaveFlux {
            let flux: (releases: [ChartSource], substitutes: Bool) = try await FluxReader(
                checker: checker, sandbox: sandbox
            ).translate(&output, repeated: &repeated, files)
            releases = flux.releases
            if flux.substitutes { unreplaced = [] }
        }
        output.warnings += unreplaced
        let sources: [ChartSource] = releases
        let digests: [String] = try await runBlocking { try sources.map(digest(of:)) }
        let rootRules: [String] =
            (output.neverPrunes ? ["neverPrunes"] : []) + output.variableSources.map(\.name)
        revision.inputs =
            sources.isEmpty
            ? ""
            : Self.digest(
                output.documents.map(\.bytes)
                    + (digests + output.skippedFiles + [settings] + rootRules).map {
                        Bytes($0.utf8)
                    })
        guard sources.isEmpty || !isKnown(revision.inputs) else { return nil }
        var inputs: [ChartRenderer.Input] = []
        for (source, digest) in zip(sources, digests) {
            if reuses, let release = before.releases.first(where: { $0.inputs == digest }) {
                output.unchangedReleases.append(release)
            } else {
                let history: (namespace: String, valueKeys: [String]) = try await HelmStorage(
                    ChartRelease(name: source.release, namespace: source.namespace, inputs: ""),
                    checker
                ).history()
                try refuseLoss(
                    ofValues: history.valueKeys, in: history.namespace, source, before: before)
                inputs.append(
                    ChartRenderer.Input(
                        source: source, path: try await path(of: source), digest: digest,
                        recordsNamespace: history.namespace))
            }
        }
        if !inputs.isEmpty {
            let version: String = try await checker.controller.call(APIRequest("GET", "/version"))[
                string: "gitVersion"]
            do {
                try await ChartRenderer(
                    files: files, checker: checker, served: served, serverVersion: version
                )
                .render(inputs, into: &output, repeated: &repeated)
            } catch {
                throw try files.explained(error)
            }
        }
        return try await runBlocking(on: Renderer.queue) { [output, repeated] in
            let commit: RenderedCommit = try CommitBuilder.commit(
                output, of: set, served: served, before: before)
            return GeneratedValues(
                commit,
                try CommitBuilder.commit(
                    repeated, of: set,
                    served: served + commit.objects.values.map(\.kind)
                        + commit.hooks.map(\.object.kind),
                    mayBeEmpty: true))
        }
    }

    /// `helm upgrade` without values keeps those of the release. A set follows its source alone, so it would drop them.
    private func refuseLoss(
        ofValues keys: [String], in namespace: String, _ source: ChartSource, before: RenderedCommit
    ) throws {
        guard !keys.isEmpty, source.file.isEmpty, source.isRecorded,
            set.spec.helm.valuesFiles.isEmpty,
            set.spec.helm.values?.objectValue?.members.isEmpty != false,
            !before.releases.contains(where: { $0.name == source.release })
        else { return }
        throw SyncFailure.invalid(
            "the Helm release \(source.release) was installed with values for \(keys.prefix(10).joined(separator: ", ")), and the set has none. "
                + "Commit the output of `helm get values \(source.release) -n \(namespace) -o yaml`, and name that file with --values. "
                + "To drop those values, name an empty file")
    }

    private func charts(at paths: [String], _ output: inout SourceOutput, served: [MemberKind])
        throws -> [ChartSource]
    {
        var own: [ChartSource] =
            (RemoteChart(set.spec.helm).map { [.remote($0)] } ?? paths.map(ChartSource.Place.path))
            .map {
                ChartSource($0, of: set)
            }
        if own.count > 1 {
            for index in own.indices { own[index].isRecorded = false }
            output.warnings.append(
                "\(own.count) charts share the release name \(own[0].release), so helm list does not show them. Give each a set"
            )
        }
        // On k3s, its own controller installs them.
        guard !served.contains(where: { $0.type.group == "helm.cattle.io" }) else { return own }
        return try own
            + ChartSource.extract(from: &output, defaultNamespace: set.spec.defaultNamespace)
    }

    /// A remote chart counts by its name and version, so that it is downloaded only when it is rendered.
    private func digest(of source: ChartSource) throws -> String {
        let tree = FileTree(root: sandbox.tree)
        var texts: [String] =
            [
                source.origin, source.release, source.namespace,
                "\(source.createsNamespace) \(source.isRecorded)", settings,
            ]
            + source.values + source.settings
        var paths: [String] = source.valuesFiles
        switch source.place {
        case .path(let path):
            paths += try tree.files(in: path) {
                BytePath($0).name.hasPrefix(".git")
            }
        case .remote(let chart): texts.append(chart.text)
        case .content(let content): texts.append(content)
        }
        return Self.digest(
            try (texts + paths).map { Bytes($0.utf8) }
                + paths.map { Digest.sha256(try tree.read($0)) })
    }

    private func path(of source: ChartSource) async throws -> String {
        switch source.place {
        case .path(let path): return "./" + path
        case .content(let text):
            guard let archive = Base64.decode(text.filter { !$0.isWhitespace }) else {
                throw SyncFailure.invalid("the chartContent of \(source.release) is not base64")
            }
            let path: String = sandbox.newPath("chart") + ".tgz"
            try HostFiles.write(archive, at: path, mode: 0o600)
            return path
        case .remote(let chart):
            if let pulled { return pulled }
            try AllowedHosts(set.spec).check(chart.url, namedIn: "the chart of " + source.release)
            var downloader: ChartDownloader = downloader
            // Only an administrator names a Secret of kube-system.
            if !chart.secretName.isEmpty, set.spec.manifestsDirectory,
                let host = AllowedHosts.authority(of: chart.url)
            {
                downloader.logins[host] = try await secret(chart.secretName)
            } else if !chart.secretName.isEmpty, chart.secretName != set.spec.helm.secretName {
                throw SyncFailure.invalid(
                    "the Secret of the chart of \(source.release) must be the set's spec.helm.secretName"
                )
            }
            return try await sandbox.perform(within: SourceLimits.fetchTime) { [downloader] in
                try downloader.pull(chart)
            }
        }
    }

    private static func digest(_ parts: [Bytes]) -> String {
        var digest = Digest()
        for part in parts { digest.update(Bytes("\(part.count):".utf8) + part) }
        return String(digest.text.suffix(40))
    }

    private func secret(_ name: String) async throws -> [String: String] {
        guard !name.isEmpty else { return [:] }
        guard
            let secret = try await checker.controller.find(
                "\(BlobStore.secrets)/\(ObjectClient.escaped(name))")
        else {
            throw SyncFailure(
                .sourceUnavailable,
                "secret/\(name) does not exist in \(ManifestSet.systemNamespace)")
        }
        return CoreV1.Secret(secret).data.entries.reduce(into: [:]) {
            $0[$1.key] = String(decoding: Base64.decode($1.value) ?? [], as: UTF8.self)
        }
    }
}
