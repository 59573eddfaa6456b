# Breaks one thing at a time, in an order given by a seed. Each is repaired, or `keelson status` names it.
# Arguments: SEED, and then how many faults to try, or their names; all by default.
TIME_LIMIT=3600
. "$(dirname "$0")/../Harness/harness.sh"
SEED=${2:-1}
cluster s1 a1
import_hello
for node in s1 a1; do
    eventually k apply -f - <<END
{apiVersion: v1, kind: Pod, metadata: {name: on-$node, labels: {at: $node}}, spec: {nodeName: $node, terminationGracePeriodSeconds: 0,
 containers: [{name: c, image: "localhost/hello:1", ports: [{containerPort: 8080, hostPort: 8088}]}]}}
---
{apiVersion: v1, kind: Service, metadata: {name: to-$node}, spec: {selector: {at: $node}, ports: [{port: 80, targetPort: 8080}]}}
END
done
fetch() { timeout 10 "$KEELSON" exec "on-$1" -- timeout 3 wget -qO- "http://$2"; }
works() {
    fetch a1 to-s1 && fetch s1 to-a1 && fetch a1 to-a1 && $CURL --max-time 3 http://10.9.1.1:8088 &&
        on a1 $CURL --max-time 3 "http://$(field service/to-s1 .spec.clusterIP)" && k status
}
eventually works
diagnose() { k status; on a1 ip route; on a1 ip -brief link; }

a1() { must on a1 "$@"; }
process() { local p; for p in $(ip netns pids a1); do tr '\0' ' ' < "/proc/$p/cmdline" | grep -qE "$1" && echo "$p"; done; }
signal() { must kill "-$1" $(process "$2"); }
veth() { on a1 ip -o link show master kbr0 | grep -om1 'veth[0-9a-f]*'; }
subnet() { field "node/$1" .spec.podCIDR; }
# named PATTERN REMEDY...: status names the fault, which lasts until the remedy.
named() { eventually fails_with "$1" k status; echo "    named after $((SECONDS - began)) s"; must "${@:2}"; began=$SECONDS; }
drop() { a1 nft "add table ip wall; add chain ip wall c { type filter hook $1 priority 5; }; add rule ip wall c $2 drop"; }
disk() { mkdir -p "$T/a1/node/spare"; must mount -t tmpfs -o "$1" tmpfs "$T/a1/node/spare"; }

fault_flush_ruleset() { a1 nft flush ruleset; }
fault_flush_table() { a1 nft flush table ip keelson; }
fault_delete_table() { a1 nft delete table ip keelson; }
fault_flush_chain() { a1 nft flush chain ip keelson nat-prerouting; }
fault_flush_set() { a1 nft flush map ip keelson service-ips; }
fault_flush_nat() { a1 iptables -t nat -F; }
fault_flush_host_ports() { a1 iptables -t nat -F CNI-HOSTPORT-DNAT; }
fault_delete_bridge() { a1 ip link delete kbr0; }
fault_bridge_down() { a1 ip link set kbr0 down; }
fault_bridge_address() { a1 ip address flush dev kbr0; }
fault_delete_tunnel() { a1 ip link delete kvx0; }
fault_tunnel_down() { a1 ip link set kvx0 down; }
fault_tunnel_neighbours() { a1 ip neighbour flush dev kvx0 nud permanent; }
fault_tunnel_forwarding() { a1 bridge fdb delete $(on a1 bridge fdb show dev kvx0 | cut -d' ' -f1) dev kvx0; }
fault_delete_veth() { a1 ip link delete "$(veth)"; }
fault_veth_down() { a1 ip link set "$(veth)" down; }
fault_veth_loose() { a1 ip link set "$(veth)" nomaster; }
fault_service_route() { a1 ip route delete "$(on a1 ip route show dev kbr0 proto 107 | cut -d' ' -f1)"; }
fault_own_route() { a1 ip route delete "$(subnet a1)"; }
fault_peer_route() { a1 ip route delete "$(subnet s1)"; }
fault_forwarding() { a1 sysctl -qw net.ipv4.ip_forward=0; }
fault_cni_configuration() { must rm "$T"/a1/node/cni/*; eventually ls "$T/a1/node/cni/10-keelson.conflist"; }
fault_kill_node_agent() { signal KILL '^keelson node-process'; }
fault_stop_node_agent() { signal STOP '^keelson node-process'; }
fault_kill_dns() { signal KILL '^keelson dns-server'; }
fault_stop_dns() { local dns; dns=$(process '^keelson dns-server'); must kill -STOP "$dns"; eventually test ! -e "/proc/$dns/fd/0"; }
fault_kill_containerd() { signal KILL 'containerd --config'; }
fault_stop_containerd() { signal STOP 'containerd --config'; named 'containerd|node/a1: not ready' signal CONT 'containerd --config'; }
fault_kill_shim() { signal KILL containerd-shim; }
fault_stop_shim() { signal STOP containerd-shim; named 'shim of pod default/on-a1 is stopped' signal CONT containerd-shim; }
fault_kill_pause() { must pkill -KILL --exact pause --parent "$(process containerd-shim | paste -sd,)"; }
fault_stop_agent() { must kill -STOP "${PIDS[a1]}"; named 'node/a1: not ready' kill -CONT "${PIDS[a1]}"; }
fault_kill_controllers() { must pkill -KILL --parent "${PIDS[s1]}" --full '^keelson controller-process'; }
fault_drop_dns() { drop output 'udp dport 10053 ip daddr != 0.0.0.0 ct status dnat'; named 'node/a1: DNS queries' on a1 nft delete table ip wall; }
fault_drop_services() { drop output 'meta l4proto tcp ct status dnat'; named 'node/a1: TCP connections' on a1 nft delete table ip wall; }
fault_drop_tunnel() {
    must nft 'add table ip wall; add chain ip wall c { type filter hook forward priority 0; }; add rule ip wall c udp dport 8472 drop'
    named 'node/a1: the pods of node s1 .* are unreachable' nft delete table ip wall
}
fault_full_disk() { disk size=64k; cat /dev/zero > "$T/a1/node/spare/all" 2> /dev/null; named 'node/a1: the disk of .* is full' umount "$T/a1/node/spare"; }
fault_no_inodes() { disk nr_inodes=1; named 'node/a1: the disk of .* is out of inodes' umount "$T/a1/node/spare"; }
fault_read_only() { disk ro; named 'node/a1: the disk of .* is read-only' umount "$T/a1/node/spare"; }

mapfile -t FAULTS < <(compgen -A function fault_ | sed 's/^fault_//' | shuf --random-source=<(openssl enc -aes-128-ctr -pbkdf2 -nosalt -k "$SEED" < /dev/zero 2> /dev/null))
case ${3:-} in
    '') ;;
    [0-9]*) FAULTS=("${FAULTS[@]:0:$3}") ;;
    *) FAULTS=("${@:3}") ;;
esac
for fault in "${FAULTS[@]}"; do
    step "$fault (seed $SEED)"
    began=$SECONDS
    "fault_$fault"
    eventually works
    echo "    well after $((SECONDS - began)) s"
done
passed
