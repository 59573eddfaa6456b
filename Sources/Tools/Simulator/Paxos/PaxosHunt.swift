package import Paxos

extension PaxosMutation {
    /// Runs seeds, of both modes in turn, until one fails that passes without the bug.
    package func hunt(seedsMax: UInt64 = 500) -> (request: RunRequest, failure: RunFailure)? {
        func failure(of request: RunRequest) -> RunFailure? {
            var simulation: Simulation = Simulation(RunPlan(request))
            return simulation.run().failure
        }
        let profiles: [Profile] = [.elections, .crashes, .network]
        for seed in 1...seedsMax {
            var sound: RunRequest = RunRequest(seed: seed, profile: profiles[Int(seed % 3)])
            sound.consensus = seed % 2 == 0 ? .leaderlessPaxos : .multiPaxos
            sound.rate = 0
            var mutant: RunRequest = sound
            mutant.paxosMutation = self
            if let found = failure(of: mutant), failure(of: sound) == nil { return (mutant, found) }
        }
        return nil
    }
}
