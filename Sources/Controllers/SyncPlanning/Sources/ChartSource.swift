package import Objects
internal import Primitives
internal import ResourceModel

/// A chart in a repository or a registry.
package struct RemoteChart: Equatable, Sendable {
    /// Empty if `name` is a URL.
    package let repository: String
    package let name: String
    /// A version or a range; empty for the newest.
    package let version: String
    package var isPlainHTTP: Bool = false
    /// Certificates in PEM, in place of the system's.
    package var authorities: String = ""
    package var secretName: String = ""

    package init(repository: String, name: String, version: String) {
        let isOCI: Bool = repository.hasPrefix("oci://")
        self.repository = isOCI ? "" : repository
        self.name = isOCI ? repository + (repository.hasSuffix("/") ? "" : "/") + name : name
        self.version = version
    }

    package init?(_ helm: SyncV1alpha1.HelmOptions) {
        guard !helm.chart.isEmpty else { return nil }
        self.init(repository: helm.repository, name: helm.chart, version: helm.version)
        secretName = helm.secretName
    }

    package var url: String { repository.isEmpty ? name : repository }
    package var text: String {
        [repository, name, version].filter { !$0.isEmpty }.joined(separator: " ")
    }
    /// Whether it names the same chart at all times.
    package var isPinned: Bool {
        name.contains("@sha256:")
            || version.wholeMatch(of: #/v?\d+\.\d+\.\d+([-+][\w.+-]*)?/#) != nil
    }
}

/// A chart of a source, and how it is installed.
package struct ChartSource: Sendable {
    package enum Place: Sendable {
        /// From the root of the source.
        case path(String)
        case remote(RemoteChart)
        /// A packaged chart, in base64.
        case content(String)
    }

    /// The fields of k3s's HelmChart that a set reads.
    private static let honouredFields: Set<String> = [
        "chart", "repo", "version", "targetNamespace", "createNamespace", "valuesContent", "values",
        "set", "chartContent", "plainHTTP", "repoCA", "authSecret", "helmVersion",
    ]

    /// Names its output in messages.
    package let origin: String
    /// Where its HelmChart stands, without the line.
    package var file: String = ""
    package var place: Place
    package let release: String
    package let namespace: String
    /// From the root of the source.
    package var valuesFiles: [String] = []
    /// Documents of values, which override the files.
    package var values: [String] = []
    /// Arguments such as `--set=a=1`.
    package var settings: [String] = []
    package var createsNamespace: Bool = false
    package var isRecorded: Bool = true

    package init(_ place: Place, of set: ManifestSet) {
        let helm: SyncV1alpha1.HelmOptions = set.spec.helm
        origin =
            "output of helm "
            + { if case .path(let path) = place { "./" + path } else { helm.chart } }()
        self.place = place
        release = helm.releaseName.isEmpty ? set.name : helm.releaseName
        namespace = set.spec.defaultNamespace
        valuesFiles = helm.valuesFiles
        values = [(helm.values ?? [:]).encodedText]
    }

    /// - Parameter line: where the object stands that declares it.
    init(
        _ place: Place, release: String, namespace: String, declaredBy object: String,
        at line: String
    ) {
        origin = "output of " + object
        file = Self.file(of: line)
        (self.place, self.release, self.namespace) = (place, release, namespace)
    }

    private static func file(of line: String) -> String {
        String(line.reversed().drop { $0 != ":" }.dropFirst().reversed())
    }

    /// Takes k3s's HelmCharts and HelmChartConfigs out of the documents.
    package static func extract(from output: inout SourceOutput, defaultNamespace: String)
        throws(SyncFailure) -> [ChartSource]
    {
        func isOwn(_ document: SourceDocument) -> Bool {
            ManifestText.contains("\"helm.cattle.io/v1\"", in: document.bytes[...])
                && Resource(document.json).kind.group == "helm.cattle.io"
        }
        let own: [SourceDocument] = output.documents.filter(isOwn)
        guard !own.isEmpty else { return [] }
        output.documents.removeAll(where: isOwn)
        var charts: [ChartSource] = []
        for document in own {
            let object = Resource(document.json)
            let twins: [Resource] = own.map { Resource($0.json) }.filter {
                $0.name == object.name && $0.namespace == object.namespace && $0.kind != object.kind
            }
            let unread: [String] = (object.json["spec"].objectValue?.members ?? []).map(\.name)
                .filter { !honouredFields.contains($0) }
            if unread.contains("valuesSecrets") {
                throw .invalid(
                    "\(document.origin): spec.valuesSecrets is not supported. Put the values into a SOPS file"
                )
            }
            output.warnings += unread.map { "\(document.origin): spec.\($0) is not honoured" }
            if object.kind.kind == "HelmChart" {
                charts.append(
                    try ChartSource(object, configs: twins, document.origin, defaultNamespace))
            } else if twins.isEmpty {
                output.warnings.append(
                    "\(document.origin): no HelmChart is named \(object.name), so this has no effect"
                )
            }
        }
        return charts
    }

    private init(
        _ object: Resource, configs: [Resource], _ file: String, _ defaultNamespace: String
    )
        throws(SyncFailure)
    {
        let spec: JSON = object.json["spec"] ?? [:]
        origin = "output of helmchart/" + object.name
        release = object.name
        self.file = Self.file(of: file)
        namespace =
            [spec[string: "targetNamespace"], object.namespace].first { !$0.isEmpty }
            ?? defaultNamespace
        guard NameRule.dns1123Subdomain.allows(release), NameRule.dns1123Label.allows(namespace),
            !(spec[string: "chart"] + spec[string: "chartContent"]).isEmpty
        else {
            throw .invalid(
                "\(file): a HelmChart needs a valid name and namespace, and spec.chart or spec.chartContent"
            )
        }
        var remote = RemoteChart(
            repository: spec[string: "repo"], name: spec[string: "chart"],
            version: spec["version"].map { $0.stringValue ?? $0.encodedText } ?? "")
        remote.isPlainHTTP = spec[bool: "plainHTTP"]
        remote.authorities = spec[string: "repoCA"]
        remote.secretName = spec["authSecret"]?[string: "name"] ?? ""
        place =
            spec[string: "chartContent"].isEmpty
            ? .remote(remote) : .content(spec[string: "chartContent"])
        createsNamespace = spec[bool: "createNamespace"]
        values = ([spec] + configs.compactMap { $0.json["spec"] }).flatMap {
            [$0[string: "valuesContent"], $0["values"]?.encodedText ?? ""]
        }.filter { !$0.isEmpty }
        settings = (spec["set"].objectValue?.members ?? []).map { member in
            guard let text = member.value.stringValue, !["true", "false", "null"].contains(text)
            else {
                return
                    "--set=\(member.name)=\(member.value.stringValue ?? member.value.encodedText)"
            }
            // Braces make a list, whose commas separate its items.
            let escaped: String =
                text.hasPrefix("{")
                ? text : text.replacing("\\,", with: ",").replacing(",", with: "\\,")
            return "--set-string=\(member.name)=\(escaped)"
        }
    }
}
