import Primitives
import StoreModel
import Testing

@testable import history

@Suite struct NumberingTests {
    @Test func `the history leaves out the revisions of other clients`() {
        let numbering = Numbering(revisions: [Revision(7), Revision(9)])
        #expect([6, 7, 8, 9, 10].map { numbering[Revision($0)].rawValue } == [1, 2, 2, 3, 3])
    }
}
