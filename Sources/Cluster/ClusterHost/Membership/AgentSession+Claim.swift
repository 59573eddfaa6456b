internal import ClusterRecords
internal import HostSystem
internal import Joining
internal import Logging
internal import Messages
internal import ResourceModel

/// Finds out whether this machine or another one is the node.
extension AgentSession {
    /// Sends a check-in with this process's claim to the node.
    /// - Returns: nil if another machine holds the node.
    func post(claiming given: KeelsonV1.CheckIn) async throws(APIFailure) -> KeelsonV1
        .CheckInResponse?
    {
        let server: String = state.servers.min() ?? ""
        let host: String = String(server.trimmingPrefix("https://").prefix { $0 != ":" })
        // Without a route the request fails too.
        if let address = try? LocalAddress.toward(host).description {
            claim.claimant.move(to: address)
        }
        var body: KeelsonV1.CheckIn = given
        body.claim.json = claim.json
        claim.takesOverAt = nil
        let response: KeelsonV1.CheckInResponse
        do {
            response = try await KeelsonV1.CheckInResponse(
                transport.post("/keelson/v1/node", body.json))
        } catch {
            challenge?.interrupt()
            if !error.message.hasSuffix(CheckInFailure.removalSuffix) {
                gate.set(.offline(reason: error.message))
            }
            throw error
        }
        guard let answers = response.holder.answers else {
            challenge = nil
            gate.set(.open)
            return response
        }
        let holder: Logger.Metadata = ["at": "\(response.holder.address)"]
        gate.set(.undecided)
        if challenge == nil {
            log.info("waiting to see whether the node still runs elsewhere", metadata: holder)
            challenge = Challenge()
            transport.reconnect()
            SystemdNotifier.ready()
        }
        switch challenge?.observe(answers: answers, at: .now - began) {
        case .holderIsGone: claim.takesOverAt = answers
        case .holderIsAlive:
            log.error(
                "another machine is this node, so this one runs no pods; see keelson status",
                metadata: holder)
            (claim.isDuplicate, dismissal) = (true, .duplicate)
        case .undecided, nil: break
        }
        return nil
    }

    /// A duplicate stays in `keelson status` until its task is cancelled. It never takes the node
    /// over: a holder that falls silent may still run the pods.
    func standBy() async {
        repeat {
            // The next round tries again.
            _ = try? await transport.post(
                "/keelson/v1/node", KeelsonV1.CheckIn(claim: .init(claim.json)).json)
        } while (try? await Task.sleep(for: Self.checkInInterval)) != nil
    }
}
