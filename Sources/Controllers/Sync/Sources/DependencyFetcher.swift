internal import HTTPClient
internal import HostSystem
internal import Manifests
internal import Objects
internal import Primitives
internal import ResourceModel
internal import SyncPlanning

/// Brings into the tree what a source names outside itself: submodules, the dependencies of charts, and the remote
/// bases and charts of kustomizations. The renderers then need no network.
struct DependencyFetcher: Sendable {
    private let spec: SyncV1alpha1.ManifestSetSpec
    private let credentials: [String: String]
    private let downloader: ChartDownloader
    private var submodules: [GitRepository.Submodule]
    private var visited: Set<String> = []
    /// The place of each repository and reference that a kustomization has named.
    private var bases: [[String]: String] = [:]
    private var downloads: Int = 0
    /// Whether a kustomization has `helmCharts`.
    private(set) var inflatesCharts: Bool = false
    private(set) var warnings: [String] = []

    private var tree: FileTree { FileTree(root: downloader.sandbox.tree) }

    /// - Parameter credentials: those of the set's own repository.
    init(
        _ spec: SyncV1alpha1.ManifestSetSpec, submodules: [GitRepository.Submodule],
        credentials: [String: String],
        _ downloader: ChartDownloader
    ) {
        self.spec = spec
        self.submodules = submodules
        self.credentials = credentials
        self.downloader = downloader
    }

    mutating func fetch() throws {
        for path in spec.helm.valuesFiles { try provide(path) }
        guard spec.helm.chart.isEmpty else { return }
        try provide(spec.path)
        for unit in try tree.units(in: spec.path) { try resolve(unit) }
    }

    /// Fetches the submodules at, above and below a path.
    private mutating func provide(_ path: String) throws {
        let wanted: [String] = BytePath(path).components.filter { $0 != "." }
        while let index = submodules.firstIndex(where: {
            zip(BytePath($0.path).components, wanted).allSatisfy { $0 == $1 }
        }) {
            let module: GitRepository.Submodule = submodules.remove(at: index)
            guard !module.url.isEmpty else {
                throw SyncFailure.invalid(
                    "\(module.path) is a submodule that .gitmodules has no URL for")
            }
            try clone(
                module.url, at: module.commit, to: module.path,
                origin: "the submodule " + module.path)
        }
    }

    private mutating func resolve(_ path: String) throws {
        guard visited.insert(path).inserted else { return }
        if let file = try tree.kustomization(in: path) {
            try resolveKustomization(file, in: path)
        } else if try tree.isChart(path) {
            try resolveChart(path)
        }
    }

    private mutating func resolveKustomization(_ file: String, in directory: String) throws {
        let content: JSON = try document(file)
        var replacements: [(url: String, path: String)] = []
        for entry in ["resources", "bases", "components", "crds", "generators", "transformers"]
            .flatMap({ content[strings: $0] })
        where !entry.contains("\n") {
            var path: String? = RemoteBase.path(entry, from: directory)
            if let remote = RemoteBase(entry), try path.flatMap(tree.status) == nil {
                let fetched: String = try fetch(remote, for: directory, origin: file)
                replacements.append((entry, Self.route(from: directory, to: fetched)))
                path = fetched
            }
            guard let path else { continue }
            try provide(path)
            if try tree.kustomization(in: path) != nil { try resolve(path) }
        }
        if !replacements.isEmpty {
            let text: String = replacements.sorted { $0.url.count > $1.url.count }.reduce(
                String(decoding: try tree.read(file), as: UTF8.self)
            ) { $0.replacing($1.url, with: $1.path) }
            try HostFiles.write(Bytes(text.utf8), at: tree.writable(file), mode: 0o600)
        }
        let home: String = content["helmGlobals"]["chartHome"].stringValue ?? "charts"
        for entry in content[items: "helmCharts"] {
            inflatesCharts = true
            let (name, repository, version): (String, String, String) = (
                entry[string: "name"], entry[string: "repo"], Self.text(entry["version"])
            )
            // Kustomize looks here before it downloads a chart.
            let place: String =
                (repository.isEmpty || version.isEmpty ? "" : "\(name)-\(version)/") + name
            guard let path = RemoteBase.path(home + "/" + place, from: directory) else { continue }
            try provide(path)
            if try tree.status(path) != nil {
                try resolve(path)
            } else if !repository.isEmpty {
                let chart = RemoteChart(repository: repository, name: name, version: version)
                try HostFiles.rename(
                    pull(chart, unpacks: true, origin: file), to: tree.writable(path))
            }
        }
    }

    /// - Returns: its path in the tree.
    private mutating func fetch(_ remote: RemoteBase, for directory: String, origin: String) throws
        -> String
    {
        switch remote {
        case .file(let url):
            try admit(url, origin: origin)
            // A kustomization reads files only below its own directory.
            let path: String =
                (directory.isEmpty ? "" : directory + "/") + ".remote-\(downloads).yaml"
            try HostFiles.write(Self.download(url), at: tree.writable(path), mode: 0o600)
            return path
        case .repository(let url, let inner, let reference):
            let place: String = bases[[url, reference]] ?? ".remote-bases/\(downloads)"
            if bases.updateValue(place, forKey: [url, reference]) == nil {
                if reference.firstMatch(of: #/^[0-9a-f]{40,64}$|\d\.\d/#) == nil {
                    warnings.append(
                        "\(origin) does not lock \(RedactedURL(url)) to a commit or a version, so any commit may bring a newer one"
                    )
                }
                try clone(
                    url, at: reference.isEmpty ? "HEAD" : reference, to: place, origin: origin)
            }
            return RemoteBase.path(inner, from: place) ?? place
        }
    }

