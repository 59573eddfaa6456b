/// Where the virtual addresses of services are.
package enum ServiceAddresses {
    /// A pool with nothing in use.
    package static var pool: AddressPool { pool(of: .loopback) }

    /// An empty pool of a cluster's Service range.
    package static func pool(of network: ClusterNetwork) -> AddressPool {
        AddressPool(range: network.services, reserved: [network.apiAddress, network.dnsAddress])
    }
}
