# Single files of a claim's backup, a test restore, and a cluster that is recovered from its location alone.
. "$(dirname "$0")/../Harness/harness.sh"
. "$HERE/volume-helpers.sh"
BACKUPS=$DATA-backups
mkdir /run/data "$T/out"
must k up --runtime process
inside() { k exec -n shop app-0 -- sh -c "cd /run/data; $1"; }
files() { k restore pvc/data-app-0 -n shop "$@"; }
must k create namespace shop
application shop host /run/data 'exec sleep 9999'
must inside 'mkdir -p photos/old; echo cat > "photos/a [1]*.jpg"; echo dog > "photos/a 1.jpg"; echo monday > rows; seq 3000 | sed s,^,photos/old/, | xargs touch'
must k backup now monday
must inside 'echo tuesday > rows; rm -r photos'
sleep 1
must k backup now tuesday

step "files are listed and fetched"
must says '7 B +rows$' files --to monday --list-files
must test "$(grep -c photos/old/ "$T/heard")" = 3000
must not says photos files --list-files
must files --to monday --path '/photos/a [1]*.jpg' --to-directory "$T/out"
must files --to 1ms --path rows --to-directory "$T/out"
must says '^cat tuesday $' eval 'cat "$T"/out/* | tr "\n" " "'
must fails_with 'exists already' files --to monday --path rows --to-directory "$T/out"
must fails_with 'has no file photos' files --to tuesday --path photos --to-directory "$T/out"
must files --to monday --from "$BACKUPS" --path photos --to-directory "$T/out"
must test "$(find "$T/out/photos" -type f | wc -l)" = 3002
must not says keelson ls -A "$T/out"
must says '^tuesday$' inside 'cat rows'

step "a file or a directory goes back into the claim"
pod=$(k get pod app-0 -n shop -o 'jsonpath={.metadata.uid}')
must fails_with 'has no file photos' files --to tuesday --path photos
must fails_with 'may not contain' files --to monday --path ../rows
must files --to monday --path 'photos/a [1]*.jpg' --dry-run
must inside 'test ! -e photos'
must inside 'ln -s /run/data/elsewhere photos; mkdir elsewhere'
must fails_with 'photos is not a directory in the volume' files --to monday --path 'photos/a 1.jpg'
must inside 'rmdir elsewhere; rm photos'
must files --to monday --path 'photos/a [1]*.jpg'
must says '^cat$' inside 'cat photos/*'
must files --to monday --path photos/old
must says '^3000$' inside 'ls photos/old | wc -l'
must fails_with 'rows exists in the volume' files --to monday --path rows
must says "^$pod\$" k get pod app-0 -n shop -o 'jsonpath={.metadata.uid}'
must inside 'echo new > other'
must files --to monday --path rows --overwrite-volumes --yes
read -ra undo <<< "$(grep -o 'restore --undo .*' "$T/said")"
eventually says '^monday new $' inside 'cat rows other | tr "\n" " "'
must k "${undo[@]}" --yes
eventually says '^tuesday new $' inside 'cat rows other | tr "\n" " "'
must fails_with 'keelson create namespace other' files --to monday --to-namespace other --yes

step "status prints the command that brings back a lost directory"
must k backup now whole
must k scale statefulset/app -n shop --replicas 0
must k wait pod/app-0 -n shop --for delete
must rm -r "$DATA/node/volumes/$(volume_of shop)"
must k scale statefulset/app -n shop --replicas 1
eventually says 'For its last backup, run: keelson restore pvc/data-app-0 -n shop --to 1s\.' k status
must says 'unless that is lost' files --to 1s --yes
eventually says '^tuesday$' inside 'cat rows'

step "a volume that cannot be backed up is overwritten only with --allow-data-loss"
must inside 'echo lost > rows'
must mount --bind "$BACKUPS" "$BACKUPS"
must mount -o remount,ro,bind "$BACKUPS"
must fails_with 'Give --allow-data-loss' files --to whole --overwrite-volumes --yes
must says 'the undo does not cover its data' files --to whole --overwrite-volumes --allow-data-loss --yes
eventually says '^tuesday$' inside 'cat rows'
must umount "$BACKUPS"
eventually k backup now

step "the list says what would come back, and knows of a test restore"
must says 'pvc/data-app-0 .* ago .* B' k backup list
must says 'claim shop/data-app-0: read all files' k backup verify --test-restore
must says 'A test restore from this location passed [0-9]s ago' k backup list
must k backup now wednesday
must says 'A test restore from this location passed' k backup list --from "$BACKUPS"

step "a recovery file is proved without the cluster"
must k backup recovery-file "$T/cluster.recovery"
must k down --purge
find "$BACKUPS" -type f -printf '%p %s %T@\n' | sort > "$T/before"
must says 'drill passed' k backup verify --recovery-file "$T/cluster.recovery" --test-restore
must fails_with 'is not a recovery file' k backup verify --recovery-file /etc/passwd

step "a rehearsal has the data, and writes nothing to the location"
must fails_with 'needs an empty --data-dir' k recover "$T/cluster.recovery" --rehearse
must says '^Running: 1 pod' k recover "$T/cluster.recovery" --rehearse --data-dir "$T/rehearsal" -- --rehearsal-egress
must says '^tuesday$' k exec --kubeconfig "$T/rehearsal/kubeconfig" -n shop app-0 -- cat /run/data/rows
must k down --purge --data-dir "$T/rehearsal"
must diff "$T/before" <(find "$BACKUPS" -type f -printf '%p %s %T@\n' | sort)

step "a new cluster names the earlier backups, and its command brings them back"
rm -rf --one-file-system "$DATA"
must says 'this is a new, empty cluster' k up --runtime process
command=$(grep -o 'recover .*' "$T/heard")
eventually k backup now
must k down
must fails_with 'several clusters' k recover "$BACKUPS" --replace --data-dir "$DATA"
must says '^Running: 1 pod' k $command --data-dir "$DATA" -- --runtime process
must says '^tuesday$' inside 'cat rows'
passed
