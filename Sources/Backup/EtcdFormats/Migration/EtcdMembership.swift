internal import EtcdAPI
internal import JSONModel
internal import Primitives
internal import StoreModel
internal import Wire

/// The members as etcd before 3.6 finds them when it starts: those of a Raft snapshot, with the later changes in its log.
///
/// The list in its database can be stale. It may keep a promoted learner as a learner, or the members from before a restore.
struct EtcdMembership {
    /// The types of raftpb.ConfChange.
    enum Change: UInt64 {
        case addVoter = 0
        case remove = 1
        case update = 2
        case addLearner = 3
    }

    private let listed: [UInt64: WireMember]
    private var current: [UInt64: WireMember] = [:]
    private var removed: Set<UInt64> = []

    /// - Parameters:
    ///   - store: the v2 store of a snapshot; nil at the beginning of the log.
    ///   - listed: the members in the database.
    init(store: JSON?, listed: [WireMember]) throws {
        self.listed = Dictionary(listed.map { ($0.id, $0) }) { $1 }
        let cluster: JSON? = store["Root"]["Children"]["0"]["Children"]
        for node in cluster["members"]["Children"].objectValue?.members ?? [] {
            let parts: JSON? = node.value["Children"]
            guard let id = UInt64(node.name, radix: 16),
                let raft = parts["raftAttributes"]["Value"].stringValue
            else { throw EtcdFileError("member \(node.name) of the snapshot cannot be read") }
            var json = try JSON(parsing: raft)
            let published = try JSON(parsing: parts["attributes"]["Value"].stringValue ?? "{}")
            for field in ["name", "clientURLs"] { json[field] = published[field] }
            current[id] = WireMember(id: id, etcdJSON: json)
        }
        for node in cluster["removed_members"]["Children"].objectValue?.members ?? [] {
            if let id = UInt64(node.name, radix: 16) { removed.insert(id) }
        }
    }

    /// Names and client URLs are no part of a ConfChange, so the database has the latest.
    var members: [WireMember] {
        current.values.sorted { $0.id < $1.id }.map { found in
            guard let published = listed[found.id]?.attributes else { return found }
            var member: WireMember = found
            if !published.name.isEmpty { member.attributes.name = published.name }
            if !published.clientURLs.isEmpty { member.attributes.clientURLs = published.clientURLs }
            return member
        }
    }

    mutating func apply(confChange bytes: Bytes) throws {
        let fields = try WireFields(decoding: ProtobufReader(bytes))
        guard let change = Change(rawValue: fields.number(2)), fields.number(3) != 0 else {
            throw EtcdFileError("the log has an unknown change of members")
        }
        apply(
            change, to: fields.number(3),
            context: change == .remove ? .null : try JSON(parsing: fields[4]))
    }

    /// etcd validates a change only when it applies it, so its log also has those that it refused.
    mutating func apply(_ change: Change, to id: UInt64, context: JSON) {
        guard !removed.contains(id) else { return }
        var member = WireMember(id: id, etcdJSON: context)
        let urls: Set<String> = Set(member.attributes.peerURLs)
        let isTaken: Bool = current.values.contains {
            $0.id != id && !urls.isDisjoint(with: $0.attributes.peerURLs)
        }
        switch change {
        case .remove:
            if current.removeValue(forKey: id) != nil { removed.insert(id) }
        case .update:
            if !isTaken { current[id]?.attributes.peerURLs = member.attributes.peerURLs }
        case .addVoter where context["isPromote"].boolValue == true:
            current[id]?.isLearner = false
        case .addVoter, .addLearner:
            member.isLearner = change == .addLearner
            // A flag limits the learners, so only the database shows whether a second one was accepted.
            let isSurplus: Bool =
                member.isLearner && listed[id] == nil && current.values.contains { $0.isLearner }
            if current[id] == nil, !isTaken, !isSurplus { current[id] = member }
        }
    }
}

extension WireMember {
    init(id: UInt64, etcdJSON json: JSON) {
        func urls(_ name: String) -> [String] {
            (json[name].arrayValue ?? []).compactMap(\.stringValue)
        }
        let attributes = MemberAttributes(
            name: json["name"].stringValue ?? "", peerURLs: urls("peerURLs"),
            clientURLs: urls("clientURLs"))
        self.init(id: id, attributes: attributes, isLearner: json["isLearner"].boolValue == true)
    }
}
