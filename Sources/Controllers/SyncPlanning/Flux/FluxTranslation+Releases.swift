internal import Objects
internal import Primitives
internal import ResourceModel

extension FluxTranslation {
    func chart(of release: FluxObject, warnings: inout [String]) throws(SyncFailure) -> ChartSource
    {
        warnings += try release.check(
            read: [
                "chart", "chartRef", "releaseName", "targetNamespace", "values", "valuesFrom",
                "interval", "install", "upgrade", "driftDetection",
            ], refused: ["kubeConfig", "postRenderers", "suspend", "commonMetadata"])
        for step in ["install", "upgrade"] {
            // A set retries and rolls back by its own rules.
            warnings += (release.spec[step].objectValue?.members ?? []).map(\.name).filter {
                !["createNamespace", "remediation", "strategy"].contains($0)
            }.map {
                "\(release.origin): spec.\(step).\($0) of HelmRelease \(release.name) is not honoured"
            }
        }
        let target: String = release["targetNamespace"]
        let name: String =
            release["releaseName"].isEmpty
            ? (target.isEmpty ? "" : target + "-") + release.name : release["releaseName"]
        let namespace: String = target.isEmpty ? release.namespace : target
        guard NameRule.dns1123Subdomain.allows(name), NameRule.dns1123Label.allows(namespace) else {
            throw release.refusal("needs a valid release name and namespace")
        }
        var chart = ChartSource(
            try place(of: release, warnings: &warnings), release: name, namespace: namespace,
            declaredBy: "helmrelease/" + release.name, at: release.origin)
        chart.createsNamespace = release["install.createNamespace"] == "true"
        chart.values = try values(of: release)
        for file in release.spec.value(at: "chart.spec.valuesFiles").arrayValue ?? [] {
            guard case .path = chart.place else {
                throw release.refusal(
                    "has valuesFiles inside a packaged chart. Put them into spec.values")
            }
            chart.valuesFiles.append(try localPath(file.stringValue ?? "", of: release))
        }
        return chart
    }

    private func place(of release: FluxObject, warnings: inout [String]) throws(SyncFailure)
        -> ChartSource.Place
    {
        let path: String = release["chartRef"].isEmpty ? "chart.spec.sourceRef" : "chartRef"
        let (kind, name): (String, String) = (release[path + ".kind"], release[path + ".name"])
        let found: FluxObject? = try source(at: path, of: release)
        if kind == "GitRepository", isOwnRepository(named: name, found) {
            return .path(try localPath(release["chart.spec.chart"], of: release))
        }
        guard ["HelmRepository", "OCIRepository"].contains(kind) else {
            throw release.refusal(
                "needs a chart from a HelmRepository, an OCIRepository or the set's own repository")
        }
        guard let found else {
            throw release.refusal("names \(kind) \(name), which the repository does not declare")
        }
        warnings += try found.check(
            read: [
                "url", "type", "ref", "interval", "timeout", "layerSelector", "insecure",
                "secretRef",
            ],
            refused: ["verify"])
        let digest: String = found["ref.digest"]
        var chart: RemoteChart =
            kind == "HelmRepository"
            ? RemoteChart(
                repository: found["url"], name: release["chart.spec.chart"],
                version: release["chart.spec.version"])
            : RemoteChart(
                repository: "", name: found["url"] + (digest.isEmpty ? "" : "@" + digest),
                version: digest.isEmpty
                    ? [found["ref.semver"], found["ref.tag"]].first { !$0.isEmpty } ?? "" : "")
        guard release["chart.spec.verify"].isEmpty else {
            throw release.refusal("has spec.chart.spec.verify, which a set does not support")
        }
        chart.isPlainHTTP = found["insecure"] == "true"
        chart.secretName = found["secretRef.name"]
        if !chart.isPinned {
            warnings.append(
                "\(release.origin): HelmRelease \(release.name) has no fixed version, so it gets a newer chart only when it changes, or with sync trigger --retry"
            )
        }
        return .remote(chart)
    }

    /// In Flux's order: the referenced documents, the inline values, and then the single values.
    private func values(of release: FluxObject) throws(SyncFailure) -> [String] {
        var (documents, singles): ([String], [String]) = ([], [])
        for reference in release.spec[items: "valuesFrom"] {
            let input = FluxInput(reference, in: release.namespace)
            let key: String = reference["valuesKey"].stringValue ?? "values.yaml"
            guard let text = data[input]?[key] else {
                if data[input] == nil, reference[bool: "optional"] { continue }
                throw release.refusal(
                    "takes values from the key \(key) of \(input.text), which does not exist")
            }
            let target: String = reference[string: "targetPath"]
            guard !target.contains(where: { "[\\".contains($0) }) else {
                throw release.refusal(
                    "has the targetPath \(target), and a set supports only names between dots")
            }
            if target.isEmpty {
                documents.append(text)
            } else {
                singles.append(
                    target.split(separator: ".").reversed().reduce(Substitution.scalar(text)) {
                        value, name in
                        var object: JSON = .emptyObject
                        object[String(name)] = value
                        return object
                    }.encodedText)
            }
        }
        return documents + [(release.spec["values"] ?? [:]).encodedText] + singles
    }
}
