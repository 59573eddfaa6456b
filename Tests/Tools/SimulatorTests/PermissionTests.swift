import Testing

@testable import Simulator

/// A1: permissions are checked against the state at each entry's place in the log.
@Suite struct PermissionTests {
    #if SIMULATION
    @Test(arguments: ["skipsNestedTransactions", "keepsOldTokens"])
    func `a wrong permission check is caught`(name: String) throws {
        let hunt = try #require(MutationHunt.all.first { $0.name == name })
        let failure = (0..<40).lazy.compactMap { number -> RunFailure? in
            let plan = RunPlan(hunt.request(number))
            guard plan.ingredients.contains(.authentication) else { return nil }
            var simulation = Simulation(plan)
            return simulation.run().failure
        }.first { _ in true }
        #expect(failure?.checker == "A1")
    }
    #endif
}
