internal import Objects
package import ResourceModel

/// Kinds that extend or configure the API server.
extension KindDefinition {
    package static let mutatingWebhookConfiguration: KindDefinition = KindDefinition(
        "admissionregistration.v1.MutatingWebhookConfiguration",
        columns: [.count("Webhooks", at: "webhooks", "The number of webhooks."), .age],
        strategy: Strategy(allowsUnconditionalUpdate: false))

    package static let validatingWebhookConfiguration: KindDefinition = KindDefinition(
        "admissionregistration.v1.ValidatingWebhookConfiguration",
        columns: [.count("Webhooks", at: "webhooks", "The number of webhooks."), .age],
        strategy: Strategy(allowsUnconditionalUpdate: false))

    package static let validatingAdmissionPolicy: KindDefinition = KindDefinition(
        "admissionregistration.v1.ValidatingAdmissionPolicy",
        columns: [
            .count("Validations", at: "spec.validations", "The number of validations."),
            .shown("ParamKind", "The kind of its parameters.") { object in
                AdmissionregistrationV1.ValidatingAdmissionPolicy(object).spec.paramKind.map {
                    $0.apiVersion + "/" + $0.kind
                } ?? "<unset>"
            },
            .age,
        ],
        strategy: Strategy(allowsUnconditionalUpdate: false))

    package static let validatingAdmissionPolicyBinding: KindDefinition = KindDefinition(
        "admissionregistration.v1.ValidatingAdmissionPolicyBinding",
        columns: [
            .text("PolicyName", at: "spec.policyName", "The policy that it binds."),
            .shown("ParamRef", "The policy's parameters.") { object in
                guard
                    let found = AdmissionregistrationV1.ValidatingAdmissionPolicyBinding(object)
                        .spec.paramRef
                else { return "<unset>" }
                guard !found.name.isEmpty else { return (found.selector?.json).selectorText }
                return (found.namespace.isEmpty ? "*" : found.namespace) + "/" + found.name
            },
            .age,
        ],
        strategy: Strategy(
            validate: { object, _ in
                let actions: [JSON] = AdmissionregistrationV1.ValidatingAdmissionPolicyBinding(
                    object
                ).spec.validationActions.map(JSON.string)
                guard actions.contains("Deny"), actions.contains("Warn") else { return [] }
                return [
                    .invalid(
                        "spec.validationActions", .array(actions),
                        "must not contain both Deny and Warn")
                ]
            }, allowsUnconditionalUpdate: false))

    static let mutatingAdmissionPolicy = KindDefinition(
        "admissionregistration.v1.MutatingAdmissionPolicy",
        columns: [Column.count("Mutations", at: "spec.mutations", "The number of mutations.")]
            + validatingAdmissionPolicy.columns.dropFirst(),
        strategy: Strategy(allowsUnconditionalUpdate: false))

    static let mutatingAdmissionPolicyBinding = KindDefinition(
        "admissionregistration.v1.MutatingAdmissionPolicyBinding",
        columns: validatingAdmissionPolicyBinding.columns,
        strategy: Strategy(allowsUnconditionalUpdate: false))

    static let storageVersionMigration = KindDefinition(
        "storagemigration.v1.StorageVersionMigration",
        columns: [
            .shown("Resource", "The resource to migrate.") { object in
                ["resource", "group"].map { object["spec"]["resource"][$0].string }.filter {
                    !$0.isEmpty
                }.joined(separator: ".")
            },
            .shown("Status", "How far it is.") { object in
                ["Failed", "Succeeded", "Running"].first(where: Conditions(of: object).isTrue)
                    ?? "Pending"
            }, .age,
        ])

    static let clusterTrustBundle = KindDefinition(
        "certificates.v1.ClusterTrustBundle",
        columns: [.text("SignerName", at: "spec.signerName", absent: "<none>", "Its signer.")],
        strategy: Strategy(
            validate: { object, _ in
                let (name, signer): (String, String) = (
                    Resource(object).name, CertificatesV1.ClusterTrustBundle(object).spec.signerName
                )
                let prefix: String = signer.isEmpty ? "" : signer.replacing("/", with: ":") + ":"
                let problems: [String] =
                    name.hasPrefix(prefix)
                    ? NameRule.dns1123Subdomain.problems(String(name.dropFirst(prefix.count)))
                    : [
                        "ClusterTrustBundle for signerName \(signer) must be named with prefix \(prefix)"
                    ]
                return problems.map { .invalid("metadata.name", .string(name), $0) }
            },
            selectableFields: {
                [("spec.signerName", CertificatesV1.ClusterTrustBundle($0).spec.signerName)]
            },
            allowsUnconditionalUpdate: false, nameIsPathSegment: true))

