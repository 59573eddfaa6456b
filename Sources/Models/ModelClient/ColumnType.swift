package import ModelKinds
internal import ModelSources
internal import Objects
internal import Primitives
internal import ResourceModel

extension ModelsV1alpha1.ModelInput {
    /// Reads a value of `--type`, such as `zip=string` or `at=datetime:Europe/Berlin`.
    package init(flag: String) throws {
        let parts: [Substring] = flag.split(separator: "=", omittingEmptySubsequences: false)
        let words: [Substring] = parts[parts.count - 1].split(separator: ":", maxSplits: 1)
        let column: String = parts.dropLast().joined(separator: "=")
        guard !column.isEmpty, let kind = words.first,
            kind == "datetime"
                || words.count == 1 && ["string", "integer", "number", "boolean"].contains(kind)
        else {
            throw ModelFailure.invalid(
                "invalid --type \(GoText.quoted(flag)): expected COLUMN=TYPE with string, integer, number, boolean, datetime or datetime:ZONE"
            )
        }
        self = .with {
            $0.name = column
            $0.type = String(kind)
            if words.count > 1 { $0.timeZone = String(words[1]) }
        }
    }
}

extension [ModelsV1alpha1.ModelInput] {
    /// Each of the others takes the place of the input of its name, or else comes last.
    package func overridden(by others: Self) -> Self {
        others.reduce(into: self) { all, other in
            if let index = all.firstIndex(where: { $0.name.exact == other.name.exact }) {
                all[index] = other
            } else {
                all.append(other)
            }
        }
    }
}
