/// The errors of git and Helm to which a set reacts. Neither program has exit codes for them, so only this table reads their texts.
package enum ProgramError: CaseIterable, Sendable {
    case noShallowFetch
    case noFetchByCommit
    case plainHTTP
    case unknownKind
    /// This Helm is too old.
    case unknownFlag
    case schema
    /// A chart's schema refers to a URL, and Helm has no network while it renders.
    case remoteSchema
    case outOfMemory

    /// - Parameter text: the program's standard error.
    package static func all(in text: String) -> Set<ProgramError> {
        Set(allCases.filter { error in error.phrases.contains { text.contains($0) } })
    }

    private var phrases: [String] {
        switch self {
        case .noShallowFetch: ["support shallow"]
        case .noFetchByCommit: ["unadvertised object"]
        case .plainHTTP: ["HTTP response to HTTPS client"]
        case .unknownKind: ["no matches for kind"]
        case .unknownFlag: ["unknown flag", "invalid argument \"server\""]
        case .schema: ["schema"]
        case .remoteSchema: ["failing loading \"http"]
        case .outOfMemory: ["out of memory", "cannot allocate memory"]
        }
    }
}
