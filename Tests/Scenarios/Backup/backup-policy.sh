# Backups belong to the cluster: they outlive the server that had the flags, and follow `keelson apply`.
# Then the cluster is restored by hand, at a server that had joined, while an old one still runs.
. "$(dirname "$0")/../Harness/machines.sh"
. "$SCENARIOS/Harness/bucket.sh"
plug s1 0 1; plug s2 0 2; plug s3 0 3
bucket
export ETCD_ELECTION_TIMEOUT=3000
roles='--roles store,api,controllers'
for key in key other; do openssl rand -base64 32 > "$T/$key"; done
# with_s3 COMMAND...: the others have no credentials.
with_s3() { export ${S3?}; "$@"; local code=$?; unset "${!AWS_@}"; return $code; }
first() { with_s3 start s1 server $roles --api-listen 10.9.0.1:6443 --backup-dir s3://bucket/prod --backup-continuous \
    --encryption-key-file "$T/key" "$@"; }
policy() { must k patch backuppolicy default --type merge -p "{\"spec\": $1}"; }
first
for n in 2 3; do start s$n $(invitation server) $roles; done
eventually says '^[0-9]+$' field backuppolicy/default .status.lastSnapshotRevision
oldest=$(with_s3 k snapshot list s3://bucket/prod --encryption-key-file "$T/key" 2> /dev/null | tail -n 1 | cut -d, -f1)
must says 'namespaces' with_s3 k snapshot status "s3://bucket/prod/$oldest" --encryption-key-file "$T/key" -w table
must says 'wrong encryption' with_s3 k snapshot list s3://bucket/prod --encryption-key-file "$T/other"
must fails_with 'no backups of cluster abc' with_s3 k snapshot verify s3://bucket/prod --cluster abc
must k create rolebinding tenant --clusterrole edit --user tenant
for who in '--as tenant' '--as system:node:s1 --as-group system:nodes'; do
    must fails_with Forbidden k get backuppolicy default $who
    must fails_with Forbidden k get secret keelson-backup -n kube-system $who
done

step "another server carries on"
stop s1 -KILL; export KUBECONFIG=$T/s2/kubeconfig
creates k create configmap second; eventually archived second "$T/key"
policy '{"drill": {"interval": "2s"}, "retention": {"count": 7}}'
eventually says 'Last drill passed .* ago: revision [0-9]+, [0-9]+ keys' k status

step "a restart leaves the policy alone, and a changed flag does not"
policy '{"continuous": false, "drill": {"enabled": false}}'
first --backup-keep 9
eventually says '^9$' field backuppolicy/default .spec.retention.count
must says '^false$' field backuppolicy/default .spec.continuous
eventually says 'overrides backup flags.*continuous' cat "$T/s1.log"
policy '{"continuous": true, "secretName": "absent"}'
eventually says 'not in effect: the Secret kube-system/absent does not exist' k status
policy '{"secretName": "keelson-backup"}'
creates k create configmap third; eventually archived third "$T/key"
third=$(field configmap/third .metadata.resourceVersion)

step "what cannot be restored changes nothing"
must k snapshot save "$T/saved"
must fails_with 'formed with --join.*--restore-from' k snapshot restore "$T/saved" --data-dir "$T/never" --name a \
    --initial-cluster a=https://10.9.0.1:2380,b=https://10.9.0.2:2380 --initial-advertise-peer-urls https://10.9.0.1:2380
must not test -e "$T/never"
restore="server $roles --restore-from s3://bucket/prod --encryption-key-file"
must fails_with 'another server is using' with_s3 k $restore "$T/key" --data-dir "$T/s2"
stop s1; stop s2
with_s3 refused 'wrong encryption' s2 $restore "$T/other"
with_s3 refused 'before the oldest backup' s2 $restore "$T/key" --to-time 2001-01-01T00:00:00Z
refused 'to-time needs --restore-from' s2 server --to-time 1m
must test ! -e "$T/s2/member.before-restore-1"
must test ! -e "$T/s2/.restoring"

step "one command for each server"
with_s3 start s2 $restore "$T/key"
eventually grep '^keelson server --join https://10.9.0.2:6443' "$T/s2.log"
join=$(cut -d' ' -f2- "$T/said")
eventually is_down s3
must says 'restored at another server.*token create' cat "$T/s3.log"
for n in 1 3; do start s$n $join $roles; done
must k create configmap restored
stop s2; with_s3 start s2 $restore "$T/key"
must says 'restore-from is ignored' cat "$T/s2.log"
stop s3; start s3 $join $roles
for n in 1 2 3; do must test -e "$T/s$n/member.before-restore-1" -a ! -e "$T/s$n/member.before-restore-2"; done
for n in 1 2 3; do eventually at 10.9.0.$n get configmap third restored; done
must says '^s1 s2 s3 $' eval 'k member list | cut -d, -f3 | sort | tr -d " " | tr "\n" " "'
eventually archived restored "$T/key"

step "a second restore of the first cluster passes the revisions of the one before"
seen=$(field configmap/restored .metadata.resourceVersion)
for n in 1 2 3; do stop s$n; done
rm -rf "$T/s2"
with_s3 start s2 $restore "$T/key" --to-revision "$third"
must fails_with NotFound k get configmap restored
must test "$(k create configmap again -o 'jsonpath={.metadata.resourceVersion}')" -gt $((seen + 1000000))
passed
