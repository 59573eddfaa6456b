internal import Objects
internal import Primitives
package import ResourceModel

extension KindDefinition {
    /// A source of manifests that the cluster follows (docs/guides/SYNC.md).
    package static let manifestSet = KindDefinition(
        group: "keelson.dev", version: "v1alpha1", kind: "ManifestSet", resource: "manifestsets",
        isNamespaced: false, hasStatus: true, lazySchema: ManifestSetSchema.root,
        columns: [
            .shown("Commit", "The commit that is enforced.") {
                String(SyncV1alpha1.ManifestSet($0).status.commit.prefix(8))
            },
            .shown("State", "The reason of the Ready condition.") {
                Conditions(of: $0)["Ready"]["reason"].stringValue ?? ""
            },
            .age,
        ],
        strategy: Strategy(
            prepareForCreate: { $0["status"] = nil },
            validate: { object, _ in
                Findings.collect { $0.manifestSet(SyncV1alpha1.ManifestSet(object)) }
            })
    ).with(.admission, .condition("Ready"))
}

extension SyncV1alpha1.ManifestSetSpec {
    package static let overlayFields: [String] = [
        "targetNamespace", "patches", "images", "namePrefix", "nameSuffix", "components",
        "commonMetadata", "postBuild",
    ]
}

extension Findings {
    fileprivate mutating func manifestSet(_ set: SyncV1alpha1.ManifestSet) {
        let spec: SyncV1alpha1.ManifestSetSpec = set.spec
        let hasGit: Bool = !spec.git.json.isNull
        let hasChart: Bool = !spec.helm.chart.isEmpty
        if (hasGit || hasChart) == spec.manifestsDirectory {
            required("spec", "either git or helm.chart, or else manifestsDirectory")
        }
        if hasGit { gitSource(spec.git) }
        chartSource(spec)
        for host in spec.allowedHosts
        where host.wholeMatch(of: #/\*|((\*\.)?[\w.-]+|\[[\w:]+\])(:\d+)?/#) == nil {
            invalid(
                "spec.allowedHosts", .string(host),
                "must be a host such as charts.example.org, example.org:5000 or *.example.org")
        }
        for name in spec.dependsOn { requiredForm("spec.dependsOn", .string(name), .dns1123Label) }
        if spec.dependsOn.contains(set.name) {
            forbidden("spec.dependsOn", "must not name the set itself")
        }
        for name in spec.dataNamespaces {
            requiredForm("spec.dataNamespaces", .string(name), .dns1123Label)
        }
        if hasGit || hasChart || !spec.serviceAccount.json.isNull {
            requiredForm(
                "spec.serviceAccount.namespace", .string(spec.serviceAccount.namespace),
                .dns1123Label)
            requiredForm(
                "spec.serviceAccount.name", .string(spec.serviceAccount.name), .dns1123Subdomain)
        }
        let names: [(path: String, text: String, rule: NameRule)] = [
            ("metadata.name", set.name, .dns1123Label),
            ("spec.namespace", spec.namespace, .dns1123Label),
            ("spec.sopsSecretName", spec.sopsSecretName, .dns1123Subdomain),
            ("spec.git.secretName", spec.git.secretName, .dns1123Subdomain),
            ("spec.helm.releaseName", spec.helm.releaseName, .dns1123Subdomain),
            ("spec.helm.secretName", spec.helm.secretName, .dns1123Subdomain),
        ]
        for (path, text, rule) in names where !text.isEmpty { form(path, .string(text), rule) }
        for (path, text) in [("spec.path", spec.path)]
            + spec.helm.valuesFiles.map({ ("spec.helm.valuesFiles", $0) })
        where !BytePath(text).isLocal {
            invalid(path, .string(text), "must be a relative path without \"..\"")
        }
        if let values = spec.helm.values, values.objectValue == nil {
            forbidden("spec.helm.values", "must be a map")
        }
        let overlayFields: [String] = SyncV1alpha1.ManifestSetSpec.overlayFields
        if let overlay = spec.overlay,
            overlay.objectValue?.members.allSatisfy({ overlayFields.contains($0.name) }) != true
        {
            forbidden("spec.overlay", "must be a map of " + overlayFields.joined(separator: ", "))
        }
        let durations: [(name: String, text: String, leastSeconds: Int64)] = [
            ("interval", spec.interval, 1), ("timeout", spec.timeout, 1),
            ("minReady", spec.minReady, 0),
        ]
        for (name, text, least) in durations
        where !text.isEmpty && PolicyDuration.milliseconds(text) ?? -1 < least * 1_000 {
            invalid(
                "spec." + name, .string(text),
                "must be a duration such as 90s or 5m, and at least \(least)s")
        }
        for (index, rule) in spec.ignore.enumerated() {
            if rule.fields.isEmpty { required("spec.ignore[\(index)].fields") }
            for field in rule.fields where field.first?.isLetter != true || field == "metadata" {
                invalid(
                    "spec.ignore[\(index)].fields", .string(field),
                    "must be a path such as spec.replicas")
            }
        }
    }

