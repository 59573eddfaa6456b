# `backup verify` fails for the loss of any one file of a location, and for a changed byte in any. `backup now` ends when a model cannot be saved.
. "$(dirname "$0")/../Harness/harness.sh"
. "$HERE/volume-helpers.sh"
BACKUPS=$DATA-backups
mkdir /run/data
must k up --runtime process
inside() { k exec -n shop app-0 -- sh -c "cd /run/data; $1"; }
must k create namespace shop
application shop host /run/data 'exec sleep 9999'
must inside 'echo monday > rows'
must k backup now monday

step "a model that cannot be saved"
must k apply -f - < <(awk '/^---$/ { n++ } n == 1' "$ROOT/manifests/quickstart/2-model.yaml")
mkdir -p "$BACKUPS/uploads"; must mount -t tmpfs -o ro tmpfs "$BACKUPS/uploads"
echo '{"weights": [1.5, 2.3], "bias": -5.75, "classes": ["small", "large"]}' > "$T/petals.json"
must k model serve "$T/petals.json" --format logistic
must fails_with 'model default/petals.*Read-only' timeout 60 "$KEELSON" backup now partial
must umount "$BACKUPS/uploads"
eventually not says keelson.dev/failure k get models -o yaml
must k backup prune partial

step "a restore, and a backup after it"
must inside 'echo tuesday > rows'
must k restore -n shop --to monday --overwrite-volumes --yes
must k backup now wednesday
must k down
must k backup verify --from "$BACKUPS"
for directory in safety branches ends named records segments uploads; do must says . find "$BACKUPS" -type f -path "*/$directory/*"; done

step "each file"
is_noticed() { ! k backup verify --from "$T/copy-$1" > /dev/null 2>&1; }
try() {
    cp -a "$BACKUPS" "$T/copy-$1"
    if [ -s "$BACKUPS/$2" ]; then
        python3 -c 'import sys; f = open(sys.argv[1], "r+b"); b = bytearray(f.read()); b[len(b) // 2] ^= 64; f.seek(0); f.write(b)' "$T/copy-$1/$2"
        is_noticed "$1" || echo "damage: $2"
    fi
    rm "$T/copy-$1/$2"
    is_noticed "$1" || echo "loss: $2"
    rm -r "$T/copy-$1"
}
count=0
mapfile -t files < <(find "$BACKUPS" -type f -printf '%P\n')
for file in "${files[@]}"; do
    count=$((count + 1))
    try $count "$file" >> "$T/unnoticed" &
    [ $((count % 8)) != 0 ] || wait
done
wait
step "$count files"
must not grep . "$T/unnoticed"
passed
