import APIClient
import ChildProcesses
import Foundation
import ResourceModel
import Synchronization
import Testing

@Suite struct ProcessLinkTests {
    /// Gives its pieces, and then stays open until it is closed.
    private final class Stream: APIAnswer {
        let status = 201
        let (pieces, piece) = AsyncStream<[UInt8]>.makeStream()
        let (closings, closing) = AsyncStream<Void>.makeStream()

        func next() async -> [UInt8]? { await pieces.first { _ in true } }

        func close() {
            piece.finish()
            closing.yield()
        }
    }

    private func withLinks(
        serving respond: @escaping @Sendable (APIRequest) async throws(APIFailure) -> any APIAnswer,
        _ body: (_ near: ProcessLink, _ far: ProcessLink) async throws -> Void
    ) async throws {
        var ends: [Int32] = [-1, -1]
        try #require(socketpair(AF_UNIX, Int32(SOCK_STREAM.rawValue), 0, &ends) == 0)
        let (near, far) = try await (ProcessLink(socket: ends[0]), ProcessLink(socket: ends[1]))
        async let serving: Void = far.serve(respond)
        defer { near.close() }
        try await body(near, far)
        near.close()
        await serving
    }

    @Test(arguments: ["/pods", "/pods?watch=true"])
    func `a sender gets no further ahead than two frames`(target: String) async throws {
        final class Endless: APIAnswer {
            let status = 200
            let sent = Mutex(0)
            func next() -> [UInt8]? {
                sent.withLock {
                    $0 += 1 << 18
                    return $0 > 1 << 26 ? nil : Array(repeating: 0, count: 1 << 18)
                }
            }
            func close() {}
        }
        let source = Endless()
        try await withLinks(serving: { _ in source }) { near, _ in
            let answer = try await near.send(APIRequest("GET", target))
            var read = 0
            for _ in 0..<10 {
                try await Task.sleep(for: .milliseconds(20))
                #expect(source.sent.withLock { $0 } - read <= 2 << 20)
                read += try #require(await answer.next()).count
            }
        }
    }

    @Test func `many large requests at a time each get their own answer`() async throws {
        try await withLinks(serving: { request in
            let stream = Stream()
            for _ in 0..<3 { stream.piece.yield(request.body) }
            stream.piece.yield(
                Array("\(request.method) \(request.target) \(request.contentType)".utf8))
            stream.piece.finish()
            return stream
        }) { near, _ in
            try await withThrowingDiscardingTaskGroup { group in
                for index in 0..<20 {
                    group.addTask {
                        let body = [UInt8](repeating: UInt8(index), count: index * 40_000)
                        let answer = try await near.send(
                            APIRequest("PUT", "/\(index)", contentType: "a/b", body: body))
                        let isRight =
                            try await answer.body() == body + body + body + "PUT /\(index) a/b".utf8
                        #expect(answer.status == 201 && isRight)
                    }
                }
            }
        }
    }

    @Test func `a watch comes piece by piece, and closing it reaches the server`() async throws {
        let stream = Stream()
        try await withLinks(serving: { _ in stream }) { near, _ in
            let answer = try await near.send(APIRequest("GET", "/pods?watch=true"))
            stream.piece.yield([1])
            #expect(try await answer.next() == [1])
            answer.close()
            #expect(await stream.closings.contains { _ in true })
        }
    }

    @Test func `a failure keeps its words, and the other side's end fails what is open`()
        async throws
    {
        try await withLinks(serving: { (request) throws(APIFailure) in
            guard request.method == "GET" else { throw .serviceUnavailable("no quorum") }
            return Stream()
        }) { near, far in
            let failure = await #expect(throws: APIFailure.self) {
                try await near.send(APIRequest("PUT", "/"))
            }
            #expect(failure?.message == "no quorum")
            let watch = try await near.send(APIRequest("GET", "/pods?watch=true"))
            far.close()
            await #expect(throws: APIFailure.self) { try await watch.next() }
        }
    }
}
