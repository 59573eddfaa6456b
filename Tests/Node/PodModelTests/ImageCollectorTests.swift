import PodModel
import Testing

@Suite struct ImageCollectorTests {
    private func images(using used: String...) -> [ImageCollector.Image] {
        ["a", "b", "c"].map { ImageCollector.Image($0, 60, isUsed: used.contains($0)) }
    }

    @Test func `from 85 percent down to 80, the least recently used first`() {
        var collector = ImageCollector()
        func round(_ images: [ImageCollector.Image], free: Int64, at seconds: Int) -> [String] {
            collector.round(images, capacityBytes: 1_000, freeBytes: free, at: .seconds(seconds))
        }
        #expect(round(images(using: "a", "b", "c"), free: 0, at: 0) == [])
        #expect(round(images(using: "a", "c"), free: 150, at: 10) == [])
        #expect(round(images(using: "c"), free: 149, at: 20) == ["b"])
        #expect(round(images(using: "c"), free: 0, at: 30) == ["b", "a"])
    }

    @Test func `an image that was never used is kept for two minutes`() {
        var collector = ImageCollector()
        let victims = [0, 119, 120].map {
            collector.round(images(), capacityBytes: 1_000, freeBytes: 149, at: .seconds($0))
        }
        #expect(victims == [[], [], ["a"]])
    }
}
