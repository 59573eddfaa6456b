import Glibc
import Primitives

/// Facts about the machine and the process.
enum Machine {
    /// One line for the head of a report.
    static var description: String {
        let model = field("model name", in: "/proc/cpuinfo") ?? "unknown processor"
        let pages = sysconf(Int32(_SC_PHYS_PAGES))
        let gibibytes = (pages * sysconf(Int32(_SC_PAGESIZE))) >> 30
        return "machine: \(model), \(cores) cores, \(gibibytes) GiB"
    }

    /// Processors that can be used.
    static var cores: Int { sysconf(Int32(_SC_NPROCESSORS_ONLN)) }

    /// Memory of this process that is not a mapped file, in bytes.
    static var privateMemoryBytes: Int {
        guard let text = field("RssAnon", in: "/proc/self/status"),
            let kibibytes = Int(text.split(separator: " ").first ?? "")
        else { return 0 }
        return kibibytes << 10
    }

    /// How long it takes to read from anywhere in 256 MiB, where each place tells the next one.
    static func fetchNanoseconds() -> Double {
        let (lineCount, lineWords, steps) = (1 << 22, 8, 1_000_000)
        var words = [Int](repeating: 0, count: lineCount * lineWords)
        // A linear congruence of full period: one round through all lines.
        for line in 0..<lineCount {
            words[line * lineWords] = (line * 1_664_525 + 1_013_904_223) % lineCount
        }
        var line = 0
        let took = measure { for _ in 0..<steps { line = words[line * lineWords] } }
        invariant(line != 0, "the round is shorter than all lines")
        return Double(took) / Double(steps)
    }

    /// The value behind `name:` in a file of such lines.
    private static func field(_ name: String, in path: String) -> String? {
        for line in TextFile.read(path).split(separator: "\n") where line.hasPrefix(name) {
            guard let colon = line.firstIndex(of: ":") else { continue }
            let value = line[line.index(after: colon)...]
            return String(value.drop { $0 == " " || $0 == "\t" })
        }
        return nil
    }
}
