import Controllers
import Foundation
import Kinds
import PodModel
import ResourceModel
import TestSupport
import Testing

/// The tables of honoured, warned and refused fields, against the schemas and the manual.
@Suite struct FieldSupportTests {
    private let podRows = PodFieldSupport.table.map {
        [$0.path, $0.process.rawValue, $0.containerd.rawValue]
    }
    private let serviceRows = ServiceFieldSupport.table.map { row in
        [row.path]
            + [row.isHonouredOnLoopback, row.isHonouredInPodNetwork].map {
                $0 ? "honoured" : "warned"
            }
    }

    /// The paths of the fields that have no fields of their own.
    private func leaves(_ schema: Schema, at path: [String] = []) -> [[String]] {
        switch schema {
        case .object(let object) where !object.fields.isEmpty:
            object.fields.flatMap { leaves($0.schema, at: path + [$0.name]) }
        case .array(let list): leaves(list.items, at: path)
        default: [path]
        }
    }

    private func check(_ rows: [[String]], against kind: KindDefinition) throws {
        let fields = leaves(try #require(kind.schema.field("spec")).schema).map {
            $0[0] == "initContainers" ? ["containers"] + $0.dropFirst() : $0
        }
        let paths = rows.map { $0[0].components(separatedBy: ".") }
        #expect(Set(paths).count == paths.count, "a field has two rows")
        let missing = fields.filter { field in !paths.contains { field.starts(with: $0) } }
        #expect(missing.map { $0.joined(separator: ".") } == [], "fields without a row")
        // The one map whose keys have rows.
        let unknown = paths.filter { path in
            !fields.contains { $0.starts(with: path) } && path.dropLast().last != "limits"
        }
        #expect(unknown == [], "rows without a field")
    }

    @Test func `every field of PodSpec has a row`() throws { try check(podRows, against: .pod) }

    @Test func `every field of ServiceSpec has a row`() throws {
        try check(serviceRows, against: .service)
    }

    @Test func `the manual lists the same rows`() throws {
        let page = try String(
            contentsOfFile: BuiltPrograms.root + "/docs/reference/compatibility/pod-fields.md",
            encoding: .utf8)
        var listed: Set<[String]> = []
        for line in page.split(separator: "\n") where line.hasPrefix("| ") && line.contains("`") {
            let cells = line.replacing("`", with: "").split(separator: "|").map {
                $0.trimmingCharacters(in: .whitespaces)
            }
            let parents =
                switch cells[0] {
                case "spec": [""]
                case "either securityContext": ["securityContext.", "containers.securityContext."]
                default: [cells[0] + "."]
                }
            for parent in parents {
                for name in cells[1].components(separatedBy: ", ") {
                    listed.insert([parent + name, cells[2], cells[3]])
                }
            }
        }
        #expect(listed.symmetricDifference(podRows + serviceRows) == [])
    }
}
