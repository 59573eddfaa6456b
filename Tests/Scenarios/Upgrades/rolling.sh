# rolling.sh KEELSON package|archive [MACHINE...]: `keelson upgrade` on machines that boot systemd, under load. The default is
# three servers and two agents. a2 is behind NAT. That cluster also meets a power cut.
# With `etcd` before the machines, the servers use an external store. With `short` there, only one release fails, and the next is
# installed once and confirmed.
TIME_LIMIT=${TIME_LIMIT:-3600}
. "$(dirname "$0")/../Harness/machines.sh"
FORMAT=$2 MACHINES=${*:3}
ETCD='' SHORT=''
[ "${3:-}" != short ] || SHORT=yes MACHINES=${*:4}
[ "${3:-}" != etcd ] || ETCD=http://10.9.0.9:2379 MACHINES=${*:4}
: "${MACHINES:=s1 s2 s3 a1 a2}"
. "$HERE/systemd-machines.sh"
upgrade() { k upgrade "$@" ${ETCD:+--skip-backup}; }

step "the releases: the first, the next, and those that must not stay"
if [ "$FORMAT" = package ]; then
    COMPRESSION=1 must make -s -C "$ROOT" package KEELSON="$KEELSON" DESTDIR="$T/first"
    first=$(echo "$T"/first/*.deb) BINARY=usr/bin/keelson
    must dpkg-deb --raw-extract "$first" "$T/tree"
    pack() { sed -i "s/^Version: .*/&.$1/" "$T/tree/DEBIAN/control"; must dpkg-deb -Zzstd -z1 --build "$T/tree" "$T/$1"; }
else
    COMPRESSION=1 must make -s -C "$ROOT" dist KEELSON="$KEELSON" DESTDIR="$T/first"
    first=$(echo "$T"/first/*.tar.gz) BINARY=bin/keelson
    mkdir "$T/tree"; must tar -C "$T/tree" --strip-components 1 -xf "$first"
    pack() { must tar -C "$T" --transform "s/^tree/$(basename "$first" .tar.gz)/S" -I 'gzip -1' -cf "$T/$1" tree; }
fi
OLD=$(md5sum < "$T/tree/$BINARY")
echo next >> "$T/tree/$BINARY"; pack next
NEW=$(md5sum < "$T/tree/$BINARY")
if [ -z "$SHORT" ] && [ "$FORMAT" = package ]; then
    # Under this one, Services refuse the pods' connections to the test pod's port.
    cp "$T/tree/DEBIAN/postinst" "$T/postinst"
    echo "nft 'table inet podless { chain forward { type filter hook forward priority -10; tcp dport 28080 drop; }; }'" >> "$T/tree/DEBIAN/postinst"
    pack podless
    cp "$T/postinst" "$T/tree/DEBIAN/postinst"
fi
printf '#!/bin/sh\ncase " $* " in *" --version "* | *" --check "*) true ;; *) false ;; esac && echo keelson 99.0.0\n' > "$T/tree/$BINARY"; pack broken
sed -i '$s/$/ || exec sleep 3600/' "$T/tree/$BINARY"; pack hanging
sed -i 's/99.0.0/0.0.1/' "$T/tree/$BINARY"; pack older
printf 'no program' > "$T/tree/$BINARY"; pack foreign
# The installer fails after it has replaced the binary.
printf '#!/bin/sh\necho keelson 99.0.0\n' > "$T/tree/$BINARY"
if [ "$FORMAT" = package ]; then printf '#!/bin/sh\nexit 1\n' | install /dev/stdin "$T/tree/DEBIAN/postinst"
else sed -i 's/^copy$/copy; exit 1/' "$T/tree/install.sh"; fi
pack failing
. "$HERE/loaded-cluster.sh"

step "the nodes take their registry mirrors from ClusterSettings"
must k patch clustersettings default --type merge -p '{"spec": {"registryMirrors": {"registry.example": ["http://127.0.0.1:5000"]}}}'
eventually says 'host."http://127.0.0.1:5000"' inside "$LAST" sh -c 'cat /run/keelson/*/registries/registry.example/hosts.toml'

step "a binary that does not run or is older is refused before anything changes"
must fails_with 'nothing was installed: .*the new binary does not run here' upgrade "$T/foreign"
must fails_with 'nothing was installed: .*it runs a later version' upgrade "$T/older"
[ -z "$ETCD" ] || must fails_with 'cannot take a backup .--skip-backup' k upgrade "$T/next"
must fails_with NotFound k get clusterupgrade default
all_run "$OLD"

if [ -z "$SHORT" ]; then
    step "a mistake in a machine's flags or configuration is found before anything stops"
    must inside s1 sh -c 'mkdir -p /etc/keelson; echo "tls-sans: [a]" > /etc/keelson/config.yaml'
    must fails_with 'nothing was installed: s1 .*config.yaml:1: unknown key' upgrade "$T/next"
    must inside s1 rm /etc/keelson/config.yaml
    must inside "$LAST" sed -i 's/^KEELSON_FLAGS="/&--max-pods none /' "/etc/default/$(unit "$LAST")"
    must fails_with "nothing was installed: $LAST .*max-pods" upgrade "$T/next"
    must inside "$LAST" sed -i 's/--max-pods none //' "/etc/default/$(unit "$LAST")"

    if [ "$FORMAT" = package ]; then
        step "a release under which the test pod does not reach its Service goes back by itself"
        must fails_with 'was rolled back, because a test pod on s. does not reach its Service' upgrade "$T/podless"
        all_run "$OLD"
        for name in $MACHINES; do inside "$name" nft delete table inet podless 2> /dev/null; done
        eventually fails_with 'the upgrade was rolled back' k status
        must says 'rolled back' k upgrade --roll-back
        eventually says 'All is well' k status
    fi

    step "an installation that fails is undone"
    must fails_with 'the upgrade has stopped: s. .the installation failed' upgrade "$T/failing"
    all_run "$OLD"
    for name in $MACHINES; do must not says keelson inside "$name" dpkg --audit; done
    must says 'rolled back' k upgrade --roll-back
    eventually says 'All is well' k status
fi

step "a release that does not start is reverted by its machine, and the upgrade stops"
must fails_with 'the upgrade has stopped: s. .the new release exits when it starts' upgrade "$T/broken"
all_run "$OLD"
must says 'rolled back' k upgrade --roll-back
eventually says 'All is well' k status
if [ -z "$SHORT" ]; then
    must fails_with 'the upgrade has stopped: s. .the new release did not come back within 30 s' upgrade "$T/hanging" --timeout 30s
    all_run "$OLD"
    eventually fails_with 'the upgrade has stopped' k status
    must says 'rolled back' k upgrade --roll-back
    must not says . inside "$LAST" sh -c 'ls /var/lib/keelson/*/upgrade/kept'
    eventually says 'All is well' k status

    step "an upgrade outlives its client, and is rolled back"
    # A Problem that the broken releases have opened would be sent, rightly, if its server restarted before it has ended.
    eventually not says '^  Ending ' k status --since 1h
    receive_problems
    must upgrade "$T/next" --no-wait
    must says 'The cluster is upgraded' upgrade "$T/next"
    all_run "$NEW"
    [ -n "$ETCD" ] || must says 'before-upgrade-' inside s1 sh -c 'keelson get clusterupgrade default -o yaml'
    must not says . messages
    if [ "$FORMAT" = package ]; then
        # The old package, installed by hand, is no upgraded machine.
        must inside "$LAST" sh -c "cat > /tmp/old.deb; dpkg --install /tmp/old.deb; rm /tmp/old.deb; systemctl restart $(unit "$LAST")" < "$first"
        eventually fails_with "$LAST .its release was replaced by hand" k status
        must fails_with "do not run its release: $LAST" k upgrade --confirm
        must says 'The cluster is upgraded' upgrade "$T/next"
        all_run "$NEW"
    fi
    # Neither a refused upgrade nor the loss of the object, as in a restore, takes the way back.
    for file in foreign older; do must fails_with 'nothing was installed' upgrade "$T/$file"; done
    must says 'phase Upgraded' k upgrade
    must k delete clusterupgrade default
    must says 'The cluster is upgraded' upgrade "$T/next"
    must k delete clusterupgrade default
    must says 'rolled back' k upgrade --roll-back
    all_run "$OLD"
    [ "$FORMAT" != package ] || must says "^$(dpkg-deb --field "$first" Version | sed 's/+/./')$" inside s1 dpkg-query --showformat '${Version}' --show keelson
fi

[ "$FORMAT" != package ] || must inside s1 apt-mark hold keelson
# The client runs on the last machine, which must keep its power.
if has s3 && has a2; then
    step "a server loses power while it installs, and an agent is off"
    cut_power a1
    eventually says '^a1 +NotReady' k get nodes
    must upgrade "$T/next" --no-wait
    for _ in $(seq 6000); do ! grep -qs 'Installing\|Trial' "$T/s2/lib/keelson/server/upgrade/state" || break; sleep 0.05; done
    cut_power s2
    must grep 'Installing\|Trial' "$T/s2/lib/keelson/server/upgrade/state"
    boot s2
    must says 'catch up when they return: a1' upgrade "$T/next"
    boot a1
    eventually says '^a1 .* Installed' k upgrade
else
    must says 'The cluster is upgraded' upgrade "$T/next"
    must grep 'a test pod on s. has reached its Service' "$T/heard"
fi
all_run "$NEW"
[ "$FORMAT" != package ] || must says keelson inside s1 apt-mark showhold

step "a confirmed upgrade stays"
must says 'confirmed' k upgrade --confirm
must fails_with 'the previous release is deleted' k upgrade --roll-back
eventually not says '^[0-9a-f]{64}$|keelson-.*-upgrade' inside "$LAST" sh -c 'ls /var/lib/keelson/*/upgrade/kept /etc/systemd/system'
eventually says 'All is well' k status

check_load
passed
