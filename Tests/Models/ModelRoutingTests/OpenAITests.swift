import GatewayModel
import JSONModel
import ModelRouting
import Testing

private func bytes(_ text: String) -> [UInt8] { Array(text.utf8) }
private func text(_ bytes: [UInt8]?) -> String? {
    bytes.map { String(decoding: $0, as: UTF8.self) }
}

@Suite struct TokenMeterTests {
    private let content =
        #"data: {"choices":[{"delta":{"content":"\"usage\":{\"prompt_tokens\":1}"}}],"usage":null}"#
    private let usage = #""usage": {"completion_tokens":2,"details":{"a":1},"prompt_tokens":7}"#

    private func pass(_ whole: [UInt8], size: Int, _ meter: inout TokenMeter) -> String? {
        var output: [UInt8] = []
        for start in stride(from: 0, to: whole.count, by: size) {
            let piece = Array(whole[start...].prefix(size))
            output += meter.take(piece) ?? piece
        }
        return text(output + meter.finish())
    }

    @Test(arguments: [true, false])
    func
        `a stream is counted however it is split, and loses only the event that the gateway asked for`(
            hides: Bool
        )
    {
        let event = "data: {\"choices\":[],\(usage)}\r\n"
        let (before, after) = ("\(content)\n\n: ping\n\(content)\n\n", "\r\ndata: [DONE]")
        for size in 1...400 {
            var meter = TokenMeter(isStream: true, hidesUsage: hides)
            #expect(
                pass(bytes(before + event + after), size: size, &meter) == before
                    + (hides ? "" : event) + after)
            #expect(meter.usage == .init(prompt: 7, completion: 2) && meter.events == 2)
        }
    }

    @Test func `an event with both content and usage reaches the client`() {
        var meter = TokenMeter(isStream: true, hidesUsage: true)
        #expect(meter.take(bytes("data: {\"choices\":[{\"text\":\"a\"}],\(usage)}\n\n")) == nil)
        #expect(meter.usage?.prompt == 7 && meter.events == 1)
    }

    @Test func `usage is found anywhere in a whole response`() {
        let filler = "\"data\":[\(String(repeating: "0.1,", count: 2_000)){\"usage\":-1.5}]"
        for body in ["{\(usage),\(filler)}", "{\(filler),\(usage)}"] {
            for size in [1, 2, 7, 50, 1_000, 100_000] {
                var meter = TokenMeter(isStream: false, hidesUsage: false)
                #expect(pass(bytes(body), size: size, &meter) == body)
                #expect(meter.usage == .init(prompt: 7, completion: 2))
            }
        }
    }
}

@Suite struct OpenAIBodyTests {
    private let form =
        "--x y\r\ncontent-disposition: form-data; filename=\"model\"; name=file\r\n\r\n--x\r\n--x y\r\nContent-Disposition: form-data; name=\"model\"\r\n\r\nO/N\r\n--x y--\r\n"
    private let formType = "multipart/form-data; boundary=\"x y\""

    @Test func `edits leave the rest as it was written`() {
        var body = OpenAIBody(
            bytes(#"{"model": "O\/N", "x":{"model":1.50}, "stream":true}"#), contentType: nil)
        #expect(body.model == "O/N" && body.isStream && body.edited == nil)
        let isAdded = body.askForUsage()
        body.setModel("m")
        body.selectAdapter(1, among: [0, 1])
        #expect(isAdded)
        #expect(
            text(body.edited)
                == #"{"lora":[{"id":0,"scale":0},{"id":1,"scale":1}],"stream_options":{"include_usage":true},"model": "m", "x":{"model":1.50}, "stream":true}"#
        )
    }

    @Test(arguments: [
        ("null", #"{"include_usage":true}"#), (#"{"include_usage":true}"#, nil),
        (#"{"a":1,"include_usage":false}"#, #"{"a":1,"include_usage":true}"#),
    ])
    func `the client's own stream options stay`(given: String, sent: String?) {
        var body = OpenAIBody(bytes("{\"stream_options\":\(given)}"), contentType: nil)
        let isAdded = body.askForUsage()
        #expect(
            isAdded == (sent != nil)
                && text(body.edited) == sent.map { "{\"stream_options\":\($0)}" })
    }

    @Test func `a form names its model`() {
        #expect(OpenAIBody(bytes(form), contentType: formType).model == "O/N")
        #expect(OpenAIBody(bytes(form), contentType: "multipart/form-data").model == nil)
    }

    @Test func `no truncation or flipped bit traps`() {
        let json =
            #"{"model":"m","messages":[{"content":"a\"}"}],"stream":true,"stream_options":{},"input":[{}]}"#
        for (whole, type) in [(bytes(json), nil), (bytes(form), formType)] {
            var damaged = whole.indices.map { Array(whole[..<$0]) }
            for bit in 0..<8 * whole.count {
                damaged.append(whole)
                damaged[damaged.count - 1][bit / 8] ^= 1 << (bit % 8)
            }
            for one in damaged {
                var body = OpenAIBody(one, contentType: type)
                _ = body.prompt.map { PromptPrefixes($0, cacheKey: body.cacheKey, adapter: "") }
                _ = body.askForUsage()
                body.setModel("n")
                #expect((body.edited ?? one).count < one.count + 100)
            }
        }
    }
}

@Suite struct APIKeyTests {
    private func key(requests: Int? = nil, tokens: Int? = nil) -> APIKey {
        var key = APIKey(name: "k", key: bytes("secret"))
        (key.requestsPerMinute, key.tokensPerMinute) = (requests, tokens)
        return key
    }

    @Test func `a key is found by its whole text alone`() {
        let keys = APIKeys([
            key(requests: 3).json, APIKey(name: "l", key: bytes("other")).json, ["sha256": ""],
        ])
        #expect(
            keys.key(for: .init("secret")) == key(requests: 3)
                && keys.key(for: .init("other"))?.name == "l")
        #expect(
            ["", "secre", "secret "].allSatisfy { keys.key(for: .init($0)) == nil }
                && keys.key(for: nil) == nil)
    }

