/// The fields of etcd's messages, as far as JSON needs them.
enum MessageSchema {
    struct Field: Sendable {
        enum Kind: Sendable, Equatable {
            case int64, uint64, uint32, bool, bytes, string
            case enumeration([String])
            case message(String)
        }

        var number: Int
        var name: String
        /// The name in lowerCamelCase, which requests may use too.
        var camelName: String
        var kind: Kind
        var isRepeated: Bool
    }

    static let messages: [String: [Field]] = Dictionary(
        uniqueKeysWithValues: table.split(separator: ";").map { entry in
            let words: [Substring] = entry.split(whereSeparator: \.isWhitespace)
            var number: Int = 0
            return (String(words[0]), words.dropFirst().map { field($0, after: &number) })
        })

    private static func field(_ word: Substring, after number: inout Int) -> Field {
        let parts: [Substring] = (word == "header" ? "header:Header" : word).split(separator: ":")
        number = parts.count > 2 ? Int(parts[2]) ?? 0 : number + 1
        let type: String = String(parts[1].drop { $0 == "*" })
        let scalars: [String: Field.Kind] = [
            "i": .int64, "u": .uint64, "u32": .uint32, "f": .bool, "b": .bytes, "s": .string,
        ]
        let kind: Field.Kind =
            type.contains("|")
            ? .enumeration(type.split(separator: "|").map(String.init))
            : scalars[type] ?? .message(type)
        let words: [Substring] = parts[0].split(separator: "_")
        let tail: [String] = words.dropFirst().map { $0.prefix(1).uppercased() + $0.dropFirst() }
        return Field(
            number: number, name: String(parts[0]), camelName: words[0] + tail.joined(), kind: kind,
            isRepeated: parts[1].hasPrefix("*"))
    }

    /// `MESSAGE name:type[:number] …;`, fields numbered from 1 on. Types: i int64, u uint64, u32,
    /// f bool, b bytes, s string, A|B an enum, or a message; `*` before a repeated one. Messages of
    /// equal fields share an entry.
    private static let table: String = """
        Empty; Done header; Header cluster_id:u member_id:u revision:i raft_term:u;
        KeyValue key:b create_revision:i mod_revision:i version:i value:b lease:i;
        Event type:PUT|DELETE kv:KeyValue prev_kv:KeyValue;
        Range key:b range_end:b limit:i revision:i sort_order:NONE|ASCEND|DESCEND
          sort_target:KEY|VERSION|CREATE|MOD|VALUE serializable:f keys_only:f count_only:f
          min_mod_revision:i max_mod_revision:i min_create_revision:i max_create_revision:i;
        RangeDone header kvs:*KeyValue more:f count:i;
        Put key:b value:b lease:i prev_kv:f ignore_value:f ignore_lease:f;
        PutDone header prev_kv:KeyValue;
        Delete key:b range_end:b prev_kv:f; DeleteDone header deleted:i prev_kvs:*KeyValue;
        Op request_range:Range request_put:Put request_delete_range:Delete request_txn:Txn;
        OpDone response_range:RangeDone response_put:PutDone response_delete_range:DeleteDone
          response_txn:TxnDone;
        Compare result:EQUAL|GREATER|LESS|NOT_EQUAL target:VERSION|CREATE|MOD|VALUE|LEASE key:b
          version:i create_revision:i mod_revision:i value:b lease:i range_end:b:64;
        Txn compare:*Compare success:*Op failure:*Op; TxnDone header succeeded:f responses:*OpDone;
        Compact revision:i physical:f;
        Watch create_request:WatchCreate cancel_request:WatchCancel progress_request:Empty;
        WatchCreate key:b range_end:b start_revision:i progress_notify:f filters:*NOPUT|NODELETE
          prev_kv:f watch_id:i fragment:f;
        WatchCancel watch_id:i;
        WatchDone header watch_id:i created:f canceled:f compact_revision:i cancel_reason:s
          fragment:f events:*Event:11;
        Grant TTL:i ID:i; GrantDone header ID:i TTL:i error:s; Lease ID:i;
        TimeToLive ID:i keys:f; TimeToLiveDone header ID:i TTL:i grantedTTL:i keys:*b;
        LeasesDone header leases:*Lease;
        Member ID:u name:s peerURLs:*s clientURLs:*s isLearner:f;
        MemberAdd peerURLs:*s isLearner:f; MemberAddDone header member:Member members:*Member;
        MemberID ID:u; MemberUpdate ID:u peerURLs:*s; MemberList linearizable:f;
        MembersDone header members:*Member;
        Alarm action:GET|ACTIVATE|DEACTIVATE memberID:u alarm:NONE|NOSPACE|CORRUPT;
        AlarmMember memberID:u alarm:NONE|NOSPACE|CORRUPT; AlarmDone header alarms:*AlarmMember;
        StatusDone header version:s dbSize:i leader:u raftIndex:u raftTerm:u raftAppliedIndex:u
          errors:*s dbSizeInUse:i isLearner:f storageVersion:s dbSizeQuota:i;
        Hash revision:i; HashDone header hash:u32 compact_revision:i hash_revision:i;
        SnapshotDone header remaining_bytes:u blob:b version:s;
        MoveLeader targetID:u; Downgrade action:VALIDATE|ENABLE|CANCEL version:s;
        AuthStatusDone header enabled:f authRevision:u;
        Login name:s password:s; LoginDone header token:s;
        UserOptions no_password:f; UserAdd name:s password:s options:UserOptions hashedPassword:s;
        Name name:s; Role role:s; Password name:s password:s hashedPassword:s;
        GrantRole user:s role:s; RevokeRole name:s role:s;
        Permission permType:READ|WRITE|READWRITE key:b range_end:b;
        GrantPermission name:s perm:Permission; RevokePermission role:s key:b range_end:b;
        RolesDone header roles:*s; UsersDone header users:*s; RoleDone header perm:*Permission;
        Lock name:b lease:i; LockDone header key:b; Unlock key:b;
        LeaderKey name:b key:b rev:i lease:i;
        Campaign name:b lease:i value:b; CampaignDone header leader:LeaderKey;
        Proclaim leader:LeaderKey value:b; Resign leader:LeaderKey;
        Election name:b; LeaderDone header kv:KeyValue
        """
}
