import Foundation
import ResourceModel
import TestSupport
import TestThreads
import Testing

@Suite(
    .ownThreads,
    .enabled(if: ContainerCluster.isPossible, "needs root, containerd, runc and CNI plugins"))
struct ImageTests {
    /// The user ada with the password lovelace.
    private let passwords = "ada:$2y$04$kHMbs3JLOKmfmzl3Ei581O1hor.C/Jepboag2/rmP8jSxlhiV/MGG"

    @Test func `images are pulled with credentials, imported and removed`() async throws {
        try await ContainerCluster.run { cluster in
            let (key, certificate) = (
                cluster.directory + "/tls.key", cluster.directory + "/tls.crt"
            )
            try Shell.run([
                "openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256",
                "-nodes",
                "-subj", "/CN=registry", "-addext", "subjectAltName=IP:127.0.0.1", "-keyout", key,
                "-out", certificate,
            ])
            try cluster.write(passwords, to: "passwords")
            try cluster.startRegistry(
                port: 5_443,
                more: """
                      tls: {certificate: \(certificate), key: \(key)}
                    auth: {htpasswd: {realm: test, path: \(cluster.directory)/passwords}}
                    """)
            cluster.flags = ["--registry-ca", "127.0.0.1:5443=\(certificate)"]
        } _: { cluster in
            for (name, password) in [("right", "lovelace"), ("wrong", "babbage")] {
                try cluster.kubectl(
                    "create", "secret", "docker-registry", name, "--docker-server=127.0.0.1:5443",
                    "--docker-username=ada", "--docker-password=\(password)")
            }
            let guarded = script("echo in", image: "'127.0.0.1:5443/library/busybox'")
            try cluster.apply(
                pod(
                    "right", guarded,
                    spec: "restartPolicy: Never, imagePullSecrets: [{name: wrong}, {name: right}]"),
                pod("wrong", guarded, spec: "imagePullSecrets: [{name: wrong}]"),
                pod("missing", script("echo mended", image: "'nope:1'")),
                pod("invalid", "image: NGINX"),
                pod("never", "image: 'nope:1', imagePullPolicy: Never"))
            #expect(try cluster.output(of: "right") == "in")
            #expect(try cluster.waiting("wrong", "ImagePullBackOff").contains("401 Unauthorized"))
            #expect(
                try cluster.waiting("missing", "ImagePullBackOff").contains("nope:1: not found"))
            #expect(try cluster.waiting("invalid", "InvalidImageName").contains("\"NGINX\""))
            #expect(try cluster.waiting("never", "ErrImageNeverPull").contains("not present"))
            try cluster.kubectl("set", "image", "pod/missing", "main=busybox")
            #expect(try cluster.output(of: "missing") == "mended")
            #expect(!(try cluster.kubectl("get", "events") + cluster.serverLog).contains("babbage"))

            func image(_ words: String...) throws -> Shell.Result {
                try Shell.attempt(
                    [BuiltPrograms.keelson, "image"] + words + ["--data-dir", cluster.data])
            }
            let source = try cluster.busybox("local", configuration: ["--config.cmd=pwd"])
            let file = cluster.directory + "/archive"
            try cluster.copy(source, to: "docker-archive:\(file).docker:local:latest")
            try cluster.copy(source, to: "oci-archive:\(file).oci:team/other:2")
            try cluster.copy(source, to: "oci-archive:\(file).bare")
            try Shell.run([
                "sh", "-c", "head -c 300000 $0.docker > $0.cut; gzip -1 $0.docker", file,
            ])
            let cut = try image("import", file + ".cut")
            #expect(
                cut.code == 1 && cut.text.hasSuffix("the archive is truncated or not a tar file"),
                "\(cut)")
            #expect(try image("import", file + ".none").text.hasSuffix("no such file or directory"))
            #expect(
                try image("import", file + ".docker.gz").text
                    == "imported docker.io/library/local:latest")
            // The archive has this name itself, and containerd collects its garbage all the time.
            let again = try Shell.attempt([
                "sh", "-ec",
                """
                ctr="ctr -a $(readlink $1/node/runtime-endpoint) -n k8s.io leases"
                while $ctr create --id busy && $ctr delete --sync busy; do :; done > /dev/null &
                trap 'kill $!' EXIT
                for i in 1 2 3; do $0 image import $2 --name local --data-dir $1; done
                """, BuiltPrograms.keelson, cluster.data, file + ".docker.gz",
            ])
            #expect(again.code == 0 && !again.text.contains("imported"), "\(again)")
            #expect(try image("import", file + ".oci").text == "imported docker.io/team/other:2")
            #expect(
                try image("import", file + ".bare").text.hasSuffix("give it a name with --name"))
            #expect(
                try image("import", file + ".bare", "--name", "bare:3").text
                    == "imported docker.io/library/bare:3")
            // `latest` is pulled always, and the registry does not have it.
            try cluster.apply(pod("local", "image: local"), pod("bare", "image: 'bare:3'"))
            #expect(try cluster.output(of: "local") == "/")
            #expect(try cluster.output(of: "bare") == "/")
            #expect(try image("remove", "bare:3", "team/other:2").code == 0)
            try until("the names to go") { try !image("list").text.contains(#/bare|other|import/#) }
            #expect(try image("remove", "local").text.hasSuffix("is in use by a container"))
            try cluster.kubectl("delete", "pod", "local", "bare")
            try until("the removal") { try image("remove", "local").code == 0 }
            #expect(try !image("list").text.contains("library/local"))
        }
    }
}
