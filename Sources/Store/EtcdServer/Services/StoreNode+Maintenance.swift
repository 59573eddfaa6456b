internal import EtcdAPI
internal import HostSystem
internal import Primitives
internal import ReplicatedStore
internal import StoreModel
internal import Transport
internal import Wire

/// etcd's maintenance service.
extension StoreNode {
    func registerMaintenance() {
        let service = "etcdserverpb.Maintenance"
        register(service, "Status", .user, servesLearner: true) { node, call, _ in
            let status = node.status
            node.answerNow(call) { status.encode(into: &$0) }
        }
        register(service, "Alarm", .user) { node, call, message in
            let isQuestion: Bool = try WireAlarmRequest(decoding: message).action == .get
            node.require(isQuestion ? .user : .root, of: call) { try $0.alarm(call, message) }
        }
        register(service, "Defragment", servesLearner: true) { node, call, _ in
            node.defragment { [unowned node] failure in
                guard let failure else { return node.answerNow(call) }
                call.finish(GRPCStatus(.internal, "keelson: defragmentation failed: \(failure)"))
            }
        }
        register(service, "Hash", servesLearner: true) { node, call, _ in
            try node.hash(call, through: .zero, times: \.hashes) { $1.write(2, UInt64($0.hash)) }
        }
        register(service, "HashKV", servesLearner: true) { node, call, message in
            let revision = try WireHash.revision(message)
            try node.hash(call, through: revision, times: \.revisionHashes) { $0.encode(into: &$1) }
        }
        register(service, "MoveLeader") { try $0.moveLeader($1, $2) }
        register(service, "Downgrade") { _, call, _ in call.finish(EtcdError.noDowngrade) }
        registerStream(service, "Snapshot", servesLearner: true) { SnapshotCall($0, $1) }
    }

    private var status: WireStatus {
        let facts = member.status
        var status = WireStatus()
        status.version = ServerVersion.etcd
        status.dbSizeBytes = Int64(facts.allocatedBytes)
        status.inUseBytes = Int64(facts.inUseBytes)
        status.leader = facts.leader.rawValue
        status.raftIndex = facts.commitIndex.rawValue
        status.raftTerm = facts.term.rawValue
        status.appliedIndex = facts.appliedIndex.rawValue
        status.isLearner = facts.isLearner
        status.storageVersion = ServerVersion.storage
        status.quotaBytes = Int64(settings.effectiveQuotaBytes)
        if facts.leader == .zero { status.errors.append(EtcdError.noLeader.message) }
        for alarm in facts.alarms {
            status.errors.append("memberID:\(alarm.member) alarm:\(alarm.kind.wireName) ")
        }
        status.errors += divergenceErrors
        return status
    }

    /// etcd wants the request at the leader itself.
    private func moveLeader(_ call: GRPCCall, _ message: ProtobufReader) throws {
        let target = try WireMoveLeader.target(message)
        guard member.isLeader else { throw EtcdError.notLeader }
        relay(call, .moveLeader(target)) { _, _ in }
    }

    private func alarm(_ call: GRPCCall, _ message: ProtobufReader) throws {
        let request = try WireAlarmRequest(decoding: message)
        switch request.action {
        case .get:
            relay(call, .readBarrier) { [unowned self] _, writer in
                for alarm in self.member.alarms where (request.kind ?? alarm.kind) == alarm.kind {
                    alarm.encode(2, into: &writer)
                }
            }
        case .activate:
            guard let kind = request.kind else { return relay(call, .readBarrier) { _, _ in } }
            let alarm = Alarm(member: request.member, kind: kind)
            relay(call, .command(.activateAlarm(alarm))) { _, writer in
                alarm.encode(2, into: &writer)
            }
        case .deactivate: deactivate(request, call)
        }
    }

    /// Takes back what a request is about. This member may lag: behind a barrier it knows all
    /// alarms that were raised before.
    private func deactivate(_ request: WireAlarmRequest, _ call: GRPCCall) {
        let id = member.submit(.readBarrier) { [unowned self] result in
            call.ticket = 0
            switch result {
            case .failure(let error): call.finish(error.status)
            case .success:
                self.deactivate(self.member.alarms.filter(request.concerns), [], call)
            }
        }
        call.ticket = id.rawValue
    }

    /// Takes alarms back, one after the other, and answers with those that were.
    private func deactivate(_ alarms: [Alarm], _ done: [Alarm], _ call: GRPCCall) {
        guard let alarm = alarms.first else {
            answerNow(call) { writer in for alarm in done { alarm.encode(2, into: &writer) } }
            return
        }
        ask(.command(.deactivateAlarm(alarm))) { [unowned self] result in
            switch result {
            case .failure(let error): call.finish(error.status)
            case .success:
                self.deactivate(Array(alarms.dropFirst()), done + [alarm], call)
            }
        }
    }
}

extension WireAlarmRequest {
    /// Whether the request names an alarm. Member zero is a member like any other (etcd).
    fileprivate func concerns(_ alarm: Alarm) -> Bool {
        member == alarm.member && kind == alarm.kind
    }
}