    @Test func `spent tokens come back after a minute`() {
        var limiter = RateLimiter()
        let key = key(tokens: 100)
        limiter.spend(tokens: 60, of: key, in: "a", at: 0)
        limiter.spend(tokens: 70, of: key, in: "a", at: 20)
        let refusal = limiter.admit(key, in: "a", at: 30)
        #expect(
            refusal?.unit == "tokens" && refusal?.used == 130 && refusal?.retryAfterSeconds == 31)
        let refused = [("b", 30), ("a", 60), ("a", 61)].map {
            limiter.admit(key, in: $0, at: $1) != nil
        }
        #expect(refused == [false, true, false])
    }

    @Test(arguments: [1, 3, 5]) func `parallel requests overspend by at most one for each node`(
        _ count: Int
    ) {
        var nodes = Array(repeating: RateLimiter(), count: count)
        let key = key(tokens: 10_000)
        var admitted = 0
        for _ in 0..<20 {
            for index in nodes.indices {
                while !nodes[index].mustWait(key, in: "a", gateways: count, at: 0),
                    nodes[index].admit(key, in: "a", reserving: 364, at: 0) == nil
                { admitted += 1 }
            }
            for index in nodes.indices {
                _ = nodes[index].takeNews()
                let reserved = nodes[index].ownReservations
                for other in nodes.indices where other != index {
                    nodes[other].learn(reservations: reserved, of: Int64(index), at: 0)
                }
            }
        }
        #expect((10_000...10_000 + count * 364).contains(admitted * 364))
        // Those of a lost gateway end, and so do those that are settled.
        nodes[0].spend(tokens: 1, releasing: 364, of: key, in: "a", at: 11)
        #expect(nodes[0].admit(key, in: "a", at: 11) == nil)
    }

    /// Each of five nodes gets 100 requests a second, and tells the others every tenth of a second.
    @Test func `no minute exceeds a limit by more than the other nodes admit before the news`() {
        var nodes = Array(repeating: RateLimiter(), count: 5)
        var admitted: [Int] = []
        let key = key(requests: 1_010)
        for step in 0..<20_000 {
            for index in nodes.indices where nodes[index].admit(key, in: "a", at: step / 100) == nil
            {
                admitted.append(step)
            }
            for index in nodes.indices where step % 10 == 9 {
                let news = nodes[index].takeNews()
                for other in nodes.indices where other != index {
                    nodes[other].learn(news, at: step / 100)
                }
            }
        }
        let minutes = stride(from: 0, to: 14_000, by: 50).map { start in
            admitted.count { (start..<start + 6_000).contains($0) }
        }
        #expect(minutes.max() ?? 0 <= 1_010 + 4 * 10 && admitted.count >= 3 * 1_010)
    }
}

@Suite struct PrefixRouterTests {
    private let replicas = (1...4).map { "10.0.0.\($0)" }

    private func prompt(_ contents: String...) -> PromptPrefixes {
        let messages = JSON.array(contents.map { ["content": .string($0)] })
        return PromptPrefixes(messages.encoded[...], cacheKey: nil, adapter: "")
    }

    @Test func `gateways agree on a conversation, and a lost replica moves only its own`() {
        let router = PrefixRouter()
        var homes: [String: Int] = [:]
        for topic in 0..<400 {
            let home = router.rank(replicas, for: prompt("topic \(topic)"))[0]
            homes[home, default: 0] += 1
            let later = router.rank(replicas.dropLast(), for: prompt("topic \(topic)", "more"))[0]
            #expect(later == home || home == replicas.last)
        }
        #expect(homes.count == 4 && homes.values.allSatisfy { $0 > 60 })
    }

    @Test func `a conversation that was moved stays where its longest prefix is`() {
        var router = PrefixRouter()
        let (system, mine, yours) = (
            String(repeating: "s", count: 900), String(repeating: "m", count: 600),
            String(repeating: "y", count: 600)
        )
        router.learn(prompt(system, mine), at: replicas[0])
        router.learn(prompt(system, yours), at: replicas[1])
        #expect(
            router.rank(replicas, for: prompt(system, mine, "next")).prefix(2) == replicas[0...1])
        #expect(router.rank(replicas, for: prompt(system, yours, "next"))[0] == replicas[1])
    }

    @Test func `a replica that all prompts prefer gets at most a quarter more than the mean`() {
        var (balancer, route, steering) = (RouteBalancer(), Route(), RouteBalancer.Steering())
        route.replicas = replicas.map { Replica(address: $0, revision: "", ports: ["http": 1]) }
        balancer.update(route)
        steering.ranking = replicas
        for _ in 0..<400 { _ = balancer.choose(port: "http", steering) }
        #expect(balancer.inFlight[replicas[0]] == 125)
    }
}
