import TestThreads
import Testing

@testable import EndToEndSupport

@Suite(.ownThreads) struct KubeconfigTests {
    @Test func `a restart renews the certificate and keeps what the user has set`() throws {
        let plane = try ControlPlane()
        try plane("config", "set-context", "--current", "--namespace=shop")
        try plane("config", "rename-context", "keelson", "production")
        try plane("config", "set-credentials", "jane", "--token=secret")
        try plane("config", "set-cluster", "keelson", "--server=https://localhost:\(plane.apiPort)")
        let settings = "stat -c %a $KUBECONFIG; kubectl config view"
        let before = try plane.shell("chmod 640 $KUBECONFIG; " + settings).output
        let whole = try plane("config", "view", "--raw")
        try plane.stop()
        try plane.start()
        try eventually("a new certificate") {
            try plane("config", "view", "--raw") == whole ? nil : true
        }
        #expect(try plane.shell(settings).output == before)
        #expect(
            try plane.shell("keelson get pods").lines == ["No resources found in shop namespace."])
    }

    @Test func `a restart sets an invalid file aside, despite a stale lock`() throws {
        let plane = try ControlPlane()
        try plane.stop()
        _ = try plane.shell("echo '{mine' > $KUBECONFIG; touch $KUBECONFIG.lock")
        try plane.start()
        try eventually("a new kubeconfig") { try plane("get", "namespaces") }
        #expect(try plane.shell("cat $KUBECONFIG.invalid").lines == ["{mine"])
    }

    @Test(arguments: ["ln", "ln -s"])
    func `concurrent changes all arrive, and the file stays the user's`(link: String) throws {
        let scratch = try Scratch()
        let script = """
            cd '\(scratch.path)' && echo '{kind: Config}' > file && chmod 664 file && \(link) file link
            [ "$(id -u)" != 0 ] || chown 1234:1235 file
            stat -c '%u %g %a %h %F' file link > before
            for n in 1 2 3 4; do
                for path in file link; do "$0" config set-context $path$n --kubeconfig $path > /dev/null & done
            done
            wait
            stat -c '%u %g %a %h %F' file link | diff before -
            "$0" config get-contexts -o name --kubeconfig file | xargs; ls | xargs
            """
        let answer = try ChildProcess.run(["/bin/sh", "-c", script, Programs.keelson])
        #expect(
            answer.lines == [
                "file1 file2 file3 file4 link1 link2 link3 link4", "before file link",
            ],
            "\(answer.errors)")
    }
}
