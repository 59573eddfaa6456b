import Foundation
import TestThreads
import Testing

@testable import EndToEndSupport

/// What users install works without the checkout.
@Suite(.ownThreads) struct PackagingTests {
    /// Starts a server with the `keelson` of PATH, runs a workload, and restores it from a backup.
    private static let mainJob = """
        keelson --version | grep '^Git SHA: '
        keelson up --runtime process
        keelson apply -f "$share/doc/keelson/manifests/quickstart/1-web.yaml" --wait --timeout=300s
        keelson create configmap kept --from-literal=answer=42
        keelson snapshot save backup.snapshot
        keelson down
        rm -rf .keelson
        keelson snapshot restore backup.snapshot --data-dir .keelson/server
        keelson up --runtime process
        [ "$(keelson get configmap kept -o 'jsonpath={.data.answer}')" = 42 ]
        web=$(keelson get service web -o 'jsonpath={.spec.clusterIP}')
        retry curl --fail --silent --max-time 10 "http://$web/"
        keelson down
        zgrep -q '^.SH OPTIONS' "$share/man/man1/keelson-get.1.gz"
        bash -n "$share/bash-completion/completions/keelson"
        """

    @Test func `the Debian package runs a workload and restores a backup`() throws {
        let scratch = try Scratch()
        let answer = try Sandbox.run(
            """
            make -s -C '\(Programs.root)' package KEELSON='\(Programs.keelson)' DESTDIR=$HOME/out
            dpkg-deb --field out/keelson_*.deb Depends | grep 'liblmdb0 (>= '
            dpkg-deb --extract out/keelson_*.deb root
            grep '^swift-nio [0-9]' root/usr/share/doc/keelson/third-party/VERSIONS
            PATH=$HOME/root/usr/bin:$PATH share=$HOME/root/usr/share
            \(Self.mainJob)
            """, in: scratch)
        #expect(answer.exitCode == 0, "\(answer.output)")
    }

    @Test func `make install from a clone gives a working program and valid units`() throws {
        let scratch = try Scratch()
        let answer = try Sandbox.run(
            """
            mkdir origin
            git -c safe.directory='*' -C '\(Programs.root)' ls-files -co --exclude-standard -z |
                tar -C '\(Programs.root)' --null --files-from - --ignore-failed-read -cf - |
                tar -C origin -xf -
            git -C origin init --quiet && git -C origin add .
            git -C origin -c user.name=test -c user.email=test@localhost commit --quiet -m all
            git clone --quiet "file://$HOME/origin" clone
            make -s -C clone install KEELSON='\(Programs.keelson)' PREFIX=$HOME/prefix
            rm -rf origin clone
            PATH=$HOME/prefix/bin:$PATH share=$HOME/prefix/share
            grep "^ExecStart=$HOME/prefix/bin/keelson agent " prefix/lib/systemd/system/keelson-agent.service
            systemd-analyze verify prefix/lib/systemd/system/*.service 2>&1 | tee verified
            ! grep keelson verified || exit 1
            \(Self.mainJob)
            """, in: scratch)
        #expect(answer.exitCode == 0, "\(answer.output)")
    }

    @Test(arguments: [("server", "socket"), ("store", "@abstract")])
    func `systemd is told when the service is ready`(command: String, socket: String) throws {
        let scratch = try Scratch()
        let probe = command == "server" ? "get namespaces" : "endpoint health"
        let answer = try Sandbox.run(
            """
            python3 - <<'END'
            import os, socket, subprocess
            name = "\(socket)" if "\(socket)"[0] == "@" else os.path.abspath("\(socket)")
            listener = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
            listener.bind(name.replace("@", "\\0"))
            listener.settimeout(120)
            keelson = "\(Programs.keelson)"
            service = subprocess.Popen(
                [keelson, "\(command)"], env=dict(os.environ, NOTIFY_SOCKET=name))
            assert listener.recv(100) == b"READY=1"
            subprocess.run([keelson] + "\(probe)".split(), check=True)
            service.terminate()
            assert service.wait() == 0
            END
            """, in: scratch)
        #expect(answer.exitCode == 0, "\(answer.output)")
    }
}
