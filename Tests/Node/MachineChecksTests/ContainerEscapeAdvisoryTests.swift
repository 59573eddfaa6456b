import MachineChecks
import Testing

@Suite struct ContainerEscapeAdvisoryTests {
    @Test(arguments: [
        ("runc", [1, 1, 5], 4), ("runc", [1, 2, 7], 3), ("runc", [1, 2, 8], 0),
        ("runc", [1, 3, 2], 3), ("runc", [1, 4, 1], 0),
        ("containerd", [1, 7, 24], 1), ("containerd", [2, 1, 0], 2), ("containerd", [2, 1, 9], 0),
        ("containerd", [2, 4, 0], 0),
    ])
    func `each branch has its own fix`(program: String, version: [Int], count: Int) {
        #expect(
            ContainerEscapeAdvisory.unfixed(in: program, version: version, changelog: "").count
                == count)
    }

    @Test func `a backport counts`() {
        let changelog = "Fix CVE-2024-21626\nBackport CVE-2025-31133, CVE-2025-52565"
        #expect(
            ContainerEscapeAdvisory.unfixed(in: "runc", version: [1, 1, 5], changelog: changelog)
                == [
                    "CVE-2025-52881"
                ])
    }
}
