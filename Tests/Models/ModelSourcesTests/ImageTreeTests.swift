import ModelSources
import Testing

/// The files that a container of an image has in /models.
@Suite struct ImageTreeTests {
    /// Layers are parted by `|`. `d/` is a directory, `a>b` a symbolic link, `a=b` a hard link and `a!` a device.
    /// - Returns: each file with the layer of its content.
    private func files(_ layers: String) throws -> String {
        var tree = ImageTree()
        for layer in layers.split(separator: "|") {
            try tree.add(
                layer.split(separator: " ").map { word in
                    let parts = word.split { ">=!".contains($0) }.map(String.init)
                    if word.contains(">") { return .init(parts[0], .symbolicLink(parts[1])) }
                    if word.contains("=") { return .init(parts[0], .hardLink(parts[1])) }
                    if word.contains("!") { return .init(parts[0], .device) }
                    return .init(parts[0], word.hasSuffix("/") ? .directory : .file)
                })
        }
        return try tree.files(in: "models").map { "\($0.name):\($0.origin.layer)" }
            .joined(separator: " ")
    }

    @Test(arguments: [
        ("models/a models/b | ./models/ /models/a", "a:1 b:0"),
        ("models/a models/d/x models/dd | models/.wh.d", "a:0 dd:0"),
        ("models/old | .wh.models | models/new", "new:2"),
        ("models/old | models/.wh..wh..opq models/new", "new:1"),
        ("models/d/old | models/d/new models/.wh..wh..opq", "d/new:1"),
        ("models/old | .wh..wh..opq models/new", "new:1"),
        ("models/a | models/a models/.wh.a", "a:1"),
        ("models/w/shard | models/w", "w:1"),
        ("models/w | models/w/ models/w/shard", "w/shard:1"),
        ("models/w/shard models/x | models/w>x", "w:0 x:0"),
        ("models/v/a models/w>v | models/w/ models/w/b", "v/a:0 w/b:1"),
        ("models/old | models>data data/new", "new:1"),
        ("data/ models>/data models/a", "a:0"),
        ("models/old | models | models/ models/new", "new:2"),
        ("models/b/1 models/h=models/b/1 models/s>b/1 | models/b/1", "b/1:1 h:0 s:1"),
        ("cache/w models/w=cache/w | .wh.cache", "w:0"),
        ("a/b/c/ a/w models/d>/a/b/c models/w>d/../../w", "w:0"),
        ("etc/w models/w>../../../etc/w", "w:0"),
        ("models/gone>/nothing models/null! models/a | models/.wh.gone models/.wh.null", "a:0"),
        ("models/\u{E9} models/e\u{301} | models/.wh.\u{E9}", "e\u{301}:0"),
    ])
    func `later layers replace, delete and link files`(layers: String, expected: String) throws {
        #expect(try files(layers) == expected)
    }

    @Test(arguments: [
        "models/a>/etc/passwd", "models/a>b models/b>a", "models/a models/again>.", "models/a=b",
        "models/null!", "models/../../a", "models/a models/b>a | models/.wh.a",
    ])
    func `what cannot become plain files is refused`(layers: String) {
        #expect(throws: ModelFailure.self) { try files(layers) }
    }
}
