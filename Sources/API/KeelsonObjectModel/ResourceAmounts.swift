public import ResourceModel

/// Quantities by resource name, as in `requests`, `allocatable` or a quota's `hard`.
public struct ResourceAmounts: Sendable, Equatable {
    public var amounts: [String: Quantity] = [:]

    public init(_ json: JSON? = nil) {
        for member in json.objectValue?.members ?? [] {
            // Admission refuses a malformed quantity with an error of its own.
            amounts[member.name] = try? Quantity(member.value)
        }
    }

    public subscript(name: String) -> Quantity? {
        get { amounts[name] }
        set { amounts[name] = newValue }
    }

    public var isEmpty: Bool { amounts.isEmpty }

    public var sorted: [(key: String, value: Quantity)] { amounts.sorted { $0.key < $1.key } }

    public var json: JSON {
        .object(
            JSONObject(uniqueMembers: sorted.map { .init($0.key, .string($0.value.description)) }))
    }

    /// An amount in the units of schedulers and cgroups, rounded up: thousandths for `cpu`, whole
    /// units for all else. 0 if it is absent.
    public func units(of name: String) -> Int64 {
        amounts[name].map { name == "cpu" ? $0.thousandthsRoundedUp : $0.roundedUp } ?? 0
    }

    /// Whether there is more than zero of a resource.
    public func has(_ name: String) -> Bool { amounts[name]?.billionths ?? 0 > 0 }

    /// The larger amount of each resource.
    public func raised(to other: ResourceAmounts) -> ResourceAmounts {
        merging(other) { $1 > $0 ? $1 : $0 }
    }

    /// Saturates. A sum is written like its first term that is not zero.
    public static func + (left: ResourceAmounts, right: ResourceAmounts) -> ResourceAmounts {
        left.merging(right) { $0.billionths == 0 ? $1 : $0 + $1 }
    }

    package func filter(_ isIncluded: (_ name: String) -> Bool) -> ResourceAmounts {
        var result: ResourceAmounts = self
        if !isEmpty { result.amounts = amounts.filter { isIncluded($0.key) } }
        return result
    }

    package func merging(_ other: ResourceAmounts, _ combine: (Quantity, Quantity) -> Quantity)
        -> ResourceAmounts
    {
        if isEmpty { return other }
        var result: ResourceAmounts = self
        if !other.isEmpty { result.amounts.merge(other.amounts, uniquingKeysWith: combine) }
        return result
    }
}
