// Generated from Sources/Tools/Generate/Schemas by `make views`. Do not edit.
// swift-format-ignore-file

package import KeelsonObjectModel
package import ResourceModel

package enum StoredV1 {
    /// The file agent.json. Each `CheckInResponse` is merged into it.
    package struct AgentState: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(version: Int? = nil, secret: String? = nil, node: String? = nil, joinURL: String? = nil, token: String? = nil, authority: String? = nil, authorities: String? = nil, certificate: String? = nil, key: String? = nil, servers: [String]? = nil, network: KeelsonV1.Network? = nil, registryMirrors: JSON? = nil) {
            json = .emptyObject
            if let version { self.version = version }
            if let secret { self.secret = secret }
            if let node { self.node = node }
            if let joinURL { self.joinURL = joinURL }
            if let token { self.token = token }
            if let authority { self.authority = authority }
            if let authorities { self.authorities = authorities }
            if let certificate { self.certificate = certificate }
            if let key { self.key = key }
            if let servers { self.servers = servers }
            if let network { self.network = network }
            if let registryMirrors { self.registryMirrors = registryMirrors }
        }
        package var version: Int { get { json[int: "version"] } set { json[int: "version"] = newValue } }
        package var secret: String? { get { json[stringOrNil: "secret"] } set { json[stringOrNil: "secret"] = newValue } }
        package var node: String? { get { json[stringOrNil: "node"] } set { json[stringOrNil: "node"] = newValue } }
        package var joinURL: String { get { json[string: "joinURL"] } set { json[string: "joinURL"] = newValue } }
        package var token: String? { get { json[stringOrNil: "token"] } set { json[stringOrNil: "token"] = newValue } }
        package var authority: String { get { json[string: "authority"] } set { json[string: "authority"] = newValue } }
        package var authorities: String? { get { json[stringOrNil: "authorities"] } set { json[stringOrNil: "authorities"] = newValue } }
        package var certificate: String? { get { json[stringOrNil: "certificate"] } set { json[stringOrNil: "certificate"] = newValue } }
        package var key: String { get { json[string: "key"] } set { json[string: "key"] = newValue } }
        package var servers: [String] { get { json[strings: "servers"] } set { json[strings: "servers"] = newValue } }
        package var network: KeelsonV1.Network { get { json[view: "network"] } set { json[view: "network"] = newValue } }
        package var registryMirrors: JSON? { get { json["registryMirrors"] } set { json["registryMirrors"] = newValue } }
    }

    /// What a learner needs to ask for its promotion, in cluster.json.
    package struct PendingJoin: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(member: String? = nil, peers: [String]? = nil, servers: [String]? = nil, authority: String? = nil, certificate: String? = nil, key: String? = nil) {
            json = .emptyObject
            if let member { self.member = member }
            if let peers { self.peers = peers }
            if let servers { self.servers = servers }
            if let authority { self.authority = authority }
            if let certificate { self.certificate = certificate }
            if let key { self.key = key }
        }
        package var member: String { get { json[string: "member"] } set { json[string: "member"] = newValue } }
        package var peers: [String] { get { json[strings: "peers"] } set { json[strings: "peers"] = newValue } }
        package var servers: [String] { get { json[strings: "servers"] } set { json[strings: "servers"] = newValue } }
        package var authority: String { get { json[string: "authority"] } set { json[string: "authority"] = newValue } }
        package var certificate: String { get { json[string: "certificate"] } set { json[string: "certificate"] = newValue } }
        package var key: String { get { json[string: "key"] } set { json[string: "key"] = newValue } }
    }

    /// The file restored.json in a restored store.
    package struct RestoreMarker: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(request: String? = nil, restoredTo: String? = nil, location: String? = nil, isRehearsal: Bool? = nil, time: Int64? = nil, isFinished: Bool? = nil, isPointInTime: Bool? = nil, cluster: String? = nil) {
            json = .emptyObject
            if let request { self.request = request }
            if let restoredTo { self.restoredTo = restoredTo }
            if let location { self.location = location }
            if let isRehearsal { self.isRehearsal = isRehearsal }
            if let time { self.time = time }
            if let isFinished { self.isFinished = isFinished }
            if let isPointInTime { self.isPointInTime = isPointInTime }
            if let cluster { self.cluster = cluster }
        }
        package var request: String { get { json[string: "request"] } set { json[string: "request"] = newValue } }
        package var restoredTo: String? { get { json[stringOrNil: "restoredTo"] } set { json[stringOrNil: "restoredTo"] = newValue } }
        package var location: String? { get { json[stringOrNil: "location"] } set { json[stringOrNil: "location"] = newValue } }
        package var isRehearsal: Bool { get { json[bool: "isRehearsal"] } set { json[bool: "isRehearsal"] = newValue } }
        package var time: Int64? { get { json[int64OrNil: "time"] } set { json[int64OrNil: "time"] = newValue } }
        package var isFinished: Bool { get { json[bool: "isFinished"] } set { json[bool: "isFinished"] = newValue } }
        package var isPointInTime: Bool { get { json[bool: "isPointInTime"] } set { json[bool: "isPointInTime"] = newValue } }
        package var cluster: String? { get { json[stringOrNil: "cluster"] } set { json[stringOrNil: "cluster"] = newValue } }
    }

    /// Describes the repository of a claim's backups.
    package struct RepositoryRecord: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(claim: String? = nil, cluster: String? = nil, namespaceUID: String? = nil, password: String? = nil, goneSeconds: Int64? = nil) {
            json = .emptyObject
            if let claim { self.claim = claim }
            if let cluster { self.cluster = cluster }
            if let namespaceUID { self.namespaceUID = namespaceUID }
            if let password { self.password = password }
            if let goneSeconds { self.goneSeconds = goneSeconds }
        }
        package var claim: String { get { json[string: "claim"] } set { json[string: "claim"] = newValue } }
        package var cluster: String? { get { json[stringOrNil: "cluster"] } set { json[stringOrNil: "cluster"] = newValue } }
        package var namespaceUID: String? { get { json[stringOrNil: "namespaceUID"] } set { json[stringOrNil: "namespaceUID"] = newValue } }
        package var password: String? { get { json[stringOrNil: "password"] } set { json[stringOrNil: "password"] = newValue } }
        package var goneSeconds: Int64? { get { json[int64OrNil: "goneSeconds"] } set { json[int64OrNil: "goneSeconds"] = newValue } }
    }

    /// The backup of another cluster that a claim is filled from.
    package struct ImportSource: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(location: String? = nil, directory: String? = nil, claim: String? = nil, backup: String? = nil, password: String? = nil) {
            json = .emptyObject
            if let location { self.location = location }
            if let directory { self.directory = directory }
            if let claim { self.claim = claim }
            if let backup { self.backup = backup }
            if let password { self.password = password }
        }
        package var location: String { get { json[string: "location"] } set { json[string: "location"] = newValue } }
        package var directory: String { get { json[string: "directory"] } set { json[string: "directory"] = newValue } }
        package var claim: String { get { json[string: "claim"] } set { json[string: "claim"] = newValue } }
        package var backup: String { get { json[string: "backup"] } set { json[string: "backup"] = newValue } }
        package var password: String { get { json[string: "password"] } set { json[string: "password"] = newValue } }
    }

    /// How far a backup or a restore of a volume has got.
    package struct VolumeRun: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(id: String? = nil, kind: String? = nil, phase: String? = nil, pods: [String]? = nil, source: String? = nil, backup: String? = nil) {
            json = .emptyObject
            if let id { self.id = id }
            if let kind { self.kind = kind }
            if let phase { self.phase = phase }
            if let pods { self.pods = pods }
            if let source { self.source = source }
            if let backup { self.backup = backup }
        }
        package var id: String { get { json[string: "id"] } set { json[string: "id"] = newValue } }
        package var kind: String { get { json[string: "kind"] } set { json[string: "kind"] = newValue } }
        package var phase: String { get { json[string: "phase"] } set { json[string: "phase"] = newValue } }
        package var pods: [String] { get { json[strings: "pods"] } set { json[strings: "pods"] = newValue } }
        package var source: String? { get { json[stringOrNil: "source"] } set { json[stringOrNil: "source"] = newValue } }
        package var backup: String? { get { json[stringOrNil: "backup"] } set { json[stringOrNil: "backup"] = newValue } }
    }

    /// A backup directory that has too little room for the retention of volumes.
    package struct SpaceShortage: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(location: String? = nil, bytesMax: Int64? = nil, percent: Int? = nil, trimmedClaim: String? = nil, trimmedSeconds: Int64? = nil) {
            json = .emptyObject
            if let location { self.location = location }
            if let bytesMax { self.bytesMax = bytesMax }
            if let percent { self.percent = percent }
            if let trimmedClaim { self.trimmedClaim = trimmedClaim }
            if let trimmedSeconds { self.trimmedSeconds = trimmedSeconds }
        }
        package var location: String { get { json[string: "location"] } set { json[string: "location"] = newValue } }
        package var bytesMax: Int64 { get { json[int64: "bytesMax"] } set { json[int64: "bytesMax"] = newValue } }
        package var percent: Int { get { json[int: "percent"] } set { json[int: "percent"] = newValue } }
        package var trimmedClaim: String? { get { json[stringOrNil: "trimmedClaim"] } set { json[stringOrNil: "trimmedClaim"] = newValue } }
        package var trimmedSeconds: Int64 { get { json[int64: "trimmedSeconds"] } set { json[int64: "trimmedSeconds"] = newValue } }
    }

    /// Digests of what the last recovery file holds.
    package struct RecoveryStamp: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(time: String? = nil, access: String? = nil, member: String? = nil, flags: String? = nil) {
            json = .emptyObject
            if let time { self.time = time }
            if let access { self.access = access }
            if let member { self.member = member }
            if let flags { self.flags = flags }
        }
        package var time: String { get { json[string: "time"] } set { json[string: "time"] = newValue } }
        package var access: String { get { json[string: "access"] } set { json[string: "access"] = newValue } }
        package var member: String { get { json[string: "member"] } set { json[string: "member"] = newValue } }
        package var flags: String { get { json[string: "flags"] } set { json[string: "flags"] = newValue } }
    }

    /// The files flags.json and restore.json of a recovered data directory.
    package struct RecoveredFlags: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(flags: [String]? = nil, environment: StringMap? = nil) {
            json = .emptyObject
            if let flags { self.flags = flags }
            if let environment { self.environment = environment }
        }
        package var flags: [String] { get { json[strings: "flags"] } set { json[strings: "flags"] = newValue } }
        package var environment: StringMap { get { json[view: "environment"] } set { json[view: "environment"] = newValue } }
    }
}
