import MachineChecks
import ResourceModel
import Testing

@Suite struct MachineProblemTests {
    @Test func `conditions come and go with the problems, and leave the others alone`() {
        let ready: [JSON] = [["type": "Ready", "status": "True"]]
        let problems = [
            MachineProblem(.kernel, "a"), MachineProblem(.kernel, "b"), MachineProblem(.clock, "c"),
        ]
        let raised = MachineProblem.conditions(ready, reporting: problems, at: "1")
        #expect(MachineProblem.all(of: ["status": ["conditions": .array(raised)]]) == problems)
        #expect(MachineProblem.conditions(raised, reporting: problems, at: "2") == raised)
        #expect(MachineProblem.conditions(raised, reporting: [], at: "2") == ready)
    }

    @Test func `a slow response is no skew`() {
        for remote: Int64 in [95, 100, 130, 160, 165] {
            #expect(ClockSkew(sent: 100, remote: remote, received: 160).problem == nil)
        }
        #expect(
            ClockSkew(sent: 100, remote: 700, received: 101).problem?.message.contains(
                "10 min behind") == true)
        #expect(
            ClockSkew(sent: 100, remote: 80, received: 101).problem?.message.contains("20 s ahead")
                == true)
    }

    @Test(
        arguments: [
            ([0], ""), ([600], "0"), ([0, 600], "1"), ([600, 600], ""), ([0, -600, 1], "1"),
            ([600, 601, 600], ""), ([600, 600, 600, 0, 600], "3"),
        ] as [([Int64], String)])
    func `the server that differs from the others is named`(_ offsets: [Int64], _ named: String) {
        let skews = offsets.enumerated().map {
            ("\($0)", ClockSkew(sent: 0, remote: $1, received: 0))
        }
        #expect(
            ClockSkew.problems(ofServers: skews).map { $0.dropFirst(7).prefix(1) }.joined() == named
        )
    }

    @Test func `a module's remedy depends on whether the kernel has any`() {
        #expect(
            KernelModule.veth.problem(hasModules: true).message.hasSuffix(
                "/etc/modules-load.d/keelson.conf"))
        #expect(KernelModule.veth.problem(hasModules: false).message.contains("reboot"))
    }

    @Test(arguments: [
        #"uri="https://u:hunter2@h/m" a=b"#, "http://h/m?sig=hunter2", "--token hunter2",
        "--db-password=hunter2",
        "Authorization: Bearer hunter2", #"PASSWORD="hunter2""#, "token K1.hunter2.a.b",
        "got eyJhunter2.a.b",
        "-----BEGIN EC PRIVATE KEY-----\nhunter2\n-----END EC PRIVATE KEY-----",
        #"[login --password hunter2]"#,
    ])
    func `text loses what looks like a credential`(_ text: String) {
        let scrubbed = CredentialRedactor().scrubbed(text: "before \n" + text + "\nafter")
        #expect(
            !scrubbed.contains("hunter2") && scrubbed.hasPrefix("before \n")
                && scrubbed.hasSuffix("\nafter"))
    }

    @Test func `objects lose free text and the values of Secrets`() {
        var scrubber = CredentialRedactor()
        scrubber.hideValues(of: ["kind": "Secret", "data": ["a": "aHVudGVyMgo="]])
        let pod: JSON = [
            "metadata": ["name": "web", "annotations": ["a": "one"]], "args": ["two"],
            "env": [["name": "DB_PASSWORD", "value": "swordfish"]],
            "terminated": ["exitCode": 1, "message": "three"], "message": "xhunter2x swordfish",
        ]
        scrubber.hideValues(of: pod)
        #expect(
            scrubber.scrubbed(pod) == [
                "metadata": ["name": "web"], "env": [["name": "DB_PASSWORD"]],
                "terminated": ["exitCode": 1], "message": "x[redacted]x [redacted]",
            ])
    }
}
