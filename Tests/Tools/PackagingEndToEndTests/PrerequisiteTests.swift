import Foundation
import TestThreads
import Testing

@testable import EndToEndSupport

/// What `make deps` does to a machine.
@Suite(.ownThreads) struct PrerequisiteTests {
    @Test func `apt removes no package to make room for one of ours`() throws {
        let scratch = try Scratch()
        let answer = try Sandbox.run(
            """
            mkdir -p repository state/{lists/partial,updates,info} bin nothing
            stand_in() {
                mkdir -p -m 755 "$1/DEBIAN"
                printf 'Package: %s\\nVersion: 1\\nArchitecture: all\\nMaintainer: test\\nDescription: test\\n%s\\n' \\
                    "$1" "$2" > "$1/DEBIAN/control"
                dpkg-deb --root-owner-group --build "$1" repository
            }
            stand_in containerd.io 'Conflicts: containerd'
            stand_in containerd ''
            (cd repository && dpkg-scanpackages . > Packages)
            echo "deb [trusted=yes] file:$HOME/repository ./" > sources.list
            : > state/status
            cat > apt.conf <<END
            Dir { Etc "$HOME"; Etc::Parts "nothing"; State "$HOME/state"; State::status "$HOME/state/status";
                Cache "$HOME/state"; Log "$HOME/state"; };
            APT::Sandbox::User "root";
            DPkg::Options { "--admindir=$HOME/state"; "--log=/dev/null"; };
            END
            export APT_CONFIG=$HOME/apt.conf DPKG_ADMINDIR=$HOME/state
            dpkg --log=/dev/null --install repository/containerd.io_*.deb
            install='\(Programs.root)/.ci/install-packages'
            ! $install containerd=docker-containerd > said 2>&1 || exit 1
            grep 'remove is disabled' said
            ln -s /bin/true bin/docker-containerd
            PATH=$HOME/bin:$PATH $install containerd=docker-containerd
            [ "$(dpkg-query -W -f '${Package} ${Status}')" = 'containerd.io install ok installed' ]
            """, in: scratch)
        #expect(answer.exitCode == 0, "\(answer.output)")
    }

    @Test func `without Swift and apt, one message lists all that is missing`() throws {
        let scratch = try Scratch()
        let answer = try Sandbox.run(
            """
            mkdir bin
            for program in make sed grep id find paste ls; do ln -s "$(command -v $program)" bin; done
            mount -t tmpfs tmpfs /usr/include
            ! PATH=$HOME/bin make -s -C '\(Programs.root)' run > said 2>&1 || exit 1
            cat said
            grep -q 'Swift .* or later' said
            grep -q 'liblmdb-dev (lmdb.h)' said
            ! grep -E 'not found|tzdata|building keelson' said || exit 1
            """, in: scratch)
        #expect(answer.exitCode == 0, "\(answer.output)")
    }
}
