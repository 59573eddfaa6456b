# Two machines with all that is common and awkward at once, and what is refused at the start.
. "$(dirname "$0")/../Harness/machines.sh"
mkdir "$T"/{old,overlay,lower,upper,work,tmp,empty,plugins,real-plugins}
# old PROGRAM VERSION: a program in $T/old that prints this version.
old() { rm -f "$T"/old/*; printf '#!/bin/sh\necho "%s"\n' "$2" > "$T/old/$1"; chmod +x "$T/old/$1"; }
with_old() { PATH=$T/old:$PATH "$@"; }

step "refusals name the remedy, in the server and in the doctor"
must fails_with 'node-name.*lower-case' k server --node-name gpu_box
old nft 'nftables v0.9.8 (E.D.S.)'
must fails_with 'nft 0.9.8 is too old: upgrade' with_old k server --runtime containerd --data-dir "$T/refused"
must fails_with 'problem +programs: nft 0.9.8' with_old k doctor
old containerd 'containerd github.com/containerd/containerd 1.4.13~ds1'
must fails_with 'containerd 1.4.13 is too old' with_old k agent --runtime containerd --data-dir "$T/refused"
must mount -t overlay overlay -o "lowerdir=$T/lower,upperdir=$T/upper,workdir=$T/work" "$T/overlay"
must fails_with 'type overlay.*--data-dir' k up --runtime containerd --data-dir "$T/overlay/data"
must fails_with 'problem +data directory: .*type overlay' env TMPDIR="$T/overlay" "$KEELSON" doctor --data-dir "$T/overlay"

step "a strict umask, an underscore, one NAT address, a proxy, CNI plugins of 0.9 and a mirror with a path"
must mount --bind /usr/lib/cni "$T/real-plugins"
for plugin in bridge host-local loopback portmap; do
    install /dev/stdin "$T/plugins/$plugin" <<END
#!/bin/bash
request=\$(cat)
grep -q '"cniVersion": *"1' <<< "\$request" || exec "$T/real-plugins/$plugin" <<< "\$request"
echo '{"code": 1, "msg": "incompatible CNI versions"}'; exit 1
END
done
must mount --bind "$T/plugins" /usr/lib/cni
plug GPU_box 0 1; plug a1 0 2
for name in GPU_box a1; do
    must on $name sh -ec 'ip link add nat up type veth peer name host; ip link set host up
        ip address add 10.0.2.15/24 dev nat; ip route replace default via 10.0.2.2'
done
# As a registry and as a proxy, it logs each request and refuses it.
python3 -m http.server --bind 10.9.0.254 --directory "$T/empty" 5000 > "$T/asked" 2>&1 &
eventually $CURL http://10.9.0.254:5000
# `hostname` refuses an underscore.
become() {
    umask 077
    HTTPS_PROXY=http://10.9.0.254:5000 exec nsenter --net="/run/netns/$1" unshare --uts \
        sh -c 'echo "$0" > /proc/sys/kernel/hostname && exec "$@"' "$1" "$KEELSON" "${@:2}" --data-dir "$T/$1"
}
start GPU_box server --api-listen 0.0.0.0:6443 --runtime containerd --registry-mirror images.test=http://10.9.0.254:5000/v2/cache
export KUBECONFIG=$T/GPU_box/kubeconfig
k() { HTTPS_PROXY=http://10.9.0.254:5000 on GPU_box "$KEELSON" "$@"; }
start a1 $(invitation agent)
eventually ready_nodes 2
must says '^10.9.0.2 10.9.0.1$' field nodes '.items[*].status.addresses[?(@.type=="InternalIP")].address'
import_hello
for pod in hello=localhost/hello:1 mirrored=images.test/team/app:1; do
    eventually k apply -f - <<< "{apiVersion: v1, kind: Pod, metadata: {name: ${pod%=*}},
        spec: {nodeName: gpu-box, containers: [{name: c, image: '${pod#*=}'}]}}"
done
hello() { on a1 $CURL --max-time 3 "http://$(field pod/hello .status.podIP):8080/"; }
eventually says 'Hello from a container' hello
eventually grep ' /v2/cache/team/app/manifests/1' "$T/asked"
must not grep CONNECT "$T/asked"
must fails_with 'proxy failed.*NO_PROXY' k get nodes --server https://10.9.0.1:6443

step "a changed proxy reaches the containerd that runs"
stop a1
NO_PROXY=changed.test start a1 agent --runtime containerd
eventually sh -c 'grep -z NO_PROXY=changed.test "/proc/$(pgrep --full "containerd --config $0/a1/")/environ"' "$T"
passed
