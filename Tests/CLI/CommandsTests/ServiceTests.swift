import SystemdUnits
import Testing

@testable import Server

@Suite struct ServiceTests {
    private func settings(
        _ line: String, after old: String = "", environment: [String: String] = [:]
    )
        throws -> ServiceRequest.Settings
    {
        let words = ["--service"] + line.split(separator: " ").map(String.init)
        let request = try #require(
            try ServiceRequest(words, environment: environment, directory: "/here"))
        return try request.settings(after: EnvironmentFile(old))
    }

    @Test(arguments: [
        ("--max-pods 9", "--max-pods=5 --tls-san a", "--tls-san a --max-pods 9"),
        ("--tls-san c", "--tls-san a --tls-san b", "--tls-san c"),
        ("--unset --max-pods", "--max-pods 5 --disable-upgrades", "--disable-upgrades"),
        ("--reset --max-pods 9", "--tls-san a", "--max-pods 9"),
        ("--max-pods 5", "--max-pods=5 --tls-san a", "--max-pods=5 --tls-san a"),
        ("--manifests site --audit-log-path -", "", "--manifests /here/site --audit-log-path -"),
        (
            "--registry-ca r:5=ca --backup-dir s3://b", "",
            "--registry-ca r:5=/here/ca --backup-dir s3://b"
        ),
    ])
    func `a flag replaces the remembered ones of its name`(given: String, old: String, new: String)
        throws
    {
        let result = try settings(given, after: "KEELSON_FLAGS=\"\(old)\"\n")
        #expect(result.lasting.flags.joined(separator: " ") == new)
        #expect(result.once == nil)
    }

    @Test func `a restore holds for one start, with its key and credentials, and ends the join`()
        throws
    {
        let result = try settings(
            "--restore-from s3://b --to 10m --encryption-key-file /k --max-pods 9",
            after: "KEELSON_FLAGS=--join=u\nKEELSON_TOKEN=t\n", environment: ["AWS_REGION": "r"])
        #expect(result.lasting.variables == ["KEELSON_FLAGS": "--max-pods 9"])
        #expect(
            result.once?.variables == [
                "KEELSON_FLAGS":
                    "--max-pods 9 --restore-from s3://b --to 10m --encryption-key-file /k",
                "AWS_REGION": "r",
            ])
    }

    @Test func `a token becomes a variable, and only a proxy is taken from the environment`() throws
    {
        let result = try settings(
            "agent --join u --token t",
            environment: ["NO_PROXY": "x", "AWS_REGION": "r", "HOME": "/"])
        #expect(
            result.lasting.variables == [
                "KEELSON_FLAGS": "--join u", "KEELSON_TOKEN": "t", "NO_PROXY": "x",
            ])
    }

    @Test(arguments: [
        "king", "--unset max-pods", "--env MISSING", "--env 1=2", "--reset now", "--max-pods 1 2",
        "--cluster a",
    ])
    func `wrong arguments are refused`(line: String) {
        #expect(throws: FlagError.self) { try settings(line) }
    }

    @Test func `a settings file is read as systemd does, and keeps what is not changed`() {
        let kept = "# A=1\n\nB = 'x\ny'\nC=a\\\nb \"c\" \n"
        var file = EnvironmentFile(kept + "KEELSON_FLAGS=\"--a 'b c' \\\n --d\"")
        #expect(file["A"] == nil && file["B"] == "x\ny" && file["C"] == "ab \"c\"")
        #expect(file.flags == ["--a", "b c", "--d"])
        let odd = ["--a", "it's \"$x\" \\ `y`", ""]
        file.flags = odd
        #expect(file.text.hasPrefix(kept))
        #expect(EnvironmentFile(file.text).flags == odd)
    }

    @Test(arguments: [
        ("ActiveState=active\nNRestarts=3", UnitState.Phase.running),
        ("ActiveState=activating\nNRestarts=0", .starting),
        ("ActiveState=activating\nNRestarts=1", .failing),
        ("ActiveState=activating\nSubState=auto-restart", .failing),
        ("ActiveState=failed", .failing), ("ActiveState=inactive\nJob=7", .starting),
        ("ActiveState=inactive\nJob=", .stopped),
    ])
    func `a unit's phase follows from its properties`(text: String, phase: UnitState.Phase) {
        #expect(UnitState(show: "LoadState=loaded\n" + text)?.phase == phase)
    }
}
