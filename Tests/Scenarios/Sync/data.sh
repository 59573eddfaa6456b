# What a set does around the backup of a commit: it waits for one that fails, and a restore takes back program and data.
. "$(dirname "$0")/../Harness/harness.sh"
. "$SCENARIOS/Shop/shop.sh"
PATH=$ROOT/.build/tools/kubectl/bin:$PATH
neighbour
must k up --runtime containerd
import_shop
must git init -qb main "$T/git/shop"
git daemon --listen=127.0.0.1 --base-path="$T/git" --export-all > /dev/null 2>&1 & disown
cd "$T/git/shop" || exit 1
cp -r "$SHOP/manifests" base
mkdir shop
echo '{resources: [../base], patches: [{path: api.yaml}, {path: job.yaml}]}' > shop/kustomization.yaml
# commit GREETING ROW CODE: the Job adds this row to the table steps, and exits with that code.
commit() {
    echo "{apiVersion: apps/v1, kind: Deployment, metadata: {name: api, namespace: shop},
        spec: {template: {spec: {containers: [{name: api, env: [{name: GREETING, value: $1}]}]}}}}" > shop/api.yaml
    cat > shop/job.yaml <<END
{apiVersion: batch/v1, kind: Job, metadata: {name: migrate, namespace: shop, annotations: {keelson.dev/replace: "true"}},
 spec: {backoffLimit: 0, template: {spec: {restartPolicy: Never, containers: [{name: migrate, command: [sh, -c,
  "until psql -c 'create table if not exists steps (id serial, name text)'; do sleep 1; done; psql -c \"insert into steps (name) values ('$2')\"; exit $3"]}]}}}}
END
    git add . && must git -c user.name=test -c user.email=test@example.org commit -qm change
}
sql() { k exec -n shop deployment/api -- psql -qAtX -v ON_ERROR_STOP=1 -c "$1"; }
rows() { sql "select string_agg(name, ' ' order by id) from steps"; }
greeting() { k get deployment api -n shop -o 'jsonpath={.spec.template.spec.containers[0].env[0].value}'; }
commit first seed 0
must k sync add shop --git git://127.0.0.1/shop --path shop -n shop --min-ready 1s
must sql "insert into steps (name) values ('user')"

step "the last Ready commit is enforced while the backup fails, and a trigger tries again"
must mount --bind "$DATA-backups" "$DATA-backups"
must mount -o remount,ro,bind "$DATA-backups"
commit second seed 0
must fails_with 'because the backup before it fails' k sync trigger shop
must k delete deployment api -n shop --wait=false
eventually says 'Corrected' k sync show shop
eventually says '^first$' greeting
must umount "$DATA-backups"
must k sync trigger shop
must says '^second$' greeting

step "the Job of the earlier commit does not run again on the restored data"
commit third half 1
must fails_with 'keelson restore --to before-commit-' k sync trigger shop
backup=$(k sync show shop | grep -om1 'before-commit-[a-z0-9-]*' | head -1)
must says 'stop +job/migrate' k restore --to "$backup" --yes
undo=$(grep -o 'restore --undo .*' "$T/heard")
commit second seed 0
must not says job/migrate k plan --set shop
must k sync trigger shop
must k down
must k up --runtime containerd
must k sync trigger shop
must fails_with NotFound k get job migrate -n shop
eventually says '^seed user$' rows

step "the undo works as printed"
read -ra words <<< "$undo"
must k "${words[@]}" --yes
eventually says '^seed user half$' rows

step "a fix that waits for its backup does not bring back the program from before a failed commit"
must k sync resume shop
must mount --bind "$DATA-backups" "$DATA-backups"
must mount -o remount,ro,bind "$DATA-backups"
commit fourth half 1
must fails_with 'because the backup before it fails' k sync trigger shop
must fails_with 'It stays applied' k sync trigger shop --without-backup
commit fifth fix 0
must fails_with 'because the backup before it fails' k sync trigger shop
sleep 2
must says '^fourth$' greeting
must umount "$DATA-backups"
passed
