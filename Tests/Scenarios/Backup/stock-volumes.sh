# stock-volumes.sh KEELSON [short]: an installed recorder with hooks, exclusions, tenants, crashes, damage and upgrades.
# The short form ends after the first backups and a restore into another namespace.
. "$(dirname "$0")/../Harness/harness.sh"
. "$HERE/stock-volume-helpers.sh"
stock_with_disks
must fails_with 'a local directory would be lost' k backup install --to backups
openssl rand -base64 32 > "$T/key"
with_s3 k backup install --to s3://bucket/files --encryption-key-file "$T/key" --backup-keep 50 --groups system:authenticated --dry-run -o yaml > "$T/install.yaml"
must k apply -f "$T/install.yaml"
restricted files
hook() { echo "$1.hook.backup.velero.io/command: '[\"sh\", \"-c\", \"echo $1 > /data/state; while [ -e /data/hold-$1 ]; do sleep 1; done\"]'"; }
stateful files localhost/hello:1 'cp /data/rows /data/at-start || :; exec sleep 9999' "$(hook pre), $(hook post)"
inside() { k exec -n "${2:-files}" app-0 -- sh -ec "cd /data; $1"; }
must inside 'echo one > rows; mkdir -m 700 private; echo a > "private/ü b"; ln -s rows link; mkdir closed; touch closed/in; chmod 555 closed'
latin='"$(printf "caf\351")"'
must inside "mkdir -p $latin/$latin; echo b > $latin/$latin/in; chmod -R a-w $latin"
must k annotate pvc data-app-0 -n files backup.keelson.dev/snapshot=false
eventually k backup status
back_up() { k volume backup data-app-0 -n files; }

step "hooks, a small quota, and a file that cannot be read"
must k create quota small -n files --hard limits.cpu=600m,limits.memory=600Mi
must says 'between hooks$' back_up
must k delete quota small -n files
must says '^post$' inside 'cat state'
first=$(now)
data=$DISKS/$(volume_of files)
install -m 600 /dev/null "$data/roots"
must fails_with 'roots: permission denied' back_up
must fails_with 'roots: permission denied' k backup status
must says '^post$' inside 'cat state'
rm "$data/roots"
must k annotate pod app-0 -n files --overwrite pre.hook.backup.velero.io/{container=gone,on-error=Continue}
must says 'while in use; pre-command of pod app-0 failed' back_up
must k annotate pod app-0 -n files pre.hook.backup.velero.io/{container,on-error}-
must back_up

step "a copy in another namespace and class has its data before it starts"
must k restore -n files --to "$first" --to-namespace copy --map-storage-class disks=kept --yes
must says '^one pre a 700 555 999$' inside 'echo $(cat at-start state private/*; stat -c %a private closed | grep -o "...$"; stat -c %u rows)' copy
must says '^b$' inside "cat $latin/$latin/in" copy
must says 'has no StorageClass nope' k restore -n files --to "$first" --to-namespace other --map-storage-class disks=nope --dry-run
must k annotate pvc data-app-0 -n copy backup.keelson.dev/snapshot-
must says 'from a snapshot$' k volume backup data-app-0 -n copy
eventually is_clean
if [ "${2:-}" = short ]; then passed; exit; fi

step "a tenant"
must k create rolebinding ann -n files --clusterrole edit --user ann
must k create rolebinding vic -n files --clusterrole view --user vic
must k create secret generic password -n files --from-literal a=b
eventually says password k history -n files --as ann
must not says password k history -n files --as vic
must fails_with Forbidden k history -n copy --as ann
must fails_with Forbidden k restore -n copy --to "$first" --dry-run --as ann
must fails_with Forbidden k volume backup data-app-0 -n files --as vic
must fails_with 'cannot create' k volume restore data-app-0 -n files --overwrite --dry-run --as vic
must says 'between hooks' k backup status -n files --as ann
must not says 's3:|copy' cat <(k backup status -n files --as ann)
must says app-0 k get pods -n files --at "$first" --as ann
must inside 'echo two > rows'
must k restore -n files --to "$first" --overwrite-volumes --yes --as ann
grep -q 'statefulset/app is scaled to zero' "$T/said" || fail "the plan does not say that it stops the application"
undo=$(sed -n 's/^To undo this, run: keelson //p' "$T/said")
must says '^one$' inside 'cat at-start'
must k $undo --yes --as ann
eventually says '^two$' inside 'cat at-start'

step "a tenant brings back one file"
one_file() { k restore pvc/data-app-0 -n files --to "$first" --as ann --path "$@"; }
pod=$(k get pod app-0 -n files -o 'jsonpath={.metadata.uid}')
must inside 'rm -r private'
must fails_with 'has no file nope' one_file nope
must fails_with 'rows exists in the volume' one_file rows
must one_file 'private/ü b' --dry-run
must inside 'test ! -e private'
must says 'has private/ü b from the backup' one_file 'private/ü b'
must says '^two a 999$' inside 'echo $(cat rows private/*; stat -c %u private/*; find . -name ".keelson-*")'
must says "^$pod\$" k get pod app-0 -n files -o 'jsonpath={.metadata.uid}'
must inside 'echo new > other'
must one_file rows --overwrite-volumes --yes
undo=$(sed -n 's/^To undo this, run: keelson //p' "$T/said")
eventually says '^one new$' inside 'echo $(cat at-start other)'
must k $undo --yes --as ann
eventually says '^two new$' inside 'echo $(cat at-start other)'
running files

