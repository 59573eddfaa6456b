import Glibc
import HostSystem
import Testing

@Suite struct SpawnTests {
    private func output(_ script: String, _ change: (inout Spawn) -> Void = { _ in }) throws
        -> (code: Int32, text: String)
    {
        let reader: Descriptor
        let process: Int32
        do {
            let pipe = try Pipe()
            reader = pipe.reader
            var spawn = Spawn(
                path: try #require(Spawn.find("sh")), arguments: ["sh", "-c", script],
                standard: [0, pipe.writer.number, 2])
            change(&spawn)
            process = try withExtendedLifetime(pipe) { try spawn.start() }
        }
        let code = Spawn.wait(for: process)
        let bytes = try HostFiles.read(from: reader.number, path: "", bytesMax: 4_096)
        return (code, String(decoding: bytes, as: UTF8.self))
    }

    @Test(arguments: [("exit 0", 0), ("exit 7", 7), ("kill -9 $$", 137)] as [(String, Int32)])
    func `an exit code is a shell's`(script: String, code: Int32) throws {
        #expect(try output("echo; " + script).code == code)
    }

    @Test func `a child has the given environment and directory`() throws {
        let found = try output("echo $A$HOME $(pwd)") {
            ($0.environment, $0.workingDirectory) = (["A=1"], "/proc")
        }
        #expect(found.text == "1 /proc\n")
    }

    @Test(arguments: [true, false]) func `a child leaves the session unless it is to stay`(
        stays: Bool
    ) throws {
        let found = try output("cut -d' ' -f6 /proc/$$/stat") { $0.keepsSession = stays }
        #expect((found.text == "\(getsid(0))\n") == stays)
    }

    @Test func `a missing program is named`() {
        #expect(Spawn.find("no-such-program") == nil)
        #expect(throws: HostFailure("exec", "/no/such", ENOENT)) {
            try Spawn(path: "/no/such", arguments: ["such"]).start()
        }
    }
}
