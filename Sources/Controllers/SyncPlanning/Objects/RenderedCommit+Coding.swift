internal import Objects
package import Primitives
package import ResourceModel

/// The saved form of a commit (docs/internals/formats/registry.md).
extension RenderedCommit {
    package var encoded: Bytes {
        let lists: [(String, Set<MemberID>)] = [
            ("adopted", adopted), ("skipped", skipped), ("unproven", unproven ?? []),
            ("unhealthy", baseline.unhealthy),
            ("hasRun", Set(objects.values.lazy.filter(\.hasRun).map(\.id))),
        ]
        let listed: [JSON] = lists.flatMap { list, ids in
            ids.map { JSON.array([list, $0.groupKind, $0.namespace, $0.name].map(JSON.string)) }
        }
        var rest: JSON = [
            "run": .string(run), "needsBackup": .bool(needsBackup),
            "listsUnproven": .bool(unproven != nil),
        ]
        if neverPrunes { rest["neverPrunes"] = true }
        if !variableSources.isEmpty { rest[items: "variableSources"] = variableSources.map(\.json) }
        rest[strings: "findings"] = baseline.findings
        rest[strings: "reportingKinds"] = reportingKinds.sorted()
        rest[items: "hooks"] = hooks.map(Self.json)
        rest[items: "lastingHooks"] = lastingHooks.map(Self.row)
        rest[items: "releases"] = releases.map(Self.json)
        let header = JSON.array(warnings.map(JSON.string) + listed + [rest])
        return objects.values.reduce(into: header.encoded) { bytes, object in
            bytes +=
                "\n[\"\(object.kind.resource)\",\(JSON.string(object.document.origin).encodedText),"
                .utf8
            bytes += object.document.bytes
            bytes += ",\(JSON.array(object.generatedPaths.map(JSON.string)).encodedText)]".utf8
        }
    }

    package init(decoding bytes: Bytes) throws(JSONError) {
        self.init()
        let lines: [ArraySlice<UInt8>] = bytes.split(separator: UInt8(ascii: "\n"))
        let header: [JSON] = try JSON(parsing: Bytes(lines.first ?? [])).arrayValue ?? []
        let rest: JSON = header.first { $0.objectValue != nil } ?? [:]
        warnings = header.compactMap(\.stringValue)
        var lists: [String: Set<MemberID>] = [:]
        for words in header.compactMap({ $0.arrayValue?.compactMap(\.stringValue) })
        where words.count == 4 {
            lists[words[0], default: []].insert(MemberID(words[1], words[2], words[3]))
        }
        adopted = lists["adopted"] ?? []
        skipped = lists["skipped"] ?? []
        unproven = rest[bool: "listsUnproven"] ? lists["unproven"] ?? [] : nil
        baseline.unhealthy = lists["unhealthy"] ?? []
        baseline.findings = rest[strings: "findings"]
        run = rest[string: "run"]
        needsBackup = rest[bool: "needsBackup"]
        neverPrunes = rest[bool: "neverPrunes"]
        variableSources = rest[items: "variableSources"].map {
            FluxInput($0, in: $0[string: "namespace"])
        }
        reportingKinds = Set(rest[strings: "reportingKinds"])
        hooks = rest[items: "hooks"].compactMap(Self.hook)
        lastingHooks = rest[items: "lastingHooks"].map(Self.object)
        if lastingHooks.isEmpty { noteLastingHooks(after: RenderedCommit()) }
        releases = rest[items: "releases"].map(Self.release)
        for line in lines.dropFirst() {
            let row = try JSON(parsing: Bytes(line))
            var object: DeclaredObject = Self.object(row)
            object.hasRun = lists["hasRun"]?.contains(object.id) == true
            let directives = Directives(row[2] ?? .null)
            // Release 0.4.0 saved all hooks of Argo CD as ordinary objects.
            if directives.reasonToSkip != nil
                || directives.timings(isUpgrade: true, isOfChart: false)?.isEmpty == true
            {
                skip(object.id, defaultNamespace: "")
                warnings.append("\(object.id) is not applied, as its annotation asks")
            } else {
                objects[object.id] = object
            }
        }
    }

    private static func object(_ row: JSON) -> DeclaredObject {
        let object = Resource(row[2] ?? .null)
        return DeclaredObject(
            object.json,
            kind: MemberKind(
                type: object.kind, resource: row[0].stringValue ?? "",
                isNamespaced: !object.namespace.isEmpty),
            origin: row[1].stringValue ?? "",
            generatedPaths: row[3].arrayValue?.compactMap(\.stringValue) ?? [])
    }

    private static func row(_ object: DeclaredObject) -> JSON {
        [.string(object.kind.resource), .string(object.document.origin), object.document.json]
    }

    private static func json(_ hook: Hook) -> JSON {
        var json: JSON = [
            "object": row(hook.object),
            "phase": .string(hook.timing.phase.rawValue), "isSerial": .bool(hook.timing.isSerial),
        ]
        json[int: "order"] = hook.timing.order
        json[strings: "deletions"] = hook.timing.deletions.map(\.rawValue)
        return json
    }

    private static func hook(_ json: JSON) -> Hook? {
        Hook.Phase(rawValue: json[string: "phase"]).map {
            Hook(
                object: object(json["object"] ?? .null),
                timing: Hook.Timing(
                    phase: $0, order: json[int: "order"], isSerial: json[bool: "isSerial"],
                    deletions: json[strings: "deletions"].compactMap(Hook.Deletion.init)))
        }
    }

    private static func json(_ release: ChartRelease) -> JSON {
        var json: JSON = [
            "name": .string(release.name), "namespace": .string(release.namespace),
            "inputs": .string(release.inputs), "chart": .string(release.chart),
            "record": .string(release.record), "file": .string(release.file),
            "values": .string(release.values),
        ]
        json[items: "members"] = release.members.map {
            .array([$0.groupKind, $0.namespace, $0.name].map(JSON.string))
        }
        return json
    }

    private static func release(_ json: JSON) -> ChartRelease {
        var release = ChartRelease(
            name: json[string: "name"], namespace: json[string: "namespace"],
            inputs: json[string: "inputs"])
        release.chart = json[string: "chart"]
        release.record = json[string: "record"]
        release.values = json[string: "values"]
        release.file = json[string: "file"]
        release.members = json[items: "members"].map {
            MemberID($0[0].stringValue ?? "", $0[1].stringValue ?? "", $0[2].stringValue ?? "")
        }
        return release
    }
}
