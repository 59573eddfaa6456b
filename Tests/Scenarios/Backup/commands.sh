# bash commands.sh KEELSON [stock]: a named backup outlives retention, and brings back objects and volumes.
. "$(dirname "$0")/../Harness/harness.sh"
if [ "${2:-}" = stock ]; then
    . "$HERE/stock-volume-helpers.sh"
    stock_with_disks
    location=s3://bucket/commands
    export "${S3[@]?}"
    openssl rand -base64 32 > "$T/key"
    must fails_with 'keelson backup install' k backup now
    must says 'for 30 days' k backup install --to "$location" --encryption-key-file "$T/key" --groups system:authenticated
    restricted shop
    stateful shop localhost/hello:1 'exec sleep 9999'
    keep_one() { k backup install --backup-keep 1 --backup-keep-daily 0 --backup-interval 10s; }
else
    . "$HERE/volume-helpers.sh"
    cluster -- --backup-dir "$T/backups"
    import_hello
    eventually says 'for 30 days' k backup list
    location=$T/backups
    policy "$location" 'continuous: true'
    must k create namespace shop
    application shop localhost/hello:1 /data 'exec sleep 9999'
    keep_one() { k patch backuppolicy default --type merge -p '{"spec": {"interval": "10s", "retention": {"count": 1, "daily": 0}}}'; }
fi
inside() { k exec -n shop app-0 -- sh -ec "$1"; }
write() { must inside "echo $1 > /data/rows"; must k apply -n shop -f - <<< "{apiVersion: v1, kind: ConfigMap, metadata: {name: rows}, data: {text: $1}}"; }
holds() { eventually says "^$1$" inside 'cat /data/rows'; must says "^$1$" k get configmap rows -n shop -o 'jsonpath={.data.text}'; }
must k create rolebinding ann -n shop --clusterrole edit --user ann

step "wrong input"
for name in r12 10m Upper a_b ../x; do must fails_with 'invalid name' k backup now "$name"; done
must fails_with 'invalid --keep-for' k backup now --keep-for soon
must fails_with 'administrator' k backup now --as ann
must fails_with 'administrator' k backup prune --as ann
must fails_with 'no backup is named' k backup prune unknown
must fails_with 'keelson backup list' k restore -n shop --to unknown --yes

step "a name means the objects and the data of its moment"
write first
must k backup now first
must fails_with 'exists already' k backup now first
write second
must k backup now brief --keep-for 1s
must k restore -n shop --to first --overwrite-volumes --yes
holds first

step "retention spares it, and removes an expired one"
write third
must keep_one
eventually not says '^brief' k backup list --from "$location"
for _ in 1 2 3; do eventually k volume backup data-app-0 -n shop; done
must says '^first' k backup list --as ann
must not says "$location" k backup list --as ann
[ "${2:-}" = stock ] || must etcdctl --endpoints "unix://$T/s1/store.sock" compact "$(newest | tr -d r)"
must k restore -n shop --to first --overwrite-volumes --yes --as ann
holds first
must k delete namespace shop
must k restore -n shop --to first --from "$location" --encryption-key-file "$T/key" --yes
holds first

step "verify and prune"
eventually k backup verify --encryption-key-file "$T/key"
must fails_with 'key' k backup verify
must says 'would remove the backup' k backup prune first --dry-run
must says '^first' k backup list
must says 'removed the backup' k backup prune first
must not says '^first' k backup list
passed
