# `keelson doctor` before installation, on a running cluster, behind each kind of firewall, and its bundle.
. "$(dirname "$0")/../Harness/harness.sh"
neighbour
mkdir "$T/tmp" "$T/bin"; mount -t tmpfs tmpfs "$T/tmp"; export TMPDIR=$T/tmp
at_exit 'umount --lazy "$T/tmp"'
# shadow PROGRAM SCRIPT: runs the script before the real program, for commands that have $T/bin in their PATH.
shadow() { printf '#!/bin/sh\n%s\nexec %s "$@"\n' "$2" "$(command -v "$1" || echo false)" > "$T/bin/$1"; chmod +x "$T/bin/$1"; }

step "before installation it uses a temporary cluster, and leaves nothing"
sysctl -qw net.ipv4.ip_forward=0
must k doctor
grep -q 'ok  *container and Service' "$T/said" || fail "no container was tried"
"$KEELSON" doctor > "$T/report" & doctor=$!
eventually grep -q 'temporary cluster' "$T/report"
kill -TERM $doctor; wait $doctor; must test $? != 0
must fails_with 'does not exist' ip link show kbr0
must test -z "$(ls "$T/tmp")$(nft list tables | grep keelson)$(pgrep containerd)"
must says '^0$' sysctl -n net.ipv4.ip_forward
must says 'must name a file' k doctor --bundle "$T/nowhere/report.tar.gz"

cp "$KEELSON" /run/keelson-copy
must says 'problem +machine: .*sudo' setpriv --reuid 65534 --regid 65534 --clear-groups env -C / HOME=/nonexistent /run/keelson-copy doctor

step "missing modules and programs"
shadow ip 'case "$*" in *"type veth"* | *"type vxlan"*) echo "Error: Unknown device type." >&2; exit 2; esac'
shadow nft 'case "$*" in *masquerade) echo "Error: Could not process rule: No such file or directory" >&2; exit 1; esac'
shadow modprobe 'echo "install /bin/false"; exit'
shadow timedatectl 'echo NTPSynchronized=no; exit'
lacking() { PATH=$T/bin:$PATH unshare --mount sh -c 'mount -t tmpfs tmpfs /proc/sys/net/bridge; mount -t tmpfs tmpfs /usr/lib/cni; exec "$0" doctor' "$KEELSON" > "$T/report"; }
must not lacking
for line in 'problem.*module veth.*modules-load.d' 'problem.*module nft_masq' 'problem.*module br_netfilter' \
    'note.*module vxlan' 'note.*not synchronized' 'problem.*containernetworking-plugins' 'problem.*not tried'; do
    must says "$line" cat "$T/report"
done
shadow modprobe 'echo "insmod /lib/modules/br_netfilter.ko"; exit'
must not lacking
must not says br_netfilter cat "$T/report"

step "on the process runtime"
must k up --runtime process
eventually says ' Ready' k get nodes
eventually k doctor
must k down

step "on containerd, with a bundle"
must k up --runtime containerd --migrate-network
must k create secret generic db --from-literal=key=hunter-one
must k create configmap settings --from-literal=key=hunter-two
must k apply -f - <<< '{apiVersion: v1, kind: Pod, metadata: {name: app}, spec: {terminationGracePeriodSeconds: 0,
    containers: [{name: c, image: host, command: [sh, -c, "sleep 999", hunter-three], env: [{name: A, value: hunter-four}]}]}}'
token=$(k token create --role agent 2> /dev/null | grep -o 'K1\.[0-9a-f.]*')
echo "a library says hunter-one, $token and https://jane:hunter-five@models.test" >> "$DATA/server.log"
bundle() { rm -f "$T/report.tar.gz"; k doctor --bundle "$T/report.tar.gz"; }
eventually bundle
must says '^600$' stat -c %a "$T/report.tar.gz"
must tar -C "$T" -xf "$T/report.tar.gz"
must grep -q 'a library says' "$T/keelson-doctor/logs/server.log"
must python3 -c 'import json, sys; assert "app" in [p["metadata"]["name"] for p in json.load(open(sys.argv[1]))]' \
    "$T/keelson-doctor/cluster/pods.json"
must not grep -rE -e "hunter-|PRIVATE KEY|$(echo -n hunter-one | base64)" -e "$token" "$T/keelson-doctor"
nothing_left() { [ "$(k get jobs,pods,services -n kube-system -o name)" = service/kube-dns ]; }
eventually nothing_left

# remedied PATTERN: status names the firewall, and its commands end the problem.
remedied() {
    eventually says "node/.*$1.* drops" k status
    must sh -ec "$(sed -n 's/.* drops .*Run: //p' "$T/heard")"
    eventually not says ' drops ' k status
}
step "iptables, which the container confirms"
iptables -A INPUT -i lo -j ACCEPT; iptables -A INPUT -m conntrack --ctstate ESTABLISHED,RELATED -j ACCEPT
iptables -P INPUT DROP; iptables -A FORWARD -j REJECT
must says 'problem +container and Service: .*DNS' k doctor
must grep -q 'problem  firewall: the iptables firewall' "$T/heard"
remedied 'iptables firewall'
eventually k doctor
iptables -P INPUT ACCEPT; iptables -F

step "Docker, nftables and iptables-legacy"
iptables -N DOCKER-USER; iptables -A FORWARD -j DOCKER-USER; iptables -P FORWARD DROP
must nft -f - <<END
table inet wall {
    set ports { type inet_service; flags interval; elements = { 22, 80-90 }; }
    chain in {
        type filter hook input priority 0; policy drop;
        ct state vmap { established : accept, related : accept, invalid : drop }
        iif lo accept
        ip6 saddr ::/0 accept
        ip saddr 192.0.2.0/24 accept
        meta l4proto { tcp, udp } th dport @ports counter accept
    }
}
END
# Not every kernel has the legacy tables.
if iptables-legacy -P FORWARD DROP; then eventually says 'iptables-legacy firewall' k status; fi
eventually says "Docker's firewall" k status
remedied 'nftables table inet wall'
eventually k doctor
passed
