internal import Console
internal import Glibc
internal import Logging
internal import Primitives

/// The output of a run. Its last line is the verdict.
struct Story: Sendable {
    let showsLogs: Bool

    func tell(_ text: String) {
        hash(Bytes(text.utf8))
        write(text)
    }

    func hash(_ bytes: Bytes) { Scheduler.shared.trace.combine(bytes) }

    func fail(_ invariant: String, _ text: String) -> Never {
        end("FAILED \(invariant): \(text)", 1)
    }

    func succeed() -> Never {
        end("ok after \(Scheduler.shared.now / 1_000_000_000) simulated seconds", 0)
    }

    func log(of machine: String) -> Logger {
        Logger(label: machine) { Handler(story: self, machine: $0) }
    }

    private func end(_ verdict: String, _ code: Int32) -> Never {
        StandardStream.output.offer(
            "\(verdict) (trace \(String(Scheduler.shared.trace.value, radix: 16)))\n")
        _exit(code)
    }

    private func write(_ text: String) {
        let seconds: Int64 = Scheduler.shared.now / 1_000_000_000
        let time: [String] = [seconds / 3_600, seconds / 60 % 60, seconds % 60].map {
            $0 < 10 ? "0\($0)" : "\($0)"
        }
        StandardStream.output.offer("\(time.joined(separator: ":"))  \(text)\n")
    }

    private struct Handler: LogHandler {
        let story: Story
        let machine: String
        var logLevel: Logger.Level = .info
        var metadata: Logger.Metadata = [:]

        subscript(metadataKey key: String) -> Logger.Metadata.Value? {
            get { metadata[key] }
            set { metadata[key] = newValue }
        }

        func log(event: LogEvent) {
            let facts: [String] = (event.metadata ?? [:]).map { " \($0.key)=\($0.value)" }.sorted()
            let line: String = "      [\(machine)] \(event.message)\(facts.joined())"
            story.hash(Bytes(line.utf8))
            if story.showsLogs { story.write(line) }
        }
    }
}
