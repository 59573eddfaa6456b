import Primitives
import ResourceModel
import StoreModel
import Testing

@testable import Backups

@Suite struct NamespaceMoveTests {
    @Test func `copies share no UID, address or volume with their originals`() throws {
        let folder = TestFolder()
        var source = try TestSource()
        for (key, value) in [
            "core/namespaces/a": #"{"metadata":{"name":"a","uid":"n"}}"#,
            "core/configmaps/other/x": #"{"metadata":{"uid":"x"}}"#,
            "core/configmaps/a/owner": #"{"metadata":{"uid":"o"},"data":{"text":"o"}}"#,
            "core/services/a/s": #"{"metadata":{"ownerReferences":[{"uid":"o"},{"uid":"node"}]},"#
                + #""spec":{"clusterIP":"10.0.0.1","ports":[{"port":80,"nodePort":30000}]}}"#,
            "core/persistentvolumeclaims/a/c": #"{"spec":{"volumeName":"v"}}"#,
        ] {
            try source.put("/registry/" + key, value)
        }
        try source.save(folder / "backup")
        let image = try BackupImage(folder / "backup").moving("a", to: "b") { fatalError("\($0)") }
        func object(_ key: String) throws -> JSON {
            let range = KeyRange(key: Bytes("/registry/core/\(key)".utf8))
            return try JSON(
                parsing: try #require(image.page(range, limit: 1, keysOnly: false).first).value)
        }
        #expect(image.keyCount == 4)
        #expect(try object("namespaces/b")["metadata"]["name"] == "b")
        let (owner, service) = (try object("configmaps/b/owner"), try object("services/b/s"))
        #expect(owner["metadata"]["uid"].stringValue?.count == 36 && owner["data"]["text"] == "o")
        let owners = service["metadata"]["ownerReferences"].arrayValue?.map { $0["uid"] }
        #expect(owners == [owner["metadata"]["uid"], "node"])
        #expect(service["spec"]?.encodedText == #"{"ports":[{"port":80}]}"#)
        #expect(try object("persistentvolumeclaims/b/c")["spec"]?.encodedText == "{}")
    }

    // A second apply printed "change" with no fields under it.
    @Test func `an object that differs only in managedFields is the same`() throws {
        let name = try #require(ObjectName(key: Bytes("/registry/core/configmaps/a/b".utf8)))
        func action(_ old: String, _ new: String) -> RestoreStep.Action {
            RestorePlan.action(from: Bytes(old.utf8), to: Bytes(new.utf8), name)
        }
        #expect(action(#"{"metadata":{"managedFields":[1]}}"#, #"{"metadata":{}}"#) == .none)
        #expect(action(#"{"a":1}"#, #"{"a":2}"#) != .none)
        #expect(action("text", "other") == .change([]))
    }
}
