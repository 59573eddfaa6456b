# Nodes keep their names, and follow their addresses or say what to do.
. "$(dirname "$0")/../Harness/machines.sh"
plug s1 0 1; plug s2 0 2; plug a1 1 1
export ETCD_ELECTION_TIMEOUT=3000
# move NAME LINK HOST: the machine has only the address 10.9.LINK.HOST.
move() { on "$1" sh -c "ip address flush dev eth0; ip address add 10.9.$2.$3/24 dev eth0; ip route replace default via 10.9.$2.254"; }
# renamed NAME VERB FLAGS...: starts under another host name.
renamed() {
    printf '#!/bin/sh\nhostname other-%s && exec "%s" "$@"\n' "$1" "$KEELSON" > "$T/renamed"; chmod +x "$T/renamed"
    PROGRAM=$T/renamed start "$@"
}
address() { field "node/$1" '.status.addresses[0].address'; }
nodes() { [ "$(k get nodes -o name | cut -d/ -f2 | xargs)" = "$*" ]; }
# point HOST: the clients go to this server.
point() { sed "s/127.0.0.1:6443/$1:6443/" "$T/s1/kubeconfig" > "$T/admin"; export KUBECONFIG=$T/admin; }
reaches() { eventually says "^$2 " k exec on-$1 -- $CURL --max-time 5 "http://$(field pod/on-$2 .status.podIP):8080"; }
server='s1 server --api-listen 0.0.0.0:6443 --default-runtime containerd'

step "an address that comes late"
on s1 ip address flush dev eth0
start $server
eventually says 127.0.0.1 on s1 "$KEELSON" get nodes -o wide
move s1 0 1; point 10.9.0.1
eventually says '^10.9.0.1$' address s1
eventually says 'containerd' field node/s1 .status.nodeInfo.containerRuntimeVersion
must test "$(field node/s1 .status.nodeInfo.osImage)" = "$(. /etc/os-release; echo "$PRETTY_NAME")"
eventually says 'join https://10.9.0.1:6443' k token create
join=$(invitation agent)
start a1 $join
for node in s1 a1; do
    must k apply -f - <<< "{apiVersion: v1, kind: Pod, metadata: {name: on-$node}, spec: {nodeName: $node, terminationGracePeriodSeconds: 1,
        containers: [{name: c, image: host, command: [python3, -IS, $SCENARIOS/Harness/peer.py, serve, $node]}]}}"
done
must k apply -f - <<< "{apiVersion: v1, kind: Pod, metadata: {name: host}, spec: {nodeName: a1, hostNetwork: true, terminationGracePeriodSeconds: 1,
    containers: [{name: c, image: host, command: [python3, -IS, $SCENARIOS/Harness/peer.py, serve, host], readinessProbe: {tcpSocket: {port: 8080}, periodSeconds: 1}}]}}"
must k create service loadbalancer web --tcp 80:8080
must k wait --for=condition=Ready pod --all --timeout="${PATIENCE}s"
reaches s1 a1

step "an agent's address changes"
move a1 1 7
eventually says '^10.9.1.7$' address a1
eventually says '^10.9.0.1 10.9.1.7$' field service/web '.status.loadBalancer.ingress[*].ip'
eventually says '^10.9.1.7 10.9.1.7$' k get pod host -o 'jsonpath={.status.hostIP} {.status.podIP}'
reaches s1 a1; reaches a1 s1
must k wait --for=condition=Ready pod/host --timeout="${PATIENCE}s"

step "the only server's address changes"
move s1 0 5; point 10.9.0.5
eventually says '^10.9.0.5$' address s1
eventually says '^10.9.0.5$' field endpointslice/kubernetes '.endpoints[0].addresses[0]'
eventually says 'have not found it: a1. Restart them with --join https://10.9.0.5:6443' k status
stop a1; renamed a1 ${join/10.9.0.1/10.9.0.5} --node-ip 10.9.1.1
eventually not says 'have not found it' k status
eventually says 'agent a1: .*does not have the address 10.9.1.1.*--node-ip' k status
stop a1; renamed a1 agent --default-runtime containerd
eventually not says 'does not have the address' k status
reaches s1 a1

step "another host name, also for a directory of an earlier version"
stop s1; renamed $server --node-ip 10.9.0.1
eventually says 'server s1: .*does not have the address 10.9.0.1.*--node-ip' k status
stop s1; rm "$T/s1/node.json"; renamed $server
eventually says '^10.9.0.5$' address s1
must nodes a1 s1

step "a joined server's address changes"
start s2 $(invitation server)
eventually ready_nodes 3
# From now on the client fails over to s1.
eventually grep -q 10.9.0.5 "$T/s2/kubeconfig"
move s2 0 6
advice='does not have the address 10.9.0.2.*--advertise-address'
eventually grep -E "$advice" "$T/s2.log"
eventually says "$advice" on s2 "$KEELSON" status --kubeconfig "$T/s2/kubeconfig"
must grep '^Server https://10.9.0.5:6443,' "$T/heard"
stop s2 -KILL; rm "$T/s2/node.json"
refused "$advice" s2 server --runtime containerd
renamed s2 server --runtime containerd --advertise-address 10.9.0.6
eventually says 'https://10.9.0.6:2380' k member list --kubeconfig "$T/s1/kubeconfig"
eventually says '^10.9.0.6$' address s2
eventually on s1 "$KEELSON" endpoint health --cluster --kubeconfig "$T/s1/kubeconfig"
must nodes a1 s1 s2

step "the unit's default runtime yields to a cluster in loopback mode"
plug s3 0 3
start s3 server; stop s3
start s3 server --default-runtime containerd; stop s3
rm "$T/s3/node.json"; start s3 server --default-runtime containerd
passed
