# A containerd node: DNS without the server, healthCheckNodePort, a reboot, image collection, and
# --container-runtime-endpoint.
. "$(dirname "$0")/../Harness/harness.sh"

web_answers() { says 'Hello' on outside $CURL --max-time 3 http://192.0.2.2:30080/; }
resolves() { says "^10\.96\." dig +short +tries=1 +time=20 @10.96.0.10 "$1.default.svc.cluster.local"; }

first_boot() {
    . "$SCENARIOS/Harness/images.sh"
    must k up --runtime containerd $MIRROR
    must "$ROOT/manifests/quickstart/containers/build-image" "$T/hello.tar"
    eventually k image list --data-dir "$DATA"
    must k image import --data-dir "$DATA" "$T/hello.tar"
    must k create service loadbalancer web --tcp 80:8080
    must k patch service web -p '{"spec": {"externalTrafficPolicy": "Local", "ports": [{"port": 80, "nodePort": 30080}]}}'

    step "healthCheckNodePort"
    port=$(field service/web .spec.healthCheckNodePort)
    health() { on outside curl -sS --max-time 30 -w ' %{http_code}' "http://192.0.2.2:$port/healthz"; }
    eventually says '"name":"web"},"localEndpoints":0,.* 503$' health
    must k create deployment web --image localhost/hello:1
    eventually says '"localEndpoints":1,.* 200$' health
    eventually web_answers
    must k patch service web -p '{"spec": {"externalTrafficPolicy": "Cluster", "healthCheckNodePort": null}}'
    eventually says 'connect' health

    step "DNS outlives the server, and is restarted by it"
    must resolves web
    kill -9 "$(server_pid)"
    must resolves web
    eventually says 'is up' k up $MIRROR
    kill -9 "$(cat "$DATA/node/dns/pid")"
    must k create service clusterip other --tcp 80
    eventually resolves other
    must k delete service other
    eventually says NXDOMAIN dig +tries=1 +time=20 @10.96.0.10 other.default.svc.cluster.local
    ctr -a "$DATA/node/runtime-endpoint" -n k8s.io tasks ls -q > "$T/tasks"
}

second_boot() {
    step "after a reboot"
    must k up
    eventually web_answers
    must resolves web
    eventually says '^1$' field pods '.items[0].status.containerStatuses[0].restartCount'
    must k down --purge
}

full_disk() {
    step "a full disk loses its unused pulled images"
    . "$SCENARIOS/Harness/images.sh"
    rm -rf "$DATA"
    mkdir -p "$DATA/node/containerd"
    mount -t tmpfs -o size=100M tmpfs "$DATA/node/containerd"
    must k up $MIRROR
    eventually k image list --data-dir "$DATA"
    must k image import --data-dir "$DATA" "$T/hello.tar"
    for name in kept dropped; do
        layer
        push "$name:1" sh -c "trap exit TERM; sleep 1000 & wait # $name"
        must k create deployment "$name" --image "$name:1"
        must k rollout status "deployment/$name" --timeout 180s
    done
    # An image that no round has seen in use is kept for two minutes, which the wait below allows.
    sleep 10
    must k delete deployment dropped
    eventually not says dropped k get pods
    must says library/dropped k image list --data-dir "$DATA"
    free=$(df -k --output=avail "$DATA/node/containerd" | tail -1)
    must fallocate -l "$((free - 10000))KiB" "$DATA/node/containerd/filler"
    eventually says 'removed unused image' cat "$DATA/server.log"
    must not says library/dropped k image list --data-dir "$DATA"
    must grep library/kept "$T/heard"
    must grep localhost/hello "$T/heard"
    must k down --purge
}

existing_containerd() {
    step "a containerd that is managed elsewhere"
    rm -rf "$DATA"
    mkdir -p "$DATA/node/cni"
    cat > "$T/containerd.toml" <<END
version = 2
root = "$T/engine"
[plugins."io.containerd.internal.v1.opt"]
path = "$T/opt"
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "localhost/hello:1"
restrict_oom_score_adj = true
cni = {bin_dir = "/usr/lib/cni", conf_dir = "$DATA/node/cni"}
END
    containerd --config "$T/containerd.toml" > /dev/null 2>&1 &
    must k up --container-runtime-endpoint unix:///run/containerd/containerd.sock
    eventually k image list --data-dir "$DATA"
    must k image import --data-dir "$DATA" "$T/hello.tar"
    must k create deployment sleeper --image localhost/hello:1 -- sleep 1000
    must k rollout status deployment/sleeper --timeout 180s
    must k down --purge
    must ctr version
    must not says . ctr -n k8s.io containers ls -q
}

# boot FUNCTION: runs it on a machine of its own. Its processes, mounts, links and rules end with
# it, as at a power cut; the data directory stays.
boot() {
    unshare --net --mount --pid --fork --kill-child --mount-proc bash -uc "
        $(declare -f; declare -p KEELSON HERE ROOT SCENARIOS T DATA CURL)
        mount -t tmpfs tmpfs /run; ip link set lo up; neighbour; $1" || exit 1
}
boot first_boot
# A real reboot also clears the cgroups.
for task in $(cat "$T/tasks"); do rmdir /sys/fs/cgroup/{,*/}keelson/kubepods/*/*/"$task" 2> /dev/null; done
boot second_boot
boot full_disk
boot existing_containerd
rm -rf "$DATA"
passed
