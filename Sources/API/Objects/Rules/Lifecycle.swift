extension Pod {
    public init(_ object: Resource) { self.init(object.json) }

    /// `Pending` until there is a status.
    public var phase: PodPhase { status.phase ?? .pending }

    /// Whether its containers have ended and will not be restarted.
    public var isFinished: Bool {
        let phase: PodPhase = phase
        return phase == .succeeded || phase == .failed
    }

    /// Whether it counts as a replica.
    public var isActive: Bool { !isFinished && !isTerminating }

    public var isReady: Bool { Conditions(self).isTrue("Ready") }

    /// Nil until it is bound.
    public var nodeName: String? {
        let name: String = spec.nodeName
        return name.isEmpty ? nil : name
    }

    /// Its IP address; nil until it has one.
    public var address: String? {
        let address: String = status.podIP
        return address.isEmpty ? nil : address
    }
}

extension Node {
    public var isReady: Bool { Conditions(self).isTrue("Ready") }

    /// What its pods may request together: its capacity, unless it reports less.
    public var allocatable: ResourceAmounts {
        let reported: ResourceAmounts = status.allocatable
        return reported.isEmpty ? status.capacity : reported
    }
}
