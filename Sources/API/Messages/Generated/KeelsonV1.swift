// Generated from Sources/Tools/Generate/Schemas by `make views`. Do not edit.
// swift-format-ignore-file

package import KeelsonObjectModel
package import ResourceModel

package enum KeelsonV1 {
    /// A certificate and its key, in PEM.
    package struct KeyPair: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(certificate: String? = nil, key: String? = nil) {
            json = .emptyObject
            if let certificate { self.certificate = certificate }
            if let key { self.key = key }
        }
        package var certificate: String { get { json[string: "certificate"] } set { json[string: "certificate"] = newValue } }
        package var key: String { get { json[string: "key"] } set { json[string: "key"] = newValue } }
    }

    /// The cluster's network mode and address ranges.
    package struct Network: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(mode: String? = nil, pods: String? = nil, services: String? = nil, nodePrefixBits: Int? = nil) {
            json = .emptyObject
            if let mode { self.mode = mode }
            if let pods { self.pods = pods }
            if let services { self.services = services }
            if let nodePrefixBits { self.nodePrefixBits = nodePrefixBits }
        }
        package var mode: String { get { json[string: "mode"] } set { json[string: "mode"] = newValue } }
        package var pods: String { get { json[string: "pods"] } set { json[string: "pods"] = newValue } }
        package var services: String { get { json[string: "services"] } set { json[string: "services"] = newValue } }
        package var nodePrefixBits: Int? { get { json[intOrNil: "nodePrefixBits"] } set { json[intOrNil: "nodePrefixBits"] = newValue } }
    }

    /// The response to `POST join?role=server`.
    package struct ServerJoinResponse: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(authorityKey: String? = nil, servers: [String]? = nil, restoreTime: Int64? = nil, peerAuthority: KeyPair? = nil, member: String? = nil, peers: [String]? = nil) {
            json = .emptyObject
            if let authorityKey { self.authorityKey = authorityKey }
            if let servers { self.servers = servers }
            if let restoreTime { self.restoreTime = restoreTime }
            if let peerAuthority { self.peerAuthority = peerAuthority }
            if let member { self.member = member }
            if let peers { self.peers = peers }
        }
        package var authorityKey: String { get { json[string: "authorityKey"] } set { json[string: "authorityKey"] = newValue } }
        package var servers: [String] { get { json[strings: "servers"] } set { json[strings: "servers"] = newValue } }
        package var restoreTime: Int64? { get { json[int64OrNil: "restoreTime"] } set { json[int64OrNil: "restoreTime"] = newValue } }
        package var peerAuthority: KeyPair? { get { json[viewOrNil: "peerAuthority"] } set { json[viewOrNil: "peerAuthority"] = newValue } }
        package var member: String { get { json[string: "member"] } set { json[string: "member"] = newValue } }
        package var peers: [String] { get { json[strings: "peers"] } set { json[strings: "peers"] = newValue } }
    }

    /// The body of `POST node`, which an agent sends periodically.
    package struct CheckIn: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(address: String? = nil, authority: String? = nil, token: String? = nil, staleAddresses: [String]? = nil, componentProblems: [String]? = nil, canTunnel: Bool? = nil, renew: Bool? = nil, certifyAddress: Bool? = nil, credentials: Credentials? = nil, claim: NodeClaim? = nil, release: Release? = nil, isUnitDisabled: Bool? = nil) {
            json = .emptyObject
            if let address { self.address = address }
            if let authority { self.authority = authority }
            if let token { self.token = token }
            if let staleAddresses { self.staleAddresses = staleAddresses }
            if let componentProblems { self.componentProblems = componentProblems }
            if let canTunnel { self.canTunnel = canTunnel }
            if let renew { self.renew = renew }
            if let certifyAddress { self.certifyAddress = certifyAddress }
            if let credentials { self.credentials = credentials }
            if let claim { self.claim = claim }
            if let release { self.release = release }
            if let isUnitDisabled { self.isUnitDisabled = isUnitDisabled }
        }
        package var address: String? { get { json[stringOrNil: "address"] } set { json[stringOrNil: "address"] = newValue } }
        package var authority: String? { get { json[stringOrNil: "authority"] } set { json[stringOrNil: "authority"] = newValue } }
        package var token: String? { get { json[stringOrNil: "token"] } set { json[stringOrNil: "token"] = newValue } }
        package var staleAddresses: [String] { get { json[strings: "staleAddresses"] } set { json[strings: "staleAddresses"] = newValue } }
        package var componentProblems: [String] { get { json[strings: "componentProblems"] } set { json[strings: "componentProblems"] = newValue } }
        package var canTunnel: Bool { get { json[bool: "canTunnel"] } set { json[bool: "canTunnel"] = newValue } }
        package var renew: Bool { get { json[bool: "renew"] } set { json[bool: "renew"] = newValue } }
        package var certifyAddress: Bool { get { json[bool: "certifyAddress"] } set { json[bool: "certifyAddress"] = newValue } }
        package var credentials: Credentials { get { json[view: "credentials"] } set { json[view: "credentials"] = newValue } }
        package var claim: NodeClaim { get { json[view: "claim"] } set { json[view: "claim"] = newValue } }
        package var release: Release? { get { json[viewOrNil: "release"] } set { json[viewOrNil: "release"] = newValue } }
        package var isUnitDisabled: Bool { get { json[bool: "isUnitDisabled"] } set { json[bool: "isUnitDisabled"] = newValue } }
    }

    /// The response to `POST node` and to `POST join?role=agent`.
    package struct CheckInResponse: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(servers: [String]? = nil, network: Network? = nil, authorities: String? = nil, certificate: String? = nil, key: String? = nil, tunnel: Bool? = nil, serving: KeyPair? = nil, holder: NodeHolder? = nil, upgrade: UpgradeOrder? = nil, registryMirrors: JSON? = nil) {
            json = .emptyObject
            if let servers { self.servers = servers }
            if let network { self.network = network }
            if let authorities { self.authorities = authorities }
            if let certificate { self.certificate = certificate }
            if let key { self.key = key }
            if let tunnel { self.tunnel = tunnel }
            if let serving { self.serving = serving }
            if let holder { self.holder = holder }
            if let upgrade { self.upgrade = upgrade }
            if let registryMirrors { self.registryMirrors = registryMirrors }
        }
        package var servers: [String] { get { json[strings: "servers"] } set { json[strings: "servers"] = newValue } }
        package var network: Network { get { json[view: "network"] } set { json[view: "network"] = newValue } }
        package var authorities: String? { get { json[stringOrNil: "authorities"] } set { json[stringOrNil: "authorities"] = newValue } }
        package var certificate: String? { get { json[stringOrNil: "certificate"] } set { json[stringOrNil: "certificate"] = newValue } }
        package var key: String? { get { json[stringOrNil: "key"] } set { json[stringOrNil: "key"] = newValue } }
        package var tunnel: Bool? { get { json[boolOrNil: "tunnel"] } set { json[boolOrNil: "tunnel"] = newValue } }
        package var serving: KeyPair? { get { json[viewOrNil: "serving"] } set { json[viewOrNil: "serving"] = newValue } }
        package var holder: NodeHolder { get { json[view: "holder"] } set { json[view: "holder"] = newValue } }
        package var upgrade: UpgradeOrder? { get { json[viewOrNil: "upgrade"] } set { json[viewOrNil: "upgrade"] = newValue } }
        package var registryMirrors: JSON? { get { json["registryMirrors"] } set { json["registryMirrors"] = newValue } }
    }

    /// The digest of the CAs that an agent trusts, and its certificates' expiries.
    package struct Credentials: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(authorities: String? = nil, client: Int64? = nil, server: Int64? = nil) {
            json = .emptyObject
            if let authorities { self.authorities = authorities }
            if let client { self.client = client }
            if let server { self.server = server }
        }
        package var authorities: String? { get { json[stringOrNil: "authorities"] } set { json[stringOrNil: "authorities"] = newValue } }
        package var client: Int64? { get { json[int64OrNil: "client"] } set { json[int64OrNil: "client"] = newValue } }
        package var server: Int64? { get { json[int64OrNil: "server"] } set { json[int64OrNil: "server"] = newValue } }
    }

    /// Identifies the process that wants to run a node.
    package struct NodeClaim: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(process: String? = nil, machine: String? = nil, address: String? = nil, moves: Int64? = nil, takesOverAt: Int64? = nil, isDuplicate: Bool? = nil) {
            json = .emptyObject
            if let process { self.process = process }
            if let machine { self.machine = machine }
            if let address { self.address = address }
            if let moves { self.moves = moves }
            if let takesOverAt { self.takesOverAt = takesOverAt }
            if let isDuplicate { self.isDuplicate = isDuplicate }
        }
        package var process: String? { get { json[stringOrNil: "process"] } set { json[stringOrNil: "process"] = newValue } }
        package var machine: String? { get { json[stringOrNil: "machine"] } set { json[stringOrNil: "machine"] = newValue } }
        package var address: String? { get { json[stringOrNil: "address"] } set { json[stringOrNil: "address"] = newValue } }
        package var moves: Int64 { get { json[int64: "moves"] } set { json[int64: "moves"] = newValue } }
        package var takesOverAt: Int64? { get { json[int64OrNil: "takesOverAt"] } set { json[int64OrNil: "takesOverAt"] = newValue } }
        package var isDuplicate: Bool { get { json[bool: "isDuplicate"] } set { json[bool: "isDuplicate"] = newValue } }
    }

    /// The other process that runs the node.
    package struct NodeHolder: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(address: String? = nil, answers: Int64? = nil) {
            json = .emptyObject
            if let address { self.address = address }
            if let answers { self.answers = answers }
        }
        package var address: String { get { json[string: "address"] } set { json[string: "address"] = newValue } }
        package var answers: Int64? { get { json[int64OrNil: "answers"] } set { json[int64OrNil: "answers"] = newValue } }
    }

    /// The response to `DELETE nodes/NAME`.
    package struct NodeRemoval: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(agent: Bool? = nil, waiting: Bool? = nil, awaited: Bool? = nil, member: String? = nil) {
            json = .emptyObject
            if let agent { self.agent = agent }
            if let waiting { self.waiting = waiting }
            if let awaited { self.awaited = awaited }
            if let member { self.member = member }
        }
        package var agent: Bool { get { json[bool: "agent"] } set { json[bool: "agent"] = newValue } }
        package var waiting: Bool { get { json[bool: "waiting"] } set { json[bool: "waiting"] = newValue } }
        package var awaited: Bool { get { json[bool: "awaited"] } set { json[bool: "awaited"] = newValue } }
        package var member: String? { get { json[stringOrNil: "member"] } set { json[stringOrNil: "member"] = newValue } }
    }

    /// The body of `POST tokens`.
    package struct TokenRequest: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(role: String? = nil, ttlSeconds: Int64? = nil) {
            json = .emptyObject
            if let role { self.role = role }
            if let ttlSeconds { self.ttlSeconds = ttlSeconds }
        }
        package var role: String { get { json[string: "role"] } set { json[string: "role"] = newValue } }
        package var ttlSeconds: Int64? { get { json[int64OrNil: "ttlSeconds"] } set { json[int64OrNil: "ttlSeconds"] = newValue } }
    }

    /// The response to `POST tokens`.
    package struct TokenResponse: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(token: String? = nil, url: String? = nil, expires: String? = nil, networkMode: String? = nil, isEncrypted: Bool? = nil) {
            json = .emptyObject
            if let token { self.token = token }
            if let url { self.url = url }
            if let expires { self.expires = expires }
            if let networkMode { self.networkMode = networkMode }
            if let isEncrypted { self.isEncrypted = isEncrypted }
        }
        package var token: String { get { json[string: "token"] } set { json[string: "token"] = newValue } }
        package var url: String { get { json[string: "url"] } set { json[string: "url"] = newValue } }
        package var expires: String { get { json[string: "expires"] } set { json[string: "expires"] = newValue } }
        package var networkMode: String { get { json[string: "networkMode"] } set { json[string: "networkMode"] = newValue } }
        package var isEncrypted: Bool { get { json[bool: "isEncrypted"] } set { json[bool: "isEncrypted"] = newValue } }
    }

    /// The response to `GET tokens`.
    package struct TokenList: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(items: [Token]? = nil) {
            json = .emptyObject
            if let items { self.items = items }
        }
        package var items: [Token] { get { json[views: "items"] } set { json[views: "items"] = newValue } }
    }

    /// A join token without its secret.
    package struct Token: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(id: String? = nil, role: String? = nil, expires: String? = nil) {
            json = .emptyObject
            if let id { self.id = id }
            if let role { self.role = role }
            if let expires { self.expires = expires }
        }
        package var id: String { get { json[string: "id"] } set { json[string: "id"] = newValue } }
        package var role: String { get { json[string: "role"] } set { json[string: "role"] = newValue } }
        package var expires: String { get { json[string: "expires"] } set { json[string: "expires"] = newValue } }
    }

    /// What a machine runs, and how far it has got with the upgrade `run`.
    package struct Release: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(version: String? = nil, architecture: String? = nil, format: String? = nil, formatVersion: Int? = nil, obstacle: String? = nil, isOptedOut: Bool? = nil, run: String? = nil, attempt: Int? = nil, state: String? = nil, message: String? = nil, digest: String? = nil, previousDigest: String? = nil, programFiles: [String]? = nil) {
            json = .emptyObject
            if let version { self.version = version }
            if let architecture { self.architecture = architecture }
            if let format { self.format = format }
            if let formatVersion { self.formatVersion = formatVersion }
            if let obstacle { self.obstacle = obstacle }
            if let isOptedOut { self.isOptedOut = isOptedOut }
            if let run { self.run = run }
            if let attempt { self.attempt = attempt }
            if let state { self.state = state }
            if let message { self.message = message }
            if let digest { self.digest = digest }
            if let previousDigest { self.previousDigest = previousDigest }
            if let programFiles { self.programFiles = programFiles }
        }
        package var version: String { get { json[string: "version"] } set { json[string: "version"] = newValue } }
        package var architecture: String { get { json[string: "architecture"] } set { json[string: "architecture"] = newValue } }
        package var format: String { get { json[string: "format"] } set { json[string: "format"] = newValue } }
        package var formatVersion: Int { get { json[int: "formatVersion"] } set { json[int: "formatVersion"] = newValue } }
        package var obstacle: String? { get { json[stringOrNil: "obstacle"] } set { json[stringOrNil: "obstacle"] = newValue } }
        package var isOptedOut: Bool { get { json[bool: "isOptedOut"] } set { json[bool: "isOptedOut"] = newValue } }
        package var run: String { get { json[string: "run"] } set { json[string: "run"] = newValue } }
        package var attempt: Int { get { json[int: "attempt"] } set { json[int: "attempt"] = newValue } }
        package var state: String { get { json[string: "state"] } set { json[string: "state"] = newValue } }
        package var message: String { get { json[string: "message"] } set { json[string: "message"] = newValue } }
        package var digest: String { get { json[string: "digest"] } set { json[string: "digest"] = newValue } }
        package var previousDigest: String { get { json[string: "previousDigest"] } set { json[string: "previousDigest"] = newValue } }
        package var programFiles: [String] { get { json[strings: "programFiles"] } set { json[strings: "programFiles"] = newValue } }
    }

    /// What a machine is to do with a release's file.
    package struct UpgradeOrder: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(run: String? = nil, attempt: Int? = nil, action: String? = nil, sha256: String? = nil, sizeBytes: Int? = nil, timeoutSeconds: Int? = nil) {
            json = .emptyObject
            if let run { self.run = run }
            if let attempt { self.attempt = attempt }
            if let action { self.action = action }
            if let sha256 { self.sha256 = sha256 }
            if let sizeBytes { self.sizeBytes = sizeBytes }
            if let timeoutSeconds { self.timeoutSeconds = timeoutSeconds }
        }
        package var run: String { get { json[string: "run"] } set { json[string: "run"] = newValue } }
        package var attempt: Int { get { json[int: "attempt"] } set { json[int: "attempt"] = newValue } }
        package var action: String { get { json[string: "action"] } set { json[string: "action"] = newValue } }
        package var sha256: String { get { json[string: "sha256"] } set { json[string: "sha256"] = newValue } }
        package var sizeBytes: Int { get { json[int: "sizeBytes"] } set { json[int: "sizeBytes"] = newValue } }
        package var timeoutSeconds: Int { get { json[int: "timeoutSeconds"] } set { json[int: "timeoutSeconds"] = newValue } }
    }

    /// The response to `GET releases`.
    package struct MachineList: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(items: [Machine]? = nil) {
            json = .emptyObject
            if let items { self.items = items }
        }
        package var items: [Machine] { get { json[views: "items"] } set { json[views: "items"] = newValue } }
    }

    /// A server or an agent. One of an earlier version reports no release.
    package struct Machine: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(name: String? = nil, isServer: Bool? = nil, isUp: Bool? = nil, release: Release? = nil) {
            json = .emptyObject
            if let name { self.name = name }
            if let isServer { self.isServer = isServer }
            if let isUp { self.isUp = isUp }
            if let release { self.release = release }
        }
        package var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        package var isServer: Bool { get { json[bool: "isServer"] } set { json[bool: "isServer"] = newValue } }
        package var isUp: Bool { get { json[bool: "isUp"] } set { json[bool: "isUp"] = newValue } }
        package var release: Release? { get { json[viewOrNil: "release"] } set { json[viewOrNil: "release"] = newValue } }
    }

    /// The response to `GET epochs`, the oldest first.
    package struct EpochList: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(items: [Epoch]? = nil) {
            json = .emptyObject
            if let items { self.items = items }
        }
        package var items: [Epoch] { get { json[views: "items"] } set { json[views: "items"] = newValue } }
    }

    /// A stretch of the store's history. It follows the write of `revision`.
    package struct Epoch: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(id: String? = nil, revision: Int64? = nil) {
            json = .emptyObject
            if let id { self.id = id }
            if let revision { self.revision = revision }
        }
        package var id: String { get { json[string: "id"] } set { json[string: "id"] = newValue } }
        package var revision: Int64 { get { json[int64: "revision"] } set { json[int64: "revision"] = newValue } }
    }

    /// The response to `GET servers`. The server that responds comes first.
    package struct ServerList: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(items: [Server]? = nil) {
            json = .emptyObject
            if let items { self.items = items }
        }
        package var items: [Server] { get { json[views: "items"] } set { json[views: "items"] = newValue } }
    }

    /// A server and its member of the store.
    package struct Server: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(url: String? = nil, node: String? = nil, member: String? = nil, name: String? = nil, peers: String? = nil, peerAuthority: String? = nil) {
            json = .emptyObject
            if let url { self.url = url }
            if let node { self.node = node }
            if let member { self.member = member }
            if let name { self.name = name }
            if let peers { self.peers = peers }
            if let peerAuthority { self.peerAuthority = peerAuthority }
        }
        package var url: String? { get { json[stringOrNil: "url"] } set { json[stringOrNil: "url"] = newValue } }
        package var node: String? { get { json[stringOrNil: "node"] } set { json[stringOrNil: "node"] = newValue } }
        package var member: String? { get { json[stringOrNil: "member"] } set { json[stringOrNil: "member"] = newValue } }
        package var name: String? { get { json[stringOrNil: "name"] } set { json[stringOrNil: "name"] = newValue } }
        package var peers: String? { get { json[stringOrNil: "peers"] } set { json[stringOrNil: "peers"] = newValue } }
        package var peerAuthority: String? { get { json[stringOrNil: "peerAuthority"] } set { json[stringOrNil: "peerAuthority"] = newValue } }
    }

    /// The response to `GET status`.
    package struct ServerStatus: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(problems: [Problem]? = nil, rehearsal: Rehearsal? = nil, member: MemberStatus? = nil) {
            json = .emptyObject
            if let problems { self.problems = problems }
            if let rehearsal { self.rehearsal = rehearsal }
            if let member { self.member = member }
        }
        package var problems: [Problem] { get { json[views: "problems"] } set { json[views: "problems"] = newValue } }
        package var rehearsal: Rehearsal? { get { json[viewOrNil: "rehearsal"] } set { json[viewOrNil: "rehearsal"] = newValue } }
        package var member: MemberStatus? { get { json[viewOrNil: "member"] } set { json[viewOrNil: "member"] = newValue } }
    }

    /// A fault that a server has found. It names a node if it is not about the server itself.
    package struct Problem: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(reason: String? = nil, message: String? = nil, node: String? = nil) {
            json = .emptyObject
            if let reason { self.reason = reason }
            if let message { self.message = message }
            if let node { self.node = node }
        }
        package var reason: String { get { json[string: "reason"] } set { json[string: "reason"] = newValue } }
        package var message: String { get { json[string: "message"] } set { json[string: "message"] = newValue } }
        package var node: String? { get { json[stringOrNil: "node"] } set { json[stringOrNil: "node"] = newValue } }
    }

    /// Marks a cluster that was restored as a rehearsal.
    package struct Rehearsal: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(allowsEgress: Bool? = nil) {
            json = .emptyObject
            if let allowsEgress { self.allowsEgress = allowsEgress }
        }
        package var allowsEgress: Bool { get { json[bool: "allowsEgress"] } set { json[bool: "allowsEgress"] = newValue } }
    }

    /// The state of a server's member of the store.
    package struct MemberStatus: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(id: String? = nil, isLeader: Bool? = nil, term: Int64? = nil, sizeBytes: Int64? = nil, appliedIndex: Int64? = nil) {
            json = .emptyObject
            if let id { self.id = id }
            if let isLeader { self.isLeader = isLeader }
            if let term { self.term = term }
            if let sizeBytes { self.sizeBytes = sizeBytes }
            if let appliedIndex { self.appliedIndex = appliedIndex }
        }
        package var id: String { get { json[string: "id"] } set { json[string: "id"] = newValue } }
        package var isLeader: Bool { get { json[bool: "isLeader"] } set { json[bool: "isLeader"] = newValue } }
        package var term: Int64 { get { json[int64: "term"] } set { json[int64: "term"] = newValue } }
        package var sizeBytes: Int64 { get { json[int64: "sizeBytes"] } set { json[int64: "sizeBytes"] = newValue } }
        package var appliedIndex: Int64? { get { json[int64OrNil: "appliedIndex"] } set { json[int64OrNil: "appliedIndex"] = newValue } }
    }

    /// The response to `GET time`.
    package struct ServerTime: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(time: String? = nil) {
            json = .emptyObject
            if let time { self.time = time }
        }
        package var time: String { get { json[string: "time"] } set { json[string: "time"] = newValue } }
    }

    /// The response to `GET restore`. It is empty if there was no restore.
    package struct LastRestore: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(time: Int64? = nil, members: [String]? = nil) {
            json = .emptyObject
            if let time { self.time = time }
            if let members { self.members = members }
        }
        package var time: Int64 { get { json[int64: "time"] } set { json[int64: "time"] = newValue } }
        package var members: [String] { get { json[strings: "members"] } set { json[strings: "members"] = newValue } }
    }

    /// The response to `GET certificates`.
    package struct CertificateList: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(cluster: [Certificate]? = nil, server: [Certificate]? = nil) {
            json = .emptyObject
            if let cluster { self.cluster = cluster }
            if let server { self.server = server }
        }
        package var cluster: [Certificate] { get { json[views: "cluster"] } set { json[views: "cluster"] = newValue } }
        package var server: [Certificate] { get { json[views: "server"] } set { json[views: "server"] = newValue } }
    }

    /// A certificate and its expiry.
    package struct Certificate: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(name: String? = nil, node: String? = nil, note: String? = nil, expires: String? = nil) {
            json = .emptyObject
            if let name { self.name = name }
            if let node { self.node = node }
            if let note { self.note = note }
            if let expires { self.expires = expires }
        }
        package var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        package var node: String { get { json[string: "node"] } set { json[string: "node"] = newValue } }
        package var note: String { get { json[string: "note"] } set { json[string: "note"] = newValue } }
        package var expires: String? { get { json[stringOrNil: "expires"] } set { json[stringOrNil: "expires"] = newValue } }
    }

    /// The body of `POST certificates/NAME`.
    package struct RotationRequest: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(finish: Bool? = nil, force: Bool? = nil) {
            json = .emptyObject
            if let finish { self.finish = finish }
            if let force { self.force = force }
        }
        package var finish: Bool { get { json[bool: "finish"] } set { json[bool: "finish"] = newValue } }
        package var force: Bool { get { json[bool: "force"] } set { json[bool: "force"] = newValue } }
    }

    /// The body of `POST member/ID`: a gRPC method and its message in base64.
    package struct MemberRequest: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(method: String? = nil, request: String? = nil) {
            json = .emptyObject
            if let method { self.method = method }
            if let request { self.request = request }
        }
        package var method: String? { get { json[stringOrNil: "method"] } set { json[stringOrNil: "method"] = newValue } }
        package var request: String? { get { json[stringOrNil: "request"] } set { json[stringOrNil: "request"] = newValue } }
    }

    /// The response to `POST member/ID`.
    package struct MemberResponse: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(response: String? = nil) {
            json = .emptyObject
            if let response { self.response = response }
        }
        package var response: String? { get { json[stringOrNil: "response"] } set { json[stringOrNil: "response"] = newValue } }
    }

    /// The response to `GET history`. The routes below it add these fields too.
    package struct History: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(revision: Int64? = nil, oldest: HistoryStart? = nil, hasBackup: Bool? = nil, warning: String? = nil) {
            json = .emptyObject
            if let revision { self.revision = revision }
            if let oldest { self.oldest = oldest }
            if let hasBackup { self.hasBackup = hasBackup }
            if let warning { self.warning = warning }
        }
        package var revision: Int64? { get { json[int64OrNil: "revision"] } set { json[int64OrNil: "revision"] = newValue } }
        package var oldest: HistoryStart { get { json[view: "oldest"] } set { json[view: "oldest"] = newValue } }
        package var hasBackup: Bool { get { json[bool: "hasBackup"] } set { json[bool: "hasBackup"] = newValue } }
        package var warning: String? { get { json[stringOrNil: "warning"] } set { json[stringOrNil: "warning"] = newValue } }
    }

    /// The oldest state that can be read.
    package struct HistoryStart: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(time: String? = nil, revision: Int64? = nil, source: String? = nil) {
            json = .emptyObject
            if let time { self.time = time }
            if let revision { self.revision = revision }
            if let source { self.source = source }
        }
        package var time: String { get { json[string: "time"] } set { json[string: "time"] = newValue } }
        package var revision: Int64 { get { json[int64: "revision"] } set { json[int64: "revision"] = newValue } }
        package var source: String { get { json[string: "source"] } set { json[string: "source"] = newValue } }
    }

    /// The response to `GET history/moment`.
    package struct HistoryMoment: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(revision: Int64? = nil, time: String? = nil, isExact: Bool? = nil) {
            json = .emptyObject
            if let revision { self.revision = revision }
            if let time { self.time = time }
            if let isExact { self.isExact = isExact }
        }
        package var revision: Int64? { get { json[int64OrNil: "revision"] } set { json[int64OrNil: "revision"] = newValue } }
        package var time: String { get { json[string: "time"] } set { json[string: "time"] = newValue } }
        package var isExact: Bool { get { json[bool: "isExact"] } set { json[bool: "isExact"] = newValue } }
    }

    /// The body of `POST history/backups`, which takes a backup unless it prunes.
    package struct SnapshotRequest: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(name: String? = nil, keepSeconds: Int64? = nil, prune: PruneRequest? = nil, purpose: String? = nil, since: Int64? = nil, dryRun: Bool? = nil, show: String? = nil, recoveryFile: Bool? = nil, savesVolumes: Bool? = nil, claims: [String]? = nil) {
            json = .emptyObject
            if let name { self.name = name }
            if let keepSeconds { self.keepSeconds = keepSeconds }
            if let prune { self.prune = prune }
            if let purpose { self.purpose = purpose }
            if let since { self.since = since }
            if let dryRun { self.dryRun = dryRun }
            if let show { self.show = show }
            if let recoveryFile { self.recoveryFile = recoveryFile }
            if let savesVolumes { self.savesVolumes = savesVolumes }
            if let claims { self.claims = claims }
        }
        package var name: String? { get { json[stringOrNil: "name"] } set { json[stringOrNil: "name"] = newValue } }
        package var keepSeconds: Int64? { get { json[int64OrNil: "keepSeconds"] } set { json[int64OrNil: "keepSeconds"] = newValue } }
        package var prune: PruneRequest { get { json[view: "prune"] } set { json[view: "prune"] = newValue } }
        package var purpose: String? { get { json[stringOrNil: "purpose"] } set { json[stringOrNil: "purpose"] = newValue } }
        package var since: Int64? { get { json[int64OrNil: "since"] } set { json[int64OrNil: "since"] = newValue } }
        package var dryRun: Bool { get { json[bool: "dryRun"] } set { json[bool: "dryRun"] = newValue } }
        package var show: String? { get { json[stringOrNil: "show"] } set { json[stringOrNil: "show"] = newValue } }
        package var recoveryFile: Bool { get { json[bool: "recoveryFile"] } set { json[bool: "recoveryFile"] = newValue } }
        package var savesVolumes: Bool { get { json[bool: "savesVolumes"] } set { json[bool: "savesVolumes"] = newValue } }
        package var claims: [String] { get { json[strings: "claims"] } set { json[strings: "claims"] = newValue } }
    }

    /// Removes names, and then the backups that retention does not keep.
    package struct PruneRequest: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(names: [String]? = nil, dryRun: Bool? = nil, retention: JSON? = nil) {
            json = .emptyObject
            if let names { self.names = names }
            if let dryRun { self.dryRun = dryRun }
            if let retention { self.retention = retention }
        }
        package var names: [String] { get { json[strings: "names"] } set { json[strings: "names"] = newValue } }
        package var dryRun: Bool { get { json[bool: "dryRun"] } set { json[bool: "dryRun"] = newValue } }
        package var retention: JSON? { get { json["retention"] } set { json["retention"] = newValue } }
    }

    /// The response of `history/backups`, newest first. A POST lists what it took or removed.
    package struct SnapshotList: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(location: String? = nil, retention: String? = nil, items: [Snapshot]? = nil, ranges: [TimeRange]? = nil, now: Int64? = nil, recoveryFile: RecoveryFile? = nil, recoveryNote: String? = nil, savesVolumes: Bool? = nil, pending: [String]? = nil, server: String? = nil) {
            json = .emptyObject
            if let location { self.location = location }
            if let retention { self.retention = retention }
            if let items { self.items = items }
            if let ranges { self.ranges = ranges }
            if let now { self.now = now }
            if let recoveryFile { self.recoveryFile = recoveryFile }
            if let recoveryNote { self.recoveryNote = recoveryNote }
            if let savesVolumes { self.savesVolumes = savesVolumes }
            if let pending { self.pending = pending }
            if let server { self.server = server }
        }
        package var location: String? { get { json[stringOrNil: "location"] } set { json[stringOrNil: "location"] = newValue } }
        package var retention: String? { get { json[stringOrNil: "retention"] } set { json[stringOrNil: "retention"] = newValue } }
        package var items: [Snapshot] { get { json[views: "items"] } set { json[views: "items"] = newValue } }
        package var ranges: [TimeRange] { get { json[views: "ranges"] } set { json[views: "ranges"] = newValue } }
        package var now: Int64? { get { json[int64OrNil: "now"] } set { json[int64OrNil: "now"] = newValue } }
        package var recoveryFile: RecoveryFile? { get { json[viewOrNil: "recoveryFile"] } set { json[viewOrNil: "recoveryFile"] = newValue } }
        package var recoveryNote: String? { get { json[stringOrNil: "recoveryNote"] } set { json[stringOrNil: "recoveryNote"] = newValue } }
        package var savesVolumes: Bool { get { json[bool: "savesVolumes"] } set { json[bool: "savesVolumes"] = newValue } }
        package var pending: [String] { get { json[strings: "pending"] } set { json[strings: "pending"] = newValue } }
        package var server: String? { get { json[stringOrNil: "server"] } set { json[stringOrNil: "server"] = newValue } }
    }

    /// One backup. A name keeps it until it expires.
    package struct Snapshot: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(time: String? = nil, revision: Int64? = nil, cluster: String? = nil, file: String? = nil, name: String? = nil, expires: String? = nil, purpose: String? = nil, state: String? = nil, gaps: [String]? = nil, record: BackupRecord? = nil, warnings: [String]? = nil) {
            json = .emptyObject
            if let time { self.time = time }
            if let revision { self.revision = revision }
            if let cluster { self.cluster = cluster }
            if let file { self.file = file }
            if let name { self.name = name }
            if let expires { self.expires = expires }
            if let purpose { self.purpose = purpose }
            if let state { self.state = state }
            if let gaps { self.gaps = gaps }
            if let record { self.record = record }
            if let warnings { self.warnings = warnings }
        }
        package var time: String { get { json[string: "time"] } set { json[string: "time"] = newValue } }
        package var revision: Int64 { get { json[int64: "revision"] } set { json[int64: "revision"] = newValue } }
        package var cluster: String { get { json[string: "cluster"] } set { json[string: "cluster"] = newValue } }
        package var file: String { get { json[string: "file"] } set { json[string: "file"] = newValue } }
        package var name: String? { get { json[stringOrNil: "name"] } set { json[stringOrNil: "name"] = newValue } }
        package var expires: String? { get { json[stringOrNil: "expires"] } set { json[stringOrNil: "expires"] = newValue } }
        package var purpose: String? { get { json[stringOrNil: "purpose"] } set { json[stringOrNil: "purpose"] = newValue } }
        package var state: String? { get { json[stringOrNil: "state"] } set { json[stringOrNil: "state"] = newValue } }
        package var gaps: [String] { get { json[strings: "gaps"] } set { json[strings: "gaps"] = newValue } }
        package var record: BackupRecord? { get { json[viewOrNil: "record"] } set { json[viewOrNil: "record"] = newValue } }
        package var warnings: [String] { get { json[strings: "warnings"] } set { json[strings: "warnings"] = newValue } }
    }

    /// Exactly what a backup holds. A location has one beside each snapshot.
    package struct BackupRecord: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(version: Int? = nil, purpose: String? = nil, time: String? = nil, revision: Int64? = nil, cluster: String? = nil, clusterUID: String? = nil, parent: String? = nil, locationMark: String? = nil, claims: [RecordedClaim]? = nil, files: [RecordedFile]? = nil, sets: [RecordedSet]? = nil, name: String? = nil, expirySeconds: Int64? = nil, hasCopy: Bool? = nil, since: Int64? = nil, drillTime: String? = nil) {
            json = .emptyObject
            if let version { self.version = version }
            if let purpose { self.purpose = purpose }
            if let time { self.time = time }
            if let revision { self.revision = revision }
            if let cluster { self.cluster = cluster }
            if let clusterUID { self.clusterUID = clusterUID }
            if let parent { self.parent = parent }
            if let locationMark { self.locationMark = locationMark }
            if let claims { self.claims = claims }
            if let files { self.files = files }
            if let sets { self.sets = sets }
            if let name { self.name = name }
            if let expirySeconds { self.expirySeconds = expirySeconds }
            if let hasCopy { self.hasCopy = hasCopy }
            if let since { self.since = since }
            if let drillTime { self.drillTime = drillTime }
        }
        package var version: Int { get { json[int: "version"] } set { json[int: "version"] = newValue } }
        package var purpose: String { get { json[string: "purpose"] } set { json[string: "purpose"] = newValue } }
        package var time: String { get { json[string: "time"] } set { json[string: "time"] = newValue } }
        package var revision: Int64 { get { json[int64: "revision"] } set { json[int64: "revision"] = newValue } }
        package var cluster: String { get { json[string: "cluster"] } set { json[string: "cluster"] = newValue } }
        package var clusterUID: String? { get { json[stringOrNil: "clusterUID"] } set { json[stringOrNil: "clusterUID"] = newValue } }
        package var parent: String? { get { json[stringOrNil: "parent"] } set { json[stringOrNil: "parent"] = newValue } }
        package var locationMark: String? { get { json[stringOrNil: "locationMark"] } set { json[stringOrNil: "locationMark"] = newValue } }
        package var claims: [RecordedClaim] { get { json[views: "claims"] } set { json[views: "claims"] = newValue } }
        package var files: [RecordedFile] { get { json[views: "files"] } set { json[views: "files"] = newValue } }
        package var sets: [RecordedSet] { get { json[views: "sets"] } set { json[views: "sets"] = newValue } }
        package var name: String? { get { json[stringOrNil: "name"] } set { json[stringOrNil: "name"] = newValue } }
        package var expirySeconds: Int64? { get { json[int64OrNil: "expirySeconds"] } set { json[int64OrNil: "expirySeconds"] = newValue } }
        package var hasCopy: Bool { get { json[bool: "hasCopy"] } set { json[bool: "hasCopy"] = newValue } }
        package var since: Int64? { get { json[int64OrNil: "since"] } set { json[int64OrNil: "since"] = newValue } }
        package var drillTime: String? { get { json[stringOrNil: "drillTime"] } set { json[stringOrNil: "drillTime"] = newValue } }
    }

    /// The volume backup of a claim, or why there is none.
    package struct RecordedClaim: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(namespace: String? = nil, name: String? = nil, uid: String? = nil, backup: String? = nil, place: String? = nil, missing: String? = nil, isExempt: Bool? = nil, isPending: Bool? = nil, hasFailed: Bool? = nil, group: String? = nil) {
            json = .emptyObject
            if let namespace { self.namespace = namespace }
            if let name { self.name = name }
            if let uid { self.uid = uid }
            if let backup { self.backup = backup }
            if let place { self.place = place }
            if let missing { self.missing = missing }
            if let isExempt { self.isExempt = isExempt }
            if let isPending { self.isPending = isPending }
            if let hasFailed { self.hasFailed = hasFailed }
            if let group { self.group = group }
        }
        package var namespace: String { get { json[string: "namespace"] } set { json[string: "namespace"] = newValue } }
        package var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        package var uid: String { get { json[string: "uid"] } set { json[string: "uid"] = newValue } }
        package var backup: String? { get { json[stringOrNil: "backup"] } set { json[stringOrNil: "backup"] = newValue } }
        package var place: String? { get { json[stringOrNil: "place"] } set { json[stringOrNil: "place"] = newValue } }
        package var missing: String? { get { json[stringOrNil: "missing"] } set { json[stringOrNil: "missing"] = newValue } }
        package var isExempt: Bool { get { json[bool: "isExempt"] } set { json[bool: "isExempt"] = newValue } }
        package var isPending: Bool { get { json[bool: "isPending"] } set { json[bool: "isPending"] = newValue } }
        package var hasFailed: Bool { get { json[bool: "hasFailed"] } set { json[bool: "hasFailed"] = newValue } }
        package var group: String? { get { json[stringOrNil: "group"] } set { json[stringOrNil: "group"] = newValue } }
    }

    /// An uploaded model or an imported image, as the digests of its pieces.
    package struct RecordedFile: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(name: String? = nil, digests: [String]? = nil, missing: String? = nil, isExempt: Bool? = nil, isPending: Bool? = nil, hasFailed: Bool? = nil) {
            json = .emptyObject
            if let name { self.name = name }
            if let digests { self.digests = digests }
            if let missing { self.missing = missing }
            if let isExempt { self.isExempt = isExempt }
            if let isPending { self.isPending = isPending }
            if let hasFailed { self.hasFailed = hasFailed }
        }
        package var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        package var digests: [String] { get { json[strings: "digests"] } set { json[strings: "digests"] = newValue } }
        package var missing: String? { get { json[stringOrNil: "missing"] } set { json[stringOrNil: "missing"] = newValue } }
        package var isExempt: Bool { get { json[bool: "isExempt"] } set { json[bool: "isExempt"] = newValue } }
        package var isPending: Bool { get { json[bool: "isPending"] } set { json[bool: "isPending"] = newValue } }
        package var hasFailed: Bool { get { json[bool: "hasFailed"] } set { json[bool: "hasFailed"] = newValue } }
    }

    /// The commit of a ManifestSet.
    package struct RecordedSet: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(name: String? = nil, commit: String? = nil) {
            json = .emptyObject
            if let name { self.name = name }
            if let commit { self.commit = commit }
        }
        package var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        package var commit: String { get { json[string: "commit"] } set { json[string: "commit"] = newValue } }
    }

    /// All that a blank machine needs to become the cluster.
    package struct RecoveryFile: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(version: Int? = nil, time: String? = nil, location: String? = nil, encryptionKey: String? = nil, credentials: StringMap? = nil, flags: [String]? = nil, files: [FlagFile]? = nil, cluster: String? = nil, clusterUID: String? = nil) {
            json = .emptyObject
            if let version { self.version = version }
            if let time { self.time = time }
            if let location { self.location = location }
            if let encryptionKey { self.encryptionKey = encryptionKey }
            if let credentials { self.credentials = credentials }
            if let flags { self.flags = flags }
            if let files { self.files = files }
            if let cluster { self.cluster = cluster }
            if let clusterUID { self.clusterUID = clusterUID }
        }
        package var version: Int { get { json[int: "version"] } set { json[int: "version"] = newValue } }
        package var time: String { get { json[string: "time"] } set { json[string: "time"] = newValue } }
        package var location: String { get { json[string: "location"] } set { json[string: "location"] = newValue } }
        package var encryptionKey: String? { get { json[stringOrNil: "encryptionKey"] } set { json[stringOrNil: "encryptionKey"] = newValue } }
        package var credentials: StringMap { get { json[view: "credentials"] } set { json[view: "credentials"] = newValue } }
        package var flags: [String] { get { json[strings: "flags"] } set { json[strings: "flags"] = newValue } }
        package var files: [FlagFile] { get { json[views: "files"] } set { json[views: "files"] = newValue } }
        package var cluster: String? { get { json[stringOrNil: "cluster"] } set { json[stringOrNil: "cluster"] = newValue } }
        package var clusterUID: String? { get { json[stringOrNil: "clusterUID"] } set { json[stringOrNil: "clusterUID"] = newValue } }
    }

    /// The content, in base64, of a file that a flag names after a prefix.
    package struct FlagFile: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(flag: String? = nil, prefix: String? = nil, content: String? = nil) {
            json = .emptyObject
            if let flag { self.flag = flag }
            if let prefix { self.prefix = prefix }
            if let content { self.content = content }
        }
        package var flag: String { get { json[string: "flag"] } set { json[string: "flag"] = newValue } }
        package var prefix: String { get { json[string: "prefix"] } set { json[string: "prefix"] = newValue } }
        package var content: String { get { json[string: "content"] } set { json[string: "content"] = newValue } }
    }

    /// A period in which every moment can be restored.
    package struct TimeRange: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(cluster: String? = nil, first: String? = nil, last: String? = nil) {
            json = .emptyObject
            if let cluster { self.cluster = cluster }
            if let first { self.first = first }
            if let last { self.last = last }
        }
        package var cluster: String { get { json[string: "cluster"] } set { json[string: "cluster"] = newValue } }
        package var first: String { get { json[string: "first"] } set { json[string: "first"] = newValue } }
        package var last: String { get { json[string: "last"] } set { json[string: "last"] = newValue } }
    }

    /// The response to `GET history/objects`.
    package struct HistoryObjectList: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(revision: Int64? = nil, items: [HistoryObject]? = nil) {
            json = .emptyObject
            if let revision { self.revision = revision }
            if let items { self.items = items }
        }
        package var revision: Int64 { get { json[int64: "revision"] } set { json[int64: "revision"] = newValue } }
        package var items: [HistoryObject] { get { json[views: "items"] } set { json[views: "items"] = newValue } }
    }

    /// An object as it was at a revision.
    package struct HistoryObject: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(resource: String? = nil, object: Resource? = nil) {
            json = .emptyObject
            if let resource { self.resource = resource }
            if let object { self.object = object }
        }
        package var resource: String { get { json[string: "resource"] } set { json[string: "resource"] = newValue } }
        package var object: Resource { get { json[view: "object"] } set { json[view: "object"] = newValue } }
    }

    /// The response to `GET history/changes`.
    package struct ChangeList: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(revision: Int64? = nil, items: [Change]? = nil, next: String? = nil, gaps: [RevisionRange]? = nil) {
            json = .emptyObject
            if let revision { self.revision = revision }
            if let items { self.items = items }
            if let next { self.next = next }
            if let gaps { self.gaps = gaps }
        }
        package var revision: Int64 { get { json[int64: "revision"] } set { json[int64: "revision"] = newValue } }
        package var items: [Change] { get { json[views: "items"] } set { json[views: "items"] = newValue } }
        package var next: String? { get { json[stringOrNil: "next"] } set { json[stringOrNil: "next"] = newValue } }
        package var gaps: [RevisionRange] { get { json[views: "gaps"] } set { json[views: "gaps"] = newValue } }
    }

    /// One write to an object.
    package struct Change: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(revision: Int64? = nil, time: String? = nil, type: String? = nil, resource: String? = nil, kind: String? = nil, name: String? = nil, namespace: String? = nil, user: String? = nil, byController: Bool? = nil, manager: String? = nil, fields: [String]? = nil) {
            json = .emptyObject
            if let revision { self.revision = revision }
            if let time { self.time = time }
            if let type { self.type = type }
            if let resource { self.resource = resource }
            if let kind { self.kind = kind }
            if let name { self.name = name }
            if let namespace { self.namespace = namespace }
            if let user { self.user = user }
            if let byController { self.byController = byController }
            if let manager { self.manager = manager }
            if let fields { self.fields = fields }
        }
        package var revision: Int64 { get { json[int64: "revision"] } set { json[int64: "revision"] = newValue } }
        package var time: String { get { json[string: "time"] } set { json[string: "time"] = newValue } }
        package var type: String { get { json[string: "type"] } set { json[string: "type"] = newValue } }
        package var resource: String { get { json[string: "resource"] } set { json[string: "resource"] = newValue } }
        package var kind: String { get { json[string: "kind"] } set { json[string: "kind"] = newValue } }
        package var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        package var namespace: String? { get { json[stringOrNil: "namespace"] } set { json[stringOrNil: "namespace"] = newValue } }
        package var user: String? { get { json[stringOrNil: "user"] } set { json[stringOrNil: "user"] = newValue } }
        package var byController: Bool { get { json[bool: "byController"] } set { json[bool: "byController"] = newValue } }
        package var manager: String? { get { json[stringOrNil: "manager"] } set { json[stringOrNil: "manager"] = newValue } }
        package var fields: [String] { get { json[strings: "fields"] } set { json[strings: "fields"] = newValue } }
    }

    /// Revisions that the backup lacks.
    package struct RevisionRange: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(first: Int64? = nil, last: Int64? = nil) {
            json = .emptyObject
            if let first { self.first = first }
            if let last { self.last = last }
        }
        package var first: Int64 { get { json[int64: "first"] } set { json[int64: "first"] = newValue } }
        package var last: Int64 { get { json[int64: "last"] } set { json[int64: "last"] = newValue } }
    }

    /// The body of `POST history/restore`.
    package struct RestoreRequest: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(revision: String? = nil, time: String? = nil, objects: [RestoreTarget]? = nil, overwriteVolumes: Bool? = nil, dryRun: Bool? = nil, namespace: String? = nil, toNamespace: String? = nil, after: String? = nil, filter: RestoreFilter? = nil, backup: Snapshot? = nil) {
            json = .emptyObject
            if let revision { self.revision = revision }
            if let time { self.time = time }
            if let objects { self.objects = objects }
            if let overwriteVolumes { self.overwriteVolumes = overwriteVolumes }
            if let dryRun { self.dryRun = dryRun }
            if let namespace { self.namespace = namespace }
            if let toNamespace { self.toNamespace = toNamespace }
            if let after { self.after = after }
            if let filter { self.filter = filter }
            if let backup { self.backup = backup }
        }
        package var revision: String { get { json[string: "revision"] } set { json[string: "revision"] = newValue } }
        package var time: String { get { json[string: "time"] } set { json[string: "time"] = newValue } }
        package var objects: [RestoreTarget] { get { json[views: "objects"] } set { json[views: "objects"] = newValue } }
        package var overwriteVolumes: Bool { get { json[bool: "overwriteVolumes"] } set { json[bool: "overwriteVolumes"] = newValue } }
        package var dryRun: Bool { get { json[bool: "dryRun"] } set { json[bool: "dryRun"] = newValue } }
        package var namespace: String? { get { json[stringOrNil: "namespace"] } set { json[stringOrNil: "namespace"] = newValue } }
        package var toNamespace: String? { get { json[stringOrNil: "toNamespace"] } set { json[stringOrNil: "toNamespace"] = newValue } }
        package var after: String? { get { json[stringOrNil: "after"] } set { json[stringOrNil: "after"] = newValue } }
        package var filter: RestoreFilter? { get { json[viewOrNil: "filter"] } set { json[viewOrNil: "filter"] = newValue } }
        package var backup: Snapshot? { get { json[viewOrNil: "backup"] } set { json[viewOrNil: "backup"] = newValue } }
    }

    /// An object to restore.
    package struct RestoreTarget: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(resource: String? = nil, name: String? = nil) {
            json = .emptyObject
            if let resource { self.resource = resource }
            if let name { self.name = name }
        }
        package var resource: String { get { json[string: "resource"] } set { json[string: "resource"] = newValue } }
        package var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
    }

    /// Narrows a restore.
    package struct RestoreFilter: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(selector: String? = nil, resources: [String]? = nil, excludedResources: [String]? = nil, storageClasses: StringMap? = nil, keys: JSON? = nil, hosts: StringMap? = nil, resumesCronJobs: Bool? = nil) {
            json = .emptyObject
            if let selector { self.selector = selector }
            if let resources { self.resources = resources }
            if let excludedResources { self.excludedResources = excludedResources }
            if let storageClasses { self.storageClasses = storageClasses }
            if let keys { self.keys = keys }
            if let hosts { self.hosts = hosts }
            if let resumesCronJobs { self.resumesCronJobs = resumesCronJobs }
        }
        package var selector: String { get { json[string: "selector"] } set { json[string: "selector"] = newValue } }
        package var resources: [String] { get { json[strings: "resources"] } set { json[strings: "resources"] = newValue } }
        package var excludedResources: [String] { get { json[strings: "excludedResources"] } set { json[strings: "excludedResources"] = newValue } }
        package var storageClasses: StringMap { get { json[view: "storageClasses"] } set { json[view: "storageClasses"] = newValue } }
        package var keys: JSON? { get { json["keys"] } set { json["keys"] = newValue } }
        package var hosts: StringMap { get { json[view: "hosts"] } set { json[view: "hosts"] = newValue } }
        package var resumesCronJobs: Bool { get { json[bool: "resumesCronJobs"] } set { json[bool: "resumesCronJobs"] = newValue } }
    }

    /// One page of the response to `POST history/restore`.
    package struct RestoreResponse: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(isComplete: Bool? = nil, items: [RestoredObject]? = nil, volumes: [RestoredVolume]? = nil, hasFilters: Bool? = nil, isolatesCopies: Bool? = nil, next: String? = nil) {
            json = .emptyObject
            if let isComplete { self.isComplete = isComplete }
            if let items { self.items = items }
            if let volumes { self.volumes = volumes }
            if let hasFilters { self.hasFilters = hasFilters }
            if let isolatesCopies { self.isolatesCopies = isolatesCopies }
            if let next { self.next = next }
        }
        package var isComplete: Bool { get { json[bool: "isComplete"] } set { json[bool: "isComplete"] = newValue } }
        package var items: [RestoredObject] { get { json[views: "items"] } set { json[views: "items"] = newValue } }
        package var volumes: [RestoredVolume] { get { json[views: "volumes"] } set { json[views: "volumes"] = newValue } }
        package var hasFilters: Bool { get { json[bool: "hasFilters"] } set { json[bool: "hasFilters"] = newValue } }
        package var isolatesCopies: Bool { get { json[bool: "isolatesCopies"] } set { json[bool: "isolatesCopies"] = newValue } }
        package var next: String? { get { json[stringOrNil: "next"] } set { json[stringOrNil: "next"] = newValue } }
    }

    /// What a restore does to one object.
    package struct RestoredObject: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(action: String? = nil, resource: String? = nil, namespace: String? = nil, name: String? = nil, note: String? = nil, volume: String? = nil, error: String? = nil, expectation: String? = nil, fields: [String]? = nil, warnings: [String]? = nil) {
            json = .emptyObject
            if let action { self.action = action }
            if let resource { self.resource = resource }
            if let namespace { self.namespace = namespace }
            if let name { self.name = name }
            if let note { self.note = note }
            if let volume { self.volume = volume }
            if let error { self.error = error }
            if let expectation { self.expectation = expectation }
            if let fields { self.fields = fields }
            if let warnings { self.warnings = warnings }
        }
        package var action: String { get { json[string: "action"] } set { json[string: "action"] = newValue } }
        package var resource: String { get { json[string: "resource"] } set { json[string: "resource"] = newValue } }
        package var namespace: String? { get { json[stringOrNil: "namespace"] } set { json[stringOrNil: "namespace"] = newValue } }
        package var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        package var note: String? { get { json[stringOrNil: "note"] } set { json[stringOrNil: "note"] = newValue } }
        package var volume: String? { get { json[stringOrNil: "volume"] } set { json[stringOrNil: "volume"] = newValue } }
        package var error: String? { get { json[stringOrNil: "error"] } set { json[stringOrNil: "error"] = newValue } }
        package var expectation: String? { get { json[stringOrNil: "expectation"] } set { json[stringOrNil: "expectation"] = newValue } }
        package var fields: [String] { get { json[strings: "fields"] } set { json[strings: "fields"] = newValue } }
        package var warnings: [String] { get { json[strings: "warnings"] } set { json[strings: "warnings"] = newValue } }
    }

    /// A claim whose data a restore waits for.
    package struct RestoredVolume: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(namespace: String? = nil, name: String? = nil, id: String? = nil, overwrites: Bool? = nil, isRecreated: Bool? = nil) {
            json = .emptyObject
            if let namespace { self.namespace = namespace }
            if let name { self.name = name }
            if let id { self.id = id }
            if let overwrites { self.overwrites = overwrites }
            if let isRecreated { self.isRecreated = isRecreated }
        }
        package var namespace: String { get { json[string: "namespace"] } set { json[string: "namespace"] = newValue } }
        package var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        package var id: String? { get { json[stringOrNil: "id"] } set { json[stringOrNil: "id"] = newValue } }
        package var overwrites: Bool { get { json[bool: "overwrites"] } set { json[bool: "overwrites"] = newValue } }
        package var isRecreated: Bool { get { json[bool: "isRecreated"] } set { json[bool: "isRecreated"] = newValue } }
    }

    /// The response to `GET volumes/settings`.
    package struct VolumeSettings: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(keepDeletedSeconds: Int64? = nil, takesImports: Bool? = nil, stranded: [String]? = nil) {
            json = .emptyObject
            if let keepDeletedSeconds { self.keepDeletedSeconds = keepDeletedSeconds }
            if let takesImports { self.takesImports = takesImports }
            if let stranded { self.stranded = stranded }
        }
        package var keepDeletedSeconds: Int64? { get { json[int64OrNil: "keepDeletedSeconds"] } set { json[int64OrNil: "keepDeletedSeconds"] = newValue } }
        package var takesImports: Bool { get { json[bool: "takesImports"] } set { json[bool: "takesImports"] = newValue } }
        package var stranded: [String] { get { json[strings: "stranded"] } set { json[strings: "stranded"] = newValue } }
    }

    /// The response to `GET volumes/claims`.
    package struct ClaimList: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(items: [ClaimStatus]? = nil, policy: PolicySummary? = nil, unclaimed: [UnclaimedVolume]? = nil) {
            json = .emptyObject
            if let items { self.items = items }
            if let policy { self.policy = policy }
            if let unclaimed { self.unclaimed = unclaimed }
        }
        package var items: [ClaimStatus] { get { json[views: "items"] } set { json[views: "items"] = newValue } }
        package var policy: PolicySummary { get { json[view: "policy"] } set { json[view: "policy"] = newValue } }
        package var unclaimed: [UnclaimedVolume] { get { json[views: "unclaimed"] } set { json[views: "unclaimed"] = newValue } }
    }

    /// The state of a claim's backups.
    package struct ClaimStatus: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(namespace: String? = nil, name: String? = nil, node: String? = nil, firstBackup: String? = nil, lastBackup: String? = nil, activity: String? = nil, problem: String? = nil, exemption: String? = nil, method: String? = nil, lastDrill: String? = nil, isUnmounted: Bool? = nil, request: String? = nil, action: String? = nil, settled: String? = nil, bytes: Int64? = nil, outcome: VolumeOutcome? = nil, isNodeReady: Bool? = nil, isRestoring: Bool? = nil, failure: String? = nil, lacksDirectory: Bool? = nil) {
            json = .emptyObject
            if let namespace { self.namespace = namespace }
            if let name { self.name = name }
            if let node { self.node = node }
            if let firstBackup { self.firstBackup = firstBackup }
            if let lastBackup { self.lastBackup = lastBackup }
            if let activity { self.activity = activity }
            if let problem { self.problem = problem }
            if let exemption { self.exemption = exemption }
            if let method { self.method = method }
            if let lastDrill { self.lastDrill = lastDrill }
            if let isUnmounted { self.isUnmounted = isUnmounted }
            if let request { self.request = request }
            if let action { self.action = action }
            if let settled { self.settled = settled }
            if let bytes { self.bytes = bytes }
            if let outcome { self.outcome = outcome }
            if let isNodeReady { self.isNodeReady = isNodeReady }
            if let isRestoring { self.isRestoring = isRestoring }
            if let failure { self.failure = failure }
            if let lacksDirectory { self.lacksDirectory = lacksDirectory }
        }
        package var namespace: String { get { json[string: "namespace"] } set { json[string: "namespace"] = newValue } }
        package var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        package var node: String? { get { json[stringOrNil: "node"] } set { json[stringOrNil: "node"] = newValue } }
        package var firstBackup: String? { get { json[stringOrNil: "firstBackup"] } set { json[stringOrNil: "firstBackup"] = newValue } }
        package var lastBackup: String? { get { json[stringOrNil: "lastBackup"] } set { json[stringOrNil: "lastBackup"] = newValue } }
        package var activity: String? { get { json[stringOrNil: "activity"] } set { json[stringOrNil: "activity"] = newValue } }
        package var problem: String? { get { json[stringOrNil: "problem"] } set { json[stringOrNil: "problem"] = newValue } }
        package var exemption: String? { get { json[stringOrNil: "exemption"] } set { json[stringOrNil: "exemption"] = newValue } }
        package var method: String? { get { json[stringOrNil: "method"] } set { json[stringOrNil: "method"] = newValue } }
        package var lastDrill: String? { get { json[stringOrNil: "lastDrill"] } set { json[stringOrNil: "lastDrill"] = newValue } }
        package var isUnmounted: Bool { get { json[bool: "isUnmounted"] } set { json[bool: "isUnmounted"] = newValue } }
        package var request: String? { get { json[stringOrNil: "request"] } set { json[stringOrNil: "request"] = newValue } }
        package var action: String? { get { json[stringOrNil: "action"] } set { json[stringOrNil: "action"] = newValue } }
        package var settled: String? { get { json[stringOrNil: "settled"] } set { json[stringOrNil: "settled"] = newValue } }
        package var bytes: Int64? { get { json[int64OrNil: "bytes"] } set { json[int64OrNil: "bytes"] = newValue } }
        package var outcome: VolumeOutcome { get { json[view: "outcome"] } set { json[view: "outcome"] = newValue } }
        package var isNodeReady: Bool? { get { json[boolOrNil: "isNodeReady"] } set { json[boolOrNil: "isNodeReady"] = newValue } }
        package var isRestoring: Bool { get { json[bool: "isRestoring"] } set { json[bool: "isRestoring"] = newValue } }
        package var failure: String? { get { json[stringOrNil: "failure"] } set { json[stringOrNil: "failure"] = newValue } }
        package var lacksDirectory: Bool { get { json[bool: "lacksDirectory"] } set { json[bool: "lacksDirectory"] = newValue } }
    }

    /// How the last request for a volume ended.
    package struct VolumeOutcome: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(message: String? = nil, error: String? = nil, id: String? = nil, result: String? = nil) {
            json = .emptyObject
            if let message { self.message = message }
            if let error { self.error = error }
            if let id { self.id = id }
            if let result { self.result = result }
        }
        package var message: String? { get { json[stringOrNil: "message"] } set { json[stringOrNil: "message"] = newValue } }
        package var error: String? { get { json[stringOrNil: "error"] } set { json[stringOrNil: "error"] = newValue } }
        package var id: String? { get { json[stringOrNil: "id"] } set { json[stringOrNil: "id"] = newValue } }
        package var result: String? { get { json[stringOrNil: "result"] } set { json[stringOrNil: "result"] = newValue } }
    }

    /// What a user may know of the backup policy. Only a recorder has remarks.
    package struct PolicySummary: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(isContinuous: Bool? = nil, isRemote: Bool? = nil, keepsDeleted: Bool? = nil, problems: [String]? = nil, lastSnapshotTime: String? = nil, provenTime: String? = nil, location: String? = nil, remarks: [String]? = nil, unrecorded: [String]? = nil) {
            json = .emptyObject
            if let isContinuous { self.isContinuous = isContinuous }
            if let isRemote { self.isRemote = isRemote }
            if let keepsDeleted { self.keepsDeleted = keepsDeleted }
            if let problems { self.problems = problems }
            if let lastSnapshotTime { self.lastSnapshotTime = lastSnapshotTime }
            if let provenTime { self.provenTime = provenTime }
            if let location { self.location = location }
            if let remarks { self.remarks = remarks }
            if let unrecorded { self.unrecorded = unrecorded }
        }
        package var isContinuous: Bool { get { json[bool: "isContinuous"] } set { json[bool: "isContinuous"] = newValue } }
        package var isRemote: Bool? { get { json[boolOrNil: "isRemote"] } set { json[boolOrNil: "isRemote"] = newValue } }
        package var keepsDeleted: Bool? { get { json[boolOrNil: "keepsDeleted"] } set { json[boolOrNil: "keepsDeleted"] = newValue } }
        package var problems: [String] { get { json[strings: "problems"] } set { json[strings: "problems"] = newValue } }
        package var lastSnapshotTime: String? { get { json[stringOrNil: "lastSnapshotTime"] } set { json[stringOrNil: "lastSnapshotTime"] = newValue } }
        package var provenTime: String? { get { json[stringOrNil: "provenTime"] } set { json[stringOrNil: "provenTime"] = newValue } }
        package var location: String? { get { json[stringOrNil: "location"] } set { json[stringOrNil: "location"] = newValue } }
        package var remarks: [String] { get { json[strings: "remarks"] } set { json[strings: "remarks"] = newValue } }
        package var unrecorded: [String] { get { json[strings: "unrecorded"] } set { json[strings: "unrecorded"] = newValue } }
    }

    /// A directory on a node that no claim uses.
    package struct UnclaimedVolume: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(node: String? = nil, volume: String? = nil, state: String? = nil) {
            json = .emptyObject
            if let node { self.node = node }
            if let volume { self.volume = volume }
            if let state { self.state = state }
        }
        package var node: String { get { json[string: "node"] } set { json[string: "node"] = newValue } }
        package var volume: String { get { json[string: "volume"] } set { json[string: "volume"] = newValue } }
        package var state: String { get { json[string: "state"] } set { json[string: "state"] = newValue } }
    }

    /// The response to `GET volumes/claims/NAMESPACE/NAME/backups`.
    package struct BackupList: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(items: [String]? = nil, claimUIDs: [String]? = nil, safetyMarks: [String]? = nil, branches: [String]? = nil, branchUIDs: [String]? = nil) {
            json = .emptyObject
            if let items { self.items = items }
            if let claimUIDs { self.claimUIDs = claimUIDs }
            if let safetyMarks { self.safetyMarks = safetyMarks }
            if let branches { self.branches = branches }
            if let branchUIDs { self.branchUIDs = branchUIDs }
        }
        package var items: [String] { get { json[strings: "items"] } set { json[strings: "items"] = newValue } }
        package var claimUIDs: [String] { get { json[strings: "claimUIDs"] } set { json[strings: "claimUIDs"] = newValue } }
        package var safetyMarks: [String] { get { json[strings: "safetyMarks"] } set { json[strings: "safetyMarks"] = newValue } }
        package var branches: [String] { get { json[strings: "branches"] } set { json[strings: "branches"] = newValue } }
        package var branchUIDs: [String] { get { json[strings: "branchUIDs"] } set { json[strings: "branchUIDs"] = newValue } }
    }

    /// The body of each `POST` for a claim.
    package struct ClaimRequest: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(isRestorePoint: Bool? = nil, overwrite: Bool? = nil, dryRun: Bool? = nil, seconds: Int64? = nil, node: String? = nil, kept: String? = nil, request: String? = nil, source: String? = nil, backup: String? = nil, path: String? = nil) {
            json = .emptyObject
            if let isRestorePoint { self.isRestorePoint = isRestorePoint }
            if let overwrite { self.overwrite = overwrite }
            if let dryRun { self.dryRun = dryRun }
            if let seconds { self.seconds = seconds }
            if let node { self.node = node }
            if let kept { self.kept = kept }
            if let request { self.request = request }
            if let source { self.source = source }
            if let backup { self.backup = backup }
            if let path { self.path = path }
        }
        package var isRestorePoint: Bool { get { json[bool: "isRestorePoint"] } set { json[bool: "isRestorePoint"] = newValue } }
        package var overwrite: Bool { get { json[bool: "overwrite"] } set { json[bool: "overwrite"] = newValue } }
        package var dryRun: Bool { get { json[bool: "dryRun"] } set { json[bool: "dryRun"] = newValue } }
        package var seconds: Int64? { get { json[int64OrNil: "seconds"] } set { json[int64OrNil: "seconds"] = newValue } }
        package var node: String? { get { json[stringOrNil: "node"] } set { json[stringOrNil: "node"] = newValue } }
        package var kept: String? { get { json[stringOrNil: "kept"] } set { json[stringOrNil: "kept"] = newValue } }
        package var request: String? { get { json[stringOrNil: "request"] } set { json[stringOrNil: "request"] = newValue } }
        package var source: String? { get { json[stringOrNil: "source"] } set { json[stringOrNil: "source"] = newValue } }
        package var backup: String? { get { json[stringOrNil: "backup"] } set { json[stringOrNil: "backup"] = newValue } }
        package var path: String? { get { json[stringOrNil: "path"] } set { json[stringOrNil: "path"] = newValue } }
    }

    /// The response to a `ClaimRequest`.
    package struct ClaimResponse: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(request: String? = nil, node: String? = nil, warning: String? = nil, backup: String? = nil) {
            json = .emptyObject
            if let request { self.request = request }
            if let node { self.node = node }
            if let warning { self.warning = warning }
            if let backup { self.backup = backup }
        }
        package var request: String? { get { json[stringOrNil: "request"] } set { json[stringOrNil: "request"] = newValue } }
        package var node: String? { get { json[stringOrNil: "node"] } set { json[stringOrNil: "node"] = newValue } }
        package var warning: String? { get { json[stringOrNil: "warning"] } set { json[stringOrNil: "warning"] = newValue } }
        package var backup: String { get { json[string: "backup"] } set { json[string: "backup"] = newValue } }
    }

    /// What `keelson backup status -o json` makes of a `ClaimList`.
    package struct CoverageReport: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(items: [Coverage]? = nil, notCovered: [String]? = nil, problems: [String]? = nil, location: String? = nil, remarks: [String]? = nil) {
            json = .emptyObject
            if let items { self.items = items }
            if let notCovered { self.notCovered = notCovered }
            if let problems { self.problems = problems }
            if let location { self.location = location }
            if let remarks { self.remarks = remarks }
        }
        package var items: [Coverage] { get { json[views: "items"] } set { json[views: "items"] = newValue } }
        package var notCovered: [String] { get { json[strings: "notCovered"] } set { json[strings: "notCovered"] = newValue } }
        package var problems: [String] { get { json[strings: "problems"] } set { json[strings: "problems"] = newValue } }
        package var location: String? { get { json[stringOrNil: "location"] } set { json[stringOrNil: "location"] = newValue } }
        package var remarks: [String] { get { json[strings: "remarks"] } set { json[strings: "remarks"] = newValue } }
    }

    /// What a restore would bring back of a namespace or a claim.
    package struct Coverage: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(namespace: String? = nil, claim: String? = nil, restores: String? = nil, backupTime: String? = nil, method: String? = nil, drillTime: String? = nil) {
            json = .emptyObject
            if let namespace { self.namespace = namespace }
            if let claim { self.claim = claim }
            if let restores { self.restores = restores }
            if let backupTime { self.backupTime = backupTime }
            if let method { self.method = method }
            if let drillTime { self.drillTime = drillTime }
        }
        package var namespace: String { get { json[string: "namespace"] } set { json[string: "namespace"] = newValue } }
        package var claim: String? { get { json[stringOrNil: "claim"] } set { json[stringOrNil: "claim"] = newValue } }
        package var restores: String { get { json[string: "restores"] } set { json[string: "restores"] = newValue } }
        package var backupTime: String? { get { json[stringOrNil: "backupTime"] } set { json[stringOrNil: "backupTime"] = newValue } }
        package var method: String? { get { json[stringOrNil: "method"] } set { json[stringOrNil: "method"] = newValue } }
        package var drillTime: String? { get { json[stringOrNil: "drillTime"] } set { json[stringOrNil: "drillTime"] = newValue } }
    }

    /// The body of `order`, `open` and `release`.
    package struct VolumeState: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(hasData: Bool? = nil, node: String? = nil, isEmpty: Bool? = nil, dataBytes: Int64? = nil, asksAgain: Bool? = nil, keepsDeleted: Bool? = nil) {
            json = .emptyObject
            if let hasData { self.hasData = hasData }
            if let node { self.node = node }
            if let isEmpty { self.isEmpty = isEmpty }
            if let dataBytes { self.dataBytes = dataBytes }
            if let asksAgain { self.asksAgain = asksAgain }
            if let keepsDeleted { self.keepsDeleted = keepsDeleted }
        }
        package var hasData: Bool { get { json[bool: "hasData"] } set { json[bool: "hasData"] = newValue } }
        package var node: String? { get { json[stringOrNil: "node"] } set { json[stringOrNil: "node"] = newValue } }
        package var isEmpty: Bool { get { json[bool: "isEmpty"] } set { json[bool: "isEmpty"] = newValue } }
        package var dataBytes: Int64 { get { json[int64: "dataBytes"] } set { json[int64: "dataBytes"] = newValue } }
        package var asksAgain: Bool { get { json[bool: "asksAgain"] } set { json[bool: "asksAgain"] = newValue } }
        package var keepsDeleted: Bool? { get { json[boolOrNil: "keepsDeleted"] } set { json[boolOrNil: "keepsDeleted"] = newValue } }
    }

    /// The response to `order`.
    package struct VolumeTask: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(action: String? = nil, request: String? = nil, checkSeconds: Int64? = nil, prefersKept: Bool? = nil, mayStartEmpty: Bool? = nil, savesFirst: Bool? = nil, kept: String? = nil, takesKept: Bool? = nil, path: String? = nil, partners: [String]? = nil) {
            json = .emptyObject
            if let action { self.action = action }
            if let request { self.request = request }
            if let checkSeconds { self.checkSeconds = checkSeconds }
            if let prefersKept { self.prefersKept = prefersKept }
            if let mayStartEmpty { self.mayStartEmpty = mayStartEmpty }
            if let savesFirst { self.savesFirst = savesFirst }
            if let kept { self.kept = kept }
            if let takesKept { self.takesKept = takesKept }
            if let path { self.path = path }
            if let partners { self.partners = partners }
        }
        package var action: String { get { json[string: "action"] } set { json[string: "action"] = newValue } }
        package var request: String { get { json[string: "request"] } set { json[string: "request"] = newValue } }
        package var checkSeconds: Int64? { get { json[int64OrNil: "checkSeconds"] } set { json[int64OrNil: "checkSeconds"] = newValue } }
        package var prefersKept: Bool { get { json[bool: "prefersKept"] } set { json[bool: "prefersKept"] = newValue } }
        package var mayStartEmpty: Bool { get { json[bool: "mayStartEmpty"] } set { json[bool: "mayStartEmpty"] = newValue } }
        package var savesFirst: Bool { get { json[bool: "savesFirst"] } set { json[bool: "savesFirst"] = newValue } }
        package var kept: String? { get { json[stringOrNil: "kept"] } set { json[stringOrNil: "kept"] = newValue } }
        package var takesKept: Bool? { get { json[boolOrNil: "takesKept"] } set { json[boolOrNil: "takesKept"] = newValue } }
        package var path: String? { get { json[stringOrNil: "path"] } set { json[stringOrNil: "path"] = newValue } }
        package var partners: [String] { get { json[strings: "partners"] } set { json[strings: "partners"] = newValue } }
    }

    /// The response to `open` and `open-source`.
    package struct Repository: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(password: String? = nil, isInitialized: Bool? = nil, backup: String? = nil, needsIndex: Bool? = nil, advice: String? = nil) {
            json = .emptyObject
            if let password { self.password = password }
            if let isInitialized { self.isInitialized = isInitialized }
            if let backup { self.backup = backup }
            if let needsIndex { self.needsIndex = needsIndex }
            if let advice { self.advice = advice }
        }
        package var password: String { get { json[string: "password"] } set { json[string: "password"] = newValue } }
        package var isInitialized: Bool { get { json[bool: "isInitialized"] } set { json[bool: "isInitialized"] = newValue } }
        package var backup: String { get { json[string: "backup"] } set { json[string: "backup"] = newValue } }
        package var needsIndex: Bool { get { json[bool: "needsIndex"] } set { json[bool: "needsIndex"] = newValue } }
        package var advice: String? { get { json[stringOrNil: "advice"] } set { json[stringOrNil: "advice"] = newValue } }
    }

    /// The body of `commit`.
    package struct CommitRequest: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(backup: String? = nil, isRepaired: Bool? = nil, method: String? = nil, isUnreplaced: Bool? = nil) {
            json = .emptyObject
            if let backup { self.backup = backup }
            if let isRepaired { self.isRepaired = isRepaired }
            if let method { self.method = method }
            if let isUnreplaced { self.isUnreplaced = isUnreplaced }
        }
        package var backup: String { get { json[string: "backup"] } set { json[string: "backup"] = newValue } }
        package var isRepaired: Bool { get { json[bool: "isRepaired"] } set { json[bool: "isRepaired"] = newValue } }
        package var method: String { get { json[string: "method"] } set { json[string: "method"] = newValue } }
        package var isUnreplaced: Bool { get { json[bool: "isUnreplaced"] } set { json[bool: "isUnreplaced"] = newValue } }
    }

    /// The response to `commit`.
    package struct CommitResponse: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(prunes: Bool? = nil, milliseconds: Int64? = nil) {
            json = .emptyObject
            if let prunes { self.prunes = prunes }
            if let milliseconds { self.milliseconds = milliseconds }
        }
        package var prunes: Bool { get { json[bool: "prunes"] } set { json[bool: "prunes"] = newValue } }
        package var milliseconds: Int64? { get { json[int64OrNil: "milliseconds"] } set { json[int64OrNil: "milliseconds"] = newValue } }
    }

    /// The body of `activity`.
    package struct VolumeActivity: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(text: String? = nil) {
            json = .emptyObject
            if let text { self.text = text }
        }
        package var text: String? { get { json[stringOrNil: "text"] } set { json[stringOrNil: "text"] = newValue } }
    }

    /// The response to `release`: the UIDs of the pods that must end first.
    package struct VolumeRelease: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(pods: [String]? = nil) {
            json = .emptyObject
            if let pods { self.pods = pods }
        }
        package var pods: [String] { get { json[strings: "pods"] } set { json[strings: "pods"] = newValue } }
    }

    /// The body of `report`.
    package struct VolumeReport: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(request: String? = nil, action: String? = nil, message: String? = nil, error: String? = nil, hasData: Bool? = nil, backup: String? = nil, result: String? = nil) {
            json = .emptyObject
            if let request { self.request = request }
            if let action { self.action = action }
            if let message { self.message = message }
            if let error { self.error = error }
            if let hasData { self.hasData = hasData }
            if let backup { self.backup = backup }
            if let result { self.result = result }
        }
        package var request: String? { get { json[stringOrNil: "request"] } set { json[stringOrNil: "request"] = newValue } }
        package var action: String { get { json[string: "action"] } set { json[string: "action"] = newValue } }
        package var message: String? { get { json[stringOrNil: "message"] } set { json[stringOrNil: "message"] = newValue } }
        package var error: String? { get { json[stringOrNil: "error"] } set { json[stringOrNil: "error"] = newValue } }
        package var hasData: Bool { get { json[bool: "hasData"] } set { json[bool: "hasData"] = newValue } }
        package var backup: String? { get { json[stringOrNil: "backup"] } set { json[stringOrNil: "backup"] = newValue } }
        package var result: String? { get { json[stringOrNil: "result"] } set { json[stringOrNil: "result"] = newValue } }
    }

    /// A value in the body of `PUT volumes/kept/NODE`.
    package struct RetainedVolume: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(time: String? = nil, bytes: Int64? = nil, claim: String? = nil) {
            json = .emptyObject
            if let time { self.time = time }
            if let bytes { self.bytes = bytes }
            if let claim { self.claim = claim }
        }
        package var time: String? { get { json[stringOrNil: "time"] } set { json[stringOrNil: "time"] = newValue } }
        package var bytes: Int64 { get { json[int64: "bytes"] } set { json[int64: "bytes"] = newValue } }
        package var claim: String? { get { json[stringOrNil: "claim"] } set { json[stringOrNil: "claim"] = newValue } }
    }

    /// The imported images of a node, at `volumes/images/NODE`.
    package struct ImageList: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(items: [SavedImage]? = nil, isEnabled: Bool? = nil, keyMark: String? = nil, uploaded: [String]? = nil, from: String? = nil) {
            json = .emptyObject
            if let items { self.items = items }
            if let isEnabled { self.isEnabled = isEnabled }
            if let keyMark { self.keyMark = keyMark }
            if let uploaded { self.uploaded = uploaded }
            if let from { self.from = from }
        }
        package var items: [SavedImage] { get { json[views: "items"] } set { json[views: "items"] = newValue } }
        package var isEnabled: Bool { get { json[bool: "isEnabled"] } set { json[bool: "isEnabled"] = newValue } }
        package var keyMark: String? { get { json[stringOrNil: "keyMark"] } set { json[stringOrNil: "keyMark"] = newValue } }
        package var uploaded: [String] { get { json[strings: "uploaded"] } set { json[strings: "uploaded"] = newValue } }
        package var from: String? { get { json[stringOrNil: "from"] } set { json[stringOrNil: "from"] = newValue } }
    }

    /// An image archive, as the digests of its pieces in the backup location.
    package struct SavedImage: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(id: String? = nil, names: [String]? = nil, bytes: Int64? = nil, pieces: [String]? = nil, isSaved: Bool? = nil, refusal: String? = nil, failure: String? = nil) {
            json = .emptyObject
            if let id { self.id = id }
            if let names { self.names = names }
            if let bytes { self.bytes = bytes }
            if let pieces { self.pieces = pieces }
            if let isSaved { self.isSaved = isSaved }
            if let refusal { self.refusal = refusal }
            if let failure { self.failure = failure }
        }
        package var id: String { get { json[string: "id"] } set { json[string: "id"] = newValue } }
        package var names: [String] { get { json[strings: "names"] } set { json[strings: "names"] = newValue } }
        package var bytes: Int64 { get { json[int64: "bytes"] } set { json[int64: "bytes"] = newValue } }
        package var pieces: [String] { get { json[strings: "pieces"] } set { json[strings: "pieces"] = newValue } }
        package var isSaved: Bool { get { json[bool: "isSaved"] } set { json[bool: "isSaved"] = newValue } }
        package var refusal: String? { get { json[stringOrNil: "refusal"] } set { json[stringOrNil: "refusal"] = newValue } }
        package var failure: String? { get { json[stringOrNil: "failure"] } set { json[stringOrNil: "failure"] = newValue } }
    }

    /// The response to `GET` and `PUT` of an upload.
    package struct UploadState: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(sha256: String? = nil, sizeBytes: Int64? = nil, isComplete: Bool? = nil, offset: Int64? = nil) {
            json = .emptyObject
            if let sha256 { self.sha256 = sha256 }
            if let sizeBytes { self.sizeBytes = sizeBytes }
            if let isComplete { self.isComplete = isComplete }
            if let offset { self.offset = offset }
        }
        package var sha256: String { get { json[string: "sha256"] } set { json[string: "sha256"] = newValue } }
        package var sizeBytes: Int64? { get { json[int64OrNil: "sizeBytes"] } set { json[int64OrNil: "sizeBytes"] = newValue } }
        package var isComplete: Bool { get { json[bool: "isComplete"] } set { json[bool: "isComplete"] = newValue } }
        package var offset: Int64? { get { json[int64OrNil: "offset"] } set { json[int64OrNil: "offset"] = newValue } }
    }

    /// The response to `GET recording`.
    package struct Recorder: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(image: String? = nil, pullSecret: String? = nil, workerTemplate: JSON? = nil) {
            json = .emptyObject
            if let image { self.image = image }
            if let pullSecret { self.pullSecret = pullSecret }
            if let workerTemplate { self.workerTemplate = workerTemplate }
        }
        package var image: String? { get { json[stringOrNil: "image"] } set { json[stringOrNil: "image"] = newValue } }
        package var pullSecret: String? { get { json[stringOrNil: "pullSecret"] } set { json[stringOrNil: "pullSecret"] = newValue } }
        package var workerTemplate: JSON? { get { json["workerTemplate"] } set { json["workerTemplate"] = newValue } }
    }

    /// The body of `POST recording/objects`.
    package struct RecordedObjectsRequest: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(at: String? = nil, namespace: String? = nil) {
            json = .emptyObject
            if let at { self.at = at }
            if let namespace { self.namespace = namespace }
        }
        package var at: String { get { json[string: "at"] } set { json[string: "at"] = newValue } }
        package var namespace: String? { get { json[stringOrNil: "namespace"] } set { json[stringOrNil: "namespace"] = newValue } }
    }

    /// The response to `POST recording/objects`. An item is `[key, value]`.
    package struct RecordedObjects: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(revision: Int64? = nil, milliseconds: Int64? = nil, isComplete: Bool? = nil, newSinceSeconds: Int64? = nil, warnings: [String]? = nil, items: [JSON]? = nil) {
            json = .emptyObject
            if let revision { self.revision = revision }
            if let milliseconds { self.milliseconds = milliseconds }
            if let isComplete { self.isComplete = isComplete }
            if let newSinceSeconds { self.newSinceSeconds = newSinceSeconds }
            if let warnings { self.warnings = warnings }
            if let items { self.items = items }
        }
        package var revision: Int64 { get { json[int64: "revision"] } set { json[int64: "revision"] = newValue } }
        package var milliseconds: Int64 { get { json[int64: "milliseconds"] } set { json[int64: "milliseconds"] = newValue } }
        package var isComplete: Bool { get { json[bool: "isComplete"] } set { json[bool: "isComplete"] = newValue } }
        package var newSinceSeconds: Int64? { get { json[int64OrNil: "newSinceSeconds"] } set { json[int64OrNil: "newSinceSeconds"] = newValue } }
        package var warnings: [String] { get { json[strings: "warnings"] } set { json[strings: "warnings"] = newValue } }
        package var items: [JSON] { get { json[items: "items"] } set { json[items: "items"] = newValue } }
    }

    /// The body of `POST recording/volume`.
    package struct RecordedVolumeRequest: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(claim: String? = nil, seconds: Int64? = nil) {
            json = .emptyObject
            if let claim { self.claim = claim }
            if let seconds { self.seconds = seconds }
        }
        package var claim: String { get { json[string: "claim"] } set { json[string: "claim"] = newValue } }
        package var seconds: Int64? { get { json[int64OrNil: "seconds"] } set { json[int64OrNil: "seconds"] = newValue } }
    }

    /// The response to `POST recording/volume`. It is empty without a backup.
    package struct RecordedVolume: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(backup: String? = nil, password: String? = nil, token: String? = nil, relay: Relay? = nil, claim: String? = nil) {
            json = .emptyObject
            if let backup { self.backup = backup }
            if let password { self.password = password }
            if let token { self.token = token }
            if let relay { self.relay = relay }
            if let claim { self.claim = claim }
        }
        package var backup: String { get { json[string: "backup"] } set { json[string: "backup"] = newValue } }
        package var password: String { get { json[string: "password"] } set { json[string: "password"] = newValue } }
        package var token: String { get { json[string: "token"] } set { json[string: "token"] = newValue } }
        package var relay: Relay? { get { json[viewOrNil: "relay"] } set { json[viewOrNil: "relay"] = newValue } }
        package var claim: String? { get { json[stringOrNil: "claim"] } set { json[stringOrNil: "claim"] = newValue } }
    }

    /// Where a worker pod reaches its repository.
    package struct Relay: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(url: String? = nil, name: String? = nil, authority: String? = nil) {
            json = .emptyObject
            if let url { self.url = url }
            if let name { self.name = name }
            if let authority { self.authority = authority }
        }
        package var url: String { get { json[string: "url"] } set { json[string: "url"] = newValue } }
        package var name: String? { get { json[stringOrNil: "name"] } set { json[stringOrNil: "name"] = newValue } }
        package var authority: String { get { json[string: "authority"] } set { json[string: "authority"] = newValue } }
    }

    /// The head of a frame to or from a worker pod.
    package struct WorkerMessage: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(do: String? = nil, path: String? = nil, password: String? = nil, relay: Relay? = nil, backup: String? = nil, isLive: Bool? = nil, result: JSON? = nil, error: String? = nil, transferred: Int64? = nil, id: Int64? = nil, method: String? = nil, target: String? = nil, status: Int? = nil, length: Int? = nil, ageMilliseconds: Int64? = nil, cause: String? = nil, replaces: Bool? = nil) {
            json = .emptyObject
            if let `do` { self.do = `do` }
            if let path { self.path = path }
            if let password { self.password = password }
            if let relay { self.relay = relay }
            if let backup { self.backup = backup }
            if let isLive { self.isLive = isLive }
            if let result { self.result = result }
            if let error { self.error = error }
            if let transferred { self.transferred = transferred }
            if let id { self.id = id }
            if let method { self.method = method }
            if let target { self.target = target }
            if let status { self.status = status }
            if let length { self.length = length }
            if let ageMilliseconds { self.ageMilliseconds = ageMilliseconds }
            if let cause { self.cause = cause }
            if let replaces { self.replaces = replaces }
        }
        package var `do`: String { get { json[string: "do"] } set { json[string: "do"] = newValue } }
        package var path: String { get { json[string: "path"] } set { json[string: "path"] = newValue } }
        package var password: String { get { json[string: "password"] } set { json[string: "password"] = newValue } }
        package var relay: Relay? { get { json[viewOrNil: "relay"] } set { json[viewOrNil: "relay"] = newValue } }
        package var backup: String { get { json[string: "backup"] } set { json[string: "backup"] = newValue } }
        package var isLive: Bool { get { json[bool: "isLive"] } set { json[bool: "isLive"] = newValue } }
        package var result: JSON? { get { json["result"] } set { json["result"] = newValue } }
        package var error: String? { get { json[stringOrNil: "error"] } set { json[stringOrNil: "error"] = newValue } }
        package var transferred: Int64? { get { json[int64OrNil: "transferred"] } set { json[int64OrNil: "transferred"] = newValue } }
        package var id: Int64? { get { json[int64OrNil: "id"] } set { json[int64OrNil: "id"] = newValue } }
        package var method: String? { get { json[stringOrNil: "method"] } set { json[stringOrNil: "method"] = newValue } }
        package var target: String { get { json[string: "target"] } set { json[string: "target"] = newValue } }
        package var status: Int? { get { json[intOrNil: "status"] } set { json[intOrNil: "status"] = newValue } }
        package var length: Int? { get { json[intOrNil: "length"] } set { json[intOrNil: "length"] = newValue } }
        package var ageMilliseconds: Int64? { get { json[int64OrNil: "ageMilliseconds"] } set { json[int64OrNil: "ageMilliseconds"] = newValue } }
        package var cause: String? { get { json[stringOrNil: "cause"] } set { json[stringOrNil: "cause"] = newValue } }
        package var replaces: Bool { get { json[bool: "replaces"] } set { json[bool: "replaces"] = newValue } }
    }

    /// What a worker pod returns for `open` and `backup`.
    package struct WorkerResult: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(isDirect: Bool? = nil, hasData: Bool? = nil, isPartial: Bool? = nil, owner: FileOwner? = nil, backup: String? = nil, hasChanged: Bool? = nil, warning: String? = nil, room: String? = nil) {
            json = .emptyObject
            if let isDirect { self.isDirect = isDirect }
            if let hasData { self.hasData = hasData }
            if let isPartial { self.isPartial = isPartial }
            if let owner { self.owner = owner }
            if let backup { self.backup = backup }
            if let hasChanged { self.hasChanged = hasChanged }
            if let warning { self.warning = warning }
            if let room { self.room = room }
        }
        package var isDirect: Bool { get { json[bool: "isDirect"] } set { json[bool: "isDirect"] = newValue } }
        package var hasData: Bool? { get { json[boolOrNil: "hasData"] } set { json[boolOrNil: "hasData"] = newValue } }
        package var isPartial: Bool { get { json[bool: "isPartial"] } set { json[bool: "isPartial"] = newValue } }
        package var owner: FileOwner? { get { json[viewOrNil: "owner"] } set { json[viewOrNil: "owner"] = newValue } }
        package var backup: String { get { json[string: "backup"] } set { json[string: "backup"] = newValue } }
        package var hasChanged: Bool? { get { json[boolOrNil: "hasChanged"] } set { json[boolOrNil: "hasChanged"] = newValue } }
        package var warning: String? { get { json[stringOrNil: "warning"] } set { json[stringOrNil: "warning"] = newValue } }
        package var room: String? { get { json[stringOrNil: "room"] } set { json[stringOrNil: "room"] = newValue } }
    }

    /// The owner of a volume's files.
    package struct FileOwner: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(uid: Int? = nil, gid: Int? = nil) {
            json = .emptyObject
            if let uid { self.uid = uid }
            if let gid { self.gid = gid }
        }
        package var uid: Int? { get { json[intOrNil: "uid"] } set { json[intOrNil: "uid"] = newValue } }
        package var gid: Int? { get { json[intOrNil: "gid"] } set { json[intOrNil: "gid"] = newValue } }
    }
}
