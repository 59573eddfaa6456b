internal import Objects
package import ResourceModel

/// A model's file names another version of a library than its runtime has.
package struct LibraryMismatch: Sendable, Equatable {
    /// The condition of a ModelDeployment. It is there only while it is true.
    package static let conditionType: String = "LibraryMismatch"
    private static let wrongReason: String = "WrongPredictions"

    /// Whether the runtime is known to load such a file and then to predict other values.
    package let predictsWrongly: Bool
    package let message: String

    package var reason: String { predictsWrongly ? Self.wrongReason : "VersionsDiffer" }

    /// Nil if they agree in all libraries that both name.
    package init?(file: ModelLibraries, runtime: ModelLibraries) {
        var (saved, served, defect): ([String], [String], String?) = ([], [], nil)
        for library in ModelLibraries.Library.allCases {
            guard let own = file.versions[library], let other = runtime.versions[library],
                Self.release(own) != Self.release(other)
            else { continue }
            saved.append("\(library.rawValue) \(own)")
            served.append("\(library.rawValue) \(other)")
            defect = defect ?? Self.defect(library, saved: own, served: other, file)
        }
        guard !saved.isEmpty else { return nil }
        let (own, other): (String, String) = (
            saved.joined(separator: " and "), served.joined(separator: " and ")
        )
        predictsWrongly = defect != nil
        message =
            "the model was saved with \(own), but its runtime has \(other)"
            + (defect.map { ", and predicts wrongly: " + $0 } ?? ", so its predictions may differ")
            + ". Use a runtime that has \(own); a built-in one installs it at keelson rollout restart"
    }

    /// What the status of a ModelDeployment says.
    package init?(of deployment: JSON) {
        guard
            let condition = Conditions(of: deployment)[Self.conditionType].map(
                MetaV1.Condition.init)
        else { return nil }
        predictsWrongly = condition.reason == Self.wrongReason
        message = condition.message
    }

    private static func defect(
        _ library: ModelLibraries.Library, saved: String, served: String, _ file: ModelLibraries
    ) -> String? {
        func precedes(_ version: String, _ limit: Int...) -> Bool {
            release(version).lexicographicallyPrecedes(limit)
        }
        switch library {
        case .xgboost where !precedes(saved, 3, 1) && precedes(served, 3, 1):
            return "XGBoost before 3.1 misreads the base score of later files"
        case .sklearn
        where file.hasTreeClassifier && precedes(saved, 1, 4) && !precedes(served, 1, 4):
            return
                "scikit-learn from 1.4 on takes the class counts in older trees for probabilities"
        default: return nil
        }
    }

    /// Three numbers: 1.4 and 1.4.0.post1 are both 1.4.0.
    private static func release(_ version: String) -> [Int] {
        let numbers: [Int] = version.split(separator: ".").map {
            Int($0.prefix(while: \.isNumber)) ?? 0
        }
        return Array((numbers + [0, 0]).prefix(3))
    }
}
