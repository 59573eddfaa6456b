# keelson up and down, and the move of a loopback-mode cluster to the pod network.
. "$(dirname "$0")/../Harness/harness.sh"
neighbour
export ETCDCTL_DIAL_TIMEOUT=60s ETCDCTL_COMMAND_TIMEOUT=60s
web_answers() { $CURL --max-time 5 --output /dev/null "http://$(field service/web .spec.clusterIP)/"; }
add_host_port() {
    must k patch deployment web --type json \
        -p '[{"op": "add", "path": "/spec/template/spec/containers/0/ports/0/hostPort", "value": 8088}]'
    eventually says CNI-DN- nft list ruleset
}
leftovers() {
    ps -e -o pid=,stat=,comm= | awk '$1 != 1 && $2 !~ /Z/ && $3 !~ /^(ps|awk|bash|grep)$/'
    grep -E "$T|/run/(keelson|containerd|netns/cni)" /proc/mounts
    ip -o link | grep -E 'kbr0|veth'
    ip route | grep -E '^(unreachable )?10\.'
    nft list ruleset | grep -E 'keelson|CNI-|10\.2[45]'
}

step "wrong flags"
must says 'expected an IPv4 range' k up --cluster-cidr 10.244.0.1/16
must says 'needs --runtime containerd' k up --runtime process --service-cidr 10.96.0.0/16
must says 'no server is running' k down --purge

step "a machine that cannot run containers says why"
# without_plugin COMMAND...: runs it where the CNI plugin portmap is missing.
without_plugin() {
    unshare --mount sh -c 'for d in /usr/lib/cni /usr/libexec/cni /opt/cni/bin; do
        [ ! -d $d ] || { mount -t tmpfs tmpfs $d; touch $d/bridge $d/host-local $d/loopback; }; done; exec "$@"' sh "$@"
}
must says 'CNI plugins are missing \(portmap\).*install the package' without_plugin "$KEELSON" up --runtime containerd
must test "$(wc -l < "$T/heard")" = 1
touch /run/program && mount --bind "$KEELSON" /run/program && install -d -o nobody /run/home
must says 'containerd needs root: run keelson with sudo' \
    setpriv --reuid nobody env HOME=/run/home /run/program up --runtime containerd
must test "$(wc -l < "$T/heard")" = 1

step "without root, up falls back to processes, and a pod is told what it does not get"
as_nobody() { setpriv --reuid nobody env HOME=/run/home /run/program "$@"; }
must says 'process runtime, which runs no images: containerd needs root' as_nobody up
cp "$T/heard" "$T/up-as-nobody"
eventually as_nobody get serviceaccount default
must as_nobody create -f - <<END
apiVersion: v1
kind: Pod
metadata: {name: limited}
spec: {containers: [{name: main, image: host, command: [sleep, "1000"], resources: {limits: {memory: 64Mi}}}]}
END
eventually says 'limits.memory of container main is not enforced' as_nobody get events
must says 'warning: this user cannot serve .* ports below 1024' cat "$T/up-as-nobody"
must as_nobody create service clusterip low --tcp 80,8080
eventually says 'service/low in default: port 80 is not served.*sysctl' as_nobody status
must not grep 'port 8080' "$T/heard"
must as_nobody down
eventually umount /run/program

step "loopback mode, with no store port"
must says 'is up at https://127.0.0.1:6443 \(runtime: process\)' k up --runtime process
must says 'already running' k up
must not says ':23(79|80) ' ss -ltn
must k apply -f "$ROOT/manifests/quickstart/1-web.yaml"
must k create service nodeport outer --tcp 80
eventually web_answers
eventually says 'NeedsPodNetwork.*type NodePort' k get events
eventually says '^127.64.0.1$' field service/kubernetes .spec.clusterIP
eventually $CURL --cacert "$DATA/pki/ca.crt" https://127.64.0.1/readyz
eventually k get serviceaccount/default configmap/kube-root-ca.crt -n kube-public
eventually says ' leader ' k status
must says "started, $(k get nodes -o name | cut -d/ -f2)," k member list
must k endpoint health
must k snapshot save "$T/loopback.snapshot"
must k snapshot save "$T/named.snapshot" --kubeconfig "$DATA/kubeconfig"
must says 'no server is running in the directory' k snapshot save "$T/none" --kubeconfig "$T/kubeconfig"
must says 'absent: no such file' k member list --kubeconfig "$DATA/absent"
must says 'cannot listen on 127.0.0.1:6443: [Aa]ddress already in use' k up --runtime process --data-dir "$T/second"
node_port=$(field service/outer '.spec.ports[0].nodePort')

