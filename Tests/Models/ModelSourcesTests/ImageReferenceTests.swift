import ModelKinds
import ModelSources
import PodModel
import Testing

@Suite struct ImageReferenceTests {
    @Test(arguments: [
        ("m", "https://registry-1.docker.io/v2/library/m latest"),
        ("o/m:1", "https://registry-1.docker.io/v2/o/m 1"),
        ("r.test:5000/o/m:1@sha256:ab", "https://r.test:5000/v2/o/m sha256:ab"),
        ("localhost:1/m", "http://localhost:1/v2/m latest"),
        ("u:p@r.test/m", nil), ("r.test/../m", nil), ("r.test/m?x", nil), ("", nil),
        ("r.test/m@md5:ab", nil), ("r.test/M", nil),
    ])
    func `an image's name is read as runtimes read it`(_ text: String, _ expected: String?) {
        let image = try? ImageReference.ofModel(text)
        #expect(image.map { "\($0.address) \($0.reference)" } == expected)
    }

    @Test(arguments: [
        ("https://h/a%20b.pkl?key=x/y", "a b.pkl"), ("gs://b/d/m.joblib", "m.joblib"),
        ("https://h/..%2Fx", "model"),
        ("https://u:p@h", "model"), ("data:,a/b", "model"),
    ])
    func `a single file keeps a name that stays in its directory`(_ uri: String, _ name: String) {
        #expect(ModelPlace.fileName(of: uri) == name)
    }

    @Test(
        arguments: [(200, 140, true), (200, 175, false), (20, 9, true)] as [(Int64, Int64, Bool)])
    func `the default cache takes what a disk of 200 GB holds`(
        _ free: Int64, _ size: Int64, _ fits: Bool
    ) {
        var bounds = ModelShelf.Bounds(bytesMax: 64 << 30)
        bounds.followsDisk = true
        var shelf = ModelShelf(bounds)
        shelf.fit(freeBytes: free << 30, ofBytes: 200 << 30)
        #expect(((try? shelf.expect(size << 30, for: ModelVolume(uri: "hf://o/m"))) != nil) == fits)
    }
}
