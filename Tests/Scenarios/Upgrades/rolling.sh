# rolling.sh KEELSON package|archive [MACHINE...]: `keelson upgrade` on machines that boot systemd, under load. The default is
# three servers and two agents. a2 is behind NAT. A cluster of three servers also meets a power cut.
# With `etcd` before the machines, the servers use an external store. With `short` there, only one release fails, and the next is
# installed once and confirmed.
. "$(dirname "$0")/../Harness/machines.sh"
FORMAT=$2 MACHINES=${*:3}
ETCD='' SHORT=''
[ "${3:-}" != short ] || SHORT=yes MACHINES=${*:4}
[ "${3:-}" != etcd ] || ETCD=http://10.9.0.9:2379 MACHINES=${*:4}
: "${MACHINES:=s1 s2 s3 a1 a2}"
. "$HERE/systemd-machines.sh"
has() { [[ " $MACHINES " = *" $1 "* ]]; }
upgrade() { k upgrade "$@" ${ETCD:+--skip-backup}; }

step "the releases: the first, the next, and five that must not stay"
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
printf '#!/bin/sh\n[ "$1" = --version ] && echo keelson 99.0.0\n' > "$T/tree/$BINARY"; pack broken
sed -i '$s/$/ || exec sleep 3600/' "$T/tree/$BINARY"; pack hanging
sed -i 's/99.0.0/0.0.1/' "$T/tree/$BINARY"; pack older
printf 'no program' > "$T/tree/$BINARY"; pack foreign
# The installer fails after it has replaced the binary.
printf '#!/bin/sh\necho keelson 99.0.0\n' > "$T/tree/$BINARY"
if [ "$FORMAT" = package ]; then printf '#!/bin/sh\nexit 1\n' | install /dev/stdin "$T/tree/DEBIAN/postinst"
else sed -i 's/^copy$/copy; exit 1/' "$T/tree/install.sh"; fi
pack failing
runs() { [ "$(inside "$1" sh -c "md5sum < /proc/\$(systemctl show --property MainPID --value $(unit "$1"))/exe")" = "$2" ]; }
all_run() { local name; for name in $MACHINES; do must runs "$name" "$1"; done; }

step "a cluster of $MACHINES"
if has a2; then
    must nft 'table ip home { chain leaving { type nat hook postrouting priority 100; ip saddr 10.9.2.1 masquerade random; }
        chain entering { type filter hook forward priority 0; oifname link2 ct state new drop; }; }'
fi
must "$ROOT/manifests/quickstart/containers/build-image" "$T/hello.tar"
if [ -n "$ETCD" ]; then
    plug etcd 0 9
    on etcd etcd --data-dir "$T/etcd" --listen-client-urls $ETCD --advertise-client-urls $ETCD > "$T/etcd.log" 2>&1 & disown
    eventually etcdctl --endpoints $ETCD endpoint health
fi
for name in $MACHINES; do
    boot "$name"
    must inside "$name" sh -c 'cat > /tmp/release' < "$first"
    if [ "$FORMAT" = package ]; then must inside "$name" dpkg --install /tmp/release
    else must inside "$name" sh -c 'cd /tmp && tar -xf release && keelson-*/install.sh && rm -r keelson-*'; fi
    case ${ETCD:+external-}$name in
        external-s*) flags="--api-listen 10.9.0.${name#s}:6443 --store-endpoints $ETCD" ;;
        s1) flags='--api-listen 10.9.0.1:6443' ;;
        s*) flags=$(invitation server | cut -d' ' -f2-) ;;
        *) flags=$(invitation agent | cut -d' ' -f2-) ;;
    esac
    printf 'KEELSON_FLAGS="%s"\nETCD_ELECTION_TIMEOUT=3000\nETCD_WAL_SEGMENT_BYTES=4194304\n' "$flags" > "$T/settings"
    [ -z "$ETCD" ] || sed -i /^ETCD_/d "$T/settings"
    must inside "$name" sh -c "rm /tmp/release; cat > /etc/default/$(unit "$name")" < "$T/settings"
    must inside "$name" timeout "$PATIENCE" systemctl enable --now "$(unit "$name")"
    export KUBECONFIG=$T/s1/lib/keelson/server/kubeconfig
    must inside "$name" sh -c 'cat > /tmp/hello.tar' < "$T/hello.tar"
    eventually inside "$name" keelson image import /tmp/hello.tar
done
LAST=${MACHINES##* }
eventually k apply -f - <<END
{apiVersion: v1, kind: Pod, metadata: {name: web, labels: {app: web}}, spec: {nodeName: s1,
 containers: [{name: c, image: "localhost/hello:1", readinessProbe: {httpGet: {port: 8080}, timeoutSeconds: 10}}]}}
---
{apiVersion: v1, kind: Service, metadata: {name: web}, spec: {selector: {app: web}, ports: [{port: 80, targetPort: 8080}]}}
END
if has a2; then must k patch clustersettings default --type merge -p '{"spec": {"podRouting": "wireguard"}}'; fi
eventually says 'Hello from' on "$LAST" $CURL --max-time 3 "http://$(field service/web .spec.clusterIP)/"
eventually says 'All is well' k status
must k run client --image localhost/hello:1 --overrides '{"spec": {"nodeName": "'"$LAST"'"}}' --command -- \
    sh -c 'while sleep 0.2; do timeout 10 wget -qO- http://web.default.svc.cluster.local/ || echo FAILED; done'
eventually says 'Hello from' k logs client
pods() { field pods '.items[*].status.containerStatuses[*].containerID'; }
PODS=$(pods)
for ((n = 0; n < 5000; n++)); do
    ! k create configmap "write-$n" --request-timeout 5s > /dev/null 2>&1 || echo "configmap/write-$n" >> "$T/acknowledged"
    sleep 0.5
done & writer=$!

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
    must not says 'new|previous' inside "$LAST" sh -c 'ls /var/lib/keelson/*/upgrade'
    eventually says 'All is well' k status

    step "an upgrade outlives its client, and is rolled back"
    receive_problems
    must upgrade "$T/next" --no-wait
    must says 'The cluster is upgraded' upgrade "$T/next"
    all_run "$NEW"
    [ -n "$ETCD" ] || must says 'before-upgrade-' inside s1 sh -c 'keelson get clusterupgrade default -o yaml'
    must not says . messages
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

if has s3; then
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
fi
all_run "$NEW"

step "a confirmed upgrade stays"
must says 'confirmed' k upgrade --confirm
must fails_with 'the previous release is deleted' k upgrade --roll-back
eventually not says 'previous|keelson-.*-upgrade' inside "$LAST" sh -c 'ls /var/lib/keelson/*/upgrade /etc/systemd/system'
eventually says 'All is well' k status

step "no request has failed, no write is lost, and no pod has restarted"
kill $writer
k logs client > "$T/requests"
must not grep -v 'Hello from' "$T/requests"
must test "$(pods)" = "$PODS"
k get configmaps -o name > "$T/stored"
must not grep -vxFf "$T/stored" "$T/acknowledged"
echo "$(wc -l < "$T/requests") requests, $(wc -l < "$T/acknowledged") writes"
passed
