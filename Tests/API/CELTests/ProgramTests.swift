import Primitives
import Testing

@testable import CEL

@Suite struct ProgramTests {
    private func run(_ source: String) throws -> Value {
        try Program(source, variables: [:]).evaluate { _ in nil }.get()
    }

    @Test(arguments: [
        "1 + 2 * 3 == 7 && -9223372036854775808 < 0 && 1 < 1.5 && 2u > 1",
        "1 / 0 == 1 || true", "!(1 / 0 == 1 && false)", "[1, 0].exists(x, 1 / (1 - x) == 1)",
        #"'\u00e9' != 'e\u0301' && size({'\u00e9': 1, 'e\u0301': 2}) == 2"#,
        #"'e\u0301'.startsWith('e') && 'e\u0301'.contains('e') && size('e\u0301') == 2"#,
        "{'a': 1}.?b.orValue(2) == 2 && [?optional.none(), ?optional.of(1)] == [1]",
        "[1, 2].transformMap(i, v, v * 2) == {0: 2, 1: 4}",
        "{'a': 'b'}.transformMapEntry(k, v, {v: k}) == {'b': 'a'}",
        "'a,b,c'.split(',', 2) == ['a', 'b,c'] && 'ab'.replace('', '-') == '-a-b-'",
        "'%s: %.2f %e %x'.format(['a', 0.125, 99.9999999, 255]) == 'a: 0.12 1.000000e+02 ff'",
        "[3, 1].sort().isSorted() && [1, 2].sum() == 3 && [1, 2].max() == 2 && [1, 2].min() == 1",
        "[[1], [1, 2]].flatten().distinct() == [1, 2] && lists.range(3).slice(1, 2) == [1]",
        "['bb', 'a'].sortBy(s, size(s)) == ['a', 'bb'] && [1, 2, 1].lastIndexOf(1) == 2",
        "sets.equivalent([1, 1, 2], [2, 1]) && !sets.intersects([1], [2])",
        "'a1b22'.findAll('[0-9]+') == ['1', '22'] && 'a'.find('b') == '' && 'ab'.matches('^a')",
        "url('https://u@[::1]:80/a b?k=1&k=2').getHostname() == '::1' && !isURL('../a')",
        "url('https://a/b c?k=1&k=%41').getQuery() == {'k': ['1', 'A']}",
        "url('https://a:1/b c').getEscapedPath() == '/b%20c' && !isURL('https://a:b')",
        "cidr('10.0.0.0/9').containsIP('10.127.0.1') && !cidr('10.0.0.0/9').containsIP('10.128.0.1')",
        "string(ip('2001:0:0:1:0:0:0:A')) == '2001:0:0:1::a' && !isIP('01.2.3.4')",
        "quantity('1Gi').add(1).isGreaterThan(quantity('1024Mi')) && !quantity('1m').isInteger()",
        "semver('1.0.0-rc.2').isLessThan(semver('1.0.0-rc.10')) && !isSemver('v1.0')",
        "semver('v1.02', true) == semver('1.2.0+x') && semver('1.0.0').compareTo(semver('1.0.0-a')) == 1",
        "format.dns1123Label().validate('A').hasValue() && !format.named('x').hasValue()",
        "timestamp('2024-02-29T23:00:00Z').getDayOfYear('+02:00') == 60",
        "string(timestamp('2024-01-01T00:00:00.5Z') + duration('1h0.25s')) == '2024-01-01T01:00:00.75Z'",
    ])
    func `true expressions`(_ source: String) throws {
        #expect(try run(source).boolValue == true)
    }

    @Test(arguments: [
        ("1 + 'a'", "1:3: found no matching overload for '_+_' applied to '(int, string)'"),
        ("x", "1:1: undeclared reference to 'x' (in container '')"),
        ("self.b", "1:5: undefined field 'b'\n | self.b\n | ....^"),
        ("true &&\n self.a", "2:6: expected type 'bool' but found 'int'"),
        ("[1, 'a']", "1:5: expected type 'int' but found 'string'"),
        ("'a'.matches('(')", "1:13: invalid matches argument"),
        ("duration('1x')", "1:10: invalid duration argument"),
        ("has(self)", "1:5: invalid argument to has() macro"),
        ("(1", "1:3: Syntax error: mismatched input '<EOF>' expecting ')'"),
    ])
    func `compile errors name their place`(_ source: String, _ message: String) {
        let error = #expect(throws: CompileError.self) {
            try Program(source, variables: ["self": .object(ObjectType("T", ["a": .int]))])
        }
        #expect(error?.description.hasPrefix("ERROR: <input>:" + message) == true)
    }

    @Test(arguments: [
        "lists.range(9223372036854775807).size() > 0",
        "lists.range(2000).all(a, lists.range(2000).all(b, true)) || true",
        "['aaaaaaaa']" + String(repeating: ".map(s, s + s)", count: 60) + ".size() > 0",
        "['aaaaaaaa']" + String(repeating: ".map(s, s.replace('a', s))", count: 9) + ".size() > 0",
    ])
    func `the cost limit ends expensive expressions`(_ source: String) {
        #expect(throws: EvaluationError.costLimit) { try run(source) }
    }

    @Test(arguments: [("(", ")"), ("[", "]"), ("{1:", "}"), ("size(", ")"), ("", "+1"), ("", ".a")])
    func `depth and size are bounded`(_ opening: String, _ closing: String) throws {
        func nested(_ count: Int) -> String {
            String(repeating: opening, count: count) + "x"
                + String(repeating: closing, count: count)
        }
        let deepest = try Program(nested(245), variables: ["x": .dyn], checking: .unchecked)
        _ = deepest.evaluate { _ in .int(1) }
        for (count, message) in [(5_000, "recursion limit"), (100_000, "size exceeds limit")] {
            let error = #expect(throws: CompileError.self) {
                try Program(nested(count), variables: [:])
            }
            #expect(error?.description.contains(message) == true)
        }
    }

    @Test func `random token sequences never crash`() {
        var random = SplitMix64(seed: 19)
        let words = #"""
            ( ) [ ] { } . , ? : + - * / % ! < == && || in x x x 1 1 0 -9223372036854775808 1u .5 1e
            0x 'a' " ''' b' r" \ \u12 \x ` é // null has( x.all(x, x.map(x, size( int( .? [?
            """#.split(whereSeparator: \.isWhitespace)
        var compiled = 0
        for _ in 0..<8_000 {
            let source = (0...random.below(7)).map { _ in words[random.below(words.count)] }
                .joined()
            guard let program = try? Program(source, variables: ["x": .dyn]) else { continue }
            compiled += 1
            _ = program.evaluate { _ in .list([.int(1)]) }
        }
        #expect(compiled > 100)
    }

    @Test func `every function survives extreme arguments`() {
        let samples: [Value] = [
            .int(.min), .int(.max), .int(0), .uint(.max), .double(.nan), .double(-1e308),
            .string(""), .string("é%"), .bytes([0xFF]), .duration(nanoseconds: .min), .list([]),
            .list([.int(.max), .string("a")]), .timestamp(nanoseconds: -1), .optional(nil),
        ]
        var calls = 0
        for overload in Library.functions.values.joined() {
            var lists: [[Value]] = [[]]
            for type in overload.parameters {
                let fitting = samples.filter { $0.isInstance(of: type) }
                lists = lists.flatMap { list in fitting.map { list + [$0] } }
            }
            for arguments in lists {
                calls += 1
                _ = try? overload.body(
                    Call(arguments: arguments, meter: CostMeter(), host: HostFunctions()))
            }
        }
        #expect(calls > 1_000)
    }
}
