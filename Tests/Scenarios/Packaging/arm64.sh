# arm64.sh KEELSON ARCHIVE: the archive for arm64 under qemu-user. Each architecture opens and restores what the other wrote.
. "$(dirname "$0")/../Harness/harness.sh"
mkdir "$T/archive"; must tar -C "$T/archive" --strip-components 1 -xf "$2"
# A user namespace has a binfmt_misc of its own, by which the server starts its child processes.
cat > "$T/arm64" <<END
#!/bin/sh
exec unshare --map-root-user --mount sh -ec 'mount -t binfmt_misc none /proc/sys/fs/binfmt_misc
    cat /usr/lib/binfmt.d/qemu-aarch64.conf > /proc/sys/fs/binfmt_misc/register; exec "\$@"' sh "$T/archive/bin/keelson" "\$@"
END
chmod +x "$T/arm64"; ln -s "$KEELSON" "$T/amd64"
openssl rand -base64 32 > "$T/key"
# serve ARCHITECTURE DIRECTORY FLAG...
serve() {
    "$T/$1" server --roles store,api,controllers --data-dir "$T/$2" --listen-client-urls http://127.0.0.1:2379 \
        --advertise-client-urls http://127.0.0.1:2379 "${@:3}" > "$T/server.log" 2>&1 & server=$!
    export KUBECONFIG=$T/$2/kubeconfig
    eventually k get serviceaccount default
    must says "linux/$1" k get --raw /version
}
halt() { kill "$1" $server; wait $server 2> /dev/null; }
contents() { k get configmap/words deployment/web -o 'jsonpath={..uid} {..data} {..spec}'; etcdctl get plain --print-value-only; }

for pair in "arm64 amd64" "amd64 arm64"; do
    writer=${pair% *} reader=${pair#* }
    step "$writer writes"
    serve "$writer" "of-$writer"
    must "$T/$writer" create configmap words --from-literal "greeting=grüße von $writer"
    must "$T/$writer" create deployment web --image web --replicas 2
    eventually says '^2$' field deployment/web .status.replicas
    must etcdctl put plain "$writer"
    written=$(contents); must says "grüße von $writer" echo "$written"
    mkdir "$T/backups-$writer"
    must "$T/$writer" snapshot save "$T/backups-$writer/" --encryption-key-file "$T/key"
    halt -KILL

    step "$reader opens its data directory, and restores its backup"
    serve "$reader" "of-$writer"; must test "$written" = "$(contents)"; halt -TERM
    serve "$reader" "restored-$writer" --restore-from "$T/backups-$writer" --encryption-key-file "$T/key"
    must test "$written" = "$(contents)"; halt -TERM
done
passed
