import ResourceModel

extension Describer {
    mutating func writeNamespace() {
        writeName(hasNamespace: false)
        writeLabelsAndAnnotations()
        rows(0, [Row("Status", "status.phase")])
        writeNamespaceConditions()
        if let quotas = subject.related[.quotas] { write(quotas: quotas) }
        if let ranges = subject.related[.limitRanges] { write(limitRanges: ranges) }
    }

    private mutating func write(quotas: [JSON]) {
        put(quotas.isEmpty ? "\nNo resource quota.\n" : "\nResource Quotas\n")
        for quota in quotas {
            pair(1, "Name", quota.text("metadata.name"))
            let scopes = quota.items("spec.scopes").map(\.plain).sorted()
            if !scopes.isEmpty { pair(1, "Scopes", scopes.joined(separator: ", ")) }
            cells(1, ["Resource", "Used", "Hard"])
            cells(1, ["--------", "---", "---"])
            let hard = quota["status"]["hard"].objectValue?.members ?? []
            for limit in hard.sorted(by: { $0.name < $1.name }) {
                let used = quota["status"]["used"][limit.name]?.plain ?? "0"
                cells(1, [limit.name, used, limit.value.plain])
            }
        }
    }

    private mutating func write(limitRanges: [JSON]) {
        guard !limitRanges.isEmpty else { return put("\nNo LimitRange resource.\n") }
        put("\nResource Limits\n")
        writeLimits(of: limitRanges, margin: " ")
    }

    mutating func writeLimits(of limitRanges: [JSON], margin: String) {
        let headings = [
            "Type", "Resource", "Min", "Max", "Default Request", "Default Limit",
            "Max Limit/Request Ratio",
        ]
        let columns = ["min", "max", "defaultRequest", "default", "maxLimitRequestRatio"]
        var rows = [headings, headings.map { String(repeating: "-", count: $0.count) }]
        for limit in limitRanges.flatMap({ $0.items("spec.limits") }) {
            let names = columns.flatMap { limit[$0].objectValue?.members.map(\.name) ?? [] }
            for name in Set(names).sorted() {
                rows.append([limit.text("type"), name] + columns.map { limit[$0][name]?.plain ?? "-" })
            }
        }
        for row in rows { put(margin + row.joined(separator: "\t") + "\n") }
    }

    private mutating func writeNamespaceConditions() {
        let conditions = object.items("status.conditions")
        guard !conditions.isEmpty else { return }
        line(0, "Conditions:")
        let headings = ["Type", "Status", "LastTransitionTime", "Reason", "Message"]
        let clock = self
        table(1, headings, conditions.map { condition in
            [
                condition.text("type"), condition.text("status"),
                clock.time(condition["lastTransitionTime"]), condition.text("reason"),
                condition.text("message"),
            ]
        })
    }

    mutating func writeConfigMap() {
        writeName()
        writeLabelsAndAnnotations()
        put("\nData\n====\n")
        for member in object["data"]?.sortedMembers ?? [] {
            put(member.name + ":\n----\n" + member.value.plain + "\n\n")
        }
        put("\nBinaryData\n====\n")
        for member in object["binaryData"]?.sortedMembers ?? [] {
            line(0, member.name + ": \(Self.bytes(member.value).count) bytes")
        }
        put("\n")
    }

    mutating func writeSecret() {
        writeName()
        writeLabelsAndAnnotations()
        put("\n")
        rows(0, [Row("Type", "type")])
        put("\nData\n====\n")
        let isToken = object["type"] == "kubernetes.io/service-account-token"
        for member in object["data"]?.sortedMembers ?? [] {
            let bytes = Self.bytes(member.value)
            if isToken, member.name == "token" {
                pair(0, member.name, String(decoding: bytes, as: UTF8.self))
            } else {
                pair(0, member.name, "\(bytes.count) bytes")
            }
        }
    }

    private static func bytes(_ value: JSON) -> [UInt8] {
        Base64.decode(value.plain) ?? []
    }

    mutating func writeServiceAccount() {
        writeName()
        writeLabelsAndAnnotations()
        let title = "Image pull secrets:"
        let secrets = object.items("imagePullSecrets").map { $0.text("name") }
        guard !secrets.isEmpty else { return cells(0, [title, "<none>"]) }
        for (index, secret) in secrets.enumerated() {
            let blank = String(repeating: " ", count: title.count)
            cells(0, [index == 0 ? title : blank, secret])
        }
    }
}