step "the recorder is killed between the hooks"
# The restored volume was saved between the hooks, so its state is already "pre".
must inside 'echo idle > state; touch hold-pre'
back_up > "$T/interrupted" 2>&1 &
eventually grep -q pre "$data/state"
must says quiesced k get leases -n files -o yaml
must not says 'AWS|secret|token|relay' k get pods -n files -l backup.keelson.dev/worker -o 'jsonpath={..spec}'
kill -9 "$(recorder_pid)"
rm "$data/hold-pre"
wait $! || fail "$(cat "$T/interrupted")"
must says '^post$' inside 'cat state'
eventually is_clean

step "a pod that cannot reach the recorder"
must nsenter --net --target "$(recorder_pid)" nft -f - <<< "table ip wall { chain c { type filter hook input priority 0;
    tcp dport 8443 ip saddr != $(nsenter --net --target "$(recorder_pid)" ip route | awk '/default/ { print $3 }') drop; }; }"
must inside 'head -c 20000000 /dev/urandom > large'
sum=$(cksum < "$data/large")
must says 'through the API server' back_up
must inside 'rm large'
must k volume restore data-app-0 -n files --overwrite
must test "$(cksum < "$data/large")" = "$sum"

step "Velero's exclusions"
must k annotate pod app-0 -n copy backup.velero.io/backup-volumes-excludes=data
must says 'backup-volumes-excludes' k backup status -n copy
must k label secret password -n files velero.io/exclude-from-backup=true
must not says 'password' k restore -n files --to "$(now)" --prune --dry-run

step "an upgrade keeps the settings; the schedule backs up and drills"
must k backup install --backup-interval 20s
must says 'backup-keep=50' k get deployment recorder -n keelson-recorder -o yaml
eventually says last-drill field "pv/$(volume_of files)" .metadata.annotations
must k backup install --backup-interval ''
eventually k backup status

step "a changed byte"
export KEELSON_BACKUP_KEY_FILE=$T/key
KEELSON_BACKUP_LOCATION=s3://bucket/files with_s3 must says 'Claim files/data-app-0: backup .* between hooks' k backup status
with_s3 must k snapshot verify s3://bucket/files
s3() { $CURL --aws-sigv4 aws:amz:us-east-1:s3 -u test:secret -H 'x-amz-content-sha256: UNSIGNED-PAYLOAD' "http://10.9.9.9:8333/bucket$1" "${@:2}"; }
pack=$(s3 '?prefix=files%2Fvolumes' | grep -oE 'files/volumes/\w+/data/[0-9a-f/]+' | head -n 1)
must s3 "/$pack" -o "$T/pack"
python3 -c 'import sys; data = bytearray(sys.stdin.buffer.read()); data[9] ^= 1; sys.stdout.buffer.write(data)' < "$T/pack" > "$T/changed"
must s3 "/$pack" -T "$T/changed"
with_s3 must fails_with "${pack#files/} is damaged, in the volume backups of claim .*/data-app-0" k snapshot verify s3://bucket/files

step "without volumes it only reads"
must k backup install --no-volumes
must not says 'pods|patch|delete' field clusterrole/keelson-recorder .rules
must fails_with 'volume backups are off' back_up
must says data-app-0 k history -n files

step "data that has no backup is an error, also when the restore is repeated"
stateful default localhost/hello:1 'exec sleep 9999'
early=$(now)
must k backup install --volumes
for _ in 1 2; do must fails_with 'its data has no backup' k restore -n default --to "$early" --to-namespace early --yes --no-wait; done

step "a new installation keeps the key, and reaches a stand-in for GCS with its pod's identity"
unset KEELSON_BACKUP_KEY_FILE
must k backup uninstall
must cmp keelson-backup.key "$T/key"
mkdir "$T/cloud"
run_python cloud_buckets "$T/cloud" 2> "$T/cloud.log" & disown
creates k create namespace keelson-recorder
must k create secret generic recorder -n keelson-recorder --from-literal GCE_METADATA_HOST=10.9.9.9:9000
RCLONE_GCS_ENDPOINT=http://10.9.9.9:9000/storage/v1/ RCLONE_GCS_SERVICE_ACCOUNT_CREDENTIALS=personal \
    must k backup install --to gs://bucket/files --service-account-annotation iam.gke.io/gcp-service-account=backups@example.org
grep -q 'Using the key in keelson-backup.key' "$T/said" || fail "it has made another key"
must not says CREDENTIALS k get secret recorder -n keelson-recorder -o yaml
must back_up
must k restore -n files --to "$(now)" --to-namespace from-gcs --yes
must test "$(cksum < "$DISKS/$(volume_of from-gcs)/large")" = "$sum"
passed
