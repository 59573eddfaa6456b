internal import Objects
internal import Primitives
package import ResourceModel

/// Keeps the passwords and certificates that a chart generates. Unless it finds them with `lookup`, it makes new
/// ones each time, so they are the values that differ between two renders.
package struct GeneratedValues: Sendable {
    private static let podAnnotations: String = "spec.template.metadata.annotations"

    /// Those that have generated values.
    package let objects: [DeclaredObject]
    private let first: RenderedCommit
    private let second: RenderedCommit

    /// The Secrets and ConfigMaps that are hooks, and count as objects until their values are merged.
    private let lent: Set<MemberID>

    package init(_ givenFirst: RenderedCommit, _ givenSecond: RenderedCommit) {
        func withHooks(_ given: RenderedCommit) -> RenderedCommit {
            var commit: RenderedCommit = given
            for hook in given.hooks where ["Secret", "ConfigMap"].contains(hook.id.groupKind) {
                commit.objects[hook.id] = given.objects[hook.id] ?? hook.object
            }
            return commit
        }
        let (first, second): (RenderedCommit, RenderedCommit) = (
            withHooks(givenFirst), withHooks(givenSecond)
        )
        self.first = first
        self.second = second
        lent = Set(first.objects.keys).subtracting(givenFirst.objects.keys)
        objects = first.objects.values.filter { object in
            second.objects[object.id].map { $0.document.bytes != object.document.bytes } == true
        }.sorted { $0.id < $1.id }
    }

    /// The commit with the values that are in use. A value is kept only if it cannot depend on what has changed.
    /// - Parameter before: the releases of the enforced commit.
    package func commit(
        keeping live: [MemberID: JSON], before: [ChartRelease] = [], derived: DerivedValues? = nil
    ) throws(SyncFailure) -> RenderedCommit {
        var commit: RenderedCommit = first
        var known: [GeneratedText.Line: GeneratedText.Line] = [:]
        var isReconfigured: Bool = false
        var generated: [MemberID: [GeneratedText.Line]] = [:]
        var renewed: Set<GeneratedText.Line> = []
        let changed: [ChartRelease] = first.releases.filter { release in
            !before.contains { $0.inputs == release.inputs }
        }
        let upgraded = Set(
            changed.filter { release in
                before.contains { ($0.name, $0.namespace) == (release.name, release.namespace) }
            }.flatMap(\.members))
        // The first pass learns the values for objects that are new, and the second whether a configuration changes.
        for pass in 1...3 {
            for release in changed where pass == 2 {
                let values: [GeneratedText.Line] = (release.members + lent).flatMap {
                    generated[$0] ?? []
                }
                renewed.formUnion(
                    derived?.renewed(among: Dictionary(values.map { ($0, known[$0]) }) { $1 }) ?? []
                )
            }
            for object in objects {
                var merge = Merge(
                    isSecret: object.id.groupKind == "Secret", known: known, renewedValues: renewed)
                // A random annotation is there to restart the pods. So is the checksum of a Secret with random values.
                if isReconfigured || upgraded.contains(object.id) {
                    merge.renewed = Self.podAnnotations
                }
                let json: JSON = merge.value(
                    object.document.json, second.objects[object.id]?.document.json, live[object.id],
                    at: "")
                known = merge.known
                generated[object.id] = merge.generated
                if pass == 2, ["Secret", "ConfigMap"].contains(object.id.groupKind),
                    let present = live[object.id]
                {
                    let (new, old): (StringMap, StringMap) = (
                        CoreV1.ConfigMap(json).data, CoreV1.ConfigMap(present).data
                    )
                    isReconfigured =
                        isReconfigured || new.entries.contains { old[$0.key] ?? "" != $0.value }
                }
                guard pass == 3 else { continue }
                if let path = merge.unmatched {
                    throw .invalid(
                        "the chart generates a part of \(path) in \(object.id), and the present value of that part cannot be found. Set it in the chart's values, so that it is not replaced"
                    )
                }
                commit.objects[object.id] = DeclaredObject(
                    json, kind: object.kind, origin: object.document.origin,
                    generatedPaths: merge.isSecret ? merge.whole : [])
                if !merge.kept.isEmpty {
                    commit.warnings.append(
                        "\(object.id) keeps its generated values: "
                            + merge.kept.joined(separator: ", "))
                }
            }
        }
        for (index, hook) in commit.hooks.enumerated() where lent.contains(hook.id) {
            commit.hooks[index].object = commit.objects[hook.id] ?? hook.object
        }
        for id in lent { commit.objects[id] = nil }
        return commit
    }

    /// A walk through one object.
    private struct Merge {
        let isSecret: Bool
        var known: [GeneratedText.Line: GeneratedText.Line]
        let renewedValues: Set<GeneratedText.Line>
        var generated: [GeneratedText.Line] = []
        /// The path below which new values are taken.
        var renewed: String?
        var whole: [String] = []
        var kept: [String] = []
        var unmatched: String?

        mutating func value(_ first: JSON, _ second: JSON?, _ live: JSON?, at path: String) -> JSON
        {
            guard let second, first != second, path != renewed else { return first }
            switch (first, second) {
            case (.object(let object), _):
                var result: JSON = first
                for member in object.members {
                    result[member.name] = value(
                        member.value, second[member.name], live[member.name],
                        at: FieldPath.member(member.name, of: path))
                }
                return result
            case (.array(let items), .array(let others)):
                // A template that ranges over `keys` gives the same items in any order.
                return .array(
                    items.enumerated().map { index, item in
                        others.contains(item)
                            ? item
                            : value(
                                item, Self.twin(of: item, index, in: second),
                                Self.twin(of: item, index, in: live),
                                at: FieldPath.item(item, of: path))
                    })
            case (.string(let text), .string(let other)):
                return .string(string(text, other, live.stringValue, at: path))
            default: return live ?? first
            }
        }

        /// The same item in another list: by its name, by the flag that it sets, or else by its position.
        private static func twin(of item: JSON, _ index: Int, in list: JSON?) -> JSON? {
            func key(_ item: JSON) -> String? {
                item["name"].stringValue
                    ?? item.stringValue.flatMap {
                        $0.hasPrefix("--") ? String($0.prefix { $0 != "=" }) : nil
                    }
            }
            guard let wanted = key(item), list[index].flatMap(key) != wanted else {
                return list[index]
            }
            return list.arrayValue?.first { key($0) == wanted }
        }

        private mutating func string(
            _ first: String, _ second: String, _ live: String?, at path: String
        ) -> String {
            let isEncoded: Bool =
                (isSecret && path.hasPrefix("data.") || path.hasSuffix(".caBundle"))
                && Base64.decode(first) != nil
            func bytes(_ text: String) -> Bytes {
                isEncoded ? Base64.decode(text) ?? [] : Bytes(text.utf8)
            }
            let (left, right): (Bytes, Bytes) = (bytes(first), bytes(second))
            func words(_ text: Bytes) -> Set<ArraySlice<UInt8>> {
                Set(text.split(whereSeparator: " \n,;\"[]".utf8.contains))
            }
            // A text in which only the order is random has nothing to keep.
            guard words(left) != words(right) else { return first }
            let text = GeneratedText(left, right)
            generated += text.values
            guard
                let merged = text.merged(
                    with: live.flatMap { $0.isEmpty ? nil : bytes($0) }, known: &known,
                    renewed: renewedValues)
            else {
                unmatched = path
                return first
            }
            if text.isWhole { whole.append(path) }
            if live != nil, merged != left { kept.append(path) }
            return isEncoded ? Base64.encode(merged) : String(decoding: merged, as: UTF8.self)
        }
    }
}

extension RenderedCommit {
    /// Takes over the passwords that were rotated in the cluster, so that a deleted Secret comes back with those.
    /// - Returns: whether there were any.
    package mutating func takeRotatedValues(of object: DeclaredObject, from live: JSON) -> Bool {
        guard !object.generatedPaths.isEmpty,
            objects[object.id]?.document.bytes == object.document.bytes
        else { return false }
        var rotated = IgnoredFields(for: .null)
        rotated.paths = Set(object.rotatedPaths(in: live))
        let json: JSON = rotated.pinned(object.document.json, to: live)
        guard json != object.document.json else { return false }
        objects[object.id] = DeclaredObject(
            json, kind: object.kind, origin: object.document.origin,
            generatedPaths: object.generatedPaths)
        return true
    }
}

extension DeclaredObject {
    /// The generated values that another client has set, as after the rotation of a password. They are no drift.
    package func rotatedPaths(in live: JSON) -> [String] {
        generatedPaths.filter {
            ManualFields.lastWriter(of: $0, in: live).map { $0.manager != Inventory.manager }
                == true
        }
    }
}
