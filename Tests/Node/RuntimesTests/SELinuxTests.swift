import Runtimes
import Testing

@Suite struct SELinuxTests {
    private let process = "system_u:system_r:container_t:s0"
    private let file = "system_u:object_r:container_file_t:s0"

    @Test func `containers are labelled only if the policy knows both of their labels`() {
        let contexts = """
            # file = "commented_out"
            process = "\(process)"
            content = "system_u:object_r:virt_var_lib_t:s0"
            file="\(file)"
            """
        for known in [[], [process], [file], [process, file]] {
            let canLabel = SELinux.canLabel(contexts: contexts) { known.contains($0) }
            #expect(canLabel == (known.count == 2))
        }
    }

    @Test func `a file without labels is no policy`() {
        #expect(!SELinux.canLabel(contexts: "") { _ in true })
        #expect(!SELinux.canLabel(contexts: "process = \"\(process)\"\nfile =") { _ in true })
    }
}
