package import ResourceModel
internal import ServiceModel

/// The JSON is that of libnftables-json(5).
extension FilterTable {
    /// From `nft --json list chains`: family and name of the other programs' tables that can filter
    /// IPv4.
    package static func foreignTables(inChains listing: JSON) -> [[String]] {
        var tables: [[String]] = []
        for chain in objects("chain", in: listing) where baseChain(chain) != nil {
            let table: [String] = ["family", "table"].map { chain[$0].stringValue ?? "" }
            if ["ip", "inet"].contains(table[0]), table[1] != "keelson", !tables.contains(table) {
                tables.append(table)
            }
        }
        return tables
    }

    /// Reads the output of `nft --json list table FAMILY NAME`.
    package init(nftables listing: JSON) {
        let table: JSON? = Self.objects("table", in: listing).first
        syntax = .nftables(
            "\(table["family"].stringValue ?? "") \(table["name"].stringValue ?? "")")
        guard !Self.items(table["flags"]).contains("dormant") else { return }
        baseChains = Self.objects("chain", in: listing).compactMap(Self.baseChain)
        var sets: [String: JSON] = [:]
        for set in Self.objects("set", in: listing) + Self.objects("map", in: listing) {
            sets["@" + (set["name"].stringValue ?? "")] = ["set": set["elem"] ?? []]
        }
        for rule in Self.objects("rule", in: listing) {
            chains[rule["chain"].stringValue ?? "", default: []] += Self.rules(
                rule["expr"].arrayValue ?? [], sets)
        }
    }

    private static func objects(_ kind: String, in listing: JSON) -> [JSON] {
        (listing["nftables"].arrayValue ?? []).compactMap { $0[kind] }
    }

    /// nft writes a list of one as that one.
    private static func items(_ value: JSON?) -> [JSON] {
        value.arrayValue ?? value["set"].arrayValue ?? value.map { [$0] } ?? []
    }

    private static func baseChain(_ chain: JSON) -> BaseChain? {
        guard chain["type"] == "filter",
            let hook = Packet.Hook(rawValue: chain["hook"].stringValue ?? "")
        else { return nil }
        return BaseChain(
            name: chain["name"].stringValue ?? "", hook: hook,
            dropsByDefault: chain["policy"] == "drop")
    }

    /// None for a rule that decides nothing, and one for each entry of a verdict map.
    private static func rules(_ statements: [JSON], _ sets: [String: JSON]) -> [Rule] {
        func resolved(_ value: JSON?) -> JSON? { sets[value.stringValue ?? ""] ?? value }
        // Null stands for a condition that is not understood.
        var conditions: [JSON] = []
        func rule(_ conditions: [JSON], _ verdict: Verdict) -> Rule {
            Rule(matches: { packet in all(conditions.map { test($0, packet) }) }, verdict: verdict)
        }
        for statement in statements {
            if let verdict = verdict(statement) { return [rule(conditions, verdict)] }
            if let map = statement["vmap"] {
                return items(resolved(map["data"])).map { entry in
                    let match: JSON = [
                        "op": "==", "left": map["key"] ?? .null, "right": entry[0] ?? .null,
                    ]
                    return rule(conditions + [match], verdict(entry[1] ?? .null) ?? .accept)
                }
            }
            if var match = statement["match"] {
                match["right"] = resolved(match["right"])
                conditions.append(match)
            } else if !["counter", "log", "mangle"].contains(
                statement.objectValue?.members.first?.name)
            {
                conditions.append(.null)
            }
        }
        return []
    }

    private static func verdict(_ statement: JSON) -> Verdict? {
        guard let member = statement.objectValue?.members.first else { return nil }
        switch member.name {
        case "accept", "queue": return .accept
        case "drop", "reject": return .drop
        case "return": return .return
        case "jump": return .jump(member.value["target"].stringValue ?? "")
        case "goto": return .goto(member.value["target"].stringValue ?? "")
        default: return nil
        }
    }

    private static func test(_ match: JSON, _ packet: Packet) -> Bool? {
        guard let left = match["left"], ["==", "!=", "in"].contains(match["op"].stringValue) else {
            return nil
        }
        // A test of a header implies its protocol, also when it is negated.
        if let header = left["payload"]["protocol"].stringValue,
            !["ip", "th", "ether", packet.transport].contains(header)
        {
            return false
        }
        return any(items(match["right"]).map { test(left, is: $0["elem"]["val"] ?? $0, packet) })
            .map { $0 != (match["op"] == "!=") }
    }

    private static func test(_ key: JSON, is value: JSON, _ packet: Packet) -> Bool? {
        if let keys = key["concat"].arrayValue, let values = value["concat"].arrayValue {
            return all(zip(keys, values).map { test($0, is: $1, packet) })
        }
        let name: String =
            key["meta"]["key"].stringValue ?? key["ct"]["key"].stringValue.map { "ct " + $0 }
            ?? key["payload"]["field"].stringValue ?? ""
        let text: String = value.stringValue ?? ""
        guard !text.hasPrefix("@") else { return nil }
        switch name {
        case "iif", "iifname": return interface(packet.inInterface, matches: text, wildcard: "*")
        case "oif", "oifname": return interface(packet.outInterface, matches: text, wildcard: "*")
        case "nfproto": return text == "ipv4"
        case "l4proto", "protocol":
            if key["meta"] != nil, name == "protocol" { return text == "ip" }
            return text == packet.transport || value == (packet.transport == "tcp" ? 6 : 17)
        case "ct state": return text == "new"
        case "ct status": return text == "dnat" ? packet.isTranslated : nil
        case "dport": return numbers(value)?.contains(Int64(packet.port))
        case "saddr", "daddr":
            guard key["payload"]["protocol"] == "ip",
                let address = name == "saddr" ? packet.source : packet.destination
            else { return nil }
            return numbers(value)?.contains(Int64(address.bits))
        default: return nil
        }
    }

    /// A port, an address, a range of either, or a prefix.
    private static func numbers(_ value: JSON) -> ClosedRange<Int64>? {
        if let address = IPv4Address(value["prefix"]["addr"].stringValue ?? "") {
            let bits: Int = Int(clamping: value["prefix"]["len"].integerValue ?? 32)
            return IPv4Range(address, prefixBits: bits).map {
                Int64($0.first.bits)...Int64($0.last.bits)
            }
        }
        let ends: [Int64] = (value["range"].arrayValue ?? [value]).compactMap {
            $0.integerValue ?? IPv4Address($0.stringValue ?? "").map { Int64($0.bits) }
        }
        guard let low = ends.first, let high = ends.last, low <= high else { return nil }
        return low...high
    }
}
