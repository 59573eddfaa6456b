# Each built-in part steps aside on a running cluster, and comes back. Traefik, kube-proxy and the reference CNI plugins
# take their places.
. "$(dirname "$0")/../Harness/machines.sh"
. "$SCENARIOS/Harness/kube-proxy.sh"
for path in /etc/cni /opt/cni; do must mkdir -p $path; must mount -t tmpfs tmpfs $path; done
plug s1 0 1; plug a1 0 2
# Each machine has its own /etc/cni.
PROGRAM=$T/program
printf '#!/bin/sh\nmkdir -p %s; exec unshare --mount --propagation unchanged sh -c %s %s "$@"\n' "$T/cni-\$(hostname)/net.d" \
    "'mount --make-private /etc/cni; mount --bind $T/cni-\$(hostname) /etc/cni; exec \"\$0\" \"\$@\"'" "$KEELSON" > "$PROGRAM"
chmod +x "$PROGRAM"
must mount --make-rshared /
server() { start s1 server --api-listen 10.9.0.1:6443 --runtime containerd --node-external-ip 203.0.113.7 "$@"; }
server
eventually ready_nodes 1
start a1 $(invitation agent)
eventually ready_nodes 2
import_hello
disable() { must k patch clustersettings default --type merge -p "{\"spec\": {\"disable\": [$(printf '"%s",' "$@" | sed 's/"",//; s/,$//')]}}"; }
fetch() { k exec client -- timeout 3 wget -qO- "$1"; }
site() { $CURL --max-time 3 --header 'Host: web.example' "http://$1/"; }
claim() { echo "--- {apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: $1}, spec: {storageClassName: local-path, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}}"; }
must k apply -f - <<END
$(claim data)
--- {apiVersion: v1, kind: Pod, metadata: {name: web, labels: {app: web}}, spec: {nodeName: a1, terminationGracePeriodSeconds: 1,
  containers: [{name: web, image: "localhost/hello:1", volumeMounts: [{name: data, mountPath: /data}]}],
  volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]}}
--- {apiVersion: v1, kind: Pod, metadata: {name: client}, spec: {nodeName: s1, terminationGracePeriodSeconds: 1, containers: [{name: client, image: "localhost/hello:1"}]}}
--- {apiVersion: v1, kind: Service, metadata: {name: web}, spec: {selector: {app: web}, ports: [{port: 80, targetPort: 8080}]}}
--- {apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: web}, spec: {rules: [{host: web.example,
  http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}}]}}
END
eventually fetch http://web
must k exec web -- sh -c 'echo kept > /data/file'

step "the first Ingress has a class and the external address, and is served behind NAT"
eventually says '^keelson 10.9.0.2 203.0.113.7$' field ingress/web '.spec.ingressClassName} {.status.loadBalancer.ingress[*].ip'
eventually site 10.9.0.1

step "the load balancer, local volumes, metrics and network policy step aside"
must k apply -f - <<< '--- {apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: closed}, spec: {podSelector: {}}}'
eventually fails_with 'exit code' fetch http://web
stop s1; server --disable servicelb,local-storage --disable=metrics-server --disable-network-policy
eventually fetch http://web
eventually says '<pending>' k get service ingress -n kube-system
eventually fails_with 'curl: \(7\)' site 10.9.0.1
eventually says '10.9.0.2,10.9.0.1' k get endpointslice ingress-nodes -n kube-system
must k patch service ingress -n kube-system --subresource status --type merge -p '{"status": {"loadBalancer": {"ingress": [{"ip": "198.51.100.1"}]}}}'
must ip route add 198.51.100.1 via 10.9.0.1
eventually site 198.51.100.1
must says 'No resources' k get storageclasses
claim second | must k apply -f -
must fails_with 'metrics-server is turned off' k top nodes
must not says metrics.k8s.io k api-versions
eventually says 'local-storage is turned off' k status
must says 'networkpolicy/closed.*not enforced' k status
must k delete networkpolicy/closed pvc/second
stop s1; server
eventually says 'local-path \(default\)' k get storageclasses
eventually site 10.9.0.1

step "Traefik replaces the Ingress"
disable traefik
eventually says 'ingress/web.*ingress is turned off' k status
eventually fails_with NotFound k get service ingress -n kube-system
must k apply -f - <<END
--- {apiVersion: networking.k8s.io/v1, kind: IngressClass, metadata: {name: traefik}, spec: {controller: traefik.io/ingress-controller}}
--- {apiVersion: v1, kind: ServiceAccount, metadata: {name: traefik}}
--- {apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRoleBinding, metadata: {name: traefik},
  roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: cluster-admin}, subjects: [{kind: ServiceAccount, name: traefik, namespace: default}]}
