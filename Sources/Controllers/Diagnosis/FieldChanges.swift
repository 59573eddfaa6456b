package import ResourceModel

/// What differs between two states of an object, field by field.
package enum FieldChanges {
    package struct Change: Equatable, Sendable {
        /// As in `spec.template.spec.containers[web].image`.
        package var path: String
        /// Nil if it is not there.
        package var before: JSON?
        package var after: JSON?
    }

    /// What the server sees to itself.
    private static let ignored: Set = [
        "metadata.managedFields", "metadata.resourceVersion", "metadata.generation",
        "metadata.uid", "metadata.creationTimestamp", "status",
        "metadata.annotations.kubectl.kubernetes.io/last-applied-configuration",
    ]

    /// - Parameter pairsItems: compares unnamed objects in lists of equal length by their position.
    package static func between(_ before: JSON, _ after: JSON, pairsItems: Bool = false) -> [Change]
    {
        var changes: [Change] = []
        compare(before, after, "", pairsItems, &changes)
        return changes
    }

    private static func compare(
        _ before: JSON?, _ after: JSON?, _ path: String, _ pairsItems: Bool,
        _ changes: inout [Change]
    ) {
        guard before != after, !ignored.contains(path) else { return }
        if case .object(let old)? = before, case .object(let new)? = after {
            let names = old.members.map(\.name) + new.members.map(\.name).filter { old[$0] == nil }
            for name in names {
                compare(
                    old[name], new[name], path.isEmpty ? name : path + "." + name, pairsItems,
                    &changes)
            }
            return
        }
        if case .array(let old)? = before, case .array(let new)? = after,
            let oldNames = names(of: old), let newNames = names(of: new)
        {
            // Init containers run in their order, and variables refer to earlier ones.
            if oldNames.filter(newNames.contains) != newNames.filter(oldNames.contains) {
                changes.append(
                    Change(
                        path: path + " (order)", before: .array(oldNames.map(JSON.string)),
                        after: .array(newNames.map(JSON.string))))
            }
            for name in oldNames + newNames.filter({ !oldNames.contains($0) }) {
                compare(
                    old.first { $0["name"].stringValue == name },
                    new.first { $0["name"].stringValue == name }, "\(path)[\(name)]", pairsItems,
                    &changes)
            }
            return
        }
        if pairsItems, let old = before.arrayValue, let new = after.arrayValue,
            old.count == new.count,
            old.first.objectValue != nil
        {
            for index in old.indices {
                compare(old[index], new[index], "\(path)[\(index)]", true, &changes)
            }
            return
        }
        changes.append(Change(path: path, before: before, after: after))
    }

    /// The names by which items are told apart; nil if they have none.
    private static func names(of items: [JSON]) -> [String]? {
        let names = items.compactMap { $0["name"].stringValue }
        return names.count == items.count && Set(names).count == names.count ? names : nil
    }
}

extension FieldChanges.Change {
    /// How many characters of a value are shown.
    private static let widthMax: Int = 60
    /// How many of them stand before the first that differs, where the beginning is left out.
    private static let contextWidth: Int = 15

    package var text: String { "\(path): \(shortValues.before) → \(shortValues.after)" }

    /// Both values, each on one line and not too long; of long ones the part where they differ.
    package var shortValues: (before: String, after: String) {
        // The encoder escapes the characters of HTML.
        func readable(_ value: JSON?) -> String {
            let text: String = value?.encodedText ?? "nothing"
            guard text.utf8.contains(UInt8(ascii: "\\")) else { return text }
            return text.replacing(#/\\\\|\\u00(3c|3e|26)/#) {
                $0.1.map { $0 == "3c" ? "<" : $0 == "3e" ? ">" : "&" } ?? String($0.0)
            }
        }
        let (before, after): (String, String) = (readable(before), readable(after))
        let sameCount: Int = zip(before, after).prefix { $0 == $1 }.count
        let isCut: Bool =
            max(before.count, after.count) > Self.widthMax && sameCount > 2 * Self.contextWidth
        func shortened(_ whole: String) -> String {
            let text: String = isCut ? "…" + whole.dropFirst(sameCount - Self.contextWidth) : whole
            return text.count > Self.widthMax ? text.prefix(Self.widthMax - 1) + "…" : text
        }
        return (shortened(before), shortened(after))
    }
}
