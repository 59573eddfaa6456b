# Three servers on one link and an agent on another form a cluster, with one command each.
. "$(dirname "$0")/../Harness/machines.sh"
plug s1 0 1; plug s2 0 2; plug s3 0 3; plug a1 1 1
export ETCD_ELECTION_TIMEOUT=3000

step "one command each"
start s1 server --api-listen 0.0.0.0:6443 --runtime containerd
sed -i 's/127.0.0.1:6443/10.9.0.1:6443/' "$KUBECONFIG"
cp "$KUBECONFIG" "$T/admin"; export KUBECONFIG=$T/admin
must not says ':2380 ' on s1 ss -ltn
server=$(invitation server) agent=$(invitation agent)
launch s2 $server; launch s3 $server; launch a1 $agent
await s2; await s3; await a1
eventually ready_nodes 4
for n in 1 2 3; do eventually at 10.9.0.$n get namespace default; done
members() { k status | grep -E ' (leader|follower) +https' | cut -c3-4 | tr -d '\n' | grep -x "$1"; }
eventually members s1s2s3

step "pods, Services and DNS across nodes"
for node in s1 s2 a1; do
    eventually k apply -f - <<END
apiVersion: v1
kind: Pod
metadata: {name: on-$node, labels: {app: on-$node}}
spec:
  nodeName: $node
  terminationGracePeriodSeconds: 1
  containers:
  - name: peer
    image: host
    command: [sh, -c, 'echo "started on $node"; exec python3 -IS $SCENARIOS/Harness/peer.py serve $node']
    env: [{name: WORD, valueFrom: {secretKeyRef: {name: for-$node, key: word}}}]
---
apiVersion: v1
kind: Secret
metadata: {name: for-$node}
stringData: {word: secret-of-$node}
---
apiVersion: v1
kind: Service
metadata: {name: on-$node}
spec: {selector: {app: on-$node}, ports: [{port: 80, targetPort: 8080}]}
END
done
must k wait --for=condition=Ready pod --all --timeout="${PATIENCE}s"
declare -A POD SERVICE
for node in s1 s2 a1; do
    POD[$node]=$(field pod/on-$node .status.podIP) SERVICE[$node]=$(field service/on-$node .spec.clusterIP)
done
eventually says 'via 10.9.0.2 dev eth0' on s1 ip route get "${POD[s2]}"
eventually says 'dev kvx0' on s1 ip route get "${POD[a1]}"
for pair in s1:s2 s1:a1 a1:s2; do
    from=${pair%:*} to=${pair#*:}
    # The server sees the client pod's own address.
    eventually says "^$to ${POD[$from]}$" k exec on-$from -- $CURL --max-time 5 "http://${POD[$to]}:8080"
    eventually says "^$to " k exec on-$from -- $CURL --max-time 5 "http://on-$to.default.svc.cluster.local"
    eventually says "^$to " on $from $CURL --max-time 5 "http://${SERVICE[$to]}"
done
eventually says '^ok' k exec on-a1 -- $CURL --max-time 5 \
    --cacert /var/run/secrets/kubernetes.io/serviceaccount/ca.crt https://kubernetes.default/readyz

step "no pod reaches a tunnel's port"
must on s1 nft 'table ip probe { chain seen { type filter hook input priority 10; udp dport 8472 udp length 9 counter; }; }'
for node in s1 s2 a1; do
    for address in 10.9.0.1 "${POD[s1]%.*}.1"; do
        eventually k exec on-$node -- bash -c "printf x > /dev/udp/$address/8472"
    done
done
must on a1 bash -c 'printf x > /dev/udp/10.9.0.1/8472'
eventually says 'packets 1 ' on s1 nft list table ip probe

step "logs and exec at any server"
for n in 1 3; do
    eventually says 'started on a1' at 10.9.0.$n logs on-a1
    eventually says 'started on s2' at 10.9.0.$n logs on-s2
done
eventually says '^secret-of-a1$' k exec --server https://10.9.0.3:6443 on-a1 -- printenv WORD
must says '^401$' curl -sk -o /dev/null -w '%{http_code}' https://10.9.1.1:10250/api/v1/namespaces/default/pods/on-a1/log

step "the agent fails over"
for from in s1 s3 a1; do
    for to in s2 a1; do eventually says "^$to " on $from $CURL --max-time 5 "http://${SERVICE[$to]}"; done
done
eventually says "^${SERVICE[a1]}$" on s3 dig +short @10.96.0.10 on-a1.default.svc.cluster.local
eventually says '10.9.0.2.*10.9.0.3|10.9.0.3.*10.9.0.2' cat "$T/a1/agent.json"
stop s1 -KILL
sed -i 's/10.9.0.1:6443/10.9.0.3:6443/' "$KUBECONFIG"
eventually k label --overwrite namespace default written=yes
must k create -f - <<< '{apiVersion: v1, kind: Pod, metadata: {name: late}, spec: {nodeName: a1,
    restartPolicy: Never, containers: [{name: c, image: host, command: [echo, done]}]}}'
eventually says Succeeded field pod/late .status.phase
eventually says 'server s1: unreachable.*keelson node remove s1' k status

step "traffic without a quorum"
stop s2 -KILL
stop a1 -KILL; launch a1 agent --runtime containerd
for from in s1 s3 a1; do
    for to in s2 a1; do must says "^$to " on $from $CURL "http://${SERVICE[$to]}"; done
done
must says "^${SERVICE[a1]}$" on s3 dig +short @10.96.0.10 on-a1.default.svc.cluster.local

step "restarts need no token"
launch s1 server --api-listen 0.0.0.0:6443 --runtime containerd
launch s2 server --runtime containerd
await s1; await s2; await a1
eventually members s1s2s3
eventually says 'started on a1' k logs on-a1

step "removal"
must says 'node/a1 removed' k node remove a1
eventually is_down a1
must says 'removed from the cluster' cat "$T/a1.log"
eventually not says 'kvx0' on s1 ip route
eventually says 'node/s3 removed' k node remove s3
eventually is_down s3
sed -i 's/10.9.0.3:6443/10.9.0.2:6443/' "$KUBECONFIG"
eventually members s1s2
eventually ready_nodes 2
passed
