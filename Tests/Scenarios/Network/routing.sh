# routing.sh KEELSON [PREVIOUS]: two nodes of one link choose between direct routes and the tunnel. With the
# binary of a release that always routes directly, the cluster starts on that and is upgraded node by node.
. "$(dirname "$0")/../Harness/machines.sh"
PREVIOUS=${2:-}
plug s1 0 1; plug a1 0 2
# The strict filter of RHEL and others drops packets that come another way than replies would go.
for node in s1 a1; do must on $node sysctl -qw net.ipv4.conf.all.rp_filter=1; done
must sysctl -qw net.bridge.bridge-nf-call-iptables=1
# switch [RULE]: what the link between the machines does.
switch() { must nft "flush ruleset; table ip switch { chain passing { type filter hook forward priority 0; ${1:-accept}; }; }"; }
CLOUD='ip saddr != 10.9.0.0/24 drop; ip daddr != 10.9.0.0/24 drop'
force() { k annotate namespace "${2:-kube-system}" "keelson.dev/pod-routing=$1" --overwrite; }
fetch() { k exec "$1" -- $CURL --max-time 5 -o /dev/null -w '%{size_download}' "http://${POD[$2]}:8080/large"; }
routed() {
    eventually says "dev $1" on s1 ip route get "${POD[a1]}"
    eventually says "dev $1" on a1 ip route get "${POD[s1]}"
}
works_over() { routed "$1"; eventually says '^1000000$' fetch s1 a1; eventually says '^1000000$' fetch a1 s1; }
diagnose() { for node in s1 a1; do on $node sh -c 'ip rule; ip -4 route show table all'; done; }

step "direct routes need no tunnel"
switch 'udp dport 8472 drop'
server=(server --api-listen 10.9.0.1:6443 --runtime containerd)
PROGRAM=$PREVIOUS start s1 "${server[@]}"
agent=$(invitation agent)
PROGRAM=$PREVIOUS start a1 $agent
mkdir "$T/site"; head -c 1000000 /dev/zero > "$T/site/large"
declare -A POD
for node in s1 a1; do
    creates k run $node --image host --overrides '{"spec": {"nodeName": "'$node'", "terminationGracePeriodSeconds": 1}}' \
        --command -- busybox httpd -f -p 8080 -h "$T/site"
done
must k wait --for=condition=Ready pod --all --timeout="${PATIENCE}s"
for node in s1 a1; do POD[$node]=$(field pod/$node .status.podIP); done
works_over eth0

if [ -n "$PREVIOUS" ]; then
    step "mixed versions lose no request, even if the tunnel is forced"
    while [ ! -e "$T/enough" ]; do
        on s1 $CURL -I --max-time 5 --interface "${POD[s1]%.*}.1" "http://${POD[a1]}:8080/large" || echo lost
        sleep 0.1
    done > "$T/requests" 2>&1 & client=$!
    stop s1; start s1 "${server[@]}"
    must force vxlan; sleep 8; works_over eth0; must force auto
    stop a1; start a1 $agent
    eventually says 'table 107' on s1 ip route show table all
    sleep 8; works_over eth0
    touch "$T/enough"; wait $client
    must grep -q '200 OK' "$T/requests"; must not grep lost "$T/requests"
    must not grep 'routed the pods' "$T/s1.log" "$T/a1.log"
fi

step "trafficDistribution keeps requests near, while an endpoint there is ready"
mkdir "$T/site/cgi-bin"; printf '#!/bin/sh\necho; uname -n\n' > "$T/site/cgi-bin/name"; chmod +x "$T/site/cgi-bin/name"
must k label pods --all app=near; must k create service clusterip near --tcp 80:8080
served() { k exec a1 -- $CURL --max-time 5 "http://$(field service/near .spec.clusterIP)/cgi-bin/name?[1-30]" | sort -u | xargs; }
prefer() { must k patch service near -p '{"spec": {"trafficDistribution": "'$1'"}}'; }
eventually says '^a1 s1$' served
prefer PreferSameNode; eventually says '^a1$' served
must k label nodes --all topology.kubernetes.io/zone=a1
prefer PreferSameZone; eventually says '^a1 s1$' served
must k label node s1 topology.kubernetes.io/zone=s1 --overwrite
# A slice takes up a new zone with its next change.
touched() { k annotate service near "seen=$SECONDS" --overwrite > /dev/null; served; }
eventually says '^a1$' touched
must k label pod a1 app-; eventually says '^s1$' served

step "a link that carries only the machines' addresses"
switch "$CLOUD"; works_over kvx0

step "the cluster's setting"
must fails_with 'supported values: "auto", "direct", "vxlan"' force tunnel
must fails_with 'put it on the namespace kube-system' force vxlan default
must force direct; routed eth0
[ -z "$PREVIOUS" ] || eventually says 'unreachable.*pod-routing=auto --overwrite' k status
switch; must force vxlan; works_over kvx0
must force auto; works_over eth0

if [ -n "$PREVIOUS" ]; then
    step "a probe that another program has sent into the tunnel proves nothing"
    switch "$CLOUD"; works_over kvx0
    changes=$(grep -c 'routed the pods' "$T/s1.log" "$T/a1.log")
    for node in s1 a1; do must on $node ip rule flush table 107; done
    for node in s1 a1; do eventually says 'lookup 107' on $node ip rule; done
    eventually k status
    must test "$changes" = "$(grep -c 'routed the pods' "$T/s1.log" "$T/a1.log")"

    step "a downgraded node gets direct routes again"
    switch; must force vxlan
    stop a1; PROGRAM=$PREVIOUS start a1 $agent
    works_over eth0
    must says '^0 0$' field pods '..restartCount'
else
    step "removal"
    stop a1; eventually on a1 "$KEELSON" down --purge --data-dir "$T/a1"
    must not says '(lookup|table|proto) 107' on a1 sh -c 'ip rule; ip route show table all'
fi
passed
