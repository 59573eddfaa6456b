internal import ServiceModel

extension FilterTable {
    /// Reads the output of `iptables-save -t filter`; nil if it has no such table.
    package init?(iptablesSave listing: String, program: String) {
        let lines: [[String]] = listing.split(separator: "\n").map(Self.words)
        guard lines.contains(["*filter"]) else { return nil }
        syntax = .iptables(program)
        for words in lines where words.count > 1 && words[0].hasPrefix(":") {
            let name: String = String(words[0].dropFirst())
            chains[name] = []
            if words[1] != "-", let hook = Packet.Hook(rawValue: name.lowercased()) {
                baseChains.append(
                    BaseChain(name: name, hook: hook, dropsByDefault: words[1] == "DROP"))
            }
        }
        for words in lines where words.count > 1 && words[0] == "-A" {
            if let rule = rule(words.dropFirst(2)) { chains[words[1]]?.append(rule) }
        }
    }

    /// Nil for a rule that decides nothing, such as one that logs.
    private func rule(_ words: ArraySlice<String>) -> Rule? {
        guard let end = words.firstIndex(where: { $0 == "-j" || $0 == "-g" }),
            let target = words[end...].dropFirst().first
        else { return nil }
        let verdict: Verdict
        switch target {
        case "DROP", "REJECT": verdict = .drop
        // A program decides what is queued.
        case "ACCEPT", "QUEUE", "NFQUEUE": verdict = .accept
        case "RETURN": verdict = .return
        case _ where chains[target] == nil: return nil
        default: verdict = words[end] == "-g" ? .goto(target) : .jump(target)
        }
        var parsed: [(name: String, value: String, isNegated: Bool)] = []
        for index in words[..<end].indices where words[index].hasPrefix("-") {
            let isNegated: Bool = index > words.startIndex && words[index - 1] == "!"
            parsed.append((words[index], words[index + 1], isNegated))
        }
        return Rule(
            matches: { [parsed] packet in
                Self.all(
                    parsed.map { option in
                        Self.test(option.name, option.value, packet).map { $0 != option.isNegated }
                    })
            }, verdict: verdict)
    }

    private static func test(_ option: String, _ value: String, _ packet: Packet) -> Bool? {
        let items: [Substring] = value.split(separator: ",")
        switch option {
        case "--comment": return true
        case "-m":
            let known: [String] = [
                "tcp", "udp", "multiport", "conntrack", "state", "addrtype", "comment",
            ]
            return known.contains(value) ? true : nil
        case "-i": return interface(packet.inInterface, matches: value, wildcard: "+")
        case "-o": return interface(packet.outInterface, matches: value, wildcard: "+")
        case "-s", "-d":
            guard let address = option == "-s" ? packet.source : packet.destination else {
                return nil
            }
            return IPv4Range(cidr: value)?.contains(address)
        case "-p":
            return ["all", packet.transport, packet.transport == "tcp" ? "6" : "17"].contains(value)
        case "--dport", "--dports":
            return any(
                items.map { item in
                    let ends: [UInt16] = item.split(separator: ":").compactMap { UInt16($0) }
                    guard let low = ends.first, let high = ends.last else { return nil }
                    return low <= packet.port && packet.port <= high
                })
        case "--ctstate", "--state":
            return items.contains("NEW") || (packet.isTranslated && items.contains("DNAT"))
        case "--dst-type": return items.contains(packet.hook == .input ? "LOCAL" : "UNICAST")
        default: return nil
        }
    }

    /// A quoted comment is one word, with its quotes.
    private static func words(_ line: Substring) -> [String] {
        var (isQuoted, isEscaped): (Bool, Bool) = (false, false)
        var words: [String] = [""]
        for scalar in line.unicodeScalars {
            if scalar == "\"", !isEscaped { isQuoted.toggle() }
            isEscaped = scalar == "\\" && !isEscaped
            if scalar == " ", !isQuoted {
                words.append("")
            } else {
                words[words.count - 1].unicodeScalars.append(scalar)
            }
        }
        return words.filter { !$0.isEmpty }
    }
}
