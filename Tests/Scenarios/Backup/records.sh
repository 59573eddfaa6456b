# On a new cluster without backup flags: what a backup holds, what its name gives, and what `verify` notices.
. "$(dirname "$0")/../Harness/harness.sh"
. "$HERE/volume-helpers.sh"
BACKUPS=$DATA-backups
mkdir /run/data "$T/manifests"
must says 'does not survive the loss of this disk' k up --runtime process --manifests "$T/manifests"
inside() { k exec -n "$1" app-0 -- sh -c "cd /run/data; $2"; }
directory() { echo "$DATA/node/volumes/$(volume_of "$1")"; }
limit() { k patch backuppolicy default --type merge -p "{\"spec\": {\"volumes\": {\"maxLocalSize\": \"$1\"}}}"; }
must k create namespace shop
application shop host /run/data 'exec sleep 9999'
must inside shop 'echo monday > rows; head -c 3000000 /dev/urandom > big'

step "a volume that does not fit is refused before it takes any room"
must fails_with 'must be a quantity' limit much
must limit 2Mi
must fails_with 'do not fit: .* Raise spec.volumes.maxLocalSize' k backup now cramped
must says '^cramped .* partial$' k backup list
must not says /data/ find "$BACKUPS/volumes"
must limit 1Gi

step "a directory that is nearly full is a problem, and costs no backup that would free nothing"
for _ in 1 2 3 4; do must k volume backup data-app-0 -n shop; done
must limit 3200Ki
for _ in 1 2; do must k volume backup data-app-0 -n shop; done
eventually fails_with 'volume backups take 9[0-9]% of their limit' k status
must test "$(k volume list data-app-0 -n shop | tail -n +2 | wc -l)" -ge 6
must limit 1Gi
eventually not says 'of their limit' k backup status

step "backups leave room on their disk"
mkdir "$T/small" && must mount -t tmpfs -o size=3m tmpfs "$T/small"
at_exit 'umount --lazy "$T/small"'
move() { k patch backuppolicy default --type merge -p "{\"spec\": {\"location\": \"$1\"}}"; }
must move "$T/small"
eventually fails_with 'would leave the disk of the backup directory nearly full' k volume backup data-app-0 -n shop
must move "$BACKUPS"
eventually k volume backup data-app-0 -n shop