    private mutating func chartSource(_ spec: SyncV1alpha1.ManifestSetSpec) {
        let helm: SyncV1alpha1.HelmOptions = spec.helm
        guard !helm.chart.isEmpty else {
            if !(helm.repository + helm.version).isEmpty { required("spec.helm.chart") }
            return
        }
        let isOCI: Bool = helm.chart.hasPrefix("oci://")
        let url = RedactedURL(isOCI ? helm.chart : helm.repository)
        if isOCI
            ? !helm.repository.isEmpty : !["https://", "http://", "oci://"].contains(url.scheme)
        {
            forbidden(
                "spec.helm.repository",
                "must be an https, http or oci URL, or unset if the chart is an oci:// URL")
        } else if url.userInfo != nil {
            forbidden(
                "spec.helm", "may not hold credentials: put them into the Secret of secretName")
        } else if url.scheme == "http://", !helm.secretName.isEmpty {
            forbidden("spec.helm.secretName", "credentials are not sent over http")
        }
        if !spec.path.isEmpty {
            forbidden(
                "spec.path", "cannot be combined with helm.chart: name values in helm.valuesFiles")
        }
        if spec.git.json.isNull, !helm.valuesFiles.isEmpty {
            required("spec.git", "helm.valuesFiles are files of a git repository")
        }
    }

    private mutating func gitSource(_ git: SyncV1alpha1.GitSource) {
        let url = RedactedURL(git.url)
        let isSSH: Bool =
            git.url.hasPrefix("ssh://")
            || git.url.prefixMatch(of: #/\w[\w.-]*@\w[\w.-]*:[^:]/#) != nil
        // The URL is not echoed, since it may hold a password.
        if !isSSH && !["https://", "http://", "git://"].contains(where: git.url.hasPrefix)
            || git.url.utf8.contains(where: { $0 <= 0x20 })
        {
            forbidden("spec.git.url", "must be an https, ssh, http or git URL, or USER@HOST:PATH")
        } else if let user = url.userInfo, user.contains(":") || !isSSH && git.secretName.isEmpty {
            // Without a Secret, the name of a user is most likely a token.
            forbidden(
                "spec.git.url", "may not hold credentials: put them into the Secret of secretName")
        } else if !git.secretName.isEmpty, !isSSH, !git.url.hasPrefix("https://") {
            forbidden("spec.git.secretName", "credentials are sent only over https and ssh")
        }
        if [git.branch, git.tag, git.commit].count(where: { !$0.isEmpty }) > 1 {
            forbidden("spec.git", "may have only one of branch, tag and commit")
        }
        for (name, text) in [("branch", git.branch), ("tag", git.tag)]
        where text.utf8.contains(where: { $0 <= 0x20 || "~^:?*[\\".utf8.contains($0) }) {
            invalid("spec.git." + name, .string(text), "must be the name of a " + name)
        }
        if !git.commit.isEmpty, git.commit.wholeMatch(of: #/[0-9a-f]{40}([0-9a-f]{24})?/#) == nil {
            invalid(
                "spec.git.commit", .string(git.commit), "must be a full hash of 40 or 64 digits")
        }
    }
}
