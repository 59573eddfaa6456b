import APIClient
import ResourceModel
import Testing

@testable import VolumeData

@Suite struct RepositoryRelayTests {
    private struct Hanging: APITransport {
        let asked: AsyncStream<Void>.Continuation

        func send(_ request: APIRequest) async throws(APIFailure) -> any APIAnswer {
            asked.yield()
            try? await Task.sleep(for: .seconds(3_600))
            throw .badRequest("cancelled")
        }
    }

    @Test func `restic is stopped when no request ends`() async {
        let (asked, ask) = AsyncStream<Void>.makeStream()
        await confirmation(expectedCount: 1...) { stopped in
            let relay = RepositoryRelay(
                Hanging(asked: ask), route: "", stop: { stopped() }, onStage: nil)
            await relay.stopIfStalled(for: .zero)
            #expect(await relay.failure == nil)
            await withDiscardingTaskGroup { group in
                group.addTask {
                    _ = await relay.respond(
                        to: .init(method: "GET", path: ["config"], range: nil, body: []))
                }
                await asked.first { _ in true }
                await relay.stopIfStalled(for: .zero)
                group.cancelAll()
            }
            #expect(await relay.failure?.contains("no request") == true)
        }
    }
}
