import Paxos
import Testing

@testable import Simulator

@Suite struct PaxosRunTests {
    @Test(arguments: [Consensus.multiPaxos, .leaderlessPaxos], UInt64(1)...11)
    func `a seed of each profile passes and replays`(consensus: Consensus, seed: UInt64) {
        var request = RunRequest(seed: seed)
        request.consensus = consensus
        request.rate = 0
        var simulations = (Simulation(RunPlan(request)), Simulation(RunPlan(request)))
        let result = simulations.0.run()
        #expect(result.failure == nil)
        #expect(result.completed > 0)
        #expect(result.hash == simulations.1.run().hash)
    }

    @Test(arguments: PaxosMutation.allCases)
    func `a checker catches the mutant`(mutation: PaxosMutation) {
        #expect(mutation.hunt() != nil)
    }

    @Test func `without a leader a write takes twice the syncs`() throws {
        let syncs = try Consensus.allCases.map {
            try Comparison($0, members: 3, seeds: 1...1).atLeader(clients: 1).syncsPerWrite
                .rounded()
        }
        #expect(syncs == [3, 3, 6])
    }
}
