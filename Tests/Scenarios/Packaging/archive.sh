# `make dist`: the archive on a machine that has nothing but busybox, and the OCI image as a pod there.
. "$(dirname "$0")/../Harness/harness.sh"
neighbour
R=$T/busybox
mkdir "$R"; must mount -t tmpfs -o mode=755 tmpfs "$R"
at_exit 'umount --lazy "$R"'
mkdir -p "$R"/{bin,dev,etc/pki/tls/certs,old,proc,run,sys,tmp,var,"some place"}
ln -s /run "$R/var/run"
echo '192.0.2.2 files.test' > "$R/etc/hosts"; : > "$R/etc/resolv.conf"
cp "$(command -v busybox)" "$R/bin"
for program in $(busybox --list); do [ "$program" = busybox ] || ln -s busybox "$R/bin/$program"; done

step "make dist"
COMPRESSION=1 must make -s -C "$ROOT" dist KEELSON="$KEELSON" DESTDIR="$R/tmp"
must env -C "$R/tmp" sha256sum --check SHA256SUMS
must tar -C "$R/some place" --strip-components 1 -xf "$R"/tmp/keelson-*.tar.gz
for line in '^containerd [2-9]' '^libc6 [0-9]' '^swift-nio [0-9]'; do
    must grep "$line" "$R/some place/share/doc/keelson/third-party/VERSIONS"
done
must grep '^License: ' "$R/some place/share/doc/keelson/third-party/golang-google-grpc.copyright"
must says '"Architecture"' skopeo inspect "docker-archive:$(echo "$R"/tmp/keelson-*.oci.tar)"

step "it runs where it was unpacked, even without /proc"
must says '^keelson [0-9]' chroot "$R" "/some place/bin/keelson" --version
cp "$R/some place/bin/keelson" "$R/tmp/alone"
must fails_with 'cannot load .*ld.so' chroot "$R" /tmp/alone

step "installed, it is a node with the programs that it brings"
unshare --mount sh -ec 'cd "$0"; for tree in dev proc sys; do mount --rbind /$tree $tree; done
    pivot_root . old; umount -l /old; : > /tmp/booted; exec sleep 10000' "$R" &
machine=$!
eventually test -e "$R/tmp/booted"
inside() { nsenter --mount --target $machine /bin/env -i HOME=/tmp PATH=/opt/k/bin:/bin "$@"; }
D=/var/lib/keelson/server
k() { inside KUBECONFIG=$D/kubeconfig keelson "$@"; }
at_exit 'k down --purge --data-dir $D > /dev/null 2>&1'
diagnose() { k get pods -o wide; k get events | grep Warning; tail -n 20 "$R$D/server.log" "$R$D/node/containerd.log"; }
must inside sh -c 'umask 077; exec "/some place/install.sh" --prefix /opt/k'
must grep '^ExecStart=/opt/k/bin/keelson server' "$R/etc/systemd/system/keelson-server.service"
must k up --data-dir $D --runtime containerd
must "$ROOT/manifests/quickstart/containers/build-image" "$R/tmp/hello.tar"
eventually k image import /tmp/hello.tar
image=$(cd "$R" && echo tmp/keelson-*.oci.tar)
must k image import "/$image"
version=$(k --version | sed -n 's/^keelson //p')
eventually k apply -f - <<END
{apiVersion: v1, kind: Pod, metadata: {name: hello, labels: {app: hello}}, spec: {terminationGracePeriodSeconds: 0,
 containers: [{name: c, image: "localhost/hello:1", ports: [{containerPort: 8080, hostPort: 8081}]}]}}
---
{apiVersion: v1, kind: Service, metadata: {name: hello}, spec: {selector: {app: hello}, ports: [{port: 8080}]}}
---
{apiVersion: batch/v1, kind: CronJob, metadata: {name: zoned}, spec: {schedule: "0 0 1 1 *", timeZone: Europe/Berlin,
 jobTemplate: {spec: {template: {spec: {restartPolicy: Never, containers: [{name: c, image: "localhost/hello:1"}]}}}}}}
END
eventually says 'Hello from' $CURL --max-time 3 "http://$(field service/hello .spec.clusterIP):8080/"
eventually says 'Hello from' $CURL --max-time 3 http://192.0.2.2:8081/

