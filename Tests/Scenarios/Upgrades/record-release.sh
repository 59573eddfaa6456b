# record-release.sh KEELSON FILE: writes the cluster.tar.xz that released.sh opens, once for each release.
. "$(dirname "$0")/released-cluster.sh"
export ETCD_SNAPSHOT_CATCHUP_ENTRIES=10 ETCDCTL_API=3
form_cluster
serves 1
objects > "$T/objects.json"

step "take the private keys out of the store, its history and its log"
store() { etcdctl --endpoints "unix://$T/$1/store.sock" --command-timeout 60s "${@:2}"; }
for key in ca token-key; do must store s1 del "/keelson/$key"; done
filler() { head -c 100000 /dev/zero | store s1 put filler; }
for _ in $(seq 50); do must filler; done
must store s1 del filler
must store s1 compact --physical "$(store s1 get filler -w fields | sed -n 's/^"Revision" : //p')"
for node in s1 s2; do eventually store $node defrag; done
eventually not grep -rl --exclude=spare 'PRIVATE KEY' "$T"/s?/member

step "cut the power"
for node in s1 s2 a1; do stop $node -KILL; done
mkdir "$T/copy"
tar -C "$T" -c --warning=no-file-ignored --exclude='*.key' --exclude=kubeconfig --exclude=spare --exclude=token \
    --exclude=node/containerd --exclude=containerd.log s1 s2 a1 objects.json | tar -C "$T/copy" -x
python3 -c 'import json, sys; json.dump({**json.load(sys.stdin), "key": ""}, sys.stdout)' \
    < "$T/a1/agent.json" > "$T/copy/a1/agent.json"
# LS0tLS1CRUdJTiBQUklW is the start of a key's file in base64.
must not grep -rlE 'PRIVATE KEY|LS0tLS1CRUdJTiBQUklW' "$T/copy"
must tar -C "$T/copy" --sparse -cJf "$2" s1 s2 a1 objects.json
passed
