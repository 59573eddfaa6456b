package import ModelKinds
internal import Objects
internal import Primitives
internal import ResourceModel

/// The Model for some files with their example and schema: the one that has them already, or else the next version.
package struct VersionChoice {
    package let model: ModelsV1alpha1.Model
    package let isNew: Bool
    /// Whether it is new only because the content at its URI may have changed.
    package let isRefetched: Bool

    /// - Parameters:
    ///   - wanted: without a version. The URI of an upload is only its file's name.
    ///   - all: the Models of the namespace.
    package init(
        _ wanted: ModelsV1alpha1.ModelSpec, among all: [ModelsV1alpha1.Model],
        for deployment: ModelsV1alpha1.ModelDeployment, content: SourceContent = .fixed
    ) {
        let name: String = wanted.modelName
        let isUpload: Bool = wanted.sizeBytes > 0
        let versions: [ModelsV1alpha1.Model] = all.filter { $0.modelName == name }.sorted {
            Int($0.spec.version) ?? 0 < Int($1.spec.version) ?? 0
        }
        func isCurrent(_ model: ModelsV1alpha1.Model) -> Bool {
            deployment.spec.model.name == name
                && deployment.spec.model.version == model.spec.version
        }
        let alike: [ModelsV1alpha1.Model] = versions.filter { model in
            var spec: ModelsV1alpha1.ModelSpec = model.spec
            if spec.example.isAbsent, isCurrent(model) {
                spec.example = deployment.spec.example.rows
            }
            // A version that has served keeps what the command does not repeat. One that has failed may have failed because of it.
            let hasServed: Bool = model.status.firstServedTime != nil
            return !model.isTerminating && spec.format.name == wanted.format.name
                && (isUpload
                    ? ModelUpload(model.json)?.sha256 == wanted.sha256
                    : spec.uri == wanted.uri && spec.include == wanted.include)
                && ["example", "schema", "python", "secretName"].allSatisfy {
                    spec.json[$0] == wanted.json[$0] || hasServed && wanted.json[$0] == nil
                }
        }
        let same: [ModelsV1alpha1.Model] = alike.filter {
            content.isHeld(by: $0.json, fetched: $0.status.sha256)
                || isCurrent($0) && deployment.isDownloading(fetched: $0.status.sha256)
        }
        isNew = same.isEmpty
        isRefetched = same.isEmpty && !alike.isEmpty
        if let found = same.first(where: isCurrent) ?? same.last {
            model = found
            return
        }
        var number: Int64 = max(
            Int64(versions.compactMap { Int32($0.spec.version) }.max() ?? 0),
            DeploymentDraft.lastVersion(of: deployment))
        repeat { number += 1 } while all.contains { $0.name == "\(name)-\(number)" }
        var spec: ModelsV1alpha1.ModelSpec = wanted
        spec.version = String(number)
        if let earlier = alike.last {
            // The example is left out, since its expected answers are those of the earlier content.
            for field in ["schema", "secretName"] { spec.json[field] = earlier.spec.json[field] }
        }
        if isUpload { spec.uri = "\(ModelUpload.scheme)://\(name)-\(number)/\(wanted.uri)" }
        model = ModelsV1alpha1.Model(
            ModelsV1alpha1.Model.named("\(name)-\(number)") { $0.spec = spec })
    }
}

extension ModelsV1alpha1.ModelDeployment {
    /// Whether its latest revision has yet to get its files. A repeated command then only waits.
    func isDownloading(fetched: String) -> Bool {
        fetched.isEmpty && ["", "InProgress"].contains(status.modelStatus.transitionStatus)
    }
}