step "a restore by root belongs to the directory's owner"
install -d -o nobody "$T/owned"
must k snapshot restore "$T/named.snapshot" --data-dir "$T/owned"
must test -d "$T/owned/member"
must not says . find "$T/owned" ! -user nobody

step "down ends the pods of a server that crashed"
crash_server
must k down
eventually not says . leftovers

step "a directory keeps its mode"
must says 'uses loopback mode.*--migrate-network' k up --runtime containerd
must says 'process runtime.*loopback mode' k up
must says '^127\.' field service/web .spec.clusterIP
must k down

step "a range that collides is refused; a firewall is reported"
ip route add 10.244.3.0/24 via 192.0.2.1
must says 'overlaps .*10.244.3.0/24 on uplink.*--cluster-cidr' k up --migrate-network
ip route delete 10.244.3.0/24
nft 'add table inet wall; add chain inet wall pass { type filter hook forward priority 0; policy drop; }'
must k up --migrate-network --cluster-cidr 10.250.0.0/16 --service-cidr 10.112.0.0/20
remedy=$(sed -n 's/^warning: .*drops the pods.*Run: //p' "$T/said")
must test -n "$remedy"
must sh -c "$remedy"

step "after the migration"
eventually says '^10.112.0.1$' field service/kubernetes .spec.clusterIP
eventually says '^10\.112\.' field service/web .spec.clusterIP
must says "^$node_port\$" field service/outer '.spec.ports[0].nodePort'
eventually says '^10\.250\.0\.[0-9]+ 10\.250\.0\.[0-9]+$' field pods '.items[*].status.podIP'
eventually web_answers
must says 'belongs to another data directory' k up --data-dir "$T/other" --runtime containerd
must k down --purge --data-dir "$T/other"
eventually web_answers
address=$(field service/web .spec.clusterIP)
must k down
must says 'uses the pod network.*--runtime containerd' k server --data-dir "$DATA"
must says 'Leave out the flags that differ' k up --service-cidr 10.96.0.0/16
must k up
cp "$T/said" "$T/up"; must not grep warning "$T/up"
must says "^$address\$" field service/web .spec.clusterIP
eventually web_answers
eventually $CURL --cacert "$DATA/pki/ca.crt" https://10.112.0.1/readyz

step "down stops the pods and a containerd that is still starting"
daemon=$(pgrep --oldest --exact containerd)
crash_server
must kill -9 "$daemon"
eventually test ! -e "/proc/$daemon"
must k up
must k down
eventually not says ' (containerd|pause)$' leftovers
must k up
eventually k image list
eventually web_answers

step "down --purge"
add_host_port
must k down --purge
eventually not says . leftovers

step "a loopback-mode backup is restored into the pod network"
rm -rf "$DATA"
must k snapshot restore "$T/loopback.snapshot" --data-dir "$DATA"
must k up --migrate-network
eventually says '^10\.96\.' field service/web .spec.clusterIP
eventually web_answers

step "the pods of a lost data directory do not keep their addresses"
must k snapshot save "$T/pods.snapshot"
old=$(pgrep --full 'http.server|/pause|dns-server')
# An open descriptor keeps a pod's network namespace, as a socket that is still closing does.
sleep 999 3< "/proc/$(pgrep --oldest --exact pause)/ns/net" &
holder=$!
crash_server
must rm -rf "$DATA"
must k snapshot restore "$T/pods.snapshot" --data-dir "$DATA"
must k up
eventually web_answers
for process in $old; do eventually test ! -e "/proc/$process"; done
eventually says '^2$' sh -c 'ip -o link | grep -c veth'
kill $holder

step "down --purge without a data directory"
must k scale deployment web --replicas=1
add_host_port
must k rollout status deployment/web --timeout=180s
eventually says '^1$' sh -c 'ip netns list | grep -c ^cni-'
crash_server
must rm -rf "$DATA"
must says 'removed the pods of a node whose data directory is gone' k down --purge
eventually not says . leftovers
passed
