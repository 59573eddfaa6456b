internal import ResourceModel

extension Library {
    /// A version is the list of its three numbers and its pre-release identifiers. Build metadata
    /// is checked and dropped, since it has no part in comparisons.
    static func versions() -> [Overload] {
        var all: [Overload] = comparisons("Semver") {
            precedence($0.content.items, $1.content.items)
        }
        for extra in ["", "bool"] {
            all += [
                Overload("isSemver string \(extra) bool") { .bool(version($0) != nil) },
                Overload("semver string \(extra) Semver") { call in
                    guard let parts = version(call) else {
                        throw EvaluationError(
                            "invalid semantic version \(GoText.quoted(call[0].text))")
                    }
                    return .opaque("kubernetes.Semver", .list(parts))
                },
            ]
        }
        for (index, name) in ["major", "minor", "patch"].enumerated() {
            all.append(Overload(".\(name) Semver int") { $0[0].content.items[index] })
        }
        return all
    }

    private static func version(_ call: Call) -> [Value]? {
        let normalizes: Bool = call.optional(1)?.boolValue == true
        var rest: Substring = call[0].text[...]
        guard rest.allSatisfy({ $0.isASCII && ($0.isLetter || $0.isNumber || "+-.".contains($0)) })
        else { return nil }
        if normalizes, rest.first == "v" { rest.removeFirst() }
        func cut(_ mark: Character) -> [Substring] {
            guard let index = rest.firstIndex(of: mark) else { return [] }
            defer { rest = rest[..<index] }
            return rest[index...].dropFirst().split(
                separator: ".", omittingEmptySubsequences: false)
        }
        let build: [Substring] = cut("+")
        let release: [Substring] = cut("-")
        var numbers: [Substring] = rest.split(separator: ".", omittingEmptySubsequences: false)
        while normalizes, build.isEmpty, release.isEmpty, numbers.count < 3 { numbers.append("0") }
        guard numbers.count == 3, (build + release).allSatisfy({ !$0.isEmpty && !$0.contains("+") })
        else { return nil }
        var parts: [Value] = []
        for (index, part) in (numbers + release).enumerated() {
            if index >= 3, !part.allSatisfy(\.isNumber) {
                parts.append(.string(String(part)))
            } else if let number = Int64(part), String(number) == part || normalizes && index < 3 {
                parts.append(.int(number))
            } else {
                return nil
            }
        }
        return parts
    }

    private static func precedence(_ left: [Value], _ right: [Value]) -> Int {
        for (first, second) in zip(left, right) {
            let order: Int = first.order(second) ?? (first.stringValue == nil ? -1 : 1)
            if order != 0 { return order }
        }
        let longer: Int = (left.count - right.count).signum()
        // A release comes after its pre-releases.
        return min(left.count, right.count) == 3 ? -longer : longer
    }
}
