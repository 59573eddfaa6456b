# Services and DNS in the pod network. The pods are bare network namespaces on the bridge, so that
# the scenario decides when an endpoint comes and goes.
. "$(dirname "$0")/../Harness/harness.sh"
PEER="python3 -IS $SCENARIOS/Harness/peer.py"

neighbour
on outside $PEER dns &
on outside nft -f - <<END
table ip watch {
    counter leaks { }
    chain in {
        type filter hook prerouting priority 0
        ip daddr { 10.96.0.0/16, 10.244.0.0/16 } counter name leaks
    }
}
END
echo 'nameserver 192.0.2.1' > "$T/resolv.conf"
up() { must k up --runtime containerd --resolv-conf "$T/resolv.conf"; }
up
eventually test -f "$DATA/node/cni/10-keelson.conflist"
eventually says '^10.244.0.0/24 192.0.2.2$' field nodes '.items[0].spec.podCIDR} {.items[0].status.addresses[0].address'

pod() {
    machine "$1"
    ip link add "veth$1" master kbr0 up type veth peer name eth0 netns "$1"
    ip link set "veth$1" type bridge_slave hairpin on
    on "$1" sh -c "ip address add $2/24 dev eth0; ip link set eth0 up; ip route add default via 10.244.0.1"
    on "$1" $PEER serve "$1" &
    eventually $CURL "http://$2:8080"
}
pod a 10.244.0.201
pod b 10.244.0.202
pod c 10.244.0.203
endpoints() {
    local list='' address
    for address in "$@"; do list="$list{addresses: [$address]},"; done
    must k apply -f - <<END
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: web, labels: {kubernetes.io/service-name: web}}
addressType: IPv4
ports: [{name: tcp, port: 8080}, {name: udp, port: 8080, protocol: UDP}]
endpoints: [$list]
END
}
patch() { must k patch service web --type merge -p "{\"spec\": $1}"; }
must k apply -f - <<END
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  type: LoadBalancer
  externalIPs: [198.51.100.9]
  ports:
    - {name: tcp, port: 80, nodePort: 30080}
    - {name: udp, port: 80, nodePort: 30080, protocol: UDP}
END
WEB=$(field service/web .spec.clusterIP)
# The names of the servers that 40 connections from pod c reach.
reached() { on c $CURL "http://$WEB/[1-40]" | cut -d' ' -f1 | sort -u | paste -sd ' '; }

step "a Service without endpoints refuses"
eventually says 'Could(n.t| not) connect|refused' on c $CURL "http://$WEB"
eventually says 'Could(n.t| not) connect|refused' $CURL "http://$WEB"

step "ClusterIP"
endpoints 10.244.0.201 10.244.0.202
eventually says '^a b$' reached
must says '^[ab] 10.244.0.203$' on c $CURL "http://$WEB"
must says '^[ab] 10.244.0.1$' $CURL "http://$WEB"

step "NodePort, LoadBalancer and externalIPs"
must says '^[ab] 192.0.2.1$' on outside $CURL http://192.0.2.2:30080
must says '^[ab] 192.0.2.1$' on outside $PEER udp 192.0.2.2 30080 0
eventually says '^[ab] ' $CURL http://127.0.0.1:30080
eventually says '^192.0.2.2$' field service/web '.status.loadBalancer.ingress[0].ip'
eventually says '^[ab] ' on outside $CURL http://192.0.2.2
on outside ip route add 198.51.100.9 via 192.0.2.2
must says '^[ab] ' on outside $CURL http://198.51.100.9
patch '{"loadBalancerSourceRanges": ["10.244.0.0/16"]}'
eventually says 'timed out|Timeout' on outside $CURL --max-time 1 http://192.0.2.2
must says '^[ab] ' on c $CURL http://192.0.2.2

step "a LoadBalancer takes no port of the cluster, and none on which the machine listens"
python3 -m http.server --directory "$HERE" 2222 > /dev/null 2>&1 &
eventually says '2222/TCP' k get nodes -o yaml
for port in 6443 2222; do
    must k create service loadbalancer "port$port" --tcp "$port"
    eventually says "PortInUse.*$port/TCP" k get events
    must says '<pending>' k get service "port$port"
done
must on outside $CURL http://192.0.2.2:2222/
must k delete service port6443 port2222
kill $!

step "a pod reaches itself, and a UDP client follows the endpoints"
endpoints 10.244.0.201
eventually says '^a$' reached
must says '^a ' on a $CURL "http://$WEB"
must says '^a ' on c $PEER udp "$WEB" 80 4000
endpoints 10.244.0.202
eventually says '^b$' reached
eventually says '^b ' on c $PEER udp "$WEB" 80 4000

step "DNS"
ask() { on c dig +short +tries=1 +time=20 @10.96.0.10 "$@"; }
eventually says "^$WEB\$" ask web.default.svc.cluster.local
eventually says '^10.96.0.1$' ask +tcp kubernetes.default.svc.cluster.local
must says '^web.default.svc.cluster.local.$' ask -x "$WEB"
eventually says '^198.51.100.7$' ask www.example.test
# Changes are appended to the zone's file, until so many make the node write it anew.
for number in $(seq 130); do
    echo "--- {apiVersion: v1, kind: Service, metadata: {name: alias$number, labels: {many: many}}, spec: {type: ExternalName, externalName: www.example.test}}"
done > "$T/aliases.yaml"
must k create -f "$T/aliases.yaml"
eventually says '^198.51.100.7$' ask alias130.default.svc.cluster.local
must k delete services -l many=many
for number in 1 50 99 130; do eventually says NXDOMAIN ask +noshort +comments "alias$number.default.svc.cluster.local"; done
eventually not says '"alias1"' cat "$DATA/node/dns/zone.jsonl"
must says "^$WEB\$" ask web.default.svc.cluster.local

