# released-volumes.sh KEELSON COMMIT: the backup location that this release wrote gives its objects and its volume.
. "$(dirname "$0")/../Harness/harness.sh"
must tar -C "$T" -xf "$ROOT/Tests/CLI/EndToEndTests/Released/$2/volumes.tar.xz"
must k up --restore-from "$T/volumes" --encryption-key-file "$T/volumes.key" \
    --node-name fixture --runtime process
eventually says '^blue$' field configmap/last .data.colour
eventually says '^Bound$' field pvc/data .status.phase
VOLUME=$DATA/node/volumes/pvc-f434150b-8864-4b6a-8338-5c38eaf78226
eventually says '^three orders$' cat "$VOLUME/link"
eventually says '^1000:2000 640$' stat -c '%u:%g %a' "$VOLUME/orders"
eventually says "^$(seq 1000 | cksum) " cksum "$VOLUME/sub/numbers"
eventually says '^empty link orders sub$' sh -c "ls '$VOLUME' | xargs"
passed
