import GatewayModel
import ModelRouting
import Testing

struct AnswerTests {
    private static let word =
        #"data: {"choices":[{"delta":{"content":"an error failed"},"finish_reason":null}]}"#
        + "\n\n"
    private static let done = "data: [DONE]\n\n"

    private func answer(_ text: String, isWhole: Bool = true) -> InferenceResponse {
        InferenceResponse(Array(text.utf8), isWhole: isWhole)
    }

    @Test(arguments: [
        word + done,
        ": ping\r\n\r\n" + word + #"data: {"choices":[{"finish_reason":"stop"}],"error":null}"#,
        #"data: {"choices":[{"delta":{"tool_calls":[{"function":{"name":"f"}}]}}]}"# + "\n" + done,
        "event: content_block_delta\ndata: {\"delta\":{\"text\":\"a\"}}\n\nevent: message_stop\ndata: {}\n",
        #"data: {"type":"response.output_text.delta","delta":"a"}"# + "\n"
            + #"data: {"type":"response.completed"}"#,
        #"{"choices":[{"message":{"content":"NaN, null"}}],"error":null}"#,
        #"{"outputs":[{"name":"NaN or not","parameters":null,"data":[0.5]}]}"#,
        #"{"predictions":[[1,2]]}"#, "[1]", "plain",
    ])
    func `a sound answer has no defect`(_ text: String) {
        #expect(answer(text).defect(at: "/v1/completions") == nil)
    }

    @Test(arguments: [
        (
            word + #"data: {"error":{"message":"oom"}}"# + "\n\n" + done,
            #"an error in the stream: {"error":{"message":"oom"}}"#
        ),
        (
            word + "event: error\ndata: {\"type\":\"error\"}\n",
            #"an error in the stream: {"type":"error"}"#
        ),
        (word + word, "a stream without its end"),
        (
            #"data: {"choices":[{"delta":{"role":"assistant","content":""}}]}"# + "\n" + done,
            "a stream without content"
        ),
        (#"{"choices":[{"message":{"role":"assistant","content":""}}]}"#, "no content"),
        (#"{"choices":[]}"#, "no content"),
        (#"{"error":"no"}"#, #"an error: "no""#), ("", "an empty body"),
        (#"{"predictions": [ ]}"#, "an empty result"),
        (#"{"outputs":[{"data": []}]}"#, "an empty result"),
        (#"{"predictions":[1, NaN]}"#, "a result that is not a number"),
        (#"{"outputs":[{"data":[null,1]}]}"#, "a result that is not a number"),
        (#"["NaN"]"#, "a result that is not a number"),
    ])
    func `a failure inside a 200 is named`(_ text: String, _ defect: String) {
        #expect(answer(text).defect(at: "/v1/completions") == defect)
    }

    @Test func `the end of a long stream is enough`() {
        #expect(
            answer("nt\":\"a\"}}]}\n" + Self.done, isWhole: false).defect(at: "/v1/completions")
                == nil)
        #expect(
            answer("}]}\n" + Self.word, isWhole: false).defect(at: "/v1/completions")
                == "a stream without its end")
    }

    @Test func `streams agree by their text, and numbers within a tolerance`() {
        func stream(_ words: String...) -> InferenceResponse {
            answer(
                words.map {
                    #"data: {"id":"\#($0)","choices":[{"delta":{"content":"\#($0)"}}]}"# + "\n"
                }.joined() + Self.done)
        }
        #expect(stream("Yes", " it is").agrees(with: stream("Yes it", " is")))
        #expect(!stream("Yes").agrees(with: stream("Never")))
        let first = answer(#"{"id":"1","outputs":[{"data":[0.25,3]}]}"#)
        #expect(first.agrees(with: answer(#"{"id":"2","outputs":[{"data":[0.250001,3.0]}]}"#)))
        #expect(!first.agrees(with: answer(#"{"id":"1","outputs":[{"data":[0.26,3]}]}"#)))
    }

    @Test func `IDs do not make routes of their own`() {
        #expect(
            RequestKind.route(method: "GET", path: "/v1/responses/resp_19a8f377")
                == "GET /v1/responses/*")
        #expect(
            InferenceResponse.responseID(in: Array(#"{"created":1,"id":"resp_a1","#.utf8))
                == "resp_a1")
    }

    private func record(_ judge: inout CanaryAnalyzer<Int>, _ route: String, fails: Bool) {
        judge.tick(hasStable: true, isTimed: true)
        judge.recordCandidate(
            .write, route: route, isFailure: fails, microseconds: 1, request: 0,
            sample: "\(route) got 500")
        while let replay = judge.nextReplay() { judge.finish(replay, stableFailed: false) }
    }

    @Test func `a rare route that fails holds the step, and then rolls back`() {
        var judge = CanaryAnalyzer<Int>(
            Trial(id: "t", candidate: "new", stable: "old"), before: RevisionOutcomes())
        for number in 1...250 {
            // More routes than are kept apart must not push it out.
            record(
                &judge, number % 25 == 0 ? "POST /explain" : "POST /\(number)",
                fails: number % 25 == 0)
            if number == 75 {
                #expect(
                    !RolloutAnalysis.allowsNextStep(
                        CanaryReport(judge.report.json), RolloutMargins()))
            }
        }
        #expect(judge.verdict?.contains("6 of 6 requests to POST /explain failed") == true)
        #expect(judge.verdict?.hasSuffix("for example POST /explain got 500") == true)
    }

    @Test func `a long good record does not hide a revision that degrades`() {
        var judge = CanaryAnalyzer<Int>(
            Trial(id: "t", candidate: "new", stable: "old"), before: RevisionOutcomes())
        for _ in 0..<20_000 { record(&judge, "POST /infer", fails: false) }
        var failures = 0
        while judge.verdict == nil, failures < 1_000 {
            for number in 0..<4 { record(&judge, "POST /infer", fails: number == 0) }
            failures += 1
        }
        #expect(failures < 100, "\(judge.verdict ?? "")")
    }

    @Test func `a replica that its clients give up on is ejected`() throws {
        var (balancer, route) = (RouteBalancer(), Route())
        route.replicas = ["a", "b", "c"].map { Replica(address: $0, revision: "", ports: ["": 80]) }
        balancer.update(route)
        var hung = 0
        for _ in 0..<90 {
            let choice = try #require({ balancer.choose(port: "") }())
            if choice.address == "c" {
                hung += 1
                balancer.noteUnanswered(choice, microseconds: 3_000_000)
            } else {
                balancer.record(choice, isError: false, microseconds: 2_000)
            }
            _ = balancer.release(choice)
        }
        #expect(hung == OutlierDetector.consecutiveErrors)
        var steering = RouteBalancer.Steering()
        steering.pinned = "b"
        #expect((0..<9).allSatisfy { _ in balancer.choose(port: "", steering)?.address == "b" })
    }
}
