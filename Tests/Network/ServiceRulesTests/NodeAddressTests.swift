import ServiceModel
import ServiceRules
import Testing

@Suite struct NodeAddressTests {
    @Test(
        arguments: [
            ("eth0 10.0.2.15,docker0 172.17.0.1,eth1 192.168.56.10", "eth0", "192.168.56.10"),
            ("eth0 10.0.2.15,docker0 172.17.0.1", "eth0", "10.0.2.15"),
            ("docker0 172.17.0.1,eth0 192.0.2.2", nil, "192.0.2.2"),
            ("eth0 192.0.2.2,br-lan 192.0.2.3", "br-lan", "192.0.2.3"),
        ] as [(String, String?, String)])
    func `an address that other machines have too is the last choice`(
        interfaces: String, defaultDevice: String?, chosen: String
    ) {
        let listing = interfaces.split(separator: ",").map {
            "2: \($0.replacing(" ", with: " inet "))/24 scope global\n"
        }.joined()
        #expect(HostListings.address(in: listing, preferring: defaultDevice) == IPv4Address(chosen))
    }
}
