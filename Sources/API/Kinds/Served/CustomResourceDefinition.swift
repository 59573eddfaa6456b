package import ResourceModel

extension KindDefinition {
    /// Kinds that are served besides the built-in ones.
    package static let customResourceDefinition = KindDefinition(
        group: "apiextensions.k8s.io", version: "v1", kind: "CustomResourceDefinition",
        resource: "customresourcedefinitions", shortNames: ["crd", "crds"],
        categories: ["api-extensions"], isNamespaced: false, hasStatus: true,
        lazySchema: .customResourceDefinition, columns: [.createdAt],
        strategy: Strategy(
            setDefaults: { $0.setNameDefaults() },
            prepareForCreate: { object in
                let stored = object.value(at: "spec.versions").arrayValue?
                    .first { $0["storage"] == true }
                object["status"] = [
                    "storedVersions": .array([stored["name"]].compactMap(\.self))
                ]
            },
            validate: { object, old in
                Findings.collect { findings in
                    findings.customNames(object)
                    findings.customVersions(object["spec"])
                    findings.customConversion(object["spec"])
                    if let old { findings.customUpdate(object, old) }
                }
            },
            allowsUnconditionalUpdate: false))
}

extension JSON {
    fileprivate mutating func setNameDefaults() {
        if let kind = value(at: "spec.names.kind").stringValue, !kind.isEmpty {
            setDefault(.string(kind.lowercased()), at: "spec.names.singular")
            setDefault(.string(kind + "List"), at: "spec.names.listKind")
        }
        setDefault("None", at: "spec.conversion.strategy")
        let service = "spec.conversion.webhook.clientConfig.service"
        if value(at: service) != nil { setDefault(443, at: service + ".port") }
    }
}

extension Findings {
    fileprivate mutating func customNames(_ object: JSON) {
        let names = object.value(at: "spec.names")
        let group = object.value(at: "spec.group").stringValue ?? ""
        requiredForm("spec.group", .string(group), .dns1123Subdomain)
        if !group.isEmpty, !group.contains(".") {
            invalid("spec.group", .string(group), "should be a domain with at least one dot")
        }
        requiredForm("spec.names.plural", names["plural"], .dns1035Label)
        for name in ["singular", "kind", "listKind"] {
            let text = names[name].stringValue ?? ""
            requiredForm("spec.names.\(name)", .string(text.lowercased()), .dns1035Label)
        }
        if let kind = names["kind"], kind == names["listKind"] {
            invalid("spec.names.listKind", kind, "kind and listKind may not be the same")
        }
        for name in ["shortNames", "categories"] {
            for (index, text) in (names[name].arrayValue ?? []).enumerated() {
                form("spec.names.\(name)[\(index)]", text, .dns1035Label)
            }
        }
        let wanted = "\(names["plural"].stringValue ?? "").\(group)"
        if object.value(at: "metadata.name").stringValue != wanted {
            invalid(
                "metadata.name", object.value(at: "metadata.name"),
                "must be spec.names.plural+\".\"+spec.group")
        }
    }

    fileprivate mutating func customVersions(_ spec: JSON?) {
        let versions = spec["versions"].arrayValue ?? []
        if versions.isEmpty { required("spec.versions", "must have at least one version") }
        for (index, version) in versions.enumerated() {
            let path = "spec.versions[\(index)]"
            requiredForm(path + ".name", version["name"], .dns1035Label)
            if version["schema"]["openAPIV3Schema"] == nil {
                required(path + ".schema.openAPIV3Schema", "schemas are required")
            }
        }
        distinct(
            versions.enumerated().map { ("spec.versions[\($0.offset)].name", $0.element["name"]) })
        if versions.filter({ $0["storage"] == true }).count != 1 {
            invalid(
                "spec.versions", spec["versions"],
                "must have exactly one version marked as storage version")
        }
    }

    fileprivate mutating func customConversion(_ spec: JSON?) {
        if spec["conversion"]["strategy"] == "Webhook" {
            conversionWebhook(spec["conversion"]["webhook"])
        } else if spec["conversion"]["webhook"]["clientConfig"] != nil {
            forbidden(
                "spec.conversion.webhookClientConfig",
                "should not be set when strategy is not set to Webhook")
        }
        if spec["preserveUnknownFields"] == true {
            invalid(
                "spec.preserveUnknownFields", true,
                "cannot set to true, set x-kubernetes-preserve-unknown-fields to true in "
                    + "spec.versions[*].schema instead")
        }
    }

