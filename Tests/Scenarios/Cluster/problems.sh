# What needs an operator shows in `keelson status` with its remedy, as a metric and as an Event.
. "$(dirname "$0")/../Harness/machines.sh"
plug s1 0 1; plug s2 0 2; plug s3 0 3
flags() { echo "--roles store,api --api-listen 10.9.0.$1:6443 --listen-client-urls http://10.9.0.$1:2379 --quota-backend-bytes 8000000"; }
# raised REASON SERVER...: one of these servers has the metric at 1.
raised() { local n; for n in "${@:2}"; do at 10.9.0.$n get --raw /metrics; done | grep -F "keelson_problem{reason=\"$1\"} 1"; }
recorded() { k get events --field-selector "type=Warning,reason=$1" | grep -E "$2"; }
start s1 server $(flags 1) --backup-dir "$T/backups" --backup-interval 1s
for n in 2 3; do launch s$n $(invitation server) $(flags $n); done
await s2; await s3

step "a member that is behind"
stop s3 -KILL
for _ in $(seq 60); do
    $CURL --parallel -d '{"key": "YQ=="}' "http://10.9.0.1:2379/v3/kv/put?[1-1000]" > /dev/null 2>&1
    says 'member s3 is' k status > /dev/null && break
done
eventually says 'member s3 is [0-9]+ entries behind.*keelson node remove s3' k status
eventually raised MemberBehind 1 2
eventually recorded MemberBehind 'member s3 is'
start s3 server $(flags 3)
eventually not says 'behind' k status
eventually not raised MemberBehind 1 2 3

step "a full store"
head -c 500000 /dev/zero | tr '\0' x > "$T/value"
fill() { k create configmap "big-$((++made))" --from-file="$T/value"; }
made=0
eventually says 'the store is full' fill
eventually says 'NOSPACE.*--quota-backend-bytes' k status
eventually raised StoreAlarm 1 2 3
for n in $(seq $made); do eventually k delete configmap "big-$n" --ignore-not-found; done
# The Event can only be stored once there is room.
eventually recorded StoreAlarm NOSPACE
eventually not raised StoreAlarm 1 2 3
eventually k label --overwrite namespace default written=yes
must not says 'alarm of member' k get events --field-selector type=Warning,reason=JobFailing

step "a job that keeps failing"
block() { rm -rf "$T/backups"; echo > "$T/backups"; }
eventually block
eventually says "server .*: backup failed: .*$T/backups.*log" k status
eventually fails_with 'backup failed' k status
eventually raised JobFailing 1
eventually recorded JobFailing 'backup failed'
passed
