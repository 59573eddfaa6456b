import Environment
import Primitives
import Testing

@testable import EtcdServer

@Suite struct MemberClaimsTests {
    private func at(_ seconds: Int64) -> MonotonicInstant {
        MonotonicInstant(nanoseconds: 0).adding(seconds: seconds)
    }

    @Test(
        arguments: [("10.0.0.1", 0, false), ("10.0.0.2", 3, true), ("10.0.0.2", 4, false)]
            as [(String, Int64, Bool)])
    func `only another address is refused, while the holder is heard from`(
        address: String, silence: Int64, isRefused: Bool
    ) {
        var claims = MemberClaims()
        let holder = MemberClaims.Holder(address: "10.0.0.1", at: at(0))
        let objection = claims.objection(
            to: address, as: PeerID(7), heldBy: holder, at: at(silence))
        #expect((objection != nil) == isRefused)
        #expect(claims.problems(at: at(silence)).isEmpty)
    }

    @Test func `a clone is reported for as long as it keeps trying`() {
        var claims = MemberClaims()
        let holder = MemberClaims.Holder(address: "10.0.0.1", at: at(0))
        for second: Int64 in 0...5 {
            holder.heardAt = at(second)
            _ = claims.objection(to: "10.0.0.2", as: PeerID(7), heldBy: holder, at: at(second))
        }
        #expect(
            claims.problems(at: at(6)) == [
                "two machines claim store member 7: 10.0.0.1 has it, and 10.0.0.2 is refused"
            ])
        #expect(claims.problems(at: at(21)).isEmpty)
    }
}
