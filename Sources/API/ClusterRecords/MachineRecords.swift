package import Messages
package import ResourceModel

package enum JoinRole: String, Sendable {
    case server, agent
}

/// A join token, without its secret.
package struct TokenRecord: ClusterRecord {
    package var role: JoinRole
    /// Seconds since 1970.
    package var expires: Int64
    package var secretHash: String
    /// Of the last restore before it was made.
    package var restoreTime: Int64?

    package init(role: JoinRole, expires: Int64, secretHash: String) {
        (self.role, self.expires, self.secretHash) = (role, expires, secretHash)
    }

    package init?(json: JSON?) {
        guard let role = JoinRole(rawValue: json["role"].stringValue ?? ""),
            let expires = json["expires"].integerValue,
            let secretHash = json["secretHash"].stringValue
        else { return nil }
        self.init(role: role, expires: expires, secretHash: secretHash)
        restoreTime = json["restoreTime"].integerValue
    }

    package var json: JSON {
        var json: JSON = [
            "role": .string(role.rawValue), "expires": .integer(expires),
            "secretHash": .string(secretHash),
        ]
        json["restoreTime"] = restoreTime.map(JSON.integer)
        return json
    }
}

/// The agent that has a node's name.
package struct AgentRecord: ClusterRecord {
    /// Its certificate must carry this.
    package var registration: String

    package init(registration: String) { self.registration = registration }

    package init?(json: JSON?) {
        guard let registration = json["registration"].stringValue else { return nil }
        self.init(registration: registration)
    }

    package var json: JSON { ["registration": .string(registration)] }
}

/// A server of several, or one with agents.
package struct ServerRecord: ClusterRecord {
    package var url: String
    package var node: String?
    /// Its ID, in hex.
    package var member: String?
    /// Of its member.
    package var name: String?
    /// `managed` or `flags`.
    package var peers: String?
    /// A hash of the CAs that its member trusts.
    package var peerAuthority: String?
    /// The IDs of the keys that it can decrypt with; nil for a release that does not say.
    package var encryptionKeys: [String]?

    package init(url: String) { self.url = url }

    package init?(json: JSON?) {
        let server = KeelsonV1.Server(json ?? .null)
        guard let url = server.url else { return nil }
        self.init(url: url)
        node = server.node
        member = server.member
        name = server.name
        peers = server.peers
        peerAuthority = server.peerAuthority
        encryptionKeys = json["encryptionKeys"].arrayValue?.compactMap(\.stringValue)
    }

    /// What users call it.
    package var title: String { node ?? name ?? url }

    package var message: KeelsonV1.Server {
        KeelsonV1.Server(
            url: url, node: node, member: member, name: name, peers: peers,
            peerAuthority: peerAuthority)
    }

    package var json: JSON {
        var json: JSON = message.json
        json["encryptionKeys"] = encryptionKeys.map { .array($0.map(JSON.string)) }
        return json
    }
}

/// Where a node serves logs and exec. It is written anew at each start.
package struct NodeEndpoint: ClusterRecord {
    /// IP address and port.
    package var address: String
    /// The CA of that port, in PEM.
    package var authority: String
    /// Lets a server act for its clients there.
    package var token: String
    /// The node's name, if it keeps connections waiting at the servers because they cannot reach its port.
    package var tunnel: String?

    package init(address: String, authority: String, token: String) {
        (self.address, self.authority, self.token) = (address, authority, token)
    }

    package init?(json: JSON?) {
        guard let address = json["address"].stringValue,
            let authority = json["authority"].stringValue, let token = json["token"].stringValue
        else { return nil }
        self.init(address: address, authority: authority, token: token)
        tunnel = json["tunnel"].stringValue
    }

    package var json: JSON {
        var json: JSON = [
            "address": .string(address), "authority": .string(authority), "token": .string(token),
        ]
        json["tunnel"] = tunnel.map(JSON.string)
        return json
    }
}

/// A machine that has not been back since a restore.
package struct AwaitedMachine: ClusterRecord {
    package var role: JoinRole

    package init(role: JoinRole) { self.role = role }

    package init?(json: JSON?) {
        guard let role = JoinRole(rawValue: json["role"].stringValue ?? "") else { return nil }
        self.init(role: role)
    }

    package var json: JSON { ["role": .string(role.rawValue)] }
}

/// What an agent last reported of its certificates.
package struct CredentialsRecord: ClusterRecord {
    /// A hash of the CAs that it trusts.
    package var authorities: String
    /// When each expires, in seconds since 1970.
    package var client: Int64?
    package var server: Int64?

    package init(authorities: String) { self.authorities = authorities }

    package init?(json: JSON?) {
        let credentials = KeelsonV1.Credentials(json ?? .null)
        guard let authorities = credentials.authorities else { return nil }
        self.init(authorities: authorities)
        client = credentials.client
        server = credentials.server
    }

    package var json: JSON {
        KeelsonV1.Credentials(authorities: authorities, client: client, server: server).json
    }
}

extension KeelsonV1.Release: ClusterRecord {
    package init?(json: JSON?) {
        guard let json, json.objectValue != nil else { return nil }
        self.init(json)
    }
}

/// The last `--restore-from`.
package struct LastRestore: ClusterRecord {
    /// Milliseconds since 1970.
    package var time: Int64

    package init(time: Int64) { self.time = time }

    package init?(json: JSON?) {
        guard let time = json["time"].integerValue else { return nil }
        self.init(time: time)
    }

    package var json: JSON { ["time": .integer(time)] }
}

/// Says that an agent was removed. Any value does.
package struct Revocation: ClusterRecord {
    package init(json: JSON? = nil) {}

    package var json: JSON { .emptyObject }
}
