internal import ClusterHost
internal import Glibc
internal import HostSystem
internal import Logging
internal import Primitives

/// The output of a run. Its last line is the verdict.
struct Story: Sendable {
    let showsLogs: Bool

    func tell(_ text: String) {
        hash(Bytes(text.utf8))
        write(text)
    }

    private func hash(_ bytes: Bytes) { Scheduler.shared.trace.combine(bytes) }

    func fail(_ invariant: String, _ text: String) -> Never {
        end("FAILED \(invariant): \(text)", 1)
    }

    func succeed() -> Never {
        end("ok after \(Scheduler.shared.now / 1_000_000_000) simulated seconds", 0)
    }

    func log(of machine: Machine, _ jobs: FailingJobs) -> Logger {
        Logger(label: machine.name) { _ in Handler(story: self, machine: machine, jobs: jobs) }
    }

    private func end(_ verdict: String, _ code: Int32) -> Never {
        emit(
            "\(verdict) (trace \(String(Scheduler.shared.trace.value, radix: 16)))\n")
        _exit(code)
    }

    private func write(_ text: String) {
        let seconds: Int64 = Scheduler.shared.now / 1_000_000_000
        let time: [String] = [seconds / 3_600, seconds / 60 % 60, seconds % 60].map {
            $0 < 10 ? "0\($0)" : "\($0)"
        }
        emit("\(time.joined(separator: ":"))  \(text)\n")
    }

    private func emit(_ text: String) {
        let process: SimulatedProcess = Scheduler.shared.current
        let captured: Bytes? = process.output.take()
        StandardStream.output.offer(text)
        process.output = captured
    }

    private struct Handler: LogHandler {
        let story: Story
        let machine: Machine
        let jobs: FailingJobs
        var logLevel: Logger.Level = .info
        var metadata: Logger.Metadata = [:]

        subscript(metadataKey key: String) -> Logger.Metadata.Value? {
            get { metadata[key] }
            set { metadata[key] = newValue }
        }

        func log(event: LogEvent) {
            let facts: [String] = (event.metadata ?? [:]).map { " \($0.key)=\($0.value)" }.sorted()
            let line: String = "      [\(machine.name)] \(event.message)\(facts.joined())"
            jobs.note(event)
            if event.level == .critical || event.message == "cannot join again" {
                machine.lastError = "\(event.message)\(facts.joined())"
            }
            story.hash(Bytes(line.utf8))
            if story.showsLogs { story.write(line) }
        }
    }
}
