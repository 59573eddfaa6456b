/// A published way from a container or an image to the machine.
package struct ContainerEscapeAdvisory: Sendable {
    private let program: String
    private let identifiers: [String]
    private let introduced: [Int]
    /// The first fixed version of each branch that has one, in ascending order.
    private let fixed: [[Int]]

    private static let all: [ContainerEscapeAdvisory] = [
        ContainerEscapeAdvisory(
            program: "runc", identifiers: ["CVE-2024-21626"], introduced: [], fixed: [[1, 1, 12]]),
        ContainerEscapeAdvisory(
            program: "runc", identifiers: ["CVE-2025-31133", "CVE-2025-52565", "CVE-2025-52881"],
            introduced: [],
            fixed: [[1, 2, 8], [1, 3, 3]]),
        ContainerEscapeAdvisory(
            program: "containerd", identifiers: ["CVE-2022-23648"], introduced: [],
            fixed: [[1, 6, 1]]),
        ContainerEscapeAdvisory(
            program: "containerd", identifiers: ["CVE-2025-47290"], introduced: [2, 1],
            fixed: [[2, 1, 1]]),
        ContainerEscapeAdvisory(
            program: "containerd", identifiers: ["CVE-2026-53488"], introduced: [1, 7],
            fixed: [[1, 7, 33], [2, 0, 10], [2, 1, 9], [2, 2, 5], [2, 3, 2]]),
    ]

    /// - Parameter changelog: of the distribution's package, which names the fixes that it has backported.
    package static func unfixed(in program: String, version: [Int], changelog: String) -> [String] {
        all.filter { escape in
            let fix: [Int]? =
                escape.fixed.first { $0.starts(with: version.prefix(2)) } ?? escape.fixed.last
            return escape.program == program
                && !version.lexicographicallyPrecedes(escape.introduced)
                && version.lexicographicallyPrecedes(fix ?? [])
        }.flatMap(\.identifiers).filter { !changelog.contains($0) }
    }
}
