import HostSystem
import Testing

@Suite struct NodePackageTests {
    @Test(
        arguments: [
            ("containerd github.com/containerd/containerd 1.4.13~ds1 1.4.13~ds1-1", [1, 4, 13]),
            ("containerd github.com/containerd/containerd/v2 v2.1.4 75cb2b7", [2, 1, 4]),
            ("runc version 1.0.0~rc93+ds1\nspec: 1.0.2-dev", [1, 0, 0]),
            ("nftables v0.9.8 (E.D.S.)", [0, 9, 8]), ("ip utility, iproute2-5.9.0", [5, 9, 0]),
            ("ip utility, iproute2-ss200127", []),
        ] as [(String, [Int])])
    func `versions are read from what the programs print`(text: String, version: [Int]) {
        #expect(NodePackage.version(in: text) ?? [] == version)
    }
}
