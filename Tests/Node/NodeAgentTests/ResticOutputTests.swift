import Testing

@testable import VolumeData

@Suite struct ResticOutputTests {
    @Test(arguments: [
        ("Lchown: lchown /v/a: operation not permitted", 0, true),
        ("lchown /v/a: operation not permitted", 0, true),
        ("xattr.LSet /v/a security.ima: operation not permitted", 0, true),
        ("lchown /v/a: operation not permitted", 1, false),
        ("lchown /v/a: no such file or directory", 0, false),
        ("open /v/a: permission denied", 0, false),
        ("write /v/a: no space left on device", 0, false),
    ])
    func `a restore survives only refusals of metadata`(error: String, unseen: Int, survives: Bool)
    {
        var output = ResticOutput()
        for _ in 0..<500 {
            output.append(Array("ignoring error".utf8))
            output.append(Array(" for /a: \(error)\n".utf8))
        }
        output.append(Array("Fatal: There were \(500 + unseen) errors\n\n".utf8))
        #expect(output.hasOnlyMetadataErrors == survives)
    }
}
