import ClusterRecords
import Testing

@Suite struct NodeClaimsTests {
    private let original = Claimant(process: "1", machine: "m", address: "10.0.0.1")

    /// The challenger asks each second for a minute, and the holder checks in at the given seconds.
    private func contest(
        _ challenger: Claimant, holderAt seconds: [Int] = [], outage: Range<Int> = 0..<0
    ) throws -> String {
        var record = ClaimRecord(registration: "r", holder: original)
        var (claim, challenge) = (NodeClaim(challenger), Challenge())
        for second in 0..<60 {
            guard !outage.contains(second) else {
                challenge.interrupt()
                continue
            }
            record = try #require(ClaimRecord(json: record.json))
            if seconds.contains(second) {
                _ = record.decide(NodeClaim(original))
            }
            let sent = try #require(NodeClaim(json: claim.json))
            if record.decide(sent) { return "granted at \(second)" }
            switch challenge.observe(answers: record.answers, at: .seconds(second)) {
            case .holderIsAlive: return "refused at \(second)"
            case .holderIsGone: claim.takesOverAt = record.answers
            case .undecided: break
            }
        }
        return "undecided"
    }

    @Test func `a restart or a new address costs no time`() throws {
        let restarted = Claimant(process: "2", machine: "m", address: "10.0.0.1")
        #expect(try contest(restarted) == "granted at 0")
        var moved = original
        moved.move(to: "10.0.0.2")
        #expect(try contest(moved) == "granted at 0")
    }

    @Test func `another machine gets the node only from a silent holder`() throws {
        let other = Claimant(process: "2", machine: "m", address: "10.0.0.2")
        #expect(try contest(other) == "granted at 23")
        #expect(try contest(other, holderAt: [1]) == "granted at 24")
        #expect(try contest(other, holderAt: [9, 19]) == "refused at 19")
        #expect(try contest(other, holderAt: [45, 55], outage: 2..<40) == "refused at 55")
    }

    @Test func `a replaced process cannot pass for a restart`() {
        var record = ClaimRecord(registration: "r", holder: original)
        let twin = Claimant(process: "2", machine: "m", address: "10.0.0.1")
        let verdicts = [twin, original, twin].map {
            record.decide(NodeClaim($0))
        }
        #expect(verdicts == [true, false, true])
    }
}
