# rented.sh KEELSON cloud|router|nat [PREVIOUS]: a server and an agent on a link that carries only their own addresses and
# few ports, across a router with an MTU of 1,400, or with the agent behind NAT. With PREVIOUS, the cluster starts on that binary.
. "$(dirname "$0")/../Harness/machines.sh"
NETWORK=$2 PREVIOUS=${3:-}
plug s1 0 1
must sysctl -qw net.bridge.bridge-nf-call-iptables=1
case $NETWORK in
    cloud) plug a1 0 2; RULES='ip saddr != 10.9.0.0/24 drop; ip daddr != 10.9.0.0/24 drop; tcp dport 10250 drop' ;;
    router) plug a1 1 1; RULES=accept; for link in link0 link1; do must ip link set $link mtu 1400; done ;;
    nat)
        plug a1 1 1; RULES='oifname link1 ct state new drop'
        must nft 'table ip home { chain leaving { type nat hook postrouting priority 100; ip saddr 10.9.1.1 masquerade random; }; }' ;;
esac
# filter [RULE]: what else is lost between the machines.
filter() { must nft "table ip f; delete table ip f; table ip f { chain c { type filter hook forward priority 0; ${1:-counter}; $RULES; }; }"; }
route() { must k annotate namespace kube-system "keelson.dev/pod-routing=$1" --overwrite; }
fetch() { k exec "$1" -- $CURL --max-time "${4:-5}" "http://$2:8080/${3:-word}"; }
digest() { "$@" | md5sum; }
diagnose() { k status; for node in s1 a1; do on $node sh -c 'ip -4 route; wg'; done; }
filter

step "flags for the Node"
server=(server --api-listen 10.9.0.1:6443 --runtime containerd)
PROGRAM=$PREVIOUS start s1 "${server[@]}"
agent=$(invitation agent)
if [ -z "$PREVIOUS" ]; then
    refused 'may not set its label node-role' a1 $agent --node-label node-role.kubernetes.io/control-plane=true
    refused 'node-taint.*NoSchedule' a1 $agent --node-taint home=yes
    start a1 $agent --node-label disk=ssd,topology.kubernetes.io/zone=home --node-taint home=yes:PreferNoSchedule --node-external-ip 10.9.0.254
    eventually says '^a1 .*10.9.0.254' k get nodes -l disk=ssd,topology.kubernetes.io/zone=home -o wide
    must says '"effect":"PreferNoSchedule","key":"home","value":"yes"' field node/a1 .spec.taints
    # Only a NAT has that address.
    [ "$NETWORK" != router ] || { stop a1; start a1 $agent; }
else
    PROGRAM=$PREVIOUS start a1 $agent
fi
mkdir "$T/site"; echo plain-text-of-a-pod > "$T/site/word"; head -c 100000000 /dev/urandom > "$T/site/large"
LARGE=$(digest cat "$T/site/large")
for node in s1 a1; do
    creates k run $node --image host --overrides '{"spec": {"nodeName": "'$node'", "terminationGracePeriodSeconds": 1}}' \
        --command -- sh -c "seq 100000; exec busybox httpd -f -p 8080 -h $T/site"
    must k expose pod $node --port 8080
done
must k wait --for=condition=Ready pod --all --timeout="${PATIENCE}s"
processes=$(pgrep -f '^busybox httpd')
if [ -n "$PREVIOUS" ]; then
    step "a node that is not upgraded yet is named, and gets no plain text"
    stop s1; start s1 "${server[@]}"
    route wireguard; eventually says 'node a1 .*no WireGuard key: upgrade it' k status
    must fails_with curl: fetch s1 a1
    route auto
    stop a1; start a1 $agent
fi
eventually says '^node/s1$' k get nodes -l node-role.kubernetes.io/control-plane=true -o name