--- {apiVersion: v1, kind: Service, metadata: {name: traefik}, spec: {type: LoadBalancer, selector: {app: traefik}, ports: [{port: 80, targetPort: 8000}]}}
--- {apiVersion: v1, kind: Pod, metadata: {name: traefik, labels: {app: traefik}}, spec: {serviceAccountName: traefik, terminationGracePeriodSeconds: 1,
  containers: [{name: traefik, image: host, command: [$(readlink -f "$ROOT/.build/tools/traefik/bin/traefik"), "--entrypoints.web.address=:8000", --accesslog,
    --global.checknewversion=false, --providers.kubernetesingress.ingressendpoint.publishedservice=default/traefik]}]}}
END
must k patch ingress web -p '{"spec": {"ingressClassName": "traefik"}}'
for address in 10.9.0.1 10.9.0.2; do eventually site $address; done
eventually says 'GET / HTTP/1.1" 200' k logs traefik
eventually says 203.0.113.7 k get ingress web
eventually says 'All is well' k status
must k delete pod/traefik service/traefik ingressclass/traefik
must k patch ingress web -p '{"spec": {"ingressClassName": "keelson"}}'

step "the reference plugins replace the pod network, under Keelson's Services, DNS and Ingress"
disable pod-network
eventually ready_nodes 0
must says 'pod-network is turned off' k status
for entry in s1:0 a1:1; do
    name=${entry%:*} number=${entry#*:}
    must not says 'proto 107|kvx0' on "$name" sh -c 'ip route; ip link'
    # As Calico does, the plugin hands out other addresses than the node's podCIDR.
    must on "$name" ip route add "10.244.$((101 - number)).0/24" via "10.9.0.$((2 - number))"
    cat > "$T/cni-$name/net.d/10-reference.conflist" <<END
{"cniVersion": "0.4.0", "name": "$name", "plugins": [{"type": "bridge", "bridge": "cni0", "isDefaultGateway": true, "hairpinMode": true,
    "ipam": {"type": "host-local", "subnet": "10.244.$((100 + number)).0/24"}}]}
END
done
works() {
    eventually says "^$1" field pod/web .status.podIP
    eventually fetch http://web
    eventually k exec web -- timeout 3 wget -qO- http://web.default.svc.cluster.local
    for address in 10.9.0.1 10.9.0.2; do eventually site $address; done
    eventually says 'All is well' k status
}
works '10.244.101\.'

step "without DNS and Service rules, status says what is missing"
disable pod-network service-proxy dns
eventually says 'service-proxy is turned off' k status
eventually says 'pods have no DNS.*10.96.0.10' k status
eventually not pgrep --full 'keelson dns-server'
eventually fails_with NotFound k get service kube-dns -n kube-system
eventually not says "$(field service/web .spec.clusterIP)|masquerade" on a1 nft list table ip keelson

step "kube-proxy replaces the Service rules, also after a restart"
# Release 0.4.0 made this Service without the label.
must k label service ingress -n kube-system service.kubernetes.io/service-proxy-name-
eventually says service-proxy-name k get service ingress -n kube-system --show-labels
disable pod-network service-proxy
for name in s1 a1; do kube_proxy $name $name 10.9.0.1; done
works '10.244.101\.'
container=$(field pod/web '.status.containerStatuses[0].containerID')
stop a1 -KILL; start a1 agent --runtime containerd
works '10.244.101\.'
must test "$container" = "$(field pod/web '.status.containerStatuses[0].containerID')"

step "the pod network comes back under kube-proxy, and then the Service rules"
disable service-proxy
eventually says 'device cni0 has an address in the pod range' k status
for name in s1 a1; do must on $name ip link delete cni0; done
k get pods -o yaml | must k replace --force -f -
works '10.244.1\.'
must pkill --exact kube-proxy
for name in s1 a1; do on $name "$ROOT/.build/tools/kubernetes/bin/kube-proxy" --cleanup > /dev/null 2>&1; done
disable
works '10.244.1\.'
must says '^kept$' k exec web -- cat /data/file

step "a new cluster starts with k3s's flags for another network"
stop a1; stop s1
plug s2 0 3
export KUBECONFIG=$T/s2/kubeconfig
start s2 server --api-listen 10.9.0.3:6443 --runtime containerd --flannel-backend=none --disable-kube-proxy --disable-network-policy --disable traefik
eventually says 'pod-network is turned off' k status
must not says 'kvx0|masquerade' on s2 sh -c 'ip link; nft list ruleset'
cat > "$T/cni-s2/net.d/10-reference.conflist" <<END
{"cniVersion": "0.4.0", "name": "s2", "plugins": [{"type": "bridge", "bridge": "cni0", "isDefaultGateway": true, "hairpinMode": true,
    "ipam": {"type": "host-local", "subnet": "10.244.0.0/24"}}]}
END
kube_proxy s2 s2 10.9.0.3
eventually ready_nodes 1
eventually k image import --data-dir "$T/s2" "$T/hello.tar"
for name in web client; do eventually k run $name --image localhost/hello:1; done
must k expose pod web --port 80 --target-port 8080
eventually fetch http://web
eventually says 'All is well' k status
passed
