import Admission
import Foundation
import Kinds
import Primitives
import ResourceModel
import Testing

@testable import BackupArchive
@testable import BackupPlan

@Suite struct StorageVersionTests {
    private func field(_ number: UInt8, _ content: some Collection<UInt8>) -> Bytes {
        [number << 3 | 2, UInt8(content.count)] + content
    }

    @Test(arguments: ["v1alpha3", "v1beta1", "v1beta2", "v1"])
    func `a claim template has one form, whichever release stored it`(version: String) throws {
        let isFlat = ["v1alpha3", "v1beta1"].contains(version)
        let request =
            field(1, "a".utf8) + (isFlat ? field(2, "gpu".utf8) : field(2, field(1, "gpu".utf8)))
        let type =
            field(1, "resource.k8s.io/\(version)".utf8) + field(2, "ResourceClaimTemplate".utf8)
        let message = [1, 1, 2, 2, 2].reduce(request) { field($1, $0) }
        let object = try JSON(
            parsing: StockLayout.decoded(Bytes("k8s\0".utf8) + field(1, type) + message).value)
        #expect(object["apiVersion"] == "resource.k8s.io/v1")
        #expect(
            object.value(at: "spec.spec.devices.requests") == [
                ["name": "a", "exactly": ["deviceClassName": "gpu"]]
            ])
    }
}

@Suite struct FullStorageVersionTests {
    private static let fixtures = ProcessInfo.processInfo.environment["KUBERNETES_FIXTURES"] ?? ""

    /// Without the levels that later versions of devices have added or dropped.
    private func leaves(_ value: JSON, _ path: String = "") -> [String] {
        if let items = value.arrayValue { return items.flatMap { leaves($0, path) } }
        guard let members = value.objectValue?.members else {
            return path == ".apiVersion" ? [] : ["\(path)=\(value.encodedText)"]
        }
        return members.flatMap {
            leaves(
                $0.value,
                ["exactly", "basic", "value"].contains($0.name) ? path : "\(path).\($0.name)")
        }
    }

    /// The variable names a directory below `testdata` of a checkout of kubernetes/api. A field that has since been
    /// removed must be reported.
    @Test(.enabled(if: !fixtures.isEmpty, "needs KUBERNETES_FIXTURES"))
    func `the round-trip fixtures of Kubernetes survive protobuf and JSON`() throws {
        var (whole, converted): (Int, Int) = (0, 0)
        for name in try FileManager.default.contentsOfDirectory(atPath: Self.fixtures).sorted()
        where name.hasSuffix(".pb") && !name.contains("after_roundtrip") {
            func read(_ ending: String) throws -> Bytes {
                Bytes(
                    try Data(
                        contentsOf: URL(filePath: "\(Self.fixtures)/\(name.dropLast(2))\(ending)")))
            }
            let json = try JSON(parsing: read("json"))
            guard
                let version = StorageVersion(
                    json["apiVersion"].stringValue ?? "", kind: json["kind"].stringValue ?? "")
            else { continue }
            let (bytes, problems) = StockLayout.decoded(try read("pb"))
            guard let object = try? JSON(parsing: bytes) else {
                Issue.record("\(name): \(problems)")
                continue
            }
            let added = Set(leaves(object)).subtracting(leaves(json)).filter {
                !$0.contains("lastTransitionTime")
            }
            let lost = Set(leaves(json)).subtracting(leaves(object))
            #expect(added.isEmpty && lost.isEmpty == problems.isEmpty, "\(name): \(added) \(lost)")
            if !problems.isEmpty { print(name, "loses", lost.sorted()) }
            guard object["apiVersion"] == json["apiVersion"], problems.isEmpty else {
                converted += 1
                continue
            }
            let rules = KindRules(
                GroupVersionKind(group: "", version: "", kind: name), version.schema, .builtIn,
                table: SchemaTable())
            let isUnchanged = try object == json && rules.decode(json, .strict).object == json
            #expect(isUnchanged, "\(name)")
            whole += 1
        }
        print(whole, "fixtures are unchanged, and", converted, "converted")
        #expect(whole > 0)
    }
}
