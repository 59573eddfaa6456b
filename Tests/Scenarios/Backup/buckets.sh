# bash buckets.sh KEELSON [SCHEME...]: objects and a volume go through rclone to SFTP, and to stand-ins for GCS and Azure Blob, and come back.
. "$(dirname "$0")/../Harness/harness.sh"
. "$HERE/volume-helpers.sh"
PATH=$ROOT/.build/tools/rclone/bin:$ROOT/.build/tools/openssh/bin:$PATH
mkdir -p "$T/cloud/sftp" "$T/.ssh" /run/data
run_python cloud_buckets "$T/cloud" 2> "$T/cloud.log" & disown
for name in host user; do must ssh-keygen -t ed25519 -N '' -f "$T/$name"; done
# rclone would prefer this key, which known_hosts lacks.
must ssh-keygen -t ecdsa -N '' -f "$T/unlisted"
# As root, sshd would need an account of its own.
unshare --map-user 65534 --map-group 65534 "$(command -v sshd)" -De -f /dev/null -h "$T/host" -h "$T/unlisted" -o ListenAddress=127.0.0.1:2022 -o PidFile=none \
    -o StrictModes=no -o "AuthorizedKeysFile=$T/user.pub" -o 'Subsystem=sftp internal-sftp' 2> "$T/sftp.log" & disown
eventually grep -q listening "$T/sftp.log"
export GCE_METADATA_HOST=127.0.0.1:9000 RCLONE_GCS_ENDPOINT=http://127.0.0.1:9000/storage/v1/ RCLONE_SFTP_KEY_FILE=$T/user
export AZURE_STORAGE_ACCOUNT=account AZURE_STORAGE_KEY=a2V5 RCLONE_AZUREBLOB_ENDPOINT=http://127.0.0.1:9000/account
declare -A locations=([sftp]="sftp://nobody@127.0.0.1:2022$T/cloud/sftp/prod" [gs]=gs://bucket/prod [azblob]=azblob://bucket/prod)

must fails_with 'without a password' k snapshot list sftp://ann:secret@127.0.0.1/prod
must fails_with "needs the server's host key" k snapshot list "${locations[sftp]}"
echo "[127.0.0.1]:2022 $(cat "$T/user.pub")" > "$T/.ssh/known_hosts"
must fails_with 'key mismatch' k snapshot list "${locations[sftp]}"
echo "[127.0.0.1]:2022 $(cat "$T/host.pub")" > "$T/.ssh/known_hosts"
must k snapshot list "${locations[sftp]}"
must ssh-keygen -H -f "$T/.ssh/known_hosts"
must k snapshot list "${locations[sftp]}"
AZURE_STORAGE_ACCOUNT=other must fails_with AuthenticationFailed k snapshot list "${locations[azblob]}"
AZURE_STORAGE_KEY='' AZURE_STORAGE_SAS_TOKEN='?sv=2022-11-02&sig=shared' must k snapshot list "${locations[azblob]}"
RCLONE_SFTP_KEY_FILE=/dev/null must fails_with 'is empty' k snapshot list "${locations[sftp]}"
GOOGLE_APPLICATION_CREDENTIALS=$T/user must fails_with 'not a Google credentials file' k snapshot list "${locations[gs]}"
# As PowerShell saves it.
sed 's/$/\r/' "$T/user" | iconv --to-code UTF-16 > "$T/saved"
export RCLONE_SFTP_KEY_FILE=$T/saved

openssl rand -base64 32 > "$T/key"
key=(--encryption-key-file "$T/key")
schemes=("${@:2}")
[ $# -gt 1 ] || schemes=(sftp gs azblob)
for scheme in "${schemes[@]}"; do
    step "$scheme"
    location=${locations[$scheme]}
    must fails_with 'need an encryption key' k up --runtime process --backup-dir "$location"
    must k up --runtime process --backup-dir "$location" --backup-continuous "${key[@]}"
    must k create namespace shop
    application shop host /run/data 'sleep 9999'
    must k exec -n shop app-0 -- sh -c 'head -c 10000000 /dev/urandom > /run/data/rows'
    sum=$(k exec -n shop app-0 -- cksum /run/data/rows)
    must k annotate pod app-0 -n shop 'pre.hook.backup.velero.io/command=["touch", "/run/data/flushed"]'
    hooked() { k volume backup data-app-0 -n shop && says 'between hooks' k backup status; }
    eventually hooked
    must k apply -n shop -f - <<< '{apiVersion: v1, kind: ConfigMap, metadata: {name: cache, labels: {velero.io/exclude-from-backup: "true"}}}'
    eventually k get configmap cache -n shop --from "$location" "${key[@]}"
    must k annotate pod app-0 -n shop backup.velero.io/backup-volumes-excludes=data
    must says backup-volumes-excludes k backup status
    must k down --purge
    must rm -rf "$DATA"
    must k snapshot verify "$location" "${key[@]}"
    must k up --runtime process
    must k restore -n shop --from "$location" "${key[@]}" --yes
    must says "^$sum$" k exec -n shop app-0 -- cksum /run/data/rows
    must k exec -n shop app-0 -- test -e /run/data/flushed
    must fails_with NotFound k get configmap cache -n shop
    must k down --purge
    must rm -rf "$DATA"
    pack=$(find "$T/cloud/$scheme" -path '*/data/*' -type f | head -n 1)
    printf changed | dd of="$pack" conv=notrunc status=none
    must fails_with "${pack##*/} is damaged" k snapshot verify "$location" "${key[@]}"
done
eventually not pgrep --full 'rclone rcd'
passed
