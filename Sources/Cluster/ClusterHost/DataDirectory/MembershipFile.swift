internal import Certificates
internal import EtcdServer
internal import Messages
internal import ResourceModel

/// `cluster.json`: what a server that joined, or was joined, needs at each start
/// (docs/internals/formats/registry.md).
struct MembershipFile: Sendable {
    /// Nil if flags configure the peers, and while a restored server is alone.
    var peerURL: ServerURL?
    /// The member's name and the API's address, where joining chose them.
    var name: String?
    var apiHost: String?
    /// Until the member has a vote: the response to its join, with credentials to ask for one.
    var pending: StoredV1.PendingJoin?
    /// When the cluster of this member was restored, in milliseconds since 1970.
    var restoreTime: Int64?

    init(peerURL: ServerURL?) { self.peerURL = peerURL }

    /// Nil if there is no file.
    init?(in directory: String) throws {
        guard let text = try PrivateFiles.read(directory + "/cluster.json") else { return nil }
        guard let json = try? JSON(parsing: Array(text.utf8)), json["version"] == 1 else {
            throw LifecycleError("\(directory)/cluster.json is damaged or of a newer version")
        }
        peerURL = try json["peerURL"].stringValue.map { try ServerURL($0) }
        name = json["name"].stringValue
        apiHost = json["apiHost"].stringValue
        pending = json["pending"].map(StoredV1.PendingJoin.init)
        restoreTime = json["restoreTime"].integerValue
    }

    func write(in directory: String) throws {
        var json: JSON = ["version": 1]
        json["peerURL"] = peerURL.map { JSON.string($0.description) }
        json["name"] = name.map(JSON.string)
        json["apiHost"] = apiHost.map(JSON.string)
        json["pending"] = pending?.json
        json["restoreTime"] = restoreTime.map(JSON.integer)
        try PrivateFiles.write([(directory + "/cluster.json", json.encodedText + "\n")])
    }
}
