internal import Primitives

/// Finds the watches that events may concern. Each node watches its own pods; without this, each
/// change of a pod would be tested against the watches of all nodes. Belongs to the event loop.
struct WatchIndex {
    /// A field with its value, as `SelectorValues` has them.
    struct Field {
        let key: Bytes
        let value: Bytes
        let valueHash: Int

        init(key: Bytes, value: Bytes) {
            (self.key, self.value, valueHash) = (key, value, value[...].hashValue)
        }
    }

    private typealias Sessions = [Int: WatchSession]

    /// Those that require no field value: under `/NAME`, else under `NAMESPACE`, else under "".
    private var byPlace: [String: Sessions] = [:]
    /// The others, by key and value.
    private var byField: [Bytes: [Bytes: Sessions]] = [:]

    private static func place(of session: WatchSession) -> String {
        session.filter.name.map { "/" + $0 } ?? session.filter.namespace ?? ""
    }

    mutating func add(_ session: WatchSession) {
        guard let field = session.requiredField else {
            byPlace[Self.place(of: session), default: [:]][session.id] = session
            return
        }
        byField[field.key, default: [:]][field.value, default: [:]][session.id] =
            session
    }

    mutating func remove(_ session: WatchSession) {
        guard let field = session.requiredField else {
            let place: String = Self.place(of: session)
            byPlace[place]?[session.id] = nil
            if byPlace[place]?.isEmpty == true { byPlace[place] = nil }
            return
        }
        byField[field.key]?[field.value]?[session.id] = nil
        if byField[field.key]?[field.value]?.isEmpty == true {
            byField[field.key]?[field.value] = nil
        }
        if byField[field.key]?.isEmpty == true { byField[field.key] = nil }
    }

    func sessions(for events: ArraySlice<CacheEvent>) -> [WatchSession] {
        var found: Sessions = [:]
        for (key, byValue) in byField {
            for object in events.lazy.flatMap({ [$0.object, $0.previous] }) {
                guard let object else { continue }
                guard let values = object.selectorValues, values.hasFields else {
                    for sessions in byValue.values { found.merge(sessions) { $1 } }
                    break
                }
                guard let range = values.range(of: key),
                    let sessions = byValue[Bytes(values.bytes[range])]
                else { continue }
                found.merge(sessions) { $1 }
            }
        }
        var places: Set<String> = [""]
        for event in events where byPlace.count > (byPlace[""] == nil ? 0 : 1) {
            let parts: [Substring.UTF8View] = event.place[...].utf8.split(
                separator: UInt8(ascii: "/"))
            if let name = parts.last { places.insert("/" + String(decoding: name, as: UTF8.self)) }
            if parts.count > 1 { places.insert(String(decoding: parts[0], as: UTF8.self)) }
        }
        var sessions: [WatchSession] = Array(found.values)
        for place in places {
            if let more = byPlace[place] { sessions += more.values }
        }
        return sessions
    }
}