    private mutating func resolveChart(_ directory: String) throws {
        func dependencies(_ names: String...) throws -> [JSON] {
            try names.flatMap {
                try tree.first(of: [$0], in: directory).map(document)?[items: "dependencies"] ?? []
            }
        }
        let prefix: String = directory.isEmpty ? "" : directory + "/"
        let locked: [JSON] = try dependencies("Chart.lock", "requirements.lock")
        var present: [String] =
            try tree.status(prefix + "charts") == nil
            ? [] : HostFiles.names(in: tree.root + "/" + prefix + "charts")
        present += try present.compactMap {
            try tree.first(of: ["Chart.yaml"], in: prefix + "charts/" + $0).map(document)?[
                string: "name"]
        }
        let wanted: [JSON] = try dependencies("Chart.yaml", "requirements.yaml")
        for (index, entry) in wanted.enumerated() {
            let (name, repository): (String, String) = (
                entry[string: "name"], entry[string: "repository"]
            )
            guard !repository.isEmpty, BytePath(name).isFileName,
                !present.contains(where: {
                    $0 == name
                        || $0.hasPrefix(name)
                            && $0.dropFirst(name.count).wholeMatch(of: #/-v?\d.*\.tgz/#) != nil
                })
            else { continue }
            if repository.hasPrefix("file://") {
                guard
                    let path = RemoteBase.path(
                        String(repository.dropFirst("file://".count)), from: directory)
                else {
                    throw SyncFailure.invalid(
                        "\(prefix)Chart.yaml: \(repository) leaves the source")
                }
                try provide(path)
                try resolve(path)
                try HostFiles.makeLink(
                    tree.writable(prefix + "charts/" + name),
                    to: Self.route(from: prefix + "charts", to: path))
                present.append(name)
                continue
            }
            let asked = RemoteChart(
                repository: repository, name: name, version: Self.text(entry["version"]))
            // A chart may be there twice, in two versions. The lock then has the same order.
            let lock: JSON? = (locked.dropFirst(index) + locked).first {
                $0["name"] == entry["name"]
            }
            let chart: RemoteChart =
                asked.isPinned
                ? asked
                : lock.map {
                    RemoteChart(
                        repository: repository, name: name, version: Self.text($0["version"]))
                } ?? asked
            let archive: String = try pull(chart, unpacks: false, origin: prefix + "Chart.yaml")
            try HostFiles.rename(
                archive, to: tree.writable(prefix + "charts/" + BytePath(archive).name))
        }
    }

    private mutating func pull(_ chart: RemoteChart, unpacks: Bool, origin: String) throws -> String
    {
        try admit(chart.url, origin: origin)
        if !chart.isPinned {
            warnings.append(
                "\(origin) does not lock the version of \(chart.name), so any commit may bring a newer one"
            )
        }
        return try downloader.pull(chart, unpacks: unpacks)
    }

    private mutating func clone(
        _ url: String, at reference: String, to place: String, origin: String
    ) throws {
        try admit(url, origin: origin)
        _ = try tree.writable(place)
        let isOwnServer: Bool =
            AllowedHosts.authority(of: url) == AllowedHosts.authority(of: spec.git.url)
            && url.hasPrefix("https://") == spec.git.url.hasPrefix("https://")
            && !url.hasPrefix("http://")
        let repository = GitRepository(
            url: url, reference: reference, credentials: isOwnServer ? credentials : [:],
            sandbox: downloader.sandbox, place: place)
        submodules += try repository.checkOut(head: reference).submodules
    }

    private mutating func admit(_ url: String, origin: String) throws {
        try AllowedHosts(spec).check(url, namedIn: origin)
        downloads += 1
        guard downloads <= SourceLimits.downloads else {
            throw SyncFailure.invalid("it needs more than \(SourceLimits.downloads) downloads")
        }
    }

    /// What does not parse is left for its renderer to report.
    private func document(_ path: String) throws -> JSON {
        (try? Manifest.documents(in: tree.read(path)))?.first?.value ?? [:]
    }

    static func download(_ url: String) throws -> Bytes {
        var identity = HTTPIdentity()
        identity.authorities = try Standard.variable("SSL_CERT_FILE").map {
            try HostFiles.read($0, bytesMax: 16 << 20)
        }
        let (head, body): (HTTPHead, Bytes)
        do throws(HTTPFailure) {
            (head, body) = try HTTPConnection(identity).answer(
                to: HTTPRequest("GET", url, redirectsMax: 5, timeout: SourceLimits.fetchTime),
                bytesMax: SourceLimits.renderedBytes)
        } catch {
            throw SyncFailure(
                .sourceUnavailable, "cannot download \(RedactedURL(url)): \(error.description)")
        }
        guard head.status == 200 else {
            throw SyncFailure(
                .sourceUnavailable,
                "cannot download \(RedactedURL(url)): the status is \(head.status)")
        }
        return body
    }

    private static func route(from directory: String, to path: String) -> String {
        BytePath(path).directory == (directory.isEmpty ? "." : directory)
            ? "./" + BytePath(path).name
            : "./" + String(repeating: "../", count: BytePath(directory).components.count) + path
    }

    /// A version such as 1.2 is a number in YAML.
    private static func text(_ value: JSON?) -> String {
        value.flatMap { $0.isNull ? nil : $0.stringValue ?? $0.encodedText } ?? ""
    }
}
