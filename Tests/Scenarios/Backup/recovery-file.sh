# A server and an agent are lost. With the recovery file, one blank machine of another name becomes the cluster.
. "$(dirname "$0")/../Harness/machines.sh"
. "$SCENARIOS/Harness/bucket.sh"
. "$HERE/volume-helpers.sh"
plug new 0 9
bucket
mkdir "$T/old" "$T/manifests"
openssl rand -base64 32 > "$T/old/key"
echo 'letmein,carol,1,"system:masters"' > "$T/old/tokens"
echo "{apiVersion: apiserver.config.k8s.io/v1, kind: EncryptionConfiguration, resources: [{resources: [secrets],
    providers: [{aesgcm: {keys: [{name: one, secret: $(openssl rand -base64 32)}]}}]}]}" > "$T/old/at-rest.yaml"
echo '{apiVersion: v1, kind: ConfigMap, metadata: {name: declared}}' > "$T/manifests/declared.yaml"
with_bucket() { local -x ${S3?}; "$@"; }
with_bucket cluster s1 a1 -- --backup-dir s3://bucket/prod --encryption-key-file "$T/old/key" --manifests "$T/manifests" \
    --encryption-provider-config "$T/old/at-rest.yaml" --token-auth-file "$T/old/tokens" --node-label rack=one
import_hello
# An image of 40 MiB has three pieces, each larger than a request of the API may be.
mkdir "$T/large" && head -c 40M /dev/urandom > "$T/large/blob" && cp /bin/busybox "$T/large/"
must umoci init --layout "$T/oci"
must umoci new --image "$T/oci:large"
must umoci insert --image "$T/oci:large" "$T/large" /
must skopeo --insecure-policy copy -q "oci:$T/oci:large" "docker-archive:$T/large.tar:localhost/large:1"
must k image import --data-dir "$T/s1" "$T/large.tar"
digest=$(sha256sum < "$T/large/blob" | cut -c 1-64)
must k create secret generic login --from-literal password=hunter2
rows() { k exec -n "$1" app-0 -- cat /data/rows; }
for pair in shop:a1 bank:s1; do
    tenant "${pair%:*}"
    must k cordon "${pair#*:}"
    application "${pair%:*}" localhost/hello:1 /data 'exec sleep 9999'
    must k uncordon "${pair#*:}"
    must k exec -n "${pair%:*}" app-0 -- sh -c "echo ${pair%:*} > /data/rows"
done

step "a backup says what it holds, and a tenant sees only its own claims"
must k backup now monday
must says 'monday: complete' k backup list monday
for line in 'claim shop/data-app-0 +the backup of' 'image localhost/hello:1 of node a1 +its files' 'image localhost/large:1 of node s1 +its files' \
    'manifestset manifests +commit'; do
    must grep -E "$line" "$T/heard"
done
must says 'claim shop/data-app-0' as_tenant shop k backup list monday
must not grep -E 'bank|image' "$T/heard"
must not says 'claim bank' as_tenant shop k backup list monday -n bank
must fails_with 'only a cluster administrator' as_tenant shop k backup recovery-file "$T/stolen"
must not says stolen ls "$T"

step "status says when the recovery file is outdated"
must says 'There is no recovery file' k backup status
must k backup recovery-file "$T/cluster.recovery"
must says '^600$' stat -c %a "$T/cluster.recovery"
eventually k backup status
must k patch secret keelson-backup -n kube-system -p "{\"stringData\": {\"encryptionKey\": \"$(openssl rand -base64 32)\\n$(cat "$T/old/key")\"}}"
eventually fails_with 'recovery file of .* is outdated' k status
must k backup recovery-file "$T/cluster.recovery"
eventually k backup status
must k exec -n shop app-0 -- sh -c 'echo tuesday >> /data/rows'
must k backup now tuesday

step "both machines are lost"
for name in s1 a1; do
    kill -9 "${PIDS[$name]}"
    eventually is_down $name
    eventually on $name "$KEELSON" down --purge --data-dir "$T/$name"
    unset "PIDS[$name]"
done
rm -rf "$T/s1" "$T/a1" "$T/old" "$T/manifests" "$T/hello.tar" "$T/large.tar" "$T/oci"
at_exit 'on new "$KEELSON" down --purge --data-dir "$T/new" > /dev/null'
diagnose() { tail --lines 30 "$T/new/server.log"; }
recover() { on new unshare --uts sh -c 'hostname blank && exec "$@"' sh "$KEELSON" recover --data-dir "$T/new" "$@"; }
must fails_with 'is not a recovery file' recover /etc/passwd
must fails_with 'invalid --to "sunday"' recover "$T/cluster.recovery" --to sunday
must fails_with 'is not in s3://bucket/prod' recover "$T/cluster.recovery" --to r999999
must test ! -e "$T/new/recovery"
must fails_with 'The volume bank/data-app-0 has no data: its node a1 has not come back' recover "$T/cluster.recovery" -- --api-listen 10.9.0.9:6443
must grep -E 'The volume shop/data-app-0 is restored from the backup of .* old' "$T/heard"
must grep -E 'Any change to an object after .* is lost' "$T/heard"
must grep -F "cluster.recovery --data-dir $T/new --alone" "$T/heard"
export KUBECONFIG=$T/new/kubeconfig
must says '^Running: 2 pods' recover "$T/cluster.recovery" --alone
must says '^shop tuesday $' eval 'rows shop | tr "\n" " "'
must says '^bank$' rows bank
must k run large --image localhost/large:1 --restart Never --command -- /busybox sha256sum /blob
eventually says "^$digest " k logs large
must k delete pod large
must says '^aHVudGVyMg==$' field secret/login .data.password
must says one field node/s1 .metadata.labels.rack
eventually test -s "$T/manifests/declared.yaml"
must fails_with 'has a store already' recover "$T/cluster.recovery" --to monday

step "after a restart it has its flags, and the backups from before by their names"
must on new "$KEELSON" down --data-dir "$T/new"
must on new "$KEELSON" up --data-dir "$T/new"
must curl --silent --fail --insecure --header 'Authorization: Bearer letmein' https://10.9.0.9:6443/api/v1/secrets
eventually k restore -n shop --to monday --overwrite-volumes --yes
eventually says '^shop $' eval 'rows shop | tr "\n" " "'
eventually says 'last recovery file' k backup status
must not grep outdated "$T/heard"

step "a recovery to before the change of the key keeps the newer key"
must on new "$KEELSON" down --data-dir "$T/new"
must says '^Running' recover "$T/cluster.recovery" --replace --to monday --timeout 1s -- --api-listen 10.9.0.9:6443
keys() { k get secret keelson-backup -n kube-system -o 'jsonpath={.data.encryptionKey}' | base64 -d | grep -c .; }
eventually says '^2$' keys
passed
