internal import Objects
package import ResourceModel

/// The versions of Python libraries: those that wrote a model's file, or those that a runtime has.
package struct ModelLibraries: Sendable, Equatable, CustomStringConvertible {
    package enum Library: String, CaseIterable, Sendable {
        case xgboost
        case sklearn = "scikit-learn"
        case mlflow
    }

    /// The condition of a pod in which its node reports what the file names.
    package static let conditionType: String = "models.keelson.dev/ModelInspected"
    private static let treeMark: String = "tree-classifier"

    /// What the images of release 7364003's runtimes have. MLServer's are built from its poetry.lock.
    private static let images: [String: String] = [
        "seldonio/mlserver:1.7.1": "scikit-learn==1.5.2 xgboost==2.1.2",
        "seldonio/mlserver:1.7.1-sklearn": "scikit-learn==1.5.2",
        "seldonio/mlserver:1.7.1-xgboost": "scikit-learn==1.5.2 xgboost==2.1.2",
        "seldonio/mlserver:1.7.1-lightgbm": "scikit-learn==1.5.2",
        "mlflow/mlflow:v3.18.0": "mlflow==3.18.0",
    ]

    package private(set) var versions: [Library: String] = [:]
    /// Whether the file has a decision tree of scikit-learn that classifies, alone or in an ensemble.
    package var hasTreeClassifier: Bool = false

    /// Reads a `description`, or requirements with spaces between them. Unknown words are skipped.
    package init(_ text: String = "") {
        for word in text.lowercased().split(separator: " ") {
            if word == Self.treeMark { hasTreeClassifier = true }
            let name: String = String(
                word.prefix { $0 != "=" && $0 != "[" }.map { $0 == "_" ? "-" : $0 })
            guard let library = Library(rawValue: name == "xgboost-cpu" ? "xgboost" : name) else {
                continue
            }
            note(library, String(word.split(separator: "=").last ?? ""))
        }
    }

    /// What the server of a pod or a pod template has; empty for an image that is not known.
    package init(runtimeOf pod: JSON?) {
        let server: Container = CoreV1.PodTemplateSpec(pod ?? .null).server
        if PythonEnvironment.isUsed(by: server.json) {
            self.init(PythonEnvironment.packages(of: server).joined(separator: " "))
        } else {
            // From any registry or mirror.
            let image: String = "/" + server.image.prefix { $0 != "@" }
            self.init(Self.images.first { image.hasSuffix("/" + $0.key) }?.value ?? "")
        }
    }

    /// What a pod's node has reported, or else its init container in the second line of its message.
    package init?(fileOf pod: JSON) {
        let download: CoreV1.ContainerStateTerminated? = Pod(pod).status.initContainerStatuses.first
        { $0.name == ModelVolume.initContainer }?.state.terminated
        let report: String? = download?.exitCode == 0 ? download?.message : nil
        self.init(
            Conditions(of: pod)[Self.conditionType]["message"].stringValue
                ?? String(report?.split(separator: "\n").dropFirst().first ?? ""))
        if versions.isEmpty { return nil }
    }

    /// Keeps a library's first version. Text that is none, as from a damaged file, is dropped.
    package mutating func note(_ library: Library, _ version: String) {
        guard versions[library] == nil, version.utf8.count <= 32, version.first?.isNumber == true,
            version.allSatisfy({ $0.isASCII && ($0.isLetter || $0.isNumber || ".+-".contains($0)) })
        else { return }
        versions[library] = version
    }

    /// As in `scikit-learn==1.3.2 tree-classifier`.
    package var description: String {
        let pins: [String] = Library.allCases.compactMap { library in
            versions[library].map { "\(library.rawValue)==\($0)" }
        }
        return (pins + (hasTreeClassifier ? [Self.treeMark] : [])).joined(separator: " ")
    }
}
