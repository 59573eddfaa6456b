# faults.sh KEELSON HISTORY [SECONDS [SEED [seaweedfs [EARLIER]]]]: breaks one of three servers or the agent at a
# time, under writers, watchers, a StatefulSet, Service traffic, and continuous and volume backups. Every kind of
# fault happens at least once. Then all disks are lost, and the cluster is restored from its bucket.
# With EARLIER, the server s3 runs that binary of an earlier release.
. "$(dirname "$0")/../Harness/machines.sh"
. "$SCENARIOS/Harness/bucket.sh"
HISTORY=$2 DURATION=${3:-60}; RANDOM=${4:-1}
plug s1 0 1; plug s2 0 2; plug s3 0 3; plug a1 0 4
if [ -n "${6:-}" ]; then
    PROGRAM=$T/program
    printf '#!/bin/sh\n[ "$(hostname)" != s3 ] || exec %s "$@"\nexec %s "$@"\n' "$6" "$KEELSON" | install /dev/stdin "$PROGRAM"
fi
mkdir /run/data
bucket "${5:-}"; openssl rand -base64 32 > "$T/key"
flags() { echo "--api-listen 10.9.0.$1:6443 --listen-client-urls http://10.9.0.$1:2379 --runtime containerd"; }
disk() { mkdir -p "$T/s$1/member" && mount -t tmpfs -o size=400m,mode=700 tmpfs "$T/s$1/member"; }
at_exit 'umount -l "$T"/s?/member 2> /dev/null'
ctl() { ETCDCTL_API=3 etcdctl --dial-timeout 1s --command-timeout 2s "$@"; }
ENDPOINTS="http://10.9.0.1:2379 http://10.9.0.2:2379 http://10.9.0.3:2379"
leader() { ctl --endpoints "${ENDPOINTS// /,}" endpoint status 2> /dev/null | sed -n 's/.*0\.\(.\):2379,.*B, true.*/\1/p' | grep -m1 .; }
healthy() { for m in 1 2 3; do $CURL --max-time 3 --cacert "$T/ca" "https://10.9.0.$m:6443/readyz" || return 1; done; }

export ${S3?}
disk 1; start s1 server $(flags 1) --backup-dir s3://bucket/prod --backup-continuous --backup-interval 30s --encryption-key-file "$T/key"
unset "${!AWS_@}"
cp "$KUBECONFIG" "$T/admin"; cp "$T/s1/pki/ca.crt" "$T/ca"; export KUBECONFIG=$T/admin
for n in 2 3; do disk $n; launch s$n $(invitation server) $(flags $n); done
start a1 $(invitation agent); await s2; await s3
[ -z "${6:-}" ] || must test "/proc/${PIDS[s3]}/exe" -ef "$6"
mkdir "$T/found"
eventually k apply -f - <<END
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: unique}
spec:
  replicas: 3
  serviceName: unique
  selector: {matchLabels: {app: unique}}
  template:
    metadata: {labels: {app: unique}}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
      - name: c
        image: host
        command: [sh, -c, 'exec 9> $T/\$POD; flock -n 9 || echo \$POD >> $T/duplicates; exec sleep 99999']
        env: [{name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}]
---
apiVersion: v1
kind: Pod
metadata: {name: web, labels: {app: web}}
spec:
  nodeName: a1
  terminationGracePeriodSeconds: 1
  containers: [{name: c, image: host, command: [python3, -IS, $SCENARIOS/Harness/peer.py, serve, web]}]
