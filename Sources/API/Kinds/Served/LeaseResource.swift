package import ResourceModel

extension KindDefinition {
    /// Who holds something, and until when: how leaders are elected.
    package static let leaseResource = KindDefinition(
        "coordination.v1.Lease",
        columns: [.text("Holder", at: "spec.holderIdentity", "The holder's identity."), .age],
        strategy: Strategy(
            validate: { object, _ in
                Findings.collect { findings in
                    let seconds = object.value(at: "spec.leaseDurationSeconds")
                    if let number = seconds.integerValue, number <= 0 {
                        findings.invalid(
                            "spec.leaseDurationSeconds", seconds, "must be greater than 0")
                    }
                    findings.notNegative(
                        "spec.leaseTransitions", object.value(at: "spec.leaseTransitions"))
                }
            },
            allowsCreateOnUpdate: true, allowsUnconditionalUpdate: false))
}
