/// Replaces what differs between any two runs of the same commands by names of the same width
/// where columns stand behind: identifiers, times, ages, revisions, the port. Newer kubectls say
/// from which namespace they delete, which is left out. Of the names that controllers give pods,
/// the end, which is another for each owner, is replaced.
enum TranscriptNames {
    static func normalize(_ text: String, port: Int, scratch: String) -> [String] {
        var names: [Substring: String] = [:]
        func uid(_ text: Substring) -> String {
            let name = names[text] ?? "UID-\(names.count + 1)"
            names[text] = name
            return name
        }
        var pods: [Substring: Int] = [:]
        func pod(_ text: Substring) -> String {
            let number = pods[text] ?? pods.count + 1
            pods[text] = number
            return "pod-\(number)"
        }
        let host = "127.0.0.1"
        // A literal is parsed each time that it is evaluated, so none stands in the loop.
        let identifier = #/[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}/#
        let podSuffix = #/(-[b-z2-9]{8,10}-)([b-z2-9]{5})\b/#
        let timestamp = #/\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?Z/#
        let headerTime = #/\w{3}, \d\d \w{3} \d{4} \d\d:\d\d:\d\d [+]0000/#
        let goTime = #/\d{4}-\d\d-\d\d \d\d:\d\d:\d\d\.\d+ [+]0000/#
        let version = #/(resourceVersion"?: ?"?|Resource Version: *)\d+/#
        let token = #/("continue": ?")[^"]+/#
        let age = #/(^| )(\d\ds|\ds ?)(?= |$|\^M)/#
        let deletion = #/ deleted from \S+ namespace/#
        let duration = #/(over|back-off) (\d+[smh])+/#
        let diffFile = #/(LIVE|MERGED)-\d+/#
        var lines = text.replacing(scratch, with: "SCRATCH").split(
            separator: "\n", omittingEmptySubsequences: false
        ).map { line in
            withoutAddresses(String(line))
                // Behind its address: services have ports of the same range.
                .replacing("\(host):\(port)", with: "\(host):PORT")
                .replacing(identifier) { uid($0.0) }
                .replacing(podSuffix) { $0.1 + pod($0.0) }
                .replacing(timestamp, with: "TIME")
                .replacing(headerTime, with: "TIME")
                .replacing(goTime, with: "TIME")
                .replacing(version) { $0.1 + "N" }
                .replacing(token) { $0.1 + "TOKEN" }
                .replacing(age) { $0.1 + "AGE" }
                .replacing(deletion, with: " deleted")
                .replacing(duration) { $0.1 + " AGE" }
                // Older kubectls describe a projected ConfigMap in other words.
                .replacing("ConfigMapOptional:       <nil>", with: "Optional:                false")
                .replacing(diffFile) { $0.1 + "-N" }
        }
        while lines.last == "" { lines.removeLast() }
        return lines
    }

    /// A line without the addresses that services were given. In a table their column is as wide as
    /// the longest of them.
    private static func withoutAddresses(_ line: String) -> String {
        let row = #/((ClusterIP|NodePort|LoadBalancer|ExternalName)  +)([^ ]+) +/#
        return line.replacing(#/127\.(6[4-9]|7[0-9])\.[0-9]+\.[0-9]+/#, with: "ADDRESS")
            .replacing(#/CLUSTER-IP +/#, with: "CLUSTER-IP   ")
            .replacing(row) { found -> String in
                let gap = String(repeating: " ", count: max(1, 13 - found.3.count))
                return String(found.1) + String(found.3) + gap
            }
    }

    /// Whether a command said what is recorded. On a busy machine things may be older than 99
    /// seconds, which moves the columns behind their ages: only then widths do not count.
    static func areSame(_ recorded: [String], _ said: [String]) -> Bool {
        let age = #/\b(1\d\ds|\d+m(\d+s)?)\b/#
        func ages(_ lines: [String]) -> Int { lines.reduce(0) { $0 + $1.matches(of: age).count } }
        func narrow(_ lines: [String]) -> [String] {
            lines.map { $0.replacing(age, with: "AGE").replacing(#/ +/#, with: " ") }
        }
        if recorded == said { return true }
        return ages(said) > ages(recorded) && narrow(recorded) == narrow(said)
    }

    /// The same for what is said of a store: its address, identifiers, hashes, sizes.
    static func ofStore(_ text: String, address: String) -> String {
        return text.replacing(address, with: "http://127.0.0.1:STORE")
            .replacing(#/(member|cluster) [0-9a-f]{8,16}\b/#) { $0.1 + " IDENTIFIER-OF-16" }
            .replacing(#/\b[0-9a-f]{16}\b/#, with: "IDENTIFIER-OF-16")
            .replacing(#/took = [0-9.]+[mµ]?s/#, with: "took = TIME")
            .replacing(#/SIZE +TERM/#, with: "SIZE   TERM")
            .replacing(#/\b[0-9]+ [KM]iB +/#, with: "SIZE   ")
            .replacing(#/\b[0-9.]+ [kM]B\b/#, with: "SIZE")
            .replacing(#/(STORE, )\d+/#) { $0.1 + "HASH" }
            .replacing(#/(^|\n)[0-9a-f]{1,8}(, \d+, \d+, SIZE)/#) { $0.1 + "HASH" + $0.2 }
            .replacing(#/\d+ %/#, with: "N %")
    }
}
