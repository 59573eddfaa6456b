# A recovery gives the data of the backup that it is asked for, or says what else a volume has.
. "$(dirname "$0")/../Harness/harness.sh"
. "$HERE/volume-helpers.sh"
BACKUPS=$DATA-backups
mkdir /run/data "$T/manifests"
must k up --runtime process --manifests "$T/manifests"
must k create namespace shop
application shop host /run/data 'exec sleep 9999'
write() { must k exec -n shop app-0 -- sh -c "echo $1 > /run/data/rows"; }
holds() { eventually says "^$1$" k exec -n shop app-0 -- cat /run/data/rows; }
obey() { local words; read -ra words < <(grep -oE 'restore pvc/.* --overwrite-volumes' "$1" | head -1); must k "${words[@]}" --yes; }
lose() { must k down; cp -a "$BACKUPS" "$T/copy"; must k down --purge; rm -rf "$DATA" "$BACKUPS" "$T/manifests"; mv "$T/copy" "$BACKUPS"; }
for day in monday tuesday; do write $day; must k backup now $day; done
must k backup recovery-file "$T/recovery"

step "a name whose data is lost is refused"
lose
last=$(find "$BACKUPS/volumes" -path '*/backups/*' -type f | sort | tail -1)
rm "$last"
must fails_with 'tuesday has lost the data of claim shop/data-app-0. Put volumes/[0-9a-f]+ back, .*. For its objects' k recover "$T/recovery" --to tuesday
touch "$last"
must not says 'does not survive' k recover "$T/recovery" --to tuesday
holds tuesday

step "verify reads the backups from before the recovery"
must k backup verify
snapshot=$BACKUPS/$(k backup list monday -o json | python3 -c 'import json, sys; print(json.load(sys.stdin)["file"])')
cp "$snapshot" "$T/whole"
printf XXXX | dd of="$snapshot" bs=1 seek=200 conv=notrunc status=none
must fails_with 'is damaged' k backup verify
cp "$T/whole" "$snapshot"

step "a volume that the machine still has is named"
write spoiled
must k backup now
sleep 2
must k down
must says 'shop/data-app-0 keeps its newer data.* --to 20..-' k recover "$T/recovery" --to 1s --replace
must k down
must fails_with 'shop/data-app-0 keeps its newer data' k recover "$T/recovery" --to monday --replace
obey "$T/heard"
holds monday

step "a recreated claim without a backup leads to the backup of the earlier one"
must k backup now wednesday
sleep 2
must k scale statefulset app -n shop --replicas 0
must k delete pvc data-app-0 -n shop
must k scale statefulset app -n shop --replicas 1
running shop
eventually says "$(volume_of shop)" k snapshot log "$BACKUPS"
sleep 2
lose
must fails_with 'An earlier claim of this name has one' k recover "$T/recovery"
cp "$T/heard" "$T/report"
must fails_with 'cannot back up .*its directory is missing' k backup now thursday
must not says 'kept since' k volume list -A
obey "$T/report"
holds monday
passed
