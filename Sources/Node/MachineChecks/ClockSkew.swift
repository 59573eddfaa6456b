/// How far another machine's clock is from this one's, from a request that returned its time.
package struct ClockSkew: Sendable, Equatable {
    /// Well below the 15 seconds of a leader's lease, and well above what NTP leaves.
    package static let secondsMax: Int64 = 5
    package static let remedy: String =
        "Synchronize the clocks: timedatectl set-ntp true (package systemd-timesyncd or chrony)"

    /// Positive if the other clock is ahead. It is the least that the readings prove, so a slow
    /// response never looks like skew.
    package var seconds: Int64

    /// - Parameters: this machine's time before the request and after the response, and the
    ///   other's in between; all in seconds since 1970.
    package init(sent: Int64, remote: Int64, received: Int64) {
        seconds = remote > received ? remote - received : min(0, remote - sent)
    }

    /// The problem of a node whose API server's clock is this far off.
    package var problem: MachineProblem? {
        guard abs(seconds) > Self.secondsMax else { return nil }
        return MachineProblem(
            .clock, "its clock is \(Self.words(-seconds)) the API server's. \(Self.remedy)")
    }

    /// A message for each server that is off the median of the servers' clocks and this machine's.
    package static func problems(ofServers skews: [(name: String, skew: ClockSkew)]) -> [String] {
        let all: [Int64] = (skews.map(\.skew.seconds) + [0]).sorted()
        let middle: [Int64] = [all[(all.count - 1) / 2], all[all.count / 2]]
        let median: Int64 = abs(middle[0]) < abs(middle[1]) ? middle[0] : middle[1]
        let others: String = abs(median) > secondsMax ? "the other servers'" : "this machine's"
        return skews.filter { abs($0.skew.seconds - median) > secondsMax }.map {
            "server \($0.name): its clock is \(words($0.skew.seconds - median)) \(others). \(remedy)"
        }
    }

    /// Coarse, so that the message does not change with each reading.
    private static func words(_ seconds: Int64) -> String {
        let units: [(seconds: Int64, name: String)] = [(86_400, "days"), (3_600, "h"), (60, "min")]
        let amount: String =
            units.first { abs(seconds) >= 2 * $0.seconds }
            .map { "\((abs(seconds) + $0.seconds / 2) / $0.seconds) \($0.name)" }
            ?? "\((abs(seconds) + 2) / 5 * 5) s"
        return "about \(amount) \(seconds > 0 ? "ahead of" : "behind")"
    }
}
