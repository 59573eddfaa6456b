extension ContainerPort {
    /// `protocol` with its default.
    public var transport: String { self.protocol.isEmpty ? "TCP" : self.protocol }
}

extension CoreV1.ServicePort {
    /// `protocol` with its default.
    package var transport: String { self.protocol.isEmpty ? "TCP" : self.protocol }
}

extension Container {
    /// The number behind a port's name.
    /// - Parameter transport: nil for any, as in a probe.
    public func port(named name: String, transport: String? = nil) -> Int? {
        ports.first { $0.name == name && $0.transport == transport ?? $0.transport }?.containerPort
    }
}

extension PodSpec {
    /// The number behind a name in a Service or a NetworkPolicy. An init container that ends serves
    /// no port.
    public func port(named name: String, transport: String) -> Int? {
        longRunningContainers.compactMap { $0.port(named: name, transport: transport) }.first
    }
}
