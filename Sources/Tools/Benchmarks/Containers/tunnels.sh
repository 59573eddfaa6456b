# tunnels.sh KEELSON [ROUNDS]: one TCP stream between pods of two nodes, beside links that are made by hand between two other machines.
. "$(dirname "$0")/../../../../Tests/Scenarios/Harness/machines.sh"
cluster s1 a1
for node in s1 a1; do
    eventually k run $node --image host --overrides '{"spec": {"nodeName": "'$node'"}}' --command -- iperf3 --server
done
must k wait --for=condition=Ready pod --all --timeout="${PATIENCE}s"

# Each machine also has a namespace on a bridge, as a pod is. Each program has its own session, as on separate machines: the scheduler groups by them.
for own in 0 1; do plug h$own $own 9; machine p$own; (umask 077; wg genkey > "$T/key$own"); done
for own in 0 1; do
    other=$((1 - own))
    must on h$own sh -ec "sysctl -qw net.ipv4.ip_forward=1
        ip link add vxlan$own up mtu 1450 type vxlan id 1 remote 10.9.$other.9 dstport 4789
        ip link add wireguard$own type wireguard || setsid wireguard-go wireguard$own
        wg set wireguard$own listen-port 51820 private-key $T/key$own peer $(wg pubkey < "$T/key$other") endpoint 10.9.$other.9:51820 allowed-ips 0.0.0.0/0
        ip link set wireguard$own up
        ip address add 10.1.0.1$own/24 dev vxlan$own; ip address add 10.2.0.1$own/24 dev wireguard$own
        ip link add pods up type bridge; ip address add 10.3.$own.1/24 dev pods
        ip link add pod master pods up type veth peer name eth0 netns p$own"
    must on p$own sh -ec "ip address add 10.3.$own.2/24 dev eth0; ip link set eth0 up; ip route add default via 10.3.$own.1"
done
for name in h1 p1; do on $name setsid iperf3 --server > /dev/null & done

megabits() { "${@:2}" iperf3 --client "$1" --time 2 --connect-timeout 2000 --format m | awk '/receiver/ { print $7 }' | grep .; }
median() { sort -n "$T/$1" | awk '{ all[NR] = $1 } END { print all[int((NR + 1) / 2)] }'; }
pod=$(field pod/a1 .status.podIP)
for kind in "vxlan 10.1.0 kvx" "wireguard 10.2.0 kwg"; do
    read -r mode link device <<< "$kind"
    must k annotate namespace kube-system "keelson.dev/pod-routing=$mode" --overwrite
    for own in 0 1; do must on h$own ip route replace 10.3.$((1 - own)).0/24 via "$link.1$((1 - own))"; done
    eventually says "dev $device" on s1 ip route get "$pod"
    eventually megabits "$pod" k exec s1 --
    for _ in $(seq "${2:-7}"); do
        must megabits "$pod" k exec s1 --; cat "$T/said" >> "$T/$mode.pods"
        must megabits 10.3.1.2 on p0 setsid --wait; cat "$T/said" >> "$T/$mode.namespaces"
        must megabits "$link.11" on h0 setsid --wait; cat "$T/said" >> "$T/$mode.machines"
    done
    for peer in namespaces machines; do
        awk -v ours="$(median "$mode.pods")" -v theirs="$(median "$mode.$peer")" -v mode="$mode" -v peer=$peer \
            'BEGIN { printf "%s: pods %d Mbit/s, by hand between %s %d, ratio %.2f\n", mode, ours, peer, theirs, ours / theirs }'
    done
done
