import HTTPClient
import ModelSources
import Testing

/// Nothing here opens a socket.
@Suite struct DownloadAddressesTests {
    private func bytes(_ text: String) -> [UInt8]? { Destination(text, port: 0)?.address }

    @Test(arguments: [
        (
            "loopback",
            [
                "127.0.0.1", "127.255.0.9", "0.0.0.0", "::", "::1", "::ffff:127.0.0.1",
                "64:ff9b::7f00:1",
            ]
        ),
        (
            "link-local",
            ["169.254.0.0", "169.254.255.255", "::ffff:169.254.1.1", "fe80::1", "febf::1"]
        ),
        ("cloud metadata", ["100.100.100.200", "fd00:ec2::254"]),
        (
            nil,
            [
                "126.255.255.255", "128.0.0.0", "169.253.0.1", "169.255.0.0", "10.0.0.1", "fec0::1",
                "2001:db8::1",
            ]
        ),
    ])
    func `addresses that only the node reaches are reserved`(kind: String?, addresses: [String])
        throws
    {
        for address in addresses {
            #expect(
                DownloadAddresses.reservedKind(of: try #require(bytes(address))) == kind,
                "\(address)")
        }
    }

    @Test(arguments: [
        ("127.0.0.1", 9000, true), ("127.0.0.1", 9001, false), ("127.0.0.2", 9000, false),
        ("127.8.15.255", 1, true), ("127.8.16.0", 1, false), ("::1", 80, true), ("::1", 81, false),
        ("fd00::9", 1, true),
    ])
    func `the administrator allows addresses, ranges and ports`(
        address: String, port: UInt16, isAllowed: Bool
    ) throws {
        let list = try DownloadAddresses(
            allowing: "127.0.0.1:9000, 127.8.0.0/20,[::1]:80 fd00::/8", parse: bytes)
        #expect(list.allows(try #require(bytes(address)), port: port) == isAllowed)
    }

    @Test(arguments: [
        "localhost", "127.0.0.1:", "127.0.0.1:70000", "127.0.0.1/33", "127.0.0.1/", "[::1", "*",
    ])
    func `a wrong entry is named`(entry: String) {
        let error = #expect(throws: ModelFailure.self) {
            try DownloadAddresses(allowing: entry, parse: bytes)
        }
        #expect(error?.description.contains("\"\(entry)\"") == true)
    }
}