---
# It counts in two files in turn, so a copy that is not of one instant has them apart.
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: ledger}
spec:
  selector: {matchLabels: {app: ledger}}
  template:
    metadata: {labels: {app: ledger}}
    spec:
      nodeSelector: {kubernetes.io/hostname: a1}
      terminationGracePeriodSeconds: 0
      containers:
      - name: c
        image: host
        workingDir: /run/data
        command: [sh, -c, 'touch a z; cp a z $T/found; n=\$(wc -l < a); cp a z; echo >> $T/starts;
          while n=\$((n + 1)); do echo \$n >> a; echo \$n >> z; sleep 0.1; done']
        volumeMounts: [{name: data, mountPath: /run/data}]
  volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}}]
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec: {selector: {app: web}, ports: [{port: 80, targetPort: 8080}]}
END
eventually field service/web .spec.clusterIP; web=http://$(cat "$T/said")
for n in 1 2 3; do eventually on s$n $CURL --max-time 2 "$web"; touch "$T/serves$n"; done
eventually says '^3$' field statefulset/unique .status.readyReplicas
eventually test -e "$T/unique-2"
eventually test -s "$T/starts"
eventually field pvc/data-ledger-0 .spec.volumeName; ledger=$T/a1/node/volumes/$(cat "$T/said")
entries() { wc -l < "$ledger/z"; }
has_more_than() { [ "$(entries)" -gt "$1" ]; }
while sleep 0.3; do
    for n in 1 2 3; do
        [ -e "$T/serves$n" ] || continue
        on s$n $CURL "$web" >> "$T/responses" 2>&1 || [ ! -e "$T/serves$n" ] || echo "s$n at ${SECONDS}s" >> "$T/unserved"
    done
done & traffic=$!
mkfifo "$T/faults"; "$HISTORY" $ENDPOINTS < "$T/faults" > "$T/verdict" 2>&1 & recorder=$!
exec 8> "$T/faults"

