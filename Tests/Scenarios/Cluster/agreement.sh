# Three servers stay in agreement through clones of a server and an agent, a key that only one has, removals and a deleted Node.
. "$(dirname "$0")/../Harness/machines.sh"
export ETCD_ELECTION_TIMEOUT=3000
for n in 1 2 3 4; do plug s$n 0 $n; done
plug a1 1 1; plug a2 1 2
# configure NAME LINE...
configure() { printf '%s\n' 'roles: [store, api, controllers]' "name: $1" "api-listen: 10.9.0.${1#s}:6443" "${@:2}" > "$T/$1.yaml"; }
serve() { start "$1" server --config "$T/$1.yaml" "${@:2}"; }
token() { invitation "$1" | grep -o 'K1[^ ]*'; }

step "settings come from a file, and the token is needed only once"
configure s1 'tls-san: [one.example.org, two.example.org]' 'log-levle: debug'
refused 's1.yaml:5: unknown key "log-levle"' s1 server --config "$T/s1.yaml"
sed -i '$d' "$T/s1.yaml"; serve s1
must says 'DNS:one.example.org.*DNS:two.example.org' openssl x509 -in "$T/s1/pki/apiserver.crt" -noout -ext subjectAltName
token server > "$T/token"
for n in 2 3; do configure s$n 'join: https://10.9.0.1:6443' "token-file: $T/token"; serve s$n; done
start a1 agent --join https://10.9.0.1:6443 --token "$(token agent)" --runtime process
rm "$T/token"
stop s3; serve s3
stop a1; start a1 agent --join https://10.9.0.1:6443 --runtime process
eventually says 'All is well' k status

step "a deleted Node stays away until its agent is restarted"
must k delete node a1
eventually grep 'the Node has been deleted' "$T/a1.log"
must fails_with NotFound k get node a1
stop a1; start a1 agent --runtime process
eventually ready_nodes 1

step "a new key is used once all servers have it"
echo "{apiVersion: apiserver.config.k8s.io/v1, kind: EncryptionConfiguration,
    resources: [{resources: [secrets], providers: [{aesgcm: {keys: [{name: one, secret: $(openssl rand -base64 32)}]}}]}]}" > "$T/keys.yaml"
encrypt() { echo "encryption-provider-config: $T/keys.yaml" >> "$T/$1.yaml"; stop "$1"; serve "$1"; }
is_encrypted() { etcdctl --endpoints unix://store.sock:0 get /registry/core/secrets/default/early | grep -aq k8s:enc:aesgcm; }
encrypt s3
creates at 10.9.0.3 create secret generic early --from-literal a=b
eventually fails_with 'server s3: its new encryption key is not in use, because it is missing on s1, s2' k status
must at 10.9.0.1 get secret early
encrypt s2
must at 10.9.0.1 get secret early
encrypt s1
for n in 1 2 3; do eventually grep 'all stored values use the first provider' "$T/s$n.log"; eventually at 10.9.0.$n get secret early; done
cd "$T" && ln -s s1/store.sock store.sock:0
must is_encrypted
eventually says 'All is well' k status

step "a clone of a running server is refused"
kill -STOP "${PIDS[s3]}"; cp -a "$T/s3" "$T/s4"; kill -CONT "${PIDS[s3]}"
clone=(s4 server --config "$T/s3.yaml" --api-listen 10.9.0.4:6443 --advertise-address 10.9.0.4)
refused 'clone of the server at 10.9.0.3' "${clone[@]}"

step "a clone that cannot reach its original is refused by the others, and named"
on s4 ip route add unreachable 10.9.0.3
lost=$(grep -c 'lost connection' "$T/s3.log")
launch "${clone[@]}"
eventually fails_with 'two machines claim store member .*10.9.0.3 has it, and 10.9.0.4 is refused' k status
creates at 10.9.0.3 create configmap beside-the-clone
must says "^$lost$" grep -c 'lost connection' "$T/s3.log"
stop s4 -KILL
eventually says 'All is well' k status

step "a join that a firewall cuts short is named"
rm -r "$T/s4"; on s4 ip route delete unreachable 10.9.0.3
must on s4 nft 'table ip f { chain c { type filter hook output priority 0; tcp dport 2380 drop; }; }'
launch s4 server --join https://10.9.0.1:6443 --token "$(token server)" --encryption-provider-config "$T/keys.yaml"
eventually fails_with 'the server at https://10.9.0.4:2380 has not finished joining' k status
kill -KILL "${PIDS[s4]}" 2> /dev/null
must k member remove "$(grep -o 'member remove [0-9a-f]*' "$T/heard" | head -n 1 | cut -d' ' -f3)"
eventually says 'All is well' k status

step "a clone of an agent runs nothing, and status names it"
sleepers() { [ "$(pgrep --count --full --exact '/bin/sleep 1001')" = "$1" ]; }
kill -STOP "${PIDS[a1]}"; cp -a "$T/a1" "$T/a2"; kill -CONT "${PIDS[a1]}"
eventually k apply -f - <<< "{apiVersion: v1, kind: Pod, metadata: {name: sleeper}, spec: {nodeName: a1, terminationGracePeriodSeconds: 1,
    containers: [{name: c, image: host, command: [/bin/sleep, '1001']}]}}"
eventually sleepers 1
launch a2 agent
eventually fails_with 'two machines claim to be node a1: 10.9.1.1 has it, and 10.9.1.2 is refused' k status
must sleepers 1
stop a2

step "a new token overrides a removal that the agent has missed"
stop a1
must k node remove a1 --force --timeout 1s
start a1 $(invitation agent)
eventually ready_nodes 1
eventually sleepers 0

step "a removal that would cost the majority changes nothing"
stop s2; serve s2 --roles store,api,controllers,node --node-name s2
eventually ready_nodes 2
stop s3 -KILL
eventually fails_with 'server s3: unreachable' k status
must fails_with 'nothing was changed: without s2, the store would lose its majority' k node remove s2
must not says true field node/s2 .spec.unschedulable
passed
