import Testing

@testable import NetworkAgent

@Suite struct IPv6AddressesTests {
    @Test(arguments: [
        (["0.0.0.0/0", "::/0"], ["2001:db8::1", "2001:db9::1", "::1"]), (["0.0.0.0/0"], []),
        (["2001:db8::/32"], ["2001:db8::1"]), (["2001:db8::/31"], ["2001:db8::1", "2001:db9::1"]),
        (["::1"], ["::1"]),
    ])
    func `the ranges choose among the machine's addresses`(ranges: [String], chosen: [String]) {
        #expect(
            IPv6Addresses.choose(
                among: ["::1", "fe80::1", "2001:db8::1", "2001:db9::1"], in: ranges) == chosen)
    }
}