must grep --quiet '"N":1024,' "$BACKUPS"/volumes/*/keys/*

step "two commands at once both succeed"
k backup now > "$T/other" 2>&1 & other=$!
must k backup now monday
wait $other || fail "$(cat "$T/other")"
must says 'monday: complete' k backup list monday
must says 'claim shop/data-app-0 +the backup of' k backup status --from "$BACKUPS"

step "with any one file removed or damaged, verify fails, or the backup restores"
must k down
cp -a "$BACKUPS" "$T/whole"
must k up --runtime process --manifests "$T/manifests"
running shop
must k backup verify --from "$T/whole"
count=0
for file in $(cd "$T/whole" && find . -type f ! -name '*.segment'; find . -name '*.segment' | sort | sed -n '1p;3p;$p'); do
    for harm in remove damage; do
        rm -rf "$T/copy" && cp -a "$T/whole" "$T/copy"
        if [ $harm = remove ]; then rm "$T/copy/$file"; else printf 'XXXX' | dd of="$T/copy/$file" bs=1 seek=$(($(stat -c %s "$T/copy/$file") / 2)) conv=notrunc status=none; fi
        before=$(find "$T/copy" -type f | sort)
        k backup verify --from "$T/copy" > /dev/null 2>&1; code=$?
        must test "$before" = "$(find "$T/copy" -type f | sort)"
        [ $code = 0 ] || continue
        # No backup needs the note of the archive's end, and the content of a name's index is never read.
        [[ $file = ./ends/* || ( $harm = damage && $file = ./named/* ) ]] || fail "verify passes after a $harm of $file"
        must k backup list --from "$T/copy"
        grep -q '^monday ' "$T/said" || continue
        count=$((count + 1))
        step "verify passes after a $harm of $file"
        must k restore -n shop --from "$T/copy" --to monday --to-namespace "copy-$count" --yes
        must says '^monday$' inside "copy-$count" 'cat rows'
        must k delete namespace "copy-$count" --wait=false
    done
done

step "a name gives that backup's data, or fails"
must inside shop 'echo spoiled > rows'
must fails_with 'the backup cramped has no data of claim shop/data-app-0: .*do not fit' k restore -n shop --to cramped --overwrite-volumes --yes
must k volume backup data-app-0 -n shop
must k delete namespace shop
must says 'restored from the backup of .* old. For its data as of its deletion, run: keelson volume recover' k restore -n shop --to monday --yes
must says '^monday$' inside shop 'cat rows'

step "the rejected data does not return when the directory is lost"
must k scale statefulset app -n shop --replicas 0
eventually says 'No resources' k get pods -n shop
rm -rf "$(directory shop)"
sleep 1
must k restore -n shop --to 1ms --yes
must says '^monday$' cat "$(directory shop)/rows"
must k scale statefulset app -n shop --replicas 1
running shop

step "Ctrl-C cancels an overwrite"
must inside shop 'head -c 150000000 /dev/urandom > big'
must k backup now large
must inside shop 'rm big; echo tuesday > rows'
env --default-signal "$KEELSON" restore -n shop --to large --overwrite-volumes --yes > "$T/cancelled" 2>&1 & command=$!
until pkill -STOP --full 'restic .* restore '; do must kill -0 $command; sleep 0.05; done
kill -INT $command
wait $command && fail "the command has succeeded"
pkill -CONT --full 'restic .* restore '
must grep 'the restore was cancelled, and the volume is unchanged' "$T/cancelled"
eventually says 'data-app-0 .* ok$' k volume list -n shop
must says '^tuesday$' inside shop 'cat rows'

step "restore points have names too"
must k create configmap note -n shop --from-literal day=tuesday
must k restore -n shop --to large --prune --yes
must says '^before-restore-' k backup list
point=$(grep -om1 '^before-restore-[0-9a-f]*' "$T/heard")
earlier=$(grep -o '^before-restore-[0-9a-f]*' "$T/heard" | sed -n 2p)
must says 'configmaps shop/note' k backup list "$point"
must says '^claim shop/data-app-0 +the backup of' k backup list "$earlier"
echo damaged > "$HOME/.keelson/restore-points/9999.snapshot"
must fails_with 'restore point .*9999.snapshot cannot be read' k backup verify
rm "$HOME/.keelson/restore-points/9999.snapshot"
must k restore --to "$point" --yes
must k get configmap note -n shop

step "what a set has pruned comes back with its data"
echo '{apiVersion: v1, kind: ConfigMap, metadata: {name: stays}}' > "$T/manifests/stays.yaml"
eventually k patch manifestset manifests --type merge -p '{"spec": {"prune": "All"}}'
cat > "$T/manifests/bank.yaml" <<END
{apiVersion: v1, kind: Namespace, metadata: {name: bank}}
---
$(k get statefulset app -n shop -o json | python3 -c 'import json, sys; o = json.load(sys.stdin); o["metadata"] = {"name": "app", "namespace": "bank"}; del o["status"]; print(json.dumps(o))')
END
running bank
must inside bank 'echo savings > rows'
eventually k sync trigger manifests
rm "$T/manifests/bank.yaml"
eventually fails_with NotFound k get namespace bank
must says '^manifests-before-prune-1 ' k backup list
must k restore --to manifests-before-prune-1 --suspend-sync --yes
eventually says '^savings$' inside bank 'cat rows'
must says 'statefulsets.apps bank/app' k backup list manifests-before-prune-1
must k delete secret -n kube-system -l keelson.dev/sync-blob=restore-point-1
must fails_with 'restore point manifests-before-prune-1 are missing' k backup verify

step "the whole store goes back to a name"
must k down --purge
rm -rf "$DATA"
must fails_with 'the backup cramped is partial' k up --runtime process --restore-from "$BACKUPS" --to cramped
must k up --runtime process --restore-from "$BACKUPS" --to monday
eventually says '^monday$' inside shop 'cat rows'
passed
