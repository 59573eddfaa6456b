package import GatewayModel
package import JSONModel

/// The tokens of one route at one gateway, or their sum, and its model servers' own load.
package struct ModelUsage: Equatable, Sendable {
    package struct Counts: Equatable, Sendable {
        package var requests: Int = 0
        package var promptTokens: Int = 0
        package var completionTokens: Int = 0
        /// Requests that were refused for a limit.
        package var limited: Int = 0

        package init() {}

        fileprivate init(_ json: JSON?) {
            (requests, promptTokens) = (json[0].count, json[1].count)
            (completionTokens, limited) = (json[2].count, json[3].count)
        }

        fileprivate var json: JSON {
            .array([requests, promptTokens, completionTokens, limited].map(JSON.init(count:)))
        }

        package mutating func add(_ tokens: TokenMeter.Tokens) {
            promptTokens &+= tokens.prompt
            completionTokens &+= tokens.completion
        }

        fileprivate mutating func add(_ other: Counts) {
            requests &+= other.requests
            limited &+= other.limited
            add(TokenMeter.Tokens(prompt: other.promptTokens, completion: other.completionTokens))
        }
    }

    package struct Revision: Equatable, Sendable {
        package var counts: Counts = Counts()
        /// Of streams: the time until the first event, and each stream's mean time for a further token.
        package var firstToken: RequestCounts = RequestCounts()
        package var perToken: RequestCounts = RequestCounts()

        package init() {}

        /// What one stream gets.
        package var tokensPerSecond: Double? {
            perToken.microseconds > 0
                ? 1e6 * Double(perToken.requests) / Double(perToken.microseconds) : nil
        }
    }

    package var revisions: [String: Revision] = [:]
    /// By the key's name; requests without one have the empty name.
    package var keys: [String: Counts] = [:]
    /// The sum of `spec.scaleMetrics`; nil unless they were read.
    package var engineLoad: Double?
    /// Why they were not.
    package var engineProblem: String?
    /// When either was found, in seconds since 1970; 0 for no load, which cannot go stale.
    package var engineTime: Int = 0

    package init() {}

    package init(_ json: JSON?) {
        for member in json["revisions"].objectValue?.members ?? [] {
            var revision: Revision = Revision()
            revision.counts = Counts(member.value["counts"])
            revision.firstToken = RequestCounts(member.value["firstToken"])
            revision.perToken = RequestCounts(member.value["perToken"])
            revisions[member.name] = revision
        }
        for member in json["keys"].objectValue?.members ?? [] {
            keys[member.name] = Counts(member.value)
        }
        engineLoad = json["engineLoad"].numberValue.map { min(max(0, $0), 1e9) }
        (engineProblem, engineTime) = (json["engineProblem"].stringValue, json["engineTime"].count)
    }

    package var json: JSON {
        var json: JSON = .emptyObject
        for (name, revision) in revisions.sorted(by: { $0.key < $1.key }) {
            json["revisions"][name] = [
                "counts": revision.counts.json, "firstToken": revision.firstToken.json,
                "perToken": revision.perToken.json,
            ]
        }
        var byKey: JSON = .emptyObject
        for (name, counts) in keys.sorted(by: { $0.key < $1.key }) { byKey[name] = counts.json }
        if !keys.isEmpty { json["keys"] = byKey }
        json["engineLoad"] = engineLoad.map(JSON.number)
        json["engineProblem"] = engineProblem.map(JSON.string)
        if engineTime > 0 { json["engineTime"] = JSON(count: engineTime) }
        return json
    }

    /// Adds another gateway's.
    /// - Parameter since: an engine's load from before this time is left out.
    package mutating func add(_ other: ModelUsage, since: Int) {
        for (name, revision) in other.revisions {
            revisions[name, default: Revision()].counts.add(revision.counts)
            revisions[name]?.firstToken.add(revision.firstToken)
            revisions[name]?.perToken.add(revision.perToken)
        }
        for (name, counts) in other.keys { keys[name, default: Counts()].add(counts) }
        guard other.engineTime == 0 || other.engineTime >= since else { return }
        if let load = other.engineLoad { engineLoad = (engineLoad ?? 0) + load }
        engineProblem = engineProblem ?? other.engineProblem
    }

    /// The sum of all samples of some metrics in Prometheus' text format; nil if one has none.
    package static func sum(of names: [String], in page: [UInt8]) -> Double? {
        var sums: [Double?] = names.map { _ in nil }
        for line in page.split(separator: 0x0A) where line.first != 0x23 {
            let name: ArraySlice<UInt8> = line.prefix { $0 != 0x7B && $0 > 0x20 }
            guard let index = names.firstIndex(where: { $0.utf8.elementsEqual(name) }) else {
                continue
            }
            let start: Int = line.lastIndex(of: 0x7D).map { $0 + 1 } ?? name.endIndex
            let word: ArraySlice<UInt8> = line[start...].drop { $0 <= 0x20 }.prefix { $0 > 0x20 }
            guard let value = Double(String(decoding: word, as: UTF8.self)), value.isFinite else {
                continue
            }
            sums[index] = (sums[index] ?? 0) + min(max(0, value), 1e9)
        }
        return sums.contains(nil) ? nil : sums.reduce(0) { $0 + ($1 ?? 0) }
    }
}

extension RouteReport {
    package var usage: ModelUsage {
        get { ModelUsage(measures?.json) }
        set { measures = newValue == ModelUsage() ? nil : CodableJSON(newValue.json) }
    }
}
