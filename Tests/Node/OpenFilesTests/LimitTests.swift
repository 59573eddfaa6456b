import Glibc
import HostSystem
import Testing

@testable import Runtimes

/// How many files a server may have open.
@Suite struct LimitTests {
    // With 1,024, a thousand clients left the store no descriptor for the next file of its log.
    @Test func `a server may have many, and what it starts as many as before`() async {
        await #expect(processExitsWith: .exitCode(7)) {
            // The limit belongs to the whole process, hence one of its own.
            let kind = __rlimit_resource_t(RLIMIT_NOFILE.rawValue)
            var limit = rlimit()
            guard getrlimit(kind, &limit) == 0 else { exit(1) }
            // There must be more to ask for, whatever this machine allows.
            let few = min(500, limit.rlim_max / 2)
            limit.rlim_cur = few
            guard setrlimit(kind, &limit) == 0 else { exit(2) }
            OpenFiles.allowMany()
            guard getrlimit(kind, &limit) == 0, limit.rlim_cur > few else { exit(3) }
            let nothing = Descriptor(open("/dev/null", O_RDWR))
            let shell = ProcessStart(
                path: "/bin/sh",
                arguments: ["sh", "-c", "test $(ulimit -S -n) = \(few) && exit 7"],
                environment: [], standard: [nothing, nothing, nothing])
            let child = try shell.start()
            var status: Int32 = 0
            guard waitpid(child, &status, 0) == child else { exit(4) }
            exit(status >> 8)
        }
    }
}
