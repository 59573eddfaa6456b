# NetworkPolicies. Clients run in the network namespaces of the pods.
. "$(dirname "$0")/../Harness/harness.sh"
PEER="python3 -IS $SCENARIOS/Harness/peer.py"
neighbour
on outside ip route add 10.244.0.0/16 via 192.0.2.2
on outside $PEER serve outside &
up() { must k up --runtime containerd; }
up
eventually test -f "$DATA/node/cni/10-keelson.conflist"
must k create namespace other
must k label namespace other team=blue

pod() { # NAME NAMESPACE
    must k apply -f - <<END
apiVersion: v1
kind: Pod
metadata: {name: $1, namespace: $2, labels: {app: $1}}
spec:
  terminationGracePeriodSeconds: 0
  containers:
    - {name: main, image: host, command: [python3, -IS, $SCENARIOS/Harness/peer.py, serve, $1], ports: [{name: web, containerPort: 8080}]}
END
}
address() { k get pods -A -l "app=$1" -o 'jsonpath={.items[0].status.podIP}'; }
pod a default; pod b default; pod c other
for name in a b c; do eventually says '^10\.' address $name; done
A=$(address a) B=$(address b) C=$(address c)
for ip in $A $B $C; do eventually $CURL "http://$ip:8080"; done
must k create service clusterip a --tcp 80:8080
SERVICE=$(field service/a .spec.clusterIP)

from() { # NAME COMMAND...
    local name=$1; shift
    if [ "$name" = outside ]; then on outside "$@"; return; fi
    nsenter --net="/proc/$(pgrep -n -f "peer.py serve $name\$")/ns/net" "$@"
}
open() { eventually from "$1" $CURL --max-time 3 "http://$2:${3:-8080}"; }
# Dropped packets end in curl's timeout; any other failure would be a fault of the scenario.
shut() { eventually says 'curl: \(28\)' from "$1" $CURL --connect-timeout 1 "http://$2:${3:-8080}"; }
policy() { # NAME SPEC
    must k apply -f - <<END
{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: $1}, spec: {$2}}
END
    cp "$T/said" "$T/applied"
    must not grep -i warning "$T/applied"
}

step "deny all ingress"
open b "$SERVICE" 80
policy deny 'podSelector: {}'
shut b "$A"; shut b "$SERVICE" 80; shut outside "$A"
open a "$C"; open a "$SERVICE" 80
must $CURL "http://$A:8080"

step "pod selector and named port"
policy allow 'podSelector: {matchLabels: {app: a}}, ingress: [{from: [{podSelector: {matchLabels: {app: b}}}], ports: [{port: web}]}]'
open b "$SERVICE" 80; shut c "$A"
must says 'timed out' from b $PEER udp "$A" 8080 40000 5

step "namespace selector, ipBlock and port range"
policy allow 'podSelector: {}, ingress: [{from: [{namespaceSelector: {matchLabels: {team: blue}}}, {ipBlock: {cidr: 0.0.0.0/0, except: [10.0.0.0/8]}}], ports: [{port: 8000, endPort: 9000}]}]'
open c "$A"; open outside "$A"; shut b "$A"
must k label namespace other team-
shut c "$A"

step "egress"
must k delete networkpolicy deny allow
open b "$A"; open b 192.0.2.1
policy out 'podSelector: {matchLabels: {app: b}}, policyTypes: [Egress], egress: [{to: [{namespaceSelector: {}, podSelector: {matchLabels: {app: c}}}], ports: [{port: web}]}]'
shut b "$A"; shut b 192.0.2.1; open b "$C"; open a "$B"
eventually says "^$SERVICE\$" from b dig +short @10.96.0.10 a.default.svc.cluster.local

step "a new pod is isolated, and the rules outlive the server"
policy deny 'podSelector: {}'
pod d default
eventually says '^10\.' address d
D=$(address d)
eventually $CURL "http://$D:8080"
shut c "$D"; open d "$C"
crash_server
shut c "$D"
up
must k delete networkpolicy --all
open c "$D"; open b "$A"
eventually not says 'peers-|policy-' nft list table ip keelson

step "containerd reports usage"
eventually says '"name":"d".*"memory":"[1-9][0-9]*Ki"' k get --raw /apis/metrics.k8s.io/v1beta1/namespaces/default/pods/d
passed