# Each fault is given the server's number, lasts a while, and is undone.
hold() { [ "$1" != "$leads" ] || [ -z "${2:-}" ] || echo leader >&8; sleep "2.$((RANDOM % 10))"; }
cut_off() {
    on "s$1" nft "add table ip cut; add chain ip cut c { type filter hook input priority 0; }; add rule ip cut c ip saddr 10.9.0.1-10.9.0.3 iif eth0 $2 drop"
    hold "$1" "${3:-}"; on "s$1" nft delete table ip cut
}
crash() { kill -9 "${PIDS[s$1]}"; hold "$1" timed; eventually is_down "s$1"; }
pause() { kill -STOP "${PIDS[s$1]}"; hold "$1" timed; kill -CONT "${PIDS[s$1]}"; }
partition() { cut_off "$1" '' timed; }
# A member speaks on the connections that it opened, so this one hears nothing and is still heard.
one_way() { cut_off "$1" 'tcp dport 2380'; }
full_disk() { cat /dev/zero > "$T/s$1/member/ballast" 2> /dev/null; hold "$1"; rm "$T/s$1/member/ballast"; }
slow_disk() {
    strace -f -qq -o /dev/null -e trace=fdatasync -e inject=fdatasync:delay_exit=700000 -p "${PIDS[s$1]}" 8>&- &
    local tracer=$!; hold "$1"; must kill $tracer; wait $tracer
}
replace() {
    rm "$T/serves$1"
    eventually at 10.9.0.$other node remove "s$1"; eventually is_down "s$1"
    must on "s$1" "$KEELSON" down --purge --data-dir "$T/s$1"
    umount "$T/s$1/member"; rm -rf "${T:?}/s$1"; disk "$1"
    start "s$1" $(invitation server --server https://10.9.0.$other:6443) $(flags "$1") 8>&-
    eventually on "s$1" $CURL --max-time 2 "$web"; touch "$T/serves$1"
}
agent_crash() { stop a1 -KILL; hold "$1"; start a1 agent --runtime containerd 8>&-; }
kinds=(crash pause partition one_way full_disk slow_disk replace agent_crash crash pause partition)
# A long run has at least ten faults for each minute, however slow the machine is.
count=0 began=$SECONDS least=$((DURATION > 60 ? DURATION / 6 : 8))
while [ $((SECONDS - began)) -lt "$DURATION" ] || [ $count -lt $least ]; do
    eventually leader; leads=$(cat "$T/said")
    kind=${kinds[count < 8 ? count : RANDOM % 11]}
    n=$((RANDOM % 2 ? leads : RANDOM % 3 + 1)); other=$((n % 3 + 1)); count=$((count + 1))
    step "$count: $kind of s$n (s$leads leads)"; echo "$kind" >> "$T/kinds"
    at 10.9.0.$other delete pod "unique-$((RANDOM % 3))" --wait=false --request-timeout 2s > /dev/null 2>&1
    # The fault meets a backup of the volume, which the node goes on with after the command has ended.
    timeout "1.$((RANDOM % 10))" "$KEELSON" volume backup data-ledger-0 --server https://10.9.0.$other:6443 > /dev/null 2>&1 8>&-
    $kind $n
    if is_down s$n; then launch s$n server $(flags $n) 8>&-; fi
    eventually healthy
    eventually has_more_than "$(entries)"
done

exec 8>&-; kill $traffic
echo "$count faults in $((SECONDS - began)) s:" $(sort "$T/kinds" | uniq -c)
wait $recorder; verdict=$?
echo "$(wc -l < "$T/responses") Service requests"; cat "$T/verdict"
# Reported, not asserted: it depends on the machine's load. The election timeout is the default, 1 s.
awk '/^first write/ { printf "p99 of the first write: %.2f election timeouts (goal: at most 2)\n", $(NF - 1) / 1000 }' "$T/verdict"
must test $verdict = 0
must fails_with 'No such file' cat "$T/duplicates"
must fails_with 'No such file' cat "$T/unserved"
eventually says '^3$' field statefulset/unique .status.readyReplicas
must test "$(wc -l < "$T/starts")" = 1
step "nothing leaks"
eventually k delete --ignore-not-found statefulset/unique pod/web service/web
eventually says 'No resources' k get pods -l app!=ledger
leftovers() {
    ps -e -o args= | grep -E '^(sleep 99999|python3 .*peer.py)'
    for name in s1 s2 s3 a1; do
        # The agent still has the ledger's pod.
        skip=0; [ $name != a1 ] || skip=1
        ls "$T/$name/node/pods" | tail -n +$((skip + 1)); on $name ip -o link show master kbr0 | tail -n +$((skip + 1))
        on $name nft list table ip keelson | grep -wF "${web#http://}"
    done 2> /dev/null
}
eventually not says . leftovers
has_three_members() { [ "$(ctl --endpoints 10.9.0.1:2379 member list | wc -l)" = 3 ]; }
eventually has_three_members

step "all disks are lost"
# A key's version counts its writes, so equal keys mean that the archive had every one of them.
history_keys() { ctl --endpoints 10.9.0.1:2379 get --prefix history/ -w json | grep -o '"kvs":.*\]'; }
eventually history_keys; cp "$T/said" "$T/history"
saved=$(entries)
eventually k volume backup data-ledger-0
creates k create configmap last; eventually archived last "$T/key"
for name in s1 s2 s3 a1; do kill -9 "${PIDS[$name]}"; done
for name in s1 s2 s3 a1; do
    eventually is_down $name; must on $name "$KEELSON" down --purge --data-dir "$T/$name"
    [ $name = a1 ] || umount "$T/$name/member"; rm -rf "${T:?}/$name"
done
export ${S3?}
start s1 server $(flags 1) --restore-from s3://bucket/prod --encryption-key-file "$T/key"
eventually history_keys; cp "$T/said" "$T/restored"
must cmp "$T/history" "$T/restored"
must k get configmap last

step "the volume comes back"
# restored STARTS LEAST: the pod has started so often, and found a ledger of one instant with at least so many entries.
restored() {
    eventually says "^$1 " wc -l "$T/starts"
    local count; count=$(wc -l < "$T/found/z")
    must test "$count" -ge "$2"
    must cmp <(seq "$count") "$T/found/z"
    cmp -s <(seq $((count + 1))) "$T/found/a" || must cmp "$T/found/z" "$T/found/a"
}
unset "${!AWS_@}"
eventually k volume list data-ledger-0; awk '$1 ~ /^2.*Z$/ { print $1 }' "$T/said" > "$T/backups"
start a1 $(invitation agent)
restored 2 "$saved"
echo "$(wc -l < "$T/backups") backups of the volume"
# A long run also tries some of those that were taken under faults.
starts=2
for time in $(shuf -n $((DURATION / 60 - 1)) "$T/backups" | head -n 5); do
    eventually k volume restore data-ledger-0 --to-time "$time" --overwrite
    restored $((++starts)) 1
done
passed
