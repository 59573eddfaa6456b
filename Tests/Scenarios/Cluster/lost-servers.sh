# An administrator loses one of three servers, and then the majority, without a backup.
. "$(dirname "$0")/../Harness/machines.sh"
flags=(--api-listen 0.0.0.0:6443 --tls-san 10.9.0.100)
kubectl() { "$ROOT/.build/tools/kubectl/bin/kubectl" --server https://10.9.0.100:6443 --request-timeout 2s "$@"; }
cut_power() { ip link set "to-$1" down; stop "$1" -KILL; }
for number in 1 2 3; do plug s$number 0 $number; done
plug a1 0 4

step "two servers tolerate no failure"
start s1 server "${flags[@]}"
must k config set-cluster keelson --server https://10.9.0.1:6443
start s2 $(invitation server) "${flags[@]}"
must grep 'two servers tolerate no failure' "$T/s2.log"
eventually says 'two servers tolerate no failure' k status
start s3 $(invitation server) "${flags[@]}"
start a1 $(invitation agent)
eventually not says 'two servers' k status

step "a blocked port is named"
must on s3 nft 'table ip f { chain c { type filter hook input priority 0; ip saddr 10.9.0.2 tcp dport 2380 drop; }; }'
eventually says 'server s2: it reaches server s3 at TCP port 6443, but not at 2380' k status
must on s3 nft flush ruleset

step "a floating address"
sed 's/10.0.0.100/10.9.0.100/' "$ROOT/manifests/keepalived/keepalived.conf" > "$T/keepalived.conf"
for name in s1 s2 s3; do
    on $name keepalived --dont-fork --log-console --no-syslog --vrrp -f "$T/keepalived.conf" -p "$T/$name.pid" -r "$T/$name.vrrp" \
        > "$T/keepalived-$name.log" 2>&1 &
    eventually grep 'BACKUP STATE' "$T/keepalived-$name.log"
    eventually kubectl get nodes
done
must says 10.9.0.100 on s1 ip address
eventually grep 10.9.0.3 "$KUBECONFIG"
cp "$KUBECONFIG" "$T/laptop"; KUBECONFIG=$T/laptop
began=$(date +%s%3N); cut_power s1
eventually kubectl annotate namespace default written=after --overwrite
step "kubectl wrote again after $(($(date +%s%3N) - began)) ms"

step "keelson tries the other servers, unless it is told which"
must k create configmap kept
must says 'server s1: unreachable' k status
must fails_with '10.9.0.1|did not respond in time' at 10.9.0.1 get nodes --request-timeout 2s
sed 's|https://10.9.0.1|https://10.9.0.4|' "$KUBECONFIG" > "$T/elsewhere"
must fails_with refused k get nodes --kubeconfig "$T/elsewhere"

step "the last server goes on alone"
cut_power s2; stop s3
start s3 server "${flags[@]}" --force-new-cluster
stop s3; start s3 server "${flags[@]}"
must k config set-cluster keelson --server https://10.9.0.3:6443
must k get configmap kept
for name in s1 s2; do
    must k node remove $name
    rm -r "$T/$name/member"; ip link set "to-$name" up
    start $name $(invitation server) "${flags[@]}"
done
eventually ready_nodes 4
eventually says 'All is well' k status
must at 10.9.0.1 get configmap kept
passed
