internal import EtcdAPI
internal import Primitives
internal import ReplicatedStore
internal import StoreModel
internal import Transport
internal import Wire

/// etcd's lock service.
extension StoreNode {
    func registerLock() {
        let service = "v3lockpb.Lock"
        register(service, "Lock", .user) { try $0.lock($1, $2) }
        register(service, "Unlock", .byRequest) { node, call, message in
            let key = try WireSingleBytes.decode(message)
            let request = DeleteRangeRequest(KeyRange(key: key))
            node.relay(call, .command(.deleteRange(request))) { _, _ in }
        }
    }

    private func lock(_ call: GRPCCall, _ message: ProtobufReader) throws {
        let request = try WireLockRequest(decoding: message)
        stand(in: call, name: request.name, lease: request.lease, value: []) { line, writer in
            writer.write(2, line.key)
        }
    }

    /// Lets a call wait in line and answers it when it is its turn.
    func stand(
        in call: GRPCCall, name: Bytes, lease: LeaseID, value: Bytes,
        _ encode: @escaping (WaitingLine, inout ProtobufWriter) -> Void
    ) {
        let id = ObjectIdentifier(call)
        // The wait may outlast the token, and the place is given up when the connection is gone.
        let caller: Caller = (try? credentials.caller(of: call, member)) ?? .anonymous
        let place = WaitingLine(self, caller: caller, name: name, lease: lease, value: value) {
            [unowned self] result in
            let line = self.lines.removeValue(forKey: id)
            switch result {
            case .failure(let status): call.finish(status)
            case .success(let header):
                guard let line else { return }
                var writer = GRPCCall.messageWriter()
                WireHeader(header).encode(into: &writer)
                encode(line, &writer)
                call.answer(writer)
            }
        }
        lines[id] = place
        call.onCancel = { [unowned self] in self.lines.removeValue(forKey: id)?.giveUp() }
        place.start()
    }
}
