# What a set does around the backup of a commit: it waits for one that fails, and a restore takes back program and data.
. "$(dirname "$0")/../Harness/harness.sh"
mkdir /run/data "$T/git"
must k up --runtime process
must git init -qb main "$T/git/shop"
git daemon --listen=127.0.0.1 --base-path="$T/git" --export-all > /dev/null 2>&1 & disown
cd "$T/git/shop" || exit 1
pod() {
    echo "terminationGracePeriodSeconds: 0, volumes: [{name: data, persistentVolumeClaim: {claimName: data}}],
      containers: [{name: c, image: host, command: [sh, -c, '$1'], volumeMounts: [{name: data, mountPath: /run/data}]}]"
}
# commit DATABASE JOB: their commands.
commit() {
    cat > all.yaml <<END
{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}}
---
{apiVersion: apps/v1, kind: Deployment, metadata: {name: db}, spec: {strategy: {type: Recreate}, selector: {matchLabels: {app: db}},
 template: {metadata: {labels: {app: db}}, spec: {$(pod "$1")}}}}
---
{apiVersion: batch/v1, kind: Job, metadata: {name: init, annotations: {keelson.dev/replace: "true"}},
 spec: {backoffLimit: 0, template: {spec: {restartPolicy: Never, $(pod "$2")}}}}
END
    git add . && must git -c user.name=test -c user.email=test@example.org commit -qm change
}
rows() { k exec -n shop deploy/db -- cat /run/data/rows | xargs; }
seed='echo seed >> /run/data/rows'
commit 'sleep 1d' "$seed"
must k sync add shop --git git://127.0.0.1/shop -n shop --min-ready 1s
must k exec -n shop deploy/db -- sh -c 'echo user >> /run/data/rows'

step "the last Ready commit is enforced while the backup fails, and a trigger tries again"
must mount --bind "$DATA-backups" "$DATA-backups"
must mount -o remount,ro,bind "$DATA-backups"
commit 'sleep 2d' "$seed"
must fails_with 'because the backup before it fails' k sync trigger shop
must k delete deployment db -n shop --wait=false
eventually says 'Corrected' k sync show shop
eventually says 'sleep 1d' k get deployment db -n shop -o json
must umount "$DATA-backups"
must k sync trigger shop
must says 'sleep 2d' k get deployment db -n shop -o json

step "the Job of the earlier commit does not run again on the restored data"
commit 'sleep 3d' 'echo half >> /run/data/rows; exit 1'
must fails_with 'keelson restore --to before-commit-' k sync trigger shop
backup=$(k sync show shop | grep -om1 'before-commit-[a-z0-9-]*' | head -1)
must says 'stop +job/init' k restore --to "$backup" --yes
undo=$(grep -o 'restore --undo .*' "$T/heard")
commit 'sleep 2d' "$seed"
must not says job/init k plan --set shop
must k sync trigger shop
must k down
must k up --runtime process
must k sync trigger shop
must fails_with NotFound k get job init -n shop
eventually says '^seed user$' rows

step "the undo works as printed"
read -ra words <<< "$undo"
must k "${words[@]}" --yes
eventually says '^seed user half$' rows

step "a fix that waits for its backup does not bring back the program from before a failed commit"
must k sync resume shop
must mount --bind "$DATA-backups" "$DATA-backups"
must mount -o remount,ro,bind "$DATA-backups"
commit 'sleep 4d' 'exit 1'
must fails_with 'because the backup before it fails' k sync trigger shop
must fails_with 'It stays applied' k sync trigger shop --without-backup
commit 'sleep 5d' true
must fails_with 'because the backup before it fails' k sync trigger shop
sleep 2
must says 'sleep 4d' k get deployment db -n shop -o json
must umount "$DATA-backups"
passed
