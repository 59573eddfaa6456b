# The history API and its commands, from the store and from the backup: for a tenant, with Secrets
# encrypted at rest, after a compaction and after a restart.
. "$(dirname "$0")/../Harness/harness.sh"
openssl rand -base64 32 > "$T/backup.key"
cat > "$T/encryption.yaml" <<END
{apiVersion: apiserver.config.k8s.io/v1, kind: EncryptionConfiguration,
 resources: [{resources: [secrets], providers: [{aesgcm: {keys: [{name: one, secret: "$(openssl rand -base64 32)"}]}}]}]}
END
up() { k up --runtime process --encryption-provider-config "$T/encryption.yaml" "$@"; }
team() { as_tenant team k "$@"; }
newest() { k get --raw /keelson/v1/history | sed -E 's/^\{"revision":([0-9]+).*/\1/'; }
compact() { must etcdctl --endpoints "unix://$DATA/store.sock" --command-timeout 120s compact "$(newest)"; }
archived() { k snapshot log "$T/backups" --encryption-key-file "$T/backup.key" | grep -- "$1"; }
# A server dates a revision when it sees it, which is a little after its write has returned.
is_dated() { [ "$(k history -A --limit 1 -o json | grep '"time"')" = "$(sleep 0.1; k history -A --limit 1 -o json | grep '"time"')" ]; }
now() { eventually is_dated; date -u +%Y-%m-%dT%H:%M:%S.%3NZ; sleep 0.01; }

step "without a continuous backup, history ends at the store's compaction"
must up --backup-continuous=false
must k create configmap early --from-literal=a=1
early=r$(newest)
must k delete configmap early
must says '^1$' k get configmap early --at "$early" -o 'jsonpath={.data.a}'
compact
must fails_with 'reaches back to .*--backup-continuous' k get configmap early --at "$early"
must fails_with 'reaches back to' k get configmaps --at 1h
must says 'No changes found' k history configmap/early
must k down

step "a tenant's mistakes"
must up --backup-dir "$T/backups" --backup-continuous --encryption-key-file "$T/backup.key"
eventually says 'r[0-9]+.snapshot' ls "$T/backups"
must k create namespace team
must k create secret generic predecessor -n team --from-literal=a=b
former=r$(newest)
must k delete namespace team --timeout=170s
tenant team
must k create configmap foreign
must team create configmap settings --from-literal=colour=red
must team label configmap settings tier=front
must team create secret generic password --from-literal=word=one
must team create deployment web --image example.invalid/web --replicas 0
must team create service clusterip web --tcp 80
must team create job once --image example.invalid/web
address=$(as_tenant team field service/web .spec.clusterIP)
eventually says '^web-' team get replicasets
good=r$(newest) time=$(now)
must team patch configmap settings -p '{"data":{"colour":"blue"}}' --field-manager painter
must team patch secret password -p '{"stringData":{"word":"two"}}'
must team delete configmap/settings deployment/web service/web job/once
must team create service clusterip squatter --tcp 80 --clusterip "$address"

past() {
    for moment in "$good" "$time"; do
        must says '^red$' team get configmap settings --at "$moment" -o 'jsonpath={.data.colour}'
        must says '^b25l$' team get secret password --at "$moment" -o 'jsonpath={.data.word}'
    done
    must says '^web +0/0' team get deployments --at "$good"
    must says '^configmap/settings$' team get configmaps -l tier=front --at "$good" -o name
    must not says kube-root team get configmaps -l tier=front --at "$good"
    must fails_with NotFound team get service squatter --at "$good"
    must says 'added +configmap/settings' team history configmap/settings
    must says 'team +modified +configmap/settings +painter +data.colour' team history configmap/settings
    must says 'team +deleted +configmap/settings' team history configmap settings --since "$time" --limit 1
    must not says 'added|modified' team history configmap/settings --limit 1
    must not says 'deleted|painter' team history configmap/settings --until "$good"
    must says '<controller> +modified' team history deployment/web
    must test "$(team history deployment/web --no-controllers 2> /dev/null | awk 'NR > 1 {print $3, $4}' | xargs)" = 'team added team deleted'
    must says 'secret/password' team history
    must not says 'foreign|predecessor' team history
    must not says predecessor team get secrets --at "$former"
    must fails_with NotFound team get secret predecessor --at "$former"
    must says predecessor k get secrets -n team --at "$former"
    must fails_with Forbidden team get configmaps -n default --at "$good"
    must fails_with Forbidden team get configmaps -A --at "$good"
    must fails_with Forbidden team history -A
    must fails_with Forbidden team history nodes
    must says '^    .data.word: "\*\*\*" -> "\*\*\*"$' team history --restore "$time" --dry-run
    must says '^Plan: 4 to create, 1 to change, ' team history --restore "$good" --dry-run
}
step "from the store"
past
step "from the backup, after a compaction"
eventually archived squatter
compact
past
must says '"source":"backup"' k get --raw /keelson/v1/history
step "from the backup, after a restart"
must k down
eventually up --encryption-key-file "$T/backup.key"
eventually team get configmaps --at "$good"
past

step "restoring"
must says 'create services team/web .with a new address' team history --restore "$time"
must says '^red$' as_tenant team field configmap/settings .data.colour
must says '^b25l$' as_tenant team field secret/password .data.word
must team get deployment/web job/once service/squatter
must says '^same +configmaps team/settings' team history configmap/settings --restore "$good"
must team delete job once
eventually says '^No resources' team get pods
must k delete namespace team --timeout=170s
must k history -n team --restore "$good"
eventually says '^red$' as_tenant team field configmap/settings .data.colour

step "an impersonator and the user of a restore are named"
before=r$(newest)
must k label configmap settings -n team by=proxy --as team
must says 'kubernetes-admin as team +modified' team history configmap/settings --limit 1
must k restore configmap/settings -n team --to "$before" --yes
must says 'kubernetes-admin +modified' team history configmap/settings --limit 1

step "wrong input"
must fails_with 'expected an RFC 3339 time' k get pods --at 4711
must fails_with 'in the future' k get pods --at 2999-01-01T00:00:00Z
must fails_with 'in the future' k get pods --at r99999999
must fails_with 'cannot be combined' k get pods --at 1s -w
must fails_with 'needs --restore' k history --dry-run
must fails_with 'nothing to restore' k history configmap/none --restore "$good"
must fails_with 'unknown parameter "namespce"' k get --raw '/keelson/v1/history/changes?namespce=a'
must fails_with "may not contain '/'" k get --raw '/keelson/v1/history/objects?namespace=a/b'
must fails_with 'limit must be' k get --raw '/keelson/v1/history/changes?limit=0'

step "a damaged backup is an error that does not name its location"
must k down
find "$T/backups" -name '*.segment' -exec truncate --size 70 {} +
eventually up --encryption-key-file "$T/backup.key"
eventually fails_with 'the backup cannot be read' k get configmaps --at "$good"
must not grep -q backups "$T/heard"
must k get configmaps --at "r$(newest)"
passed
