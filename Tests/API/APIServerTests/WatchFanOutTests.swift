import ResourceModel
import Testing

@testable import APIServer

@Suite(.timeLimit(.minutes(15))) struct WatchFanOutTests {
    @Test func `many watches each get a whole burst, in order`() async throws {
        try await TestServer.run { server in
            let maps = "/api/v1/namespaces/default/configmaps"
            let watch = maps + "?watch=true&labelSelector=burst%3Dyes"
            var streams = [try await server.open("GET", watch)]
            for _ in 0..<WatchFanOut.sliceMax + WatchFanOut.pacedMin {
                streams.append(try await server.open("GET", watch))
            }
            let names = (0..<50).map { "map-\($0)" }
            for name in names {
                let map: JSON = ["metadata": ["name": .string(name), "labels": ["burst": "yes"]]]
                #expect(try await server.send("POST", maps, map).status == 201)
            }
            for stream in streams {
                var lines = stream.lines()
                var seen: [String] = []
                for _ in names {
                    let event = await lines.next()
                    seen.append(event["object"]["metadata"]["name"].stringValue ?? "")
                }
                #expect(seen == names)
                try await stream.hangUp()
            }
        }
    }
}
