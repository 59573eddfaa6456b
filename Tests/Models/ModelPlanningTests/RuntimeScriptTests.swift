import Primitives
import RuntimeScripts
import Testing

@Suite struct RuntimeScriptTests {
    @Test func `the scripts are those of 0.4.0, so an upgrade restarts no model`() {
        var digest = Digest()
        digest.update(Array((RuntimeScript.installPackages + RuntimeScript.llamaServer).utf8))
        let found = digest.text
        #expect(found == "41d6cf333c26fdab2dd17b2e1be908dd5715c6f885c114761941f0dfd27f6f21")
    }
}