step "kube-dns, added records, and a resolver for a domain"
eventually says '^10\.96\.' ask kube-dns.kube-system.svc.cluster.local
eventually says "^$WEB\$" on c dig +short "@$(ask kube-dns.kube-system.svc.cluster.local)" web.default.svc.cluster.local
settings() { k patch clustersettings default --type merge -p "{\"spec\": {\"dns\": $1}}"; }
on b $PEER dns 198.51.100.8 &
must settings '{"records": [{"name": "*.Apps.test", "addresses": ["192.0.2.7"]}, {"name": "git.apps.test.", "cname": "web.default.svc.cluster.local"}],
    "resolvers": [{"domain": "corp.test", "servers": ["10.244.0.202:53"]}]}'
eventually says '^192.0.2.7$' ask a.b.APPS.test
must says "^$WEB\$" ask git.apps.test
must says 'NOERROR' ask +noshort +comments a.apps.test AAAA
eventually says '^198.51.100.8$' ask db.CORP.test
for name in apps.test notcorp.test; do must says '^198.51.100.7$' ask $name; done
must fails_with "own DNS server" settings '{"resolvers": [{"domain": ".", "servers": ["10.96.0.10"]}]}'
must fails_with "cluster's domain" settings '{"records": [{"name": "a.cluster.local", "addresses": ["192.0.2.7"]}]}'
must says keelson.dev/settings k replace -o yaml -f - <<< '--- {apiVersion: v1, kind: Namespace, metadata: {name: kube-system}}'
must settings null
eventually says '^198.51.100.7$' ask a.apps.test
must k apply -f - <<< '--- {apiVersion: v1, kind: Service, metadata: {name: kube-dns, namespace: kube-system},
    spec: {clusterIP: 10.96.0.10, selector: {k8s-app: kube-dns}, ports: [{name: dns, port: 53, protocol: UDP}, {name: dns-tcp, port: 53}]}}'
eventually says refused ask +tcp web.default.svc.cluster.local
must k delete service kube-dns -n kube-system
eventually says "^$WEB\$" ask +tcp web.default.svc.cluster.local

step "the API from a pod"
eventually k get configmap kube-root-ca.crt
field configmap/kube-root-ca.crt '.data.ca\.crt' > "$T/ca.crt"
eventually says '^ok$' on c $CURL --cacert "$T/ca.crt" https://10.96.0.1/readyz
must says '^ok$' on c $CURL --cacert "$T/ca.crt" --resolve kubernetes.default.svc.cluster.local:443:10.96.0.1 \
    https://kubernetes.default.svc.cluster.local/readyz

step "pods leave with the node's address, and nothing for the cluster's ranges leaves"
on outside $PEER serve outside &
eventually says '^outside 192.0.2.2$' on c $CURL http://192.0.2.1:8080
for address in 10.96.200.1 10.244.200.1; do
    must fails_with 'curl: \((7|28)\)' on c $CURL --max-time 2 "http://$address"
    must fails_with 'curl: \((7|28)\)' $CURL --max-time 2 "http://$address"
done
must says 'packets 0 ' on outside nft list counter ip watch leaks

step "session affinity outlives changes and the server"
patch '{"sessionAffinity": "ClientIP"}'
endpoints 10.244.0.201 10.244.0.202
eventually says 'clients-.*201' nft list table ip keelson
chosen=$(reached)
must says '^[ab]$' echo "$chosen"
crash_server
must says "^$chosen\$" reached
must says '^[ab] ' on outside $CURL http://192.0.2.2:30080
eventually says 'no server' k down
up
eventually says "^$WEB\$" ask +time=1 web.default.svc.cluster.local
must says 10.244.0.203 nft list sets ip
must says "^$chosen\$" reached

step "a plain ClusterIP Service moves from its own chains to the shared maps"
patch '{"type": "ClusterIP", "sessionAffinity": "None", "externalIPs": null, "loadBalancerSourceRanges": null,
    "ports": [{"name": "tcp", "port": 80}, {"name": "udp", "port": 80, "protocol": "UDP"}]}'
eventually not says "service-$WEB" nft list table ip keelson
endpoints 10.244.0.201 10.244.0.202 10.244.0.203
eventually says '^a b c$' reached
must says '^[abc] 10.244.0.1$' $CURL "http://$WEB"
endpoints 10.244.0.201
eventually says '^a$' reached
must says '^a 10.244.0.203$' on c $CURL "http://$WEB"
must says '^a ' on a $CURL "http://$WEB"
must says '^a ' on c $PEER udp "$WEB" 80 4001
endpoints 10.244.0.202
eventually says '^b ' on c $PEER udp "$WEB" 80 4001
endpoints
eventually says 'Could(n.t| not) connect|refused' on c $CURL "http://$WEB"
endpoints 10.244.0.202
eventually says '^b$' reached
crash_server
must says '^b$' reached
eventually says 'no server' k down
up
endpoints 10.244.0.201
eventually says '^a$' reached
must not says '10.244.0.202 \. 8080' nft list table ip keelson

step "a flushed ruleset comes back"
for flush in ruleset 'table ip keelson'; do
    nft flush $flush
    eventually on c $CURL --max-time 1 "http://$WEB"
done

step "a deleted Service leaves no rule"
must k delete service web
eventually not says "$WEB|30080" nft list ruleset
must not says 'cannot set up' cat "$DATA"/server.log*
passed
