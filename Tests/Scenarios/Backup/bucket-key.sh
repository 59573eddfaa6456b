# A bucket gets no plain files unless they are allowed, and never the key that is about to lock it.
. "$(dirname "$0")/../Harness/machines.sh"
. "$SCENARIOS/Harness/bucket.sh"
plug s1 0 1
bucket
export ${S3?}
openssl rand -base64 32 > "$T/key"
server=(server --roles 'store,api' --api-listen 10.9.0.1:6443)
policy() { k patch backuppolicy default --type merge -p "{\"spec\": $1}"; }
check() { k "${server[@]}" --data-dir "$T/s1" --check "$@"; }
is_plain() { k snapshot log s3://bucket/prod --since 10m "configmaps/$1" | grep create; }

step "a new bucket is refused"
refused 'need an encryption key' s1 "${server[@]}" --backup-dir s3://bucket/prod
must fails_with 'need an encryption key' k store --data-dir "$T/store" --backup-dir s3://bucket/prod
start s1 "${server[@]}" --default-backup-dir "$T/backups"
eventually says '^[0-9]+$' field backuppolicy/default .status.lastSnapshotRevision
must fails_with 'need an encryption key' k backup run --once --to s3://bucket/prod
must fails_with 'need an encryption key' check --backup-dir s3://bucket/prod
must fails_with 'spec.secretName: Required' policy '{"location": "s3://bucket/prod"}'
must k create secret generic login -n kube-system --from-literal "AWS_ENDPOINT_URL=$ENDPOINT" \
    --from-literal AWS_ACCESS_KEY_ID=test --from-literal AWS_SECRET_ACCESS_KEY=secret
must policy '{"location": "s3://bucket/prod", "secretName": "login"}'
eventually fails_with 'need an encryption key' k status
must fails_with 'no backups found' k backup list --from s3://bucket/prod
must policy "{\"location\": \"$T/backups\", \"secretName\": null}"
stop s1
refused 'need an encryption key' s1 "${server[@]}" --backup-dir s3://bucket/prod

step "plain files go on without the setting, but as a problem, and no upgrade passes"
start s1 "${server[@]}" --backup-dir s3://bucket/prod --backup-encryption none
eventually says '\.snapshot' k snapshot list s3://bucket/prod
must check
must k annotate backuppolicy default backup.keelson.dev/encryption-
must fails_with "not encrypted: .* all Secrets, the cluster's CA key" check
stop s1; start s1 "${server[@]}" --backup-dir s3://bucket/prod
must k create configmap plain
eventually is_plain plain
eventually fails_with 'are not encrypted' k status

step "a key that is deleted again is never archived"
must k create secret generic mistake -n kube-system --from-file "encryptionKey=$T/key"
eventually fails_with 'kube-system/mistake has an encryptionKey' k status
must k delete secret mistake -n kube-system
must fails_with 'kube-system/mistake has an encryptionKey' k backup now early
must etcdctl --endpoints "unix://$T/s1/store.sock" compact "$(k create configmap last -o 'jsonpath={.metadata.resourceVersion}')"
eventually not says encryptionKey k get backuppolicy default -o 'jsonpath={.status.errors}'
eventually k get configmap last --from s3://bucket/prod
must not says mistake k snapshot log s3://bucket/prod --since 10m -n kube-system secrets

step "a key that is added later is archived only under itself"
must k create secret generic backups -n kube-system --from-file "encryptionKey=$T/key"
eventually fails_with 'kube-system/backups has an encryptionKey' k status
must fails_with 'kube-system/backups has an encryptionKey' k backup now early
must not says backups k snapshot log s3://bucket/prod --since 10m -n kube-system secrets
must policy '{"secretName": "backups"}'
must k create configmap locked
eventually archived locked "$T/key"
must archived plain "$T/key"
must check
passed
