import Objects
import ResourceModel
import SyncPlanning
import Testing

struct RemoteSourceTests {
    @Test(
        arguments: [
            ("../base", nil),
            ("https://host/a/b/install.yaml", .file("https://host/a/b/install.yaml")),
            (
                "https://host/a/b//c/d?timeout=9&ref=v1",
                .repository(url: "https://host/a/b", path: "c/d", reference: "v1")
            ),
            (
                "github.com/a/b/c?version=v1",
                .repository(url: "https://github.com/a/b", path: "c", reference: "v1")
            ),
            (
                "git::https://host:8443/a/b/c.git/d",
                .repository(url: "https://host:8443/a/b/c.git", path: "d", reference: "")
            ),
            ("git@host:a/b/c", .repository(url: "git@host:a/b", path: "c", reference: "")),
            (
                "https://host/a/b/_git/c/d",
                .repository(url: "https://host/a/b/_git/c", path: "d", reference: "")
            ),
            ("git://host/a", .repository(url: "git://host/a", path: "", reference: "")),
        ] as [(String, RemoteBase?)])
    func `a base is read as Kustomize reads it`(text: String, expected: RemoteBase?) {
        #expect(RemoteBase(text) == expected)
    }

    @Test(arguments: [
        ("https://git.example.org/other", true), ("git@git.example.org:a/b", true),
        ("oci://a.charts.org/x", true),
        ("http://registry:5000/x", true), ("http://registry/x", false),
        ("https://git.example.org:8443/x", false),
        ("https://charts.org/x", false), ("https://git.example.org.other.org/x", false),
        ("https://git.example.org@other.org/x", false),
        ("https://other.org\\@git.example.org/x", false),
        ("https://other.org#@git.example.org/", false),
        ("file:///srv/a", false), ("/srv/a", false), ("ext::sh", false),
        ("ssh://-oProxyCommand=x/a", false),
    ])
    func `only the set's hosts are reached`(url: String, isAllowed: Bool) throws {
        let spec = SyncV1alpha1.ManifestSetSpec(
            try yaml(
                "{git: {url: 'https://git.example.org/a'}, allowedHosts: ['*.charts.org', 'registry:5000']}"
            ))
        #expect(((try? AllowedHosts(spec).check(url, namedIn: "file")) != nil) == isAllowed)
    }

    @Test(arguments: [
        ("https://host/a/b.git", "https://host/a/c.git"), ("git@host:b/", "git@host:c.git"),
    ])
    func `a submodule's URL may be relative`(base: String, expected: String) {
        #expect(RemoteBase.resolve("../c.git", against: base) == expected)
    }

    @Test(
        arguments: [
            ("https://b/x.json#/a", "https://b/x.json"), ("y.json#/a", "https://a/v1/y.json"),
            ("../../y.json", "https://a/y.json"), ("/z/y.json", "https://a/z/y.json"), ("#/a", nil),
            ("urn:a", nil), ("http://json-schema.org/draft-07/schema#", nil),
        ] as [(String, String?)])
    func `a reference of a schema is resolved against its document`(text: String, url: String?) {
        #expect(SchemaReference(text, base: "https://a/v1/x.json")?.url == url)
    }

    @Test func `a truncated archive yields its whole files`() {
        var entry = [UInt8](repeating: 0, count: 1_024)
        for (offset, text) in [
            (0, "b"), (124, "00000000003"), (156, "0"), (345, "a"), (512, "abc"),
        ] {
            entry.replaceSubrange(offset..<offset + text.count, with: text.utf8)
        }
        for length in 0...2_048 {
            let files = ManifestText.files(inTar: Array((entry + entry).prefix(length)))
            #expect(files.count == (length + 509) / 1_024)
            #expect(files.allSatisfy { $0.path == "a/b" && $0.content.elementsEqual("abc".utf8) })
        }
    }
}
