internal import Dispatch
internal import Foundation
internal import Simulator
internal import Synchronization

/// Runs seeds in as many processes as the machine has cores.
struct WorkerPool {
    /// Processes at once.
    let width = max(1, ProcessInfo.processInfo.activeProcessorCount)
    /// Whether Swift's hashes differ from process to process.
    var isHashSeeded = false
    /// Each seed is run twice and compared.
    var runsTwice = false

    private struct State {
        var next: Int
        var isOver = false
    }

    /// Runs the tries `0..<count` of `request` and hands each report to `take`, one at a time,
    /// until it answers false.
    func run(
        count: Int, request: @Sendable @escaping (Int) -> RunRequest,
        take: @Sendable @escaping (Int, RunReport) -> Bool
    ) {
        let state = Mutex(State(next: 0))
        let turn = Mutex(())
        DispatchQueue.concurrentPerform(iterations: width) { _ in
            var worker: Worker?
            defer { worker?.stop() }
            while true {
                let number = state.withLock { state -> Int? in
                    guard !state.isOver, state.next < count else { return nil }
                    defer { state.next += 1 }
                    return state.next
                }
                guard let number, let current = worker ?? start() else { return }
                let request = request(number)
                let report = current.report(on: request)
                worker = report == nil ? nil : current
                // Without a report the process has ended in the middle of the run.
                let outcome = report ?? RunReport(seed: request.seed, trap: current.trap)
                let goesOn = turn.withLock { _ in take(number, outcome) }
                if !goesOn { state.withLock { $0.isOver = true } }
            }
        }
    }

    private func start() -> Worker? {
        do {
            return try Worker(
                ["worker"] + (runsTwice ? ["--twice"] : []), isHashSeeded: isHashSeeded)
        } catch {
            say("cannot start a process: \(error)")
            return nil
        }
    }
}
