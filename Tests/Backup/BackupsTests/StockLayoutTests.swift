import Primitives
import Testing

@testable import BackupArchive

@Suite struct StockLayoutTests {
    private let layout = StockLayout.all[0]

    @Test(arguments: [
        ("core/pods/a/b0", "pods/a/b0"), ("core/nodes/n0", "minions/n0"),
        ("core/services/a/b", "services/specs/a/b"),
        ("core/endpoints/a/b", "services/endpoints/a/b"),
        ("apps/deployments/a/b", "deployments/a/b"),
        ("networking.k8s.io/ingresses/a/b", "ingress/a/b"),
        ("example.org/services/a/b", "example.org/services/a/b"),
        (
            "apiextensions.k8s.io/customresourcedefinitions/x",
            "apiextensions.k8s.io/customresourcedefinitions/x"
        ),
    ])
    func `a key is translated both ways`(own: String, stock: String) {
        let (own, stock) = (Bytes("/registry/\(own)".utf8), Bytes("/registry/\(stock)".utf8))
        #expect(layout.stockKey(of: own) == stock && layout.ownKey(of: stock) == own)
    }

    @Test func `so is the end of a resource's range, and no record of Keelson`() {
        #expect(
            layout.stockKey(of: Bytes("/registry/core/services0".utf8))
                == Bytes("/registry/services/specs0".utf8))
        #expect(layout.stockKey(of: Bytes("/keelson/network".utf8)) == nil)
    }
}
