import ClusterRecords
import Testing

@Suite struct DecisionTests {
    private let token = TokenRecord(role: .agent, expires: 100, secretHash: "h")
    private let agent = AgentRecord(registration: "r")

    @Test func `a token needs its secret, its role and its time`() {
        let cases: [(String, JoinRole, Int64)] = [
            ("h", .agent, 99), ("x", .agent, 99), ("h", .server, 99), ("h", .agent, 100),
        ]
        let verdicts = cases.map {
            TokenCheck(token, secretHash: $0, for: $1, nowSeconds: $2) == .valid(token)
        }
        #expect(verdicts == [true, false, false, false])
    }

    @Test func `an agent gets a name that is free, its own, or given up by a restore`() {
        func admit(_ name: NodeNameUsage, tokenTime: Int64 = 0, isRevoked: Bool = false)
            -> AgentAdmission
        {
            var dated = token
            dated.restoreTime = tokenTime
            return AgentAdmission(
                agent, name: name, token: dated, lastRestore: 7, isRevoked: isRevoked,
                isRenewal: true)
        }
        let lost = NodeNameUsage(
            hasNode: true, agent: AgentRecord(registration: "other"), awaited: .agent)
        #expect(admit(NodeNameUsage()) == .register)
        #expect(admit(NodeNameUsage(), isRevoked: true) == .refuseRemoved)
        #expect(admit(NodeNameUsage(hasNode: true)) == .refuseName)
        #expect(admit(NodeNameUsage(hasNode: true, agent: agent)) == .renew)
        #expect(admit(lost) == .refuseName)
        #expect(admit(lost, tokenTime: 7) == .replace)
    }

    @Test func `a server takes over only a learner that never started`() {
        let members: [(name: String, isLearner: Bool)?] = [
            nil, ("", true), ("s", true), ("", false),
        ]
        let verdicts = members.map {
            ServerAdmission(
                name: NodeNameUsage(hasNode: true, awaited: .server), isMemberName: false,
                atAddress: $0)
        }
        #expect(verdicts == [.addLearner, .resume, .refuseAddress, .refuseAddress])
        #expect(
            ServerAdmission(name: NodeNameUsage(hasNode: true), isMemberName: false, atAddress: nil)
                == .refuseName)
    }

    @Test(arguments: [
        Rotation.Dependents(agents: ["a"]), .init(servers: ["s"]), .init(tokenSeconds: 1),
    ])
    func `only force finishes a rotation with dependents`(dependents: Rotation.Dependents) {
        for isForced in [false, true] {
            let rotation = Rotation(of: "ca", finishes: true, isForced: isForced)
            #expect((rotation.refusal(isRotating: true, dependents) == nil) == isForced)
            #expect(rotation.refusal(isRotating: false, dependents) != nil)
        }
    }

    @Test func `an agent joins when its credentials are of no use`() {
        func startups(_ certificate: AgentStartup.Certificate) -> [AgentStartup] {
            [nil, true, false].map { AgentStartup(certificate, isTokenOfKnownCA: $0) }
        }
        #expect(startups(.missing) == [.refuse, .join, .join])
        #expect(startups(.expired) == [.resume, .joinOrResume, .joinOrResume])
        #expect(startups(.valid) == [.resume, .resume, .joinOrResume])
        let failures: [CheckInFailure] = [.outage, .credentials, .notAdmitted, .removed]
        #expect(failures.filter { $0.callsForJoin(isTokenNew: false) } == [.credentials])
        #expect(failures.filter { !$0.callsForJoin(isTokenNew: true) } == [.outage])
    }

    @Test func `records of earlier releases are read, and damaged ones are not`() {
        #expect(
            TokenRecord(stored: Array(#"{"role":"agent","expires":100,"secretHash":"h"}"#.utf8))
                == token)
        #expect(ServerRecord(stored: Array(#"{"url":"u"}"#.utf8)) == ServerRecord(url: "u"))
        #expect(AgentRecord(stored: Array("{".utf8)) == nil)
        #expect(Revocation(stored: []) != nil)
    }
}
