import ClusterHost
import Foundation
import ModelKinds
import PodModel
import Runtimes
import TestSupport
import Testing

@Suite struct NodePowersTests {
    private func text(_ path: String) throws -> String {
        try String(contentsOfFile: BuiltPrograms.root + "/" + path, encoding: .utf8)
    }

    private func volumeDrivers() throws -> [String] {
        let paths = try FileManager.default.subpathsOfDirectory(
            atPath: BuiltPrograms.root + "/Sources")
        let declaration = /(?:actor|class|struct|enum|extension) (\w+):.*\bVolumeDriver\b/
        var names: [String] = []
        for path in paths where path.hasSuffix(".swift") {
            let source = try text("Sources/" + path)
            guard strstr(source, "VolumeDriver") != nil else { continue }
            for match in source.matches(of: declaration) { names.append(String(match.1)) }
        }
        return names
    }

    private func routeKinds() throws -> [String] {
        let source = try text("Sources/Network/GatewayModel/GatewayConfiguration.swift")
        let body = try #require(source.firstMatch(of: /(?s)enum Target:.*?\n    \}/))
        return body.0.matches(of: /\n {8}case (\w+)/).map { String($0.1) }
    }

    @Test func `every source, volume driver and route kind has a row`() throws {
        let volumes = PodFieldSupport.table.filter {
            $0.containerd == .honoured || $0.process == .honoured
        }
        .map { $0.path.split(separator: ".").map(String.init) }
        .filter { $0.count == 2 && $0[0] == "volumes" && $0[1] != "name" }
        var existing = Set(ModelVolume.schemes.map(PrivilegedFeature.Mechanism.modelScheme))
        existing.formUnion(volumes.map { .volumeSource($0[1]) })
        existing.formUnion(try volumeDrivers().map { .volumeDriver($0) })
        existing.formUnion(try routeKinds().map { .route($0) })
        #expect(existing.symmetricDifference(PrivilegedFeature.all.flatMap(\.covers)) == [])
    }

    @Test func `the manual has the same rows, and the tenant's scenario tries each`() throws {
        let rows = try text("docs/reference/NODE-POWERS.md").split(separator: "\n").filter {
            $0.hasPrefix("| `")
        }
        #expect(
            rows == PrivilegedFeature.all.map { "| `\($0.name)` | \($0.power) | \($0.safeguard) |" }
        )
        let tried = try text("Tests/Scenarios/API/node-powers.sh")
            .matches(of: /\ntry_(\w+)\(\)/).map { $0.1.replacing("_", with: "-") }
        #expect(tried == PrivilegedFeature.all.map { $0.name[...] })
    }
}
