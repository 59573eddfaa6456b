# Sourced after harness.sh: a stock Kubernetes with a kubelet, which has Keelson's image.
# image_of BINARY DIRECTORY: puts the OCI image there. The scenarios of one binary share it, since it takes half a minute of CPU.
image_of() (
    cache=$ROOT/.build/test-images
    key=$(find "$1" "$ROOT/Sources/Tools/Packaging" -type f | sort | xargs -d '\n' cat | md5sum | cut -c 1-32)
    mkdir -p "$cache" "$2" && exec 9> "$cache/lock" && flock 9 || exit
    if [ ! -d "$cache/$key" ]; then
        find "$cache" -mindepth 1 -maxdepth 1 -type d -mmin +240 -exec rm -rf {} +
        python3 -B "$ROOT/Sources/Tools/Packaging/archive.py" "$1" "$cache/new" --image && mv "$cache/new" "$cache/$key" || exit
    fi
    cp "$cache/$key"/*.oci.tar "$2"
)
# Before the default route, on which apt would wait two minutes for its mirror.
must image_of "$KEELSON" "$T/dist"
neighbour
# The kubelet gets the containerd, the sandbox image and the pod network that this leaves behind.
must k up --runtime containerd --pods-on-exit keep
eventually says ' Ready' k get nodes
must k image import --data-dir "$DATA" "$T"/dist/keelson-*.oci.tar
creates k run first --image "localhost/keelson:$(k --version | awk 'NR == 1 { print $2 }')" --restart Never -- --version
eventually says Succeeded field pod/first .status.phase
must k delete pod first
crash_server
must nft flush ruleset
diagnose() { tail --verbose --lines 5 "$T"/stock/*.log /var/log/pods/*/*/*.log | cut -c1-300 | tail --lines 200; }
# Each start makes a new cluster.
stock_start() {
    must rm -rf --one-file-system "$T"/stock/{tmp*,stop} "$T/stock.log"
    mkdir -p "$T/stock"
    export KUBECONFIG=$T/stock/admin RUNTIME=kubernetes
    HERE=$SCENARIOS/Models run_python stock_cluster > "$T/stock.log" 2>&1 &
    disown
    eventually says 'the cluster is ready' cat "$T/stock.log"
}
stock_stop() { touch "$T/stock/stop"; timeout "$PATIENCE" sh -c "while [ -e $T/stock/admin ]; do sleep 0.3; done"; unset KUBECONFIG; }
at_exit stock_stop
