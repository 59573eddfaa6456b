package import JSONModel
package import Primitives
package import Wire

/// One path of the JSON gateway, and the translation of its messages to and from protobuf.
package struct GatewayRoute: Sendable {
    /// The gRPC method, as a path.
    package let method: String
    let request: String
    let response: String

    /// Whether a body may hold any number of requests.
    package var streamsRequests: Bool {
        method.hasSuffix("/Watch") || method.hasSuffix("KeepAlive")
    }
    /// Whether responses come as lines of `{"result":…}`.
    package var streamsResponses: Bool {
        streamsRequests || method.hasSuffix("/Snapshot") || method.hasSuffix("/Observe")
    }

    /// The route of a path such as `/v3/kv/range`.
    package static func find(_ path: Substring) -> GatewayRoute? {
        guard let prefix = ["/v3/", "/v3beta/"].first(where: path.hasPrefix) else { return nil }
        return all[String(path.dropFirst(prefix.count))]
    }

    /// A request in protobuf.
    package func encode(_ value: JSON) throws(JSONProblem) -> Bytes {
        try Transcoder.protobuf(value, as: request)
    }

    /// A response in JSON, as a line if it is one of a stream.
    package func decode(_ message: ProtobufReader) throws(ProtobufError) -> Bytes {
        var writer: JSONWriter = JSONWriter()
        if streamsResponses { writer.write(raw: "{\"result\":") }
        try Transcoder.write(message, as: response, into: &writer)
        if streamsResponses { writer.write(raw: "}\n") }
        return writer.bytes
    }

    /// An error with the members of both etcd 3.5 and 3.6, since clients read either.
    package static func body(of status: GRPCStatus, inStream: Bool) -> Bytes {
        var writer: JSONWriter = JSONWriter()
        if inStream {
            writer.write(raw: "{\"error\":{\"grpc_code\":\(status.code.rawValue),")
            writer.write(raw: "\"http_code\":\(httpStatus(of: status.code))")
        } else {
            writer.write(raw: "{\"error\":")
            writer.write(string: Bytes(status.message.utf8))
        }
        writer.write(raw: ",\"code\":\(status.code.rawValue),\"message\":")
        writer.write(string: Bytes(status.message.utf8))
        writer.write(raw: inStream ? "}}\n" : "}")
        return writer.bytes
    }

    /// The HTTP status that stands for a gRPC code.
    package static func httpStatus(of code: GRPCStatus.Code) -> Int {
        [200, 499, 500, 400, 504, 404, 409, 403, 429, 400, 409, 400, 501, 500, 503, 500, 401][
            Int(code.rawValue)]
    }

    static let all: [String: GatewayRoute] = Dictionary(
        uniqueKeysWithValues: table.split(separator: ";").map { entry in
            let words: [String] = entry.split(whereSeparator: \.isWhitespace).map(String.init)
            let method: String = words[1].contains(".") ? words[1] : "etcdserverpb." + words[1]
            return (
                words[0], GatewayRoute(method: "/" + method, request: words[2], response: words[3])
            )
        })

    /// Path, method, and the names of request and response in `MessageSchema`.
    private static let table: String = """
        kv/range KV/Range Range RangeDone; kv/put KV/Put Put PutDone;
        kv/deleterange KV/DeleteRange Delete DeleteDone; kv/txn KV/Txn Txn TxnDone;
        kv/compaction KV/Compact Compact Done; watch Watch/Watch Watch WatchDone;
        lease/grant Lease/LeaseGrant Grant GrantDone;
        lease/keepalive Lease/LeaseKeepAlive Lease GrantDone;
        lease/revoke Lease/LeaseRevoke Lease Done; kv/lease/revoke Lease/LeaseRevoke Lease Done;
        lease/timetolive Lease/LeaseTimeToLive TimeToLive TimeToLiveDone;
        kv/lease/timetolive Lease/LeaseTimeToLive TimeToLive TimeToLiveDone;
        lease/leases Lease/LeaseLeases Empty LeasesDone;
        kv/lease/leases Lease/LeaseLeases Empty LeasesDone;
        cluster/member/add Cluster/MemberAdd MemberAdd MemberAddDone;
        cluster/member/remove Cluster/MemberRemove MemberID MembersDone;
        cluster/member/update Cluster/MemberUpdate MemberUpdate MembersDone;
        cluster/member/list Cluster/MemberList MemberList MembersDone;
        cluster/member/promote Cluster/MemberPromote MemberID MembersDone;
        maintenance/alarm Maintenance/Alarm Alarm AlarmDone;
        maintenance/status Maintenance/Status Empty StatusDone;
        maintenance/defragment Maintenance/Defragment Empty Done;
        maintenance/hash Maintenance/Hash Empty HashDone;
        maintenance/hashkv Maintenance/HashKV Hash HashDone;
        maintenance/snapshot Maintenance/Snapshot Empty SnapshotDone;
        maintenance/transfer-leadership Maintenance/MoveLeader MoveLeader Done;
        maintenance/downgrade Maintenance/Downgrade Downgrade Done;
        auth/enable Auth/AuthEnable Empty Done; auth/disable Auth/AuthDisable Empty Done;
        auth/status Auth/AuthStatus Empty AuthStatusDone;
        auth/authenticate Auth/Authenticate Login LoginDone;
        auth/user/add Auth/UserAdd UserAdd Done; auth/user/get Auth/UserGet Name RolesDone;
        auth/user/list Auth/UserList Empty UsersDone; auth/user/delete Auth/UserDelete Name Done;
        auth/user/changepw Auth/UserChangePassword Password Done;
        auth/user/grant Auth/UserGrantRole GrantRole Done;
        auth/user/revoke Auth/UserRevokeRole RevokeRole Done;
        auth/role/add Auth/RoleAdd Name Done; auth/role/get Auth/RoleGet Role RoleDone;
        auth/role/list Auth/RoleList Empty RolesDone; auth/role/delete Auth/RoleDelete Role Done;
        auth/role/grant Auth/RoleGrantPermission GrantPermission Done;
        auth/role/revoke Auth/RoleRevokePermission RevokePermission Done;
        lock/lock v3lockpb.Lock/Lock Lock LockDone; lock/unlock v3lockpb.Lock/Unlock Unlock Done;
        election/campaign v3electionpb.Election/Campaign Campaign CampaignDone;
        election/proclaim v3electionpb.Election/Proclaim Proclaim Done;
        election/leader v3electionpb.Election/Leader Election LeaderDone;
        election/observe v3electionpb.Election/Observe Election LeaderDone;
        election/resign v3electionpb.Election/Resign Resign Done
        """
}
