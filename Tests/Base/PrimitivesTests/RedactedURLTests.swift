import Primitives
import Testing

@Suite struct RedactedURLTests {
    @Test(arguments: [
        ("https://h:8443/a@b#c", "https://h:8443/a@b#c"),
        ("https://u:p@h/m?k=s", "https://h/m?..."),
        ("http://u:p@q@h", "http://h"), ("http://u:p/q@h/m", "http://h/m"),
        ("http://u:p?q@h/m", "http://h/m"), ("http://u:p@\u{301}h/m", "http://\u{301}h/m"),
        ("http://h?mail=a@b", "http://h?..."), ("http://u:p@[::1]:80/a@b", "http://[::1]:80/a@b"),
        ("u:p@h/m", "h/m"), ("oci://r:5000/m@sha256:0", "oci://r:5000/m@sha256:0"),
        ("hf://a/b:main", "hf://a/b:main"), ("file:///a/b", "file:///a/b"), ("", ""),
    ])
    func `user information and query are left out`(_ url: String, _ shown: String) {
        #expect(RedactedURL(url).description == shown)
    }
}
