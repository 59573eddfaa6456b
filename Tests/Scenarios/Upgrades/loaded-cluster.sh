# Sourced after systemd-machines.sh: installs the file $first on $MACHINES, and keeps a client and a writer busy.
: "${first:?}"
has() { [[ " $MACHINES " = *" $1 "* ]]; }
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

check_load() {
    step "no request has failed, no write is lost, and no pod has restarted"
    kill $writer
    k logs client > "$T/requests"
    must not grep -v 'Hello from' "$T/requests"
    must test "$(pods)" = "$PODS"
    k get configmaps -o name > "$T/stored"
    must not grep -vxFf "$T/stored" "$T/acknowledged"
    echo "$(wc -l < "$T/requests") requests, $(wc -l < "$T/acknowledged") writes"
}
