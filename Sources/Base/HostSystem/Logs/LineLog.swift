internal import Glibc
package import Logging

/// Writes a line for each message to standard error: time, level, message, facts as `name=value`.
///
/// SAFETY: the C functions fill in values that outlive the calls.
package struct LineLog: LogHandler {
    package static let failingJobs = FailingJobs()

    package var logLevel = Logger.Level.info
    package var metadata: Logger.Metadata = [:]
    var outputs: LogOutputs
    var writesJSON: Bool = false

    package subscript(metadataKey key: String) -> Logger.Metadata.Value? {
        get { metadata[key] }
        set { metadata[key] = newValue }
    }

    package func log(event: LogEvent) {
        let facts = metadata.merging(event.metadata ?? [:]) { $1 }
        Self.failingJobs.note(event)
        outputs.write(
            Self.line(
                event.level, "\(event.message)", facts, error: event.error, writesJSON: writesJSON))
    }

    /// With its newline.
    static func line(
        _ level: Logger.Level, _ message: String, _ metadata: Logger.Metadata,
        error: (any Error)? = nil, writesJSON: Bool
    ) -> String {
        var facts: [(String, String)] = metadata.sorted { $0.key < $1.key }
            .map { ($0.key, "\($0.value)") }
        if let error { facts.append(("error", "\(error)")) }
        if writesJSON {
            let head: [(String, String)] = [("level", name(level)), ("ts", time()), ("msg", message)]
            return LogOutputs.object(head + facts) + "\n"
        }
        var text = "\(time()) \(name(level)) \(message)"
        for (name, value) in facts { text += " \(name)=\(quoted(value))" }
        return TerminalText.escaped(text).replacing("\n", with: "\\n") + "\n"
    }

    private static func name(_ level: Logger.Level) -> String {
        switch level {
        case .trace, .debug: "debug"
        case .info, .notice: "info"
        case .warning: "warn"
        case .error: "error"
        case .critical: "fatal"
        }
    }

    /// In quotes where it could be taken for more than one word.
    private static func quoted(_ text: String) -> String {
        let isPlain = text.utf8.allSatisfy { $0 > 0x20 && $0 != 0x22 && $0 != 0x3D }
        if isPlain, !text.isEmpty { return text }
        var quoted = "\""
        for character in text.unicodeScalars {
            switch character {
            case "\"", "\\": quoted += "\\\(character)"
            case "\n": quoted += "\\n"
            default: quoted.unicodeScalars.append(character)
            }
        }
        return quoted + "\""
    }

    private static func time() -> String {
        var (seconds, milliseconds) = Int(HostClock.unixMilliseconds).quotientAndRemainder(dividingBy: 1_000)
        var parts = unsafe tm()
        _ = unsafe gmtime_r(&seconds, &parts)
        func digits(_ number: some BinaryInteger, _ count: Int) -> String {
            let text = String(number)
            return String(repeating: "0", count: max(0, count - text.count)) + text
        }
        let date = unsafe [
            digits(parts.tm_year + 1_900, 4), digits(parts.tm_mon + 1, 2),
            digits(parts.tm_mday, 2),
        ].joined(separator: "-")
        let clock = unsafe [
            digits(parts.tm_hour, 2), digits(parts.tm_min, 2), digits(parts.tm_sec, 2),
        ].joined(separator: ":")
        return "\(date)T\(clock).\(digits(milliseconds, 3))Z"
    }
}

extension LineLog {
    /// A logger that writes to standard error from a level on, named as etcd does.
    package static func logger(level: String, writesJSON: Bool = false) -> Logger {
        let handler = LineLog(outputs: LogOutputs(), writesJSON: writesJSON)
        var log = Logger(label: "keelson") { _ in handler }
        log.logLevel = self.level(level)
        return log
    }

    /// etcd's names of levels.
    static func level(_ name: String) -> Logger.Level {
        switch name {
        case "debug": .debug
        case "warn": .warning
        case "error", "dpanic", "panic", "fatal": .error
        default: .info
        }
    }
}
