struct FlagError: Error, CustomStringConvertible {
    let description: String

    init(_ description: String) { self.description = description }
}

/// A flag's value that is none of those expected.
struct InvalidFlagValue: Error, CustomStringConvertible {
    var flag: String
    var text: String
    var expected: String
    var description: String { "invalid --\(flag) \"\(text)\": expected \(expected)" }
}
