/// The content of Keelson's nftables table, and the transaction that turns one content into
/// another. Unchanged chains and sets are left alone, which keeps clients' session affinity.
package struct Ruleset: Equatable, Sendable {
    package struct Chain: Equatable, Sendable {
        /// Type, hook and priority of a base chain.
        package var hook: String?
        package var rules: [String]
    }

    /// A set or a map.
    package struct Collection: Equatable, Sendable {
        package var keyword: String
        package var declaration: String
        /// Nil if packets fill it.
        package var elements: [String]?
    }

    package static let table: String = "ip keelson"

    package var chains: [String: Chain] = [:]
    package var collections: [String: Collection] = [:]

    package init() {}

    /// The names in the output of `nft list table`. Their content counts as outdated.
    package init(listing: String) {
        for line in listing.split(separator: "\n") {
            let words: [String] = line.split(whereSeparator: \.isWhitespace).map { String($0) }
            guard words.count == 3, words[2] == "{" else { continue }
            if words[0] == "chain" {
                chains[words[1]] = Chain(hook: "unknown", rules: [])
            } else if words[0] == "set" || words[0] == "map" {
                collections[words[1]] = Collection(keyword: words[0], declaration: "")
            }
        }
    }

    /// Input for `nft -f`, which applies it atomically. Empty if nothing differs.
    /// - Parameter old: what the kernel has; nil replaces the table, whatever it holds.
    package func script(replacing old: Ruleset?) -> String {
        guard self != old else { return "" }
        let table: String = Self.table
        var lines: [String] = ["add table \(table)"]
        if old == nil { lines += ["delete table \(table)", "add table \(table)"] }
        let old: Ruleset = old ?? Ruleset()
        let newChains: [(key: String, value: Chain)] =
            chains.filter { old.chains[$0.key] != $0.value }.sorted { $0.key < $1.key }
        let newCollections: [(key: String, value: Collection)] =
            collections.filter { old.collections[$0.key] != $0.value }.sorted { $0.key < $1.key }
        for (name, chain) in newChains {
            lines.append("add chain \(table) \(name)" + (chain.hook.map { " { \($0); }" } ?? ""))
            if old.chains[name] != nil { lines.append("flush chain \(table) \(name)") }
        }
        for (name, collection) in newCollections {
            let subject: String = "\(collection.keyword) \(table) \(name)"
            lines.append("add \(subject) { \(collection.declaration); }")
            guard let elements = collection.elements else { continue }
            if old.collections[name] != nil { lines.append("flush \(subject)") }
            if !elements.isEmpty {
                lines.append("add element \(table) \(name) { \(elements.joined(separator: ", ")) }")
            }
        }
        for (name, chain) in newChains {
            lines += chain.rules.map { "add rule \(table) \(name) \($0)" }
        }
        // Stale chains may refer to one another and to stale sets.
        let stale: [String] = old.chains.keys.filter { chains[$0] == nil }.sorted()
        lines += stale.map { "flush chain \(table) \($0)" }
        for (name, collection) in old.collections.sorted(by: { $0.key < $1.key })
        where collections[name] == nil {
            lines.append("delete \(collection.keyword) \(table) \(name)")
        }
        lines += stale.map { "delete chain \(table) \($0)" }
        return lines.joined(separator: "\n") + "\n"
    }
}
