# proxy-comparison.sh KEELSON FIRST COUNT [long]: seeded Services behave on two nodes as under kube-proxy. kube-proxy follows
# the same API on twins of the nodes, which have the same addresses and a network made by hand. With `long`, half-closed
# connections wait 75 seconds for their answer, and the comparison must find three planted differences.
. "$(dirname "$0")/../Harness/machines.sh"
. "$SCENARIOS/Harness/kube-proxy.sh"
export ETCD_ELECTION_TIMEOUT=3000
plug node1 0 1; plug node2 0 2; plug outside 0 9
export KUBECONFIG=$T/node1/kubeconfig
start node1 server --api-listen 10.9.0.1:6443 --runtime containerd --disable servicelb
eventually ready_nodes 1
eventually k patch clustersettings default --type merge -p '{"spec": {"podRouting": "vxlan"}}'
start node2 $(invitation agent)
eventually ready_nodes 2

step "the twins"
must ip link add twins up type bridge
twin() {
    plug "twin-$1" 2 "$2"
    must ip link add "lan$2" master twins up type veth peer name eth1 netns "twin-$1"
    must on "twin-$1" sh -ec "ip address add 10.9.0.$2/24 dev eth1; ip link set eth1 up; ip route replace default via 10.9.0.254"
}
twin node1 1; twin node2 2; twin outside 9
# Both networks pass through this namespace, whose conntrack would confuse their equal addresses.
must sysctl -qw net.bridge.bridge-nf-call-iptables=0
must nft 'table ip api { chain in { type nat hook prerouting priority -100; ip daddr 10.9.2.254 dnat to 10.9.0.1; }; }'
for number in 1 2; do
    must on "twin-node$number" sh -ec "sysctl -qw net.ipv4.ip_forward=1 net.bridge.bridge-nf-call-iptables=1
        ip link add cni0 address 02:00:00:00:00:0$number up type bridge; ip address add 10.244.$((number - 1)).1/24 dev cni0
        ip route add 10.244.$((2 - number)).0/24 via 10.9.0.$((3 - number))
        iptables -t nat -A POSTROUTING -s 10.244.0.0/16 ! -d 10.244.0.0/16 -j MASQUERADE"
    kube_proxy "twin-node$number" "node$number" 10.9.2.254 --proxy-mode nftables
done
for side in :kbr0 twin-:cni0; do
    prefix=${side%:*}
    for number in 1 2; do
        # A refusal is an ICMP error, and neither a rate limit nor a redirect may suppress it.
        must on "${prefix}node$number" sh -ec 'sysctl -qw net.ipv4.icmp_ratemask=0
            for file in /proc/sys/net/ipv4/conf/*/send_redirects; do echo 0 > $file; done'
        for host in 1 2; do
            pod=${prefix}pod$number$host
            machine "$pod"
            must on "${prefix}node$number" sh -ec "ip link add veth$host master ${side#*:} up type veth peer name eth0 netns $pod
                ip link set veth$host type bridge_slave hairpin on"
            must on "$pod" sh -ec "ip address add 10.244.$((number - 1)).20$host/24 dev eth0; ip link set eth0 up
                ip route add default via 10.244.$((number - 1)).1"
        done
    done
    must on "${prefix}outside" sh -ec 'ip route add 198.51.100.0/24 via 10.9.0.1; ip route add 203.0.113.0/24 via 10.9.0.2'
    # As behind many firewalls, the client never hears that its packets are too large.
    must on "${prefix}outside" nft 'table ip deaf { chain in { type filter hook input priority 0; icmp code frag-needed drop; }; }'
done

step "seeds $2 to $(($2 + $3 - 1))"
run_python proxy_comparison "$2" "$3" "$([ -z "${4:-}" ] && echo 1 || echo 75)" || fail "the two differ"
timeout=net.netfilter.nf_conntrack_tcp_timeout_close_wait
must test "$(on node2 sysctl -n $timeout)" = "$(on twin-node2 sysctl -n $timeout)"

# plant HOOK RULE PATTERN: with this rule on Keelson's nodes, the comparison reports such a difference.
plant() {
    step "a planted difference: $2"
    for name in node1 node2; do must on $name nft "table ip planted { chain planted { type $1; $2; }; }"; done
    must fails_with "$3" run_python proxy_comparison 1 12 1
    for name in node1 node2; do must on $name nft delete table ip planted; done
}
if [ -n "${4:-}" ]; then
    plant 'nat hook postrouting priority 90' 'ct status dnat masquerade' "hides the client's address"
    plant 'filter hook prerouting priority -150' 'ip saddr 10.244.0.0/16 ip daddr 198.51.100.0/24 drop' 'pod.* -> balancer.*silent'
    plant 'filter hook forward priority 5' 'ct status dnat ip length > 1400 drop' 'transfer'
fi
passed