step "logs, exec, port-forward and metrics"
eventually says "$(digest seq 100000)" digest k logs a1
must says "$LARGE" k exec -i a1 -- md5sum < "$T/site/large"
"$KEELSON" port-forward a1 8099:8080 > /dev/null 2>&1 & forward=$!
eventually says "$LARGE" digest $CURL --max-time 120 http://127.0.0.1:8099/large
kill $forward
must says kubelet_running_pods k get --raw /api/v1/nodes/a1/proxy/metrics
seq 8 > "$T/numbers"; must xargs -a "$T/numbers" -P 8 -n 1 "$KEELSON" exec a1 -- echo

# The quickstart runs on the agent, and its client on the server.
must k cordon s1; must k apply -f "$ROOT/manifests/quickstart" --wait --timeout="${PATIENCE}s"; must k uncordon s1
# Leaves the packets of one request in each direction in $T/capture.
works() {
    eventually says plain fetch s1 a1; eventually says plain fetch a1 s1
    eventually k exec s1 -- $CURL --max-time 5 http://web/
    eventually says setosa k exec s1 -- $CURL --max-time 5 -d "@$ROOT/manifests/iris-request.json" http://iris/v2/models/iris/infer
    for pair in "s1 a1" "a1 s1"; do
        must says "$LARGE" k exec "${pair% *}" -- sh -c "$CURL --max-time $PATIENCE http://${pair#* }:8080/large | md5sum"
    done
    must k apply -f - <<< '{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: p},
        spec: {podSelector: {matchLabels: {run: a1}}, ingress: [{from: [{podSelector: {matchLabels: {is: friend}}}]}]}}'
    eventually fails_with 'imed out|imeout' fetch s1 a1 word 1
    must k label pod s1 is=friend; eventually says plain fetch s1 a1
    rm -f "$T/tcpdump"; tcpdump -Z root -U --immediate-mode -i to-s1 -w - > "$T/capture" 2> "$T/tcpdump" & capture=$!
    eventually grep listening "$T/tcpdump"
    eventually fetch s1 a1; eventually fetch a1 s1
    on s1 bash -c 'echo end-of-capture > /dev/udp/10.9.0.254/9'; eventually grep end-of-capture "$T/capture"
    kill $capture
    must k delete networkpolicy p; must k label pod s1 is-
}
if [ "$NETWORK" != nat ]; then
    step "VXLAN"
    works; must grep plain-text "$T/capture"
fi

step "WireGuard"
route wireguard
for node in s1 a1; do eventually says 'dev kwg' on $node ip route; done
works; must not grep -e plain-text -e 'GET /word' "$T/capture"
for node in s1 a1; do must not grep -rF -- "$(head -1 "$T/$node/node/wireguard.key")" "$T/s1/member" "$T"/*.log; done
must says '^600$' stat -c %a "$T/a1/node/wireguard.key"

step "it outlasts a restart of the server, and the loss of a device"
stop s1; must on s1 $CURL "http://$(on a1 ls "$T/a1/node/ipam/keelson" | head -1):8080/word"
start s1 "${server[@]}"; eventually says plain fetch a1 s1
must on a1 sh -c 'ip link delete "$(ip route | grep -om1 "kwg[^ ]*")"'
eventually says plain fetch s1 a1

if [ "$NETWORK" = router ]; then
    step "status names a blocked port, and too small an MTU"
    eventually says 'All is well' k status
    filter 'udp dport 51871 drop'; eventually says 'node/s1: .*node a1 .*allow UDP port 51871' k status
    filter 'udp length > 1380 drop'; eventually says 'node/s1: .*path to node a1 has too small an MTU' k status
    for node in s1 a1; do must on $node ip link set eth0 mtu 1400; done
    eventually says 'All is well' k status
    # That rule would take a batch of segmentation offload for one large packet.
    filter; works
    route auto; eventually not says kwg on a1 ip link; works
fi
must test "$processes" = "$(pgrep -f '^busybox httpd')"
stop a1; eventually on a1 "$KEELSON" down --purge --data-dir "$T/a1"
must not says kwg on a1 ip link
passed
