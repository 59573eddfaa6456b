import Foundation
import ResourceModel
import TestSupport
import Testing

@testable import Generate

/// Admission reads plain JSON, since it must tell an absent field from an empty or ill-typed one.
/// The compiler cannot check the spelling of those fields, so this does.
@Suite struct FieldNameTests {
    /// Types of conditions, keys of Secrets, an attribute of cookies, and fields of an AdmissionReview, which is not a served kind.
    private let others: Set = [
        "Available", "Dangling", "Ready", "Secure", "auth", "fieldManager", "oldObject", "params",
        "password",
        "patch",
    ]

    @Test(arguments: ["Kinds", "AdmissionControl", "APIServer/Admission", "CustomResources"])
    func `admission names only fields that a schema has`(directory: String) throws {
        let fields = Set(ViewCatalog().schemas.values.flatMap { $0.fields.map(\.name) })
        let root = "\(BuiltPrograms.root)/Sources/API/\(directory)/"
        var names: Set<String> = []
        for path in try FileManager.default.subpathsOfDirectory(atPath: root)
        where path.hasSuffix(".swift") {
            let text = try String(contentsOfFile: root + path, encoding: .utf8)
            for line in text.split(separator: "\n") where line.contains("\"]") {
                names.formUnion(
                    line.matches(of: #/[\]\w)?](?=\["([a-zA-Z]+)"\])/#).map { String($0.1) })
            }
        }
        #expect(names.count > 10)
        #expect(names.subtracting(fields).subtracting(others) == [])
    }
}