    static let podCertificateRequest = KindDefinition(
        "certificates.v1.PodCertificateRequest",
        columns: [
            .text("PodName", at: "spec.podName", "The pod."),
            .text("ServiceAccountName", at: "spec.serviceAccountName", "The pod's ServiceAccount."),
            .text("NodeName", at: "spec.nodeName", "The pod's node."),
            .text("SignerName", at: "spec.signerName", "The requested signer."),
            .shown("State", "Whether it is issued.") { object in
                ["Issued", "Denied", "Failed"].first(where: Conditions(of: object).isTrue)
                    ?? "Pending"
            },
        ],
        strategy: Strategy(
            selectableFields: { object in
                ["spec.signerName", "spec.podName", "spec.nodeName"].map {
                    ($0, object.value(at: $0).string)
                }
            }, allowsUnconditionalUpdate: false))

    package static let apiService: KindDefinition = KindDefinition(
        "apiregistration.v1.APIService",
        columns: [
            .shown("Service", "The Service that serves the API, or Local.") { object in
                ApiregistrationV1.APIService(object).spec.service.map {
                    $0.namespace + "/" + $0.name
                }
                    ?? "Local"
            },
            .shown("Available", "Whether the API responds.") { object in
                Conditions(of: object).condition("Available")?.status ?? "Unknown"
            },
            .age,
        ],
        strategy: Strategy(
            validate: { object, _ in
                let service = ApiregistrationV1.APIService(object)
                let name: String = service.spec.version + "." + service.spec.group
                let given: String = service.name
                guard given != name else { return [] }
                return [
                    .invalid(
                        "metadata.name", .string(given),
                        "must be `spec.version+\".\"+spec.group`: \"\(name)\"")
                ]
            }, allowsUnconditionalUpdate: false, nameIsPathSegment: true))

    package static let certificateSigningRequest: KindDefinition = KindDefinition(
        "certificates.v1.CertificateSigningRequest",
        columns: [
            .age, .text("SignerName", at: "spec.signerName", "The requested signer."),
            .text("Requestor", at: "spec.username", "The requesting user."),
            .shown("RequestedDuration", "The requested lifetime.") { object in
                CertificatesV1.CertificateSigningRequest(object).spec.expirationSeconds.map {
                    HumanDuration.text(seconds: Int64($0.count))
                }
                    ?? "<none>"
            },
            .shown("Condition", "Whether it is approved and issued.") { object in
                let request = CertificatesV1.CertificateSigningRequest(object)
                let types: [String] = request.status.conditions.map(\.type)
                let decision: String =
                    ["Denied", "Approved"].first(where: types.contains) ?? "Pending"
                return decision + (types.contains("Failed") ? ",Failed" : "")
                    + (request.status.certificate.isEmpty ? "" : ",Issued")
            },
        ],
        strategy: Strategy(
            prepareForUpdate: { $0["spec"] = $1["spec"] },
            selectableFields: {
                [("spec.signerName", CertificatesV1.CertificateSigningRequest($0).spec.signerName)]
            },
            nameIsPathSegment: true))

    static let flowSchema: KindDefinition = KindDefinition(
        "flowcontrol.v1.FlowSchema",
        columns: [
            .text(
                "PriorityLevel", at: "spec.priorityLevelConfiguration.name", "Its priority level."),
            .number(
                "MatchingPrecedence", type: "string", at: "spec.matchingPrecedence",
                "Lower is matched first."),
            .text(
                "DistinguisherMethod", at: "spec.distinguisherMethod.type", absent: "<none>",
                "How requests are divided into flows."),
            .age,
            .shown("MissingPL", "Whether its priority level does not exist.") { object in
                Conditions(of: object).condition("Dangling")?.status ?? "?"
            },
        ])

    static let priorityLevelConfiguration: KindDefinition = KindDefinition(
        "flowcontrol.v1.PriorityLevelConfiguration",
        columns: [
            .text("Type", at: "spec.type", "Limited or Exempt."),
            .scalar(
                "NominalConcurrencyShares", at: "spec.limited.nominalConcurrencyShares",
                "Its share of concurrency."),
            .scalar(
                "Queues", at: "spec.limited.limitResponse.queuing.queues", "The number of queues."),
            .scalar(
                "HandSize", at: "spec.limited.limitResponse.queuing.handSize",
                "Queues for each flow."),
            .scalar(
                "QueueLengthLimit", at: "spec.limited.limitResponse.queuing.queueLengthLimit",
                "Requests in each queue."),
            .age,
        ])
}
