import GatewayModel
import Primitives
import Testing

@Suite struct RequestPathTests {
    private func matcher(withheld: String, isPattern: Bool = false) -> IngressMatcher {
        var table = IngressTable()
        table.rules = ["/", withheld, "/admin/public"].map {
            IngressTable.Rule(host: "", path: $0, isExact: false, target: .route(key: $0, port: ""))
        }
        table.rules[1].withhold(isPattern: isPattern)
        return IngressMatcher(table)
    }

    private func isRefused(_ path: String, by matcher: IngressMatcher) throws -> Bool {
        try #require(matcher.rule(host: "h", path: try RequestPath(path))).refusal != nil
    }

    @Test(arguments: [
        ("/", "/"), ("//a///b", "/a/b"), ("/./a/.", "/a/"), ("/%61%2Fb/", "/a/b/"),
        ("/%252e%252e", "/%2e%2e"), ("/..a/\u{301}", "/..a/\u{301}"),
    ])
    func `a path is normalised`(given: String, normal: String) throws {
        #expect(try RequestPath(given).bytes == Array(normal.utf8))
    }

    @Test(arguments: [
        "", "a", "/..", "/a/%2e%2E/b", "/a%2f..%2fb", "/../\u{301}", "/a\\..\\b", "/..;x/a", "/%",
        "/%4",
        "/%+1", "/%zz", "/%00",
    ])
    func `an ambiguous path is refused`(given: String) {
        #expect(throws: RequestPath.Problem.self) { try RequestPath(given) }
    }

    @Test func `a withheld rule refuses its own paths and no others`() throws {
        let matcher = matcher(withheld: "/admin")
        for path in ["/admin", "/admin/x", "/ADMIN", "/admin;a/x", "/\\admin", "/admin/\u{301}"] {
            #expect(try isRefused(path, by: matcher), "\(path)")
        }
        for path in ["/", "/administrator", "/x/admin", "/admin/public/x"] {
            #expect(try !isRefused(path, by: matcher), "\(path)")
        }
    }

    @Test(arguments: [
        ("/admin(/|$)(.*)", "/admin/x"), ("/admins?", "/admin"), ("/(a|b)", "/b"), ("/a|/b", "/b"),
        ("/admin", "/admin.php"),
    ])
    func `a withheld pattern refuses what it could match`(pattern: String, path: String) throws {
        #expect(try isRefused(path, by: matcher(withheld: pattern, isPattern: true)))
    }

    @Test func `every spelling of a path reaches the same rule`() throws {
        var random = SplitMix64(seed: 1)
        let names = ["admin", "public", "a", "\u{301}", "\u{600}", "...", "a b"]
        let matcher = matcher(withheld: "/admin")
        for _ in 0..<3_000 {
            let parts = (0...random.below(3)).map { _ in names[random.below(names.count)] }
            let plain = "/" + parts.joined(separator: "/")
            var spelt = "/"
            for part in parts {
                spelt += ["", "/", "./", "%2e/", "%2F"][random.below(5)]
                for scalar in part.unicodeScalars {
                    let escaped = String(scalar).utf8.map { "%" + String($0, radix: 16) }.joined()
                    spelt += random.chance(0.3) ? escaped : String(scalar)
                }
                spelt += "/"
            }
            let path = try RequestPath(spelt)
            #expect(path.bytes == Array((plain + "/").utf8), "\(spelt)")
            let expected =
                parts.starts(with: ["admin", "public"])
                ? "/admin/public" : parts[0] == "admin" ? "/admin" : "/"
            #expect(matcher.rule(host: "", path: path)?.target == .route(key: expected, port: ""))
            let climb =
                ["..", "%2e.", ".%2E"][random.below(3)] + ["", "/\u{301}", "%2f"][random.below(3)]
            #expect(throws: RequestPath.Problem.climbs) { try RequestPath(spelt + climb) }
        }
    }

    @Test func `a host's other paths do not fall to another namespace`() throws {
        var table = IngressTable()
        for (host, path, namespace) in [
            ("a.test", "/a", "a"), ("*.test", "/", "b"), ("", "/c", "a"),
        ] {
            var rule = IngressTable.Rule(
                host: host, path: path, isExact: false, target: .ingress(usesTLS: false))
            rule.namespace = namespace
            table.rules.append(rule)
        }
        table.tenants = ["a.test": ["a"], "*.test": ["b"]]
        let found = try [
            ("A.test.:80", "/a"), ("a.test", "/b"), ("a.test", "/c"), ("b.test", "/a"),
        ].map {
            IngressMatcher(table).rule(host: $0, path: try RequestPath($1))?.namespace
        }
        #expect(found == ["a", nil, "a", "b"])
    }
}