    private mutating func conversionWebhook(_ webhook: JSON?) {
        let path = "spec.conversion.webhookClientConfig"
        let config = webhook["clientConfig"]
        if config == nil {
            required(path, "required when strategy is set to Webhook")
        } else if (config["url"] == nil) == (config["service"] == nil) {
            required(path, "exactly one of url or service is required")
        } else if let url = config["url"].stringValue,
            !url.hasPrefix("https://") || url.contains(where: { "?#@".contains($0) })
        {
            invalid(path + ".url", config["url"], "desired format: https://host[/path]")
        }
        let versions = webhook["conversionReviewVersions"].arrayValue ?? []
        if !versions.contains("v1"), !versions.contains("v1beta1") {
            invalid(
                "spec.conversion.conversionReviewVersions", .array(versions),
                "must include at least one of v1, v1beta1")
        }
    }

    fileprivate mutating func customUpdate(_ object: JSON, _ old: JSON) {
        for path in ["spec.group", "spec.scope", "spec.names.kind", "spec.names.plural"] {
            immutable(path, object.value(at: path), was: old.value(at: path))
        }
        let names = (object.value(at: "spec.versions").arrayValue ?? []).map { $0["name"] }
        let stored = object.value(at: "status.storedVersions").arrayValue ?? []
        for (index, name) in stored.enumerated() where !names.contains(name) {
            invalid(
                "status.storedVersions[\(index)]", name,
                "missing from spec.versions; \(name.stringValue ?? "") was previously a storage "
                    + "version, and must remain in spec.versions until a storage migration "
                    + "ensures no data remains persisted in it")
        }
    }
}

extension ObjectSchema {
    static let customResourceDefinition = resource(
        "\(apiExtensions)CustomResourceDefinition",
        "Adds a custom resource to the API.",
        [
            Field(
                2, "spec", .object(.customResourceDefinitionSpec),
                "The names, versions and schemas of the resource.", isRequired: true),
            Field(
                3, "status", .object(.customResourceDefinitionStatus),
                "The observed state."),
        ])

    static let customResourceDefinitionSpec = ObjectSchema(
        "\(apiExtensions)CustomResourceDefinitionSpec",
        "The names, versions and schemas of a custom resource.",
        [
            Field(1, "group", .text, "The API group.", isRequired: true),
            Field(
                3, "names", .object(.customResourceNames),
                "The resource and kind names.", isRequired: true),
            Field(
                4, "scope", .oneOf("Cluster", "Namespaced"),
                "Namespaced or Cluster.", isRequired: true),
            Field(
                7, "versions", .list(.object(.customResourceVersion)),
                "The versions; exactly one is the storage version.", isRequired: true),
            Field(
                9, "conversion", .object(.customResourceConversion),
                "Conversion between versions."),
            Field(10, "preserveUnknownFields", .boolean, "No longer used; must be false."),
        ])

    static let customResourceNames = ObjectSchema(
        "\(apiExtensions)CustomResourceDefinitionNames", "The names of a custom resource.",
        [
            Field(1, "plural", .text, "The resource name in URLs.", isRequired: true),
            Field(
                2, "singular", .text,
                "The singular name. Defaults to the lowercase kind."),
            Field(3, "shortNames", .list(.text), "Short names."),
            Field(4, "kind", .text, "The kind, in CamelCase.", isRequired: true),
            Field(5, "listKind", .text, "The kind of lists. Defaults to KINDList."),
            Field(
                6, "categories", .list(.text),
                "Categories for kubectl get, such as `all`."),
        ])

    static let customResourceVersion = ObjectSchema(
        "\(apiExtensions)CustomResourceDefinitionVersion", "A version of a custom resource.",
        [
            Field(1, "name", .text, "The name, such as v1.", isRequired: true),
            Field(2, "served", .boolean, "Enables it in the API.", isRequired: true),
            Field(3, "storage", .boolean, "Marks the storage version.", isRequired: true),
            Field(7, "deprecated", .boolean, "Requests get a deprecation warning."),
            Field(8, "deprecationWarning", .text, "The warning's text.").keepingZero,
            Field(4, "schema", .object(.customResourceValidation), "The validation schema."),
            Field(5, "subresources", .object(.customResourceSubresources), "Its subresources."),
            Field(
                6, "additionalPrinterColumns", .list(.object(.customResourceColumn)),
                "Extra columns of kubectl get."),
            Field(
                9, "selectableFields", .list(.object(.selectableField)),
                "Fields that field selectors may use."),
        ])

