internal import Primitives

/// The owner of jobs. Those of a dead one are kept and never run, so none of its clean-up happens.
///
/// SAFETY: `@unchecked Sendable` because a run has one thread.
final class SimulatedProcess: @unchecked Sendable {
    enum State {
        case running, paused, dead
    }

    nonisolated(unsafe) private static var all: [SimulatedProcess] = []

    let id: Int
    let machine: Machine?
    private(set) var state: State = .running
    /// Nil while it runs, and after a crash.
    private(set) var exitCode: Int32?
    var held: [Scheduler.Work] = []
    /// It crashes after so many more jobs.
    var jobsLeft: Int = .max
    /// What it has printed; nil lets that through.
    var output: Bytes? = []
    /// A command's tasks wait for their requests.
    var hasBlockingTasks: Bool = false
    private var onEnd: [Int: () -> Void] = [:]
    private var lastTicket: Int = 0
    private var inbox: ArraySlice<() -> Void> = []

    init(on machine: Machine?) {
        id = unsafe Self.all.count
        self.machine = machine
        unsafe Self.all.append(self)
    }

    static func with(id: Int) -> SimulatedProcess { unsafe all[id] }

    /// Runs `body` in this process, after all that was posted before.
    func post(_ body: @escaping () -> Void) {
        inbox.append(body)
        Scheduler.shared.add((self, { self.inbox.removeFirst()() }))
    }

    @discardableResult
    func whenEnded(_ handler: @escaping () -> Void) -> Int {
        lastTicket += 1
        onEnd[lastTicket] = handler
        return lastTicket
    }

    func forget(_ ticket: Int) { onEnd[ticket] = nil }

    func pause() { if state == .running { state = .paused } }

    func resume() {
        guard state == .paused else { return }
        state = .running
        for work in exchange(&held, with: []) { Scheduler.shared.add((self, work.body)) }
    }

    func end(code: Int32?) {
        guard state != .dead else { return }
        (state, exitCode) = (.dead, code)
        for ticket in onEnd.keys.sorted() { onEnd[ticket]?() }
    }
}
