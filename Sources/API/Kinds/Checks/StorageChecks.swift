import ResourceModel

/// The ways to mount storage, and how tables name them.
private let accessModeNames = [
    ("ReadWriteOnce", "RWO"), ("ReadOnlyMany", "ROX"), ("ReadWriteMany", "RWX"),
    ("ReadWriteOncePod", "RWOP"),
]

extension Findings {
    /// How storage may be mounted.
    mutating func accessModes(_ path: String, _ modes: JSON?) {
        let modes = modes.arrayValue ?? []
        if modes.isEmpty { required(path, "at least 1 access mode is required") }
        let supported = accessModeNames.map(\.0).sorted()
        for mode in modes where !supported.contains(mode.stringValue ?? "") {
            unsupported(path, mode, supported)
        }
        if modes.contains("ReadWriteOncePod"), modes.count > 1 {
            forbidden(path, "may not use ReadWriteOncePod with other access modes")
        }
    }

    /// An amount of storage, which must be there.
    mutating func storage(_ path: String, _ amount: JSON?) {
        guard let amount else { return required(path) }
        // What is no quantity has been refused by the schema.
        if let quantity = try? Quantity(amount), quantity.billionths <= 0 {
            invalid(path, amount, "must be greater than zero")
        }
    }
}

extension JSON {
    /// Has an object wait for somebody before it goes.
    mutating func addFinalizer(_ name: String) {
        let present = self["metadata"]["finalizers"].arrayValue ?? []
        guard !present.contains(.string(name)) else { return }
        self["metadata"]["finalizers"] = .array(present + [.string(name)])
    }

    /// The phase of a volume or a claim; `Terminating` for what is to go.
    var storagePhase: String {
        if value(at: "metadata.deletionTimestamp") != nil { return "Terminating" }
        return value(at: "status.phase").stringValue ?? ""
    }

    /// Access modes as `RWO,ROX`.
    func accessModesText(at path: String) -> String {
        let modes = value(at: path).arrayValue ?? []
        return accessModeNames.filter { modes.contains(.string($0.0)) }.map(\.1)
            .joined(separator: ",")
    }

    /// An amount in its canonical form; 0 if there is none.
    func amountText(at path: String) -> String {
        // What the server has stored is a quantity.
        value(at: path).flatMap { try? Quantity($0) }?.description ?? "0"
    }
}