    static let customResourceColumn = ObjectSchema(
        "\(apiExtensions)CustomResourceColumnDefinition", "A printer column.",
        [
            Field(1, "name", .text, "Its heading.", isRequired: true),
            Field(2, "type", .text, "The type of its cells.", isRequired: true),
            Field(3, "format", .text, "The format of its cells."),
            Field(4, "description", .text, "What it shows."),
            Field(5, "priority", .int32, "0 is always shown, more only in wide tables."),
            Field(6, "jsonPath", .text, "The JSONPath of the value.", isRequired: true),
        ])

    static let selectableField = ObjectSchema(
        "\(apiExtensions)SelectableField", "A field that field selectors may use.",
        [
            Field(1, "jsonPath", .text, "The field's JSONPath.", isRequired: true),
        ])

    static let customResourceConversion = ObjectSchema(
        "\(apiExtensions)CustomResourceConversion",
        "Conversion between the versions of a resource.",
        [
            Field(
                1, "strategy", .oneOf("None", "Webhook"),
                "None changes only apiVersion; Webhook calls a conversion webhook.", isRequired: true),
            Field(2, "webhook", .object(.conversionWebhook), "The webhook that converts objects."),
        ])

    private static let conversionWebhook = ObjectSchema(
        "\(apiExtensions)WebhookConversion", "How to call a conversion webhook.",
        [
            Field(2, "clientConfig", .object(.conversionClientConfig), "Where the webhook is."),
            Field(
                3, "conversionReviewVersions", .list(.text),
                "The versions of ConversionReview that it accepts, the preferred one first."),
        ])

    private static let conversionClientConfig = ObjectSchema(
        "\(apiExtensions)WebhookClientConfig", "The address of a webhook: a URL or a Service.",
        [
            Field(3, "url", .text, "As in https://host:port/path.").keepingZero,
            Field(1, "service", .object(.conversionService), "The Service of the webhook."),
            Field(2, "caBundle", .bytes, "The CAs to trust, in PEM; the system's if left out."),
        ])

    private static let conversionService = ObjectSchema(
        "\(apiExtensions)ServiceReference", "A port and path of a Service.",
        [
            Field(1, "namespace", .text, "The namespace of the Service.", isRequired: true),
            Field(2, "name", .text, "The name of the Service.", isRequired: true),
            Field(3, "path", .text, "The URL path of requests.").keepingZero,
            Field(4, "port", .int32, "The port of the Service; 443 if left out.").keepingZero,
        ])

    static let customResourceValidation = ObjectSchema(
        "\(apiExtensions)CustomResourceValidation", "Validation of custom resources.",
        [
            Field(1, "openAPIV3Schema", .jsonSchema, "The OpenAPI v3 schema."),
        ])

    static let customResourceSubresources = ObjectSchema(
        "\(apiExtensions)CustomResourceSubresources", "Subresources of a kind.",
        [
            Field(
                1, "status", .object(.customResourceStatusSubresource),
                "Enables the status subresource."),
            Field(
                2, "scale", .object(.customResourceScaleSubresource),
                "Enables the scale subresource."),
        ])

    static let customResourceStatusSubresource = ObjectSchema(
        "\(apiExtensions)CustomResourceSubresourceStatus",
        "Enables the status subresource.",
        [])

    static let customResourceScaleSubresource = ObjectSchema(
        "\(apiExtensions)CustomResourceSubresourceScale", "The scale subresource.",
        [
            Field(
                1, "specReplicasPath", .text,
                "JSONPath of the desired replicas.", isRequired: true),
            Field(
                2, "statusReplicasPath", .text,
                "JSONPath of the observed replicas.", isRequired: true),
            Field(
                3, "labelSelectorPath", .text,
                "JSONPath of the label selector string.").keepingZero,
        ])

    static let customResourceDefinitionStatus = ObjectSchema(
        "\(apiExtensions)CustomResourceDefinitionStatus", "The observed state of a CRD.",
        [
            Field(
                1, "conditions", .list(.object(.customResourceCondition), keys: ["type"]),
                "The latest observations of its state."),
            Field(2, "acceptedNames", .object(.customResourceNames), "The names that are in use."),
            Field(3, "storedVersions", .list(.text), "Versions in which objects were ever stored."),
        ])

    static let customResourceCondition = ObjectSchema(
        "\(apiExtensions)CustomResourceDefinitionCondition", "A condition of a CRD.",
        [
            Field(
                1, "type", .text,
                "Established, NamesAccepted or Terminating.", isRequired: true),
            Field(2, "status", .text, "True, False or Unknown.", isRequired: true),
            Field(
                3, "lastTransitionTime", .time(isMicro: false),
                "When the status last changed.", isNullable: true),
            Field(4, "reason", .text, "A machine-readable cause."),
            Field(5, "message", .text, "A human-readable explanation."),
        ])
}
