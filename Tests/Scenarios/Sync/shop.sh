# The reference application under a set, beside a second one in its namespace: a commit, a crash, an outage of git, and a migration at the start that fails.
. "$(dirname "$0")/../Harness/harness.sh"
. "$SCENARIOS/Shop/shop.sh"
PATH=$ROOT/.build/tools/kubectl/bin:$PATH
neighbour
SHOP_ADDRESS=192.0.2.2
must k up --runtime containerd
import_shop
must git init -qb main "$T/git/team"
git daemon --listen=127.0.0.1 --base-path="$T/git" --export-all > /dev/null 2>&1 & disown
cd "$T/git/team" || exit 1
cp -r "$SHOP/manifests" base
mkdir shop blog
claim() { echo "{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: $1, labels: {${2:-}}}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}}"; }
cat > blog/all.yaml <<END
$(claim posts)
---
$(claim cache 'velero.io/exclude-from-backup: "true"')
---
{apiVersion: apps/v1, kind: Deployment, metadata: {name: blog}, spec: {selector: {matchLabels: {app: blog}}, template: {metadata: {labels: {app: blog}}, spec: {
  terminationGracePeriodSeconds: 0, volumes: [{name: posts, persistentVolumeClaim: {claimName: posts}}, {name: cache, persistentVolumeClaim: {claimName: cache}}],
  containers: [{name: c, image: "localhost/shop-api:1", command: [sh, -c, "sleep 1d"], volumeMounts: [{name: posts, mountPath: /posts}, {name: cache, mountPath: /cache}]}]}}}}
END
# release GREETING [SQL]: with SQL, the API migrates when it starts, and then exits.
release() {
    local container="name: api, env: [{name: GREETING, value: $1}]"
    [ -z "${2:-}" ] || container+=", command: [sh, -c, 'psql -c \"$2\"; exit 1']"
    echo "{resources: [../base], patches: [{path: api.yaml}]}" > shop/kustomization.yaml
    echo "{apiVersion: apps/v1, kind: Deployment, metadata: {name: api, namespace: shop}, spec: {template: {spec: {containers: [{$container}]}}}}" > shop/api.yaml
    git add . && must git -c user.name=test -c user.email=test@example.org commit -qm "$1"
}
release first
for name in blog shop; do must k sync add $name --git git://127.0.0.1/team --path $name -n shop --min-ready 2s --interval 2s; done
eventually says '^first$' shop /
upload 8
write_orders

step "a good commit is Ready, through an outage of git and a crash of the server"
mv "$T/git" "$T/away"
release second
eventually says SourceUnavailable k sync list
mv "$T/away" "$T/git"
eventually says second k get deployment api -n shop -o json
crash_server
must k up --runtime containerd
must k sync trigger shop
eventually says '^second$' shop /
must not says 'RolledBack|Failed' k sync show shop

step "a commit that has migrated stays, although it fails"
cp "$T/orders" "$T/committed"
must k patch manifestset shop --type merge -p '{"spec": {"timeout": "15s"}}'
release third 'alter table if exists orders rename to purchases'
must fails_with 'It stays applied.*keelson restore --to before-commit-' k sync trigger shop
backup=$(grep -o 'restore --to before-commit-[a-z0-9-]*' "$T/heard" | tail -1 | cut -d ' ' -f 3)
must grep 'persistentvolumeclaim/cache in shop was not backed up' "$T/heard"
must says purchases k get deployment api -n shop -o json
must says '^Ready$' field manifestset/blog '.status.conditions[0].reason'
stop_orders

step "one command takes back program and data, and names every claim"
must k restore --to "$backup" --yes
cp "$T/said" "$T/restored"
cat "$T/restored"
for line in 'data +persistentvolumeclaim/data-db-0' 'data +persistentvolumeclaim/uploads' 'data +persistentvolumeclaim/posts .*manifestset/blog' 'persistentvolumeclaim/cache .*keeps its present data'; do
    must grep -E "$line" "$T/restored"
done
eventually says '^second$' shop /
shop_has /orders "$T/committed"
shop_has /uploads "$T/uploads"

step "both sets go on"
must k patch manifestset shop --type merge -p '{"spec": {"timeout": "5m"}}'
release fourth
for name in blog shop; do must k sync trigger $name; done
eventually says '^fourth$' shop /
shop_has /orders "$T/committed"
passed