step "the image runs a store and an API server, without root and below an init"
must k apply -f - <<END
{apiVersion: v1, kind: Pod, metadata: {name: image}, spec: {securityContext: {runAsNonRoot: true}, containers: [
 {name: store, image: "localhost/keelson:$version", args: [store]},
 {name: api, image: "localhost/keelson:$version", args: [server, --roles, "store,api", --data-dir, data]}]}}
END
eventually k exec image -c store -- keelson endpoint health
eventually k exec image -c api -- keelson get namespace default --kubeconfig data/kubeconfig
must says '^2$' pgrep --count --uid 65532 --exact catatonit
must k delete pod image --timeout="${PATIENCE}s"

step "it takes etcd's place in the pod that kubeadm writes"
must says '^etcd Version: 3' inside /opt/k/lib/keelson/bin/etcd --version
tag=$(sed -n '1s/^etcd Version: //p' "$T/heard")-keelson.$version
must k image import "/$(cd "$R" && echo tmp/kubeadm-etcd-*.oci.tar)"
cat > "$R/tmp/kubeadm.yaml" <<END
apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
localAPIEndpoint: {advertiseAddress: 192.0.2.2}
nodeRegistration: {name: one, criSocket: "unix:///none"}
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: v1.34.0
etcd: {local: {imageRepository: localhost/keelson, imageTag: $tag, dataDir: /var/lib/keelson-store}}
END
for phase in "certs etcd-"{ca,server,peer,healthcheck-client} "etcd local"; do
    # shellcheck disable=SC2086 # a phase is two words
    must "$ROOT/.build/tools/kubernetes/bin/kubeadm" init phase $phase --rootfs "$R" --config /tmp/kubeadm.yaml
done
must k apply -f /etc/kubernetes/manifests/etcd.yaml
must k wait --namespace kube-system --for condition=Ready pod/etcd --timeout="${PATIENCE}s"
pki=$R/etc/kubernetes/pki/etcd
must etcdctl --endpoints https://192.0.2.2:2379 --cacert "$pki/ca.crt" --cert "$pki/healthcheck-client.crt" \
    --key "$pki/healthcheck-client.key" put key value
must test -d "$R/var/lib/keelson-store/member"
must says 'initial corruption check passed' k logs --namespace kube-system etcd
must k delete --namespace kube-system pod etcd --timeout="${PATIENCE}s"
rm -r "$R/etc/kubernetes" "$R/var/lib/keelson-store"

step "it uses the machine's host names and CA certificates, at Red Hat's path"
must openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=files.test \
    -addext subjectAltName=DNS:files.test -keyout "$T/files.key" -out "$T/files.crt"
echo '{apiVersion: v1, kind: ConfigMap, metadata: {name: fetched}}' > "$T/manifest"
env -C "$T" openssl s_server -quiet -WWW -accept 192.0.2.2:8443 -cert files.crt -key files.key > /dev/null 2>&1 &
eventually fails_with 'not trusted' k apply -f https://files.test:8443/manifest
cp "$T/files.crt" "$R/etc/pki/tls/certs/ca-bundle.crt"
must k apply -f https://files.test:8443/manifest

step "an upgrade restarts no pod, and a crash after it is named"
server=$(pgrep --exact httpd)
must inside "/some place/install.sh" --prefix /opt/k
must kill -SEGV "$(pgrep --full '^[^ ]*keelson controller-process')"
eventually grep 'segmentation fault in [A-Za-z]' "$R$D/server.log"
eventually says "note .*archive's programs .*: containerd, nftables, runc, iproute2, restic" k doctor
must grep 'ok  *container and Service' "$T/heard"
must inside /opt/k/lib/keelson/programs/restic/restic version
must test "$(pgrep --exact httpd)" = "$server"

step "uninstalling removes the pods and keeps the data, unless told otherwise"
must inside /opt/k/lib/keelson/install.sh --uninstall
eventually not says 'httpd|containerd' ps -e -o comm=
must test -z "$(find "$R/opt" "$R/etc/systemd" -type f)" -a -d "$R$D/member"
must inside "/some place/install.sh"
must inside "/some place/install.sh" --uninstall --purge
must test ! -e "$R/var/lib/keelson"
passed
