import ResourceModel
import Testing

@testable import Server

@Suite struct ContextEditorTests {
    private let editor = ContextEditor(directory: "/data", machine: "here")
    private let theirs: JSON = [
        "current-context": "a",
        "clusters": [["name": "a", "cluster": ["server": "https://theirs"]]],
        "users": [["name": "u", "user": ["token": "theirs"]]],
        "contexts": [["name": "a", "context": ["cluster": "a", "user": "u"]]],
    ]

    private func adding(_ server: JSON, to document: JSON) -> JSON {
        let source: JSON = [
            "clusters": [["name": "keelson", "cluster": ["server": server]]],
            "users": [["name": "kubernetes-admin", "user": ["token": "ours"]]],
        ]
        return editor.adding(source, as: "a", to: document, among: [document])
    }

    @Test func `another cluster keeps its names, and a removal restores the file`() {
        let added = adding("https://one", to: theirs)
        #expect(editor.contextName(in: added) == "a-2")
        #expect(ContextEditor.entry("cluster", "a", in: added)["server"] == "https://theirs")
        #expect(
            ContextEditor(directory: "/data", machine: "elsewhere").removing(from: added) == added)
        #expect(editor.removing(from: added) == theirs)
    }

    @Test func `a removed context stays the current one, so that no other takes its place`() {
        var document = adding("https://one", to: theirs)
        document["current-context"] = "a-2"
        #expect(editor.removing(from: document)["current-context"] == "a-2")
    }

    @Test
    func `a context is renewed under the user's name for it, until the user edits its cluster`() {
        var document = adding("https://one", to: theirs)
        document["contexts"]?.withItems { $0[1]["name"] = "mine" }
        document = adding("https://two", to: document)
        #expect(editor.contextName(in: document) == "mine")
        #expect(ContextEditor.entry("cluster", "a-2", in: document)["server"] == "https://two")
        document["clusters"]?.withItems { $0[1]["cluster"]["server"] = "https://floating" }
        #expect(adding("https://three", to: document) == document)
    }
}
