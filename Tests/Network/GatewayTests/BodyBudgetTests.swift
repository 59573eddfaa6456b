import Gateway
import NIOCore
import Testing

@Suite struct BodyBudgetTests {
    private let budget = BodyBudget(bytesMax: 100)

    private func at(_ seconds: Int64) -> NIODeadline { .uptimeNanoseconds(0) + .seconds(seconds) }

    @Test func `the largest unfinished body makes room`() {
        var evicted: [Int] = []
        let shares = [30, 60, 20].map { size in
            let share = BodyBudget.Share(of: budget)
            share.beginReading(at: at(0)) { if $0 == .noRoom { evicted.append(size) } }
            share.read(size, at: at(0))
            return share
        }
        #expect(evicted == [60] && budget.usedBytes == 50)
        for share in shares { share.endReading() }
    }

    @Test(arguments: [(0, 31), (20, 301)])
    func `a body that pauses or trickles has a deadline`(period: Int64, deadline: Int64) {
        let share = BodyBudget.Share(of: budget)
        var (second, ended): (Int64, Int64?) = (0, nil)
        share.beginReading(at: at(0)) { if $0 == .timedOut { ended = second } }
        while second < 400 {
            if second == 0 || (period > 0 && second % period == 0) { share.read(1, at: at(second)) }
            budget.sweep(at: at(second))
            second += 1
        }
        #expect(ended == deadline && budget.usedBytes == 0)
    }

    @Test func `bodies kept for a retry share half, and give it back`() {
        var first: BodyBudget.Share? = BodyBudget.Share(of: budget)
        let second = BodyBudget.Share(of: budget)
        #expect(first?.keep(40) == true && second.keep(10) && !second.keep(11))
        first = nil
        #expect(budget.usedBytes == 0 && second.keep(50))
    }
}
