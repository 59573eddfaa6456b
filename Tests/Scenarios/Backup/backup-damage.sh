# Damage in any kind of file of a volume's backups is named, and the next backup is whole. What makes earlier backups useless is a
# problem. A bucket that forbids deletion works.
. "$(dirname "$0")/../Harness/harness.sh"
. "$HERE/volume-helpers.sh"
mkdir "$T/backups" "$T/moved" /run/data
cat > "$T/encryption.yaml" <<END
{apiVersion: apiserver.config.k8s.io/v1, kind: EncryptionConfiguration,
 resources: [{resources: [secrets], providers: [{aesgcm: {keys: [{name: one, secret: "$(openssl rand -base64 32)"}]}}]}]}
END
exec 5< <(sleep 10000 | python3 -B "$ROOT/Tests/Base/MockS3/s3.py")
read -r port <&5
export AWS_ENDPOINT_URL=http://127.0.0.1:$port AWS_CONTAINER_CREDENTIALS_FULL_URI=http://127.0.0.1:$port/container AWS_CONTAINER_AUTHORIZATION_TOKEN=3600
must k up --runtime process --encryption-provider-config "$T/encryption.yaml"
policy "$T/backups"
application default host /run/data 'sleep 10000'
data=$DATA/node/volumes/$(volume_of default)
head -c 1000000 /dev/urandom > "$data/file"
sum=$(cksum < "$data/file")
must k scale statefulset app --replicas=0
eventually fails_with NotFound k get pod app-0
location=$T/backups
check() { k snapshot "$1" "$location" --encryption-key-file "$T/key"; }
is_whole() {
    must k volume backup data-app-0
    must check verify
    must k volume restore data-app-0 --overwrite
    must test "$(cksum < "$data/file")" = "$sum"
}
flip() { python3 -c 'import sys; f = open(sys.argv[1], "r+b"); b = bytearray(f.read() or b"x"); b[len(b) // 2] ^= 1; f.seek(0); f.write(b)' "$1"; }
largest() { find "$T/backups/volumes" -type f -path "$1" -not -path '*/suspect/*' -printf '%s %p\n' | sort -n | tail -1 | cut -d' ' -f2; }

step "the file of encryption at rest"
eventually says 'a restore needs the file of --encryption-provider-config' k status
read -ra remedy <<< "$(grep -o 'annotate --overwrite .*' "$T/heard")"
must k "${remedy[@]}"
must says 'pvc/data-app-0 +<none> +<none> +no data: no backup yet' k backup status
must k volume backup data-app-0
eventually k backup status
must says 'pvc/data-app-0 +[0-9a-z]+ ago +<none> +976' k backup status

step "changed bytes"
for patterns in '*/volumes/claims/* */config */keys/* */volumes/*/backups/* */index/* */snapshots/* */data/*' '*/inventory'; do
    read -ra list <<< "$patterns"
    files=()
    for pattern in "${list[@]}"; do files+=("$(largest "$pattern")"); flip "${files[-1]}"; done
    must fails_with damaged check verify
    for file in "${files[@]}"; do must grep "${file#"$T/backups/"} is damaged.* claim default/data-app-0" "$T/heard"; done
    is_whole
done

step "a deleted file"
file=$(largest '*/data/*')
rm "$file"
must fails_with "${file##*/} is missing" check drill
is_whole
must says 'before its repair .* may be incomplete' check verify

step "the drill"
must k patch backuppolicy default --type merge -p '{"spec": {"interval": "5s", "retention": {"count": 1000}, "drill": {"enabled": true, "interval": "2s"}}}'
eventually says 'pvc/data-app-0 +[0-9a-z]+ ago +[0-9a-z]+ ago' k backup status
must k patch backuppolicy default --type merge -p '{"spec": {"interval": "1h", "drill": {"enabled": false}}}'
eventually says ' ok$' k volume list
mv "$T/backups/volumes" "$T/gone"
must fails_with 'claim default/data-app-0 cannot be restored: its backups are gone' check drill
mv "$T/gone" "$T/backups/volumes"

step "a dropped key, deleted snapshots, and a volume that nothing backs up"
openssl rand -base64 32 > "$T/other-key"
use_key "$T/other-key"
eventually says 'need an encryption key that the cluster no longer has' k status
cat "$T/other-key" >> "$T/key"
use_key "$T/key"
eventually k backup status
eventually check drill
rm "$T"/backups/*.snapshot
must k apply -f - <<END
{apiVersion: v1, kind: PersistentVolume, metadata: {name: host}, spec: {storageClassName: host, accessModes: [ReadWriteOnce], capacity: {storage: 1Mi}, hostPath: {path: /run/data}}}
---
{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: host}, spec: {storageClassName: host, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}}
END
eventually says 'persistentvolumeclaim/host in default: nothing backs up' k status
must k annotate pvc host backup.keelson.dev/enabled=false
eventually says 'was deleted from .* not by retention' k status
eventually check drill

step "a new location, with a role's credentials, that forbids deletion"
must $CURL -X POST "$AWS_ENDPOINT_URL/_lock"
location=s3://bucket/prod
must k patch backuppolicy default --type merge -p "{\"spec\": {\"location\": \"$location\", \"retention\": {\"count\": 1}}}"
eventually says 'KiB' k volume list data-app-0
must k patch backuppolicy default --type merge -p '{"spec": {"interval": "2s"}}'
eventually says RetentionDenied k get events -n kube-system
must k patch backuppolicy default --type merge -p '{"spec": {"interval": "1h"}}'
for _ in 1 2; do must k volume backup data-app-0; done
is_whole
eventually k backup status
passed
