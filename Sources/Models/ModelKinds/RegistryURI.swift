internal import Primitives

/// A model in MLflow: `models:/NAME@ALIAS`, `models:/NAME/VERSION` or `runs:/RUN/PATH`.
package enum RegistryURI: Sendable, Equatable {
    case alias(name: String, String)
    /// A stage such as `Production`, or `latest`.
    case stage(name: String, String)
    case version(name: String, String)
    /// A logged model of MLflow 3, by its ID.
    case logged(String)
    case run(String, path: String)

    package static let forms: String =
        "models:/NAME@ALIAS, models:/NAME/VERSION or runs:/RUN/PATH"

    package static func hasScheme(_ uri: String) -> Bool {
        uri.hasPrefix("models:") || uri.hasPrefix("runs:")
    }

    package init?(_ uri: String) {
        let path: BytePath = BytePath(uri.drop { $0 != ":" }.dropFirst())
        let parts: [String] = path.components
        guard Self.hasScheme(uri), path.isAbsolute, !path.starts(with: "//"), !path.hasDotDot,
            let first = parts.first, parts.count <= 2 || uri.hasPrefix("runs:")
        else { return nil }
        if uri.hasPrefix("runs:") {
            self = .run(first, path: parts.dropFirst().joined(separator: "/"))
        } else if parts.count == 2 {
            let isNumber: Bool = parts[1].utf8.allSatisfy { (0x30...0x39).contains($0) }
            self = isNumber ? .version(name: first, parts[1]) : .stage(name: first, parts[1])
        } else if let sign = first.lastIndex(of: "@"), sign != first.startIndex, first.last != "@" {
            self = .alias(name: String(first[..<sign]), String(first[sign...].dropFirst()))
        } else if first.hasPrefix("m-") {
            self = .logged(first)
        } else {
            return nil
        }
    }

    /// The registered model.
    package var name: String? {
        switch self {
        case .alias(let name, _), .stage(let name, _), .version(let name, _): name
        case .logged, .run: nil
        }
    }

    /// Whether it may name another version tomorrow.
    package var moves: Bool {
        switch self {
        case .alias, .stage: true
        case .version, .logged, .run: false
        }
    }
}
