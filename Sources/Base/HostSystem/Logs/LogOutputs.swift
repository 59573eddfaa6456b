internal import Glibc
package import Logging

/// The destinations of `--log-outputs`. Files are appended to, so they can be truncated in place.
///
/// SAFETY: the C functions read a path that outlives the call.
struct LogOutputs: Sendable {
    struct OpenError: Error, CustomStringConvertible {
        let description: String
    }

    private var queues: [LogQueue] = []

    /// Standard error, as text.
    init() { add(STDERR_FILENO, writesJSON: false) }

    /// - Throws: which file cannot be opened.
    init(_ names: [String], writesJSON: Bool) throws(OpenError) {
        for name in names {
            if name == "stderr" || name == "stdout" {
                add(name == "stderr" ? STDERR_FILENO : STDOUT_FILENO, writesJSON: writesJSON)
                continue
            }
            let file: Int32 = unsafe open(name, O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0o640)
            guard file >= 0 else {
                let reason: String = unsafe String(cString: strerror(errno))
                throw OpenError(description: "cannot open \(name) for --log-outputs: \(reason)")
            }
            add(file, writesJSON: writesJSON)
        }
    }

    /// Each destination has its own queue, so one that is stuck does not hold up the others.
    private mutating func add(_ descriptor: Int32, writesJSON: Bool) {
        queues.append(
            LogQueue(descriptor: descriptor) { count in
                LineLog.line(
                    .warning, "dropped log lines", ["count": "\(count)"], writesJSON: writesJSON)
            })
    }

    /// Never blocks.
    func write(_ line: String) {
        for queue in queues { queue.append(line) }
    }

    /// A JSON object of strings.
    static func object(_ fields: [(String, String)]) -> String {
        "{" + fields.map { "\(quoted($0.0)):\(quoted($0.1))" }.joined(separator: ",") + "}"
    }

    private static func quoted(_ text: String) -> String {
        var quoted: String = "\""
        for scalar in text.unicodeScalars {
            switch scalar.value {
            case 0x22, 0x5C: quoted += "\\\(scalar)"
            case ..<0x20: quoted += "\\u" + String(0x10000 + scalar.value, radix: 16).dropFirst()
            default: quoted.unicodeScalars.append(scalar)
            }
        }
        return quoted + "\""
    }
}

extension LineLog {
    /// The logger that etcd's flags ask for. Ends the process if a log file cannot be opened.
    package static func logger(outputs: [String], writesJSON: Bool, level name: String) -> Logger {
        do {
            let handler: LineLog = LineLog(
                outputs: try LogOutputs(outputs, writesJSON: writesJSON),
                writesJSON: writesJSON)
            var log: Logger = Logger(label: "keelson") { _ in handler }
            log.logLevel = level(name)
            return log
        } catch {
            StandardStream.error.offer("error: \(error)\n")
            exit(2)
        }
    }
}
