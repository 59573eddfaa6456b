import Containerd
import Testing

/// The keys are those of docs/cri/config.md and RELEASES.md of each containerd release.
@Suite struct ConfigurationTests {
    /// The settings as `table.key=value`, for what `containerd --version` prints.
    private func settings(_ version: String) throws -> Set<String> {
        let text = ContainerdConfiguration.text(
            ContainerdPaths(nodeDirectory: "/data"),
            version: try #require(ContainerdConfiguration.version(in: "containerd x \(version) y")),
            pluginDirectory: "/cni", restrictsOOMScores: false)
        var tables = [""]
        var settings: Set<String> = []
        for line in text.replacing("\"", with: "").split(separator: "\n") {
            if line.hasPrefix("[") {
                tables.append(
                    line.dropFirst().dropLast().replacing("plugins.io.containerd.", with: "") + ".")
            } else {
                settings.insert(tables[tables.count - 1] + line.replacing(" = ", with: "="))
            }
        }
        #expect(Set(tables).count == tables.count, "TOML refuses a table that is opened twice")
        return settings
    }

    @Test(arguments: ["1.6.20~ds1", "v1.7.27"])
    func `version 1 has one CRI plugin`(version: String) throws {
        #expect(
            try settings(version).isSuperset(of: [
                "version=2", "grpc.v1.cri.cni.bin_dir=/cni", "grpc.v1.cri.cni.conf_dir=/data/cni",
                "grpc.v1.cri.enable_unprivileged_ports=true",
            ]))
    }

    @Test func `version 2 splits it, and 2.1 takes a list of plugin directories`() throws {
        let (first, later) = (try settings("v2.0.5"), try settings("v2.3.4"))
        #expect(first.subtracting(later) == ["cri.v1.runtime.cni.bin_dir=/cni"])
        #expect(
            later.subtracting(first) == [
                "cri.v1.runtime.cni.bin_dirs=[/cni]", "cri.v1.images.use_local_image_pull=true",
            ])
        for start in [
            "version=3", "cri.v1.images.pinned_images.sandbox=",
            "cri.v1.images.registry.config_path=",
        ] {
            #expect(first.contains { $0.hasPrefix(start) }, "\(start)")
        }
    }
}
