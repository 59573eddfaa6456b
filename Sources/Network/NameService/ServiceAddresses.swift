package import ServiceModel

/// Where the virtual addresses of services are.
package enum ServiceAddresses {
    /// The name service has this one.
    package static let nameService = IPv4Address(127, 64, 0, 10)

    /// A pool with nothing in use.
    package static var pool: AddressPool {
        AddressPool(
            range: .services, reserved: [IPv4Address(127, 64, 0, 1), nameService])
    }
}
