# What joining refuses, and what an agent may touch.
. "$(dirname "$0")/../Harness/machines.sh"
plug s1 0 1; plug s2 0 2; plug a1 0 3; plug a2 0 4
export ETCD_ELECTION_TIMEOUT=3000
start s1 server --api-listen 10.9.0.1:6443
eventually ready_nodes 1
url=https://10.9.0.1:6443
token() { invitation "$@" | cut -d' ' -f5; }
good=$(token agent) brief=$(token agent --ttl 1s) revoked=$(token server)
IFS=. read -r _ hash id secret <<< "$good"

step "tokens"
must says 'loopback mode' k token create
must says "^$id +agent " k token list
must not says "$secret" k token list
must k token delete "$revoked"
must says 'role must be server or agent' k token create --role king
refused 'token is malformed' a1 agent --join $url --token nonsense
refused 'needs --token' a1 agent --join $url
refused 'expected https://HOST:PORT' a1 agent --join 10.9.0.1 --token "$good"
refused 'not in a cluster' a1 agent
refused 'does not match the CA hash' a1 agent --join $url --token "K1.$secret$secret.$id.$secret"
refused 'token is not valid' a1 agent --join $url --token "K1.$hash.$id.${hash:0:32}"
refused 'token is not valid' a1 agent --join $url --token "$revoked"
eventually not says "$(cut -d. -f3 <<< "$brief")" k token list
refused 'token expired at' a1 agent --join $url --token "$brief"
refused 'token is for agents' s2 server --join $url --token "$good"
refused 'already has a node ..s1' a1 agent --join $url --token "$good" --node-name s1
refused 'join with --runtime process' s2 $(invitation server) --runtime containerd
must says 'only server' k node remove s1
must says 'not found' k node remove nobody

step "an agent tells systemd, and is limited to its own node"
python3 -IS -c 'import socket, sys
listener = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
listener.bind(sys.argv[1])
print(listener.recv(99).decode())' "$T/notify" > "$T/notified" &
eventually test -S "$T/notify"
NOTIFY_SOCKET=$T/notify start a1 agent --join $url --token "$good"
eventually grep -q READY=1 "$T/notified"
refused 'already has a node ..a1' a2 agent --join $url --token "$good" --node-name a1
eventually ready_nodes 2
eventually says 'Warning: in loopback mode' k status
for node in a1 s1; do
    must k create secret generic of-$node --from-literal a=b
    must k create -f - <<< "{apiVersion: v1, kind: Pod, metadata: {name: on-$node}, spec: {nodeName: $node,
        terminationGracePeriodSeconds: 1, containers: [{name: c, image: host, command: [sleep, '999'],
        envFrom: [{secretRef: {name: of-$node}}]}]}}"
done
must k wait --for=condition=Ready pod --all --timeout="${PATIENCE}s"
for part in certificate key; do
    python3 -IS -c 'import json, sys; print(json.load(sys.stdin)[sys.argv[1]])' $part < "$T/a1/agent.json" > "$T/$part"
done
# asks STATUS METHOD PATH [BODY]: as the agent.
asks() {
    local type=json; [ "$2" != PATCH ] || type=merge-patch+json
    must says "^$1$" curl -s -o /dev/null -w '%{http_code}' --cacert "$T/s1/pki/ca.crt" --cert "$T/certificate" \
        --key "$T/key" -X "$2" -H "Content-Type: application/$type" ${4:+--data "$4"} "$url$3"
}
here=/api/v1/namespaces/default
bound() { echo "{\"spec\": {\"boundObjectRef\": {\"kind\": \"Pod\", \"name\": \"$1\"}}}"; }
asks 200 GET $here/secrets/of-a1
asks 403 GET $here/secrets/of-s1
asks 403 GET $here/secrets
asks 200 GET $here/pods/on-a1
asks 403 GET $here/pods/on-s1
asks 403 GET /api/v1/pods
asks 200 GET '/api/v1/pods?fieldSelector=spec.nodeName%3Da1'
asks 403 DELETE $here/pods/on-s1
asks 403 PATCH $here/pods/on-s1/status '{}'
asks 403 POST $here/pods '{}'
asks 403 GET $here/pods/on-s1/log
asks 201 POST $here/serviceaccounts/default/token "$(bound on-a1)"
asks 403 POST $here/serviceaccounts/default/token "$(bound on-s1)"
asks 403 POST $here/serviceaccounts/default/token '{}'
asks 200 PATCH /api/v1/nodes/a1 '{"metadata": {"labels": {"disk": "fast"}}}'
asks 403 PATCH /api/v1/nodes/a1 '{"spec": {"podCIDR": "10.1.0.0/24"}}'
asks 403 PATCH /api/v1/nodes/a1 '{"metadata": {"labels": {"node-restriction.kubernetes.io/a": "b"}}}'
asks 403 PATCH /api/v1/nodes/s1 '{}'
asks 403 POST /api/v1/nodes '{"apiVersion": "v1", "kind": "Node", "metadata": {"name": "other"}}'
asks 403 PATCH /apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases/s1 '{}'
asks 403 POST /keelson/v1/tokens '{"role": "server", "ttlSeconds": 60}'
asks 403 DELETE /keelson/v1/nodes/s1

step "a removed agent's certificate is void, even after its name has joined again"
must says 'evicting pod default/on-a1' k node remove a1
asks 401 GET /api/v1/nodes
start a2 agent --join $url --token "$good" --node-name a1
asks 401 GET /api/v1/nodes

step "a server that lost its store is replaced"
server=$(invitation server)
start s2 $server
plug s3 0 5; start s3 $server
stop s2 -KILL; rm -r "$T/s2/member"
refused 'store in .* is missing' s2 server
refused 'keelson node remove s2' s2 $server
eventually says 'member .* removed' k node remove s2
start s2 $server
creates at 10.9.0.2 create configmap replaced
eventually says 'LoopbackNetwork' k get events
passed
