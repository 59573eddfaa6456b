# Without backup flags each server archives every change in its own directory, within the policy's limit on disk space.
. "$(dirname "$0")/../Harness/machines.sh"
plug s1 0 1; plug s2 0 2
start s1 server --roles store,api --api-listen 10.9.0.1:6443 --default-backup-dir "$T/backups-1"
start s2 $(invitation server) --roles store,api --default-backup-dir "$T/backups-2"
now() { sleep 1; date -u +%FT%T.%3NZ; sleep 0.1; }
archived() { local n; for n in 1 2; do eventually says "$1" k snapshot log "$T/backups-$n"; done; }
limit() { k patch backuppolicy default --type merge -p "{\"spec\": {\"segmentInterval\": \"50ms\", \"retention\": {\"maxLocalArchiveSize\": \"$1\"}}}"; }
# comes_back NAME: a ConfigMap that exists for a second is in the plan of each server, after a compaction.
comes_back() {
    local n
    must k create configmap "$1"
    moment=$(now)
    must k delete configmap "$1"
    must k create configmap "after-$1"
    archived "after-$1"
    must etcdctl --endpoints "unix://$T/s1/store.sock" --command-timeout 120s compact "$(field "configmap/after-$1" .metadata.resourceVersion)"
    for n in 1 2; do
        must says "create configmaps default/$1" at "10.9.0.$n" restore -n default --to "$moment" --dry-run
        must not grep 'no continuous backup' "$T/heard"
    done
}

step "the leader and the follower have every moment"
for n in 1 2; do eventually says 'snapshot$' ls "$T/backups-$n"; done
comes_back early
early=$moment

step "the oldest changes make room"
must fails_with 'must be a quantity' limit much
must limit 1Mi
for round in $(seq 15); do
    head -c 100000 /dev/urandom > "$T/noise"
    must k create secret generic "noise-$round" --from-file "$T/noise"
    archived "noise-$round"
done
for n in 1 2; do
    must test "$(cat "$T/backups-$n"/segments/*/*.segment | wc -c)" -le 1048576
    eventually k snapshot verify "$T/backups-$n"
done
comes_back late
must says 'no continuous backup has' k restore -n default --to "$early" --dry-run
passed
