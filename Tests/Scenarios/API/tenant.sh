# A tenant of `keelson create tenant` runs an application and serves a model, and others stay out.
. "$(dirname "$0")/../Harness/harness.sh"
. "$SCENARIOS/Harness/images.sh"
neighbour
layer
for applet in httpd tar test; do ln -sf busybox "$LAYER/bin/$applet"; done
chmod 1777 "$LAYER/tmp"
echo shop > "$LAYER/etc/page"
push tools:1 sleep 1000
must k up --runtime containerd $MIRROR
must k create tenant shop --user jane
k create kubeconfig --user jane --ttl 1h -n shop > "$T/jane" || fail "no kubeconfig"
jane() { KUBECONFIG=$T/jane "$KEELSON" "$@"; }

step "the tenant's application and model"
CONFINED='securityContext: {runAsNonRoot: true, runAsUser: 65534, allowPrivilegeEscalation: false,
        capabilities: {drop: [ALL]}, seccompProfile: {type: RuntimeDefault}}'
cat > "$T/shop.yaml" <<END
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      terminationGracePeriodSeconds: 0
      containers: [{name: c, image: "tools:1", command: [httpd, -f, -p, "8080", -h, /etc], $CONFINED}]
---
{apiVersion: v1, kind: Service, metadata: {name: web}, spec: {selector: {app: web}, ports: [{port: 80, targetPort: 8080}]}}
---
apiVersion: models.keelson.dev/v1alpha1
kind: ServingRuntime
metadata: {name: page}
spec:
  supportedModelFormats: [{name: page, autoSelect: true}]
  containers: [{name: c, image: "tools:1", command: [httpd, -f, -p, "8080", -h, /m], volumeMounts: [{name: model, mountPath: /m}],
    readinessProbe: {tcpSocket: {port: 8080}, periodSeconds: 1, timeoutSeconds: 30}, $CONFINED}]
---
apiVersion: models.keelson.dev/v1alpha1
kind: ModelDeployment
metadata: {name: m}
spec: {model: {format: {name: page}, uri: "data:,prediction"}}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: shop}
spec:
  rules:
    - host: shop.test
      http:
        paths:
          - {path: /page, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}
          - {path: /model, pathType: Prefix, backend: {service: {name: m, port: {number: 80}}}}
END
eventually jane apply -f "$T/shop.yaml"
must k create deployment stranger --image tools:1
eventually says '^shop$' jane exec deployment/web -- busybox timeout 20 wget -qO- http://web/page
eventually says '^prediction$' jane exec deployment/web -- busybox timeout 20 wget -qO- http://m/model

step "its Ingress admits clients from outside"
eventually says '^shop$' on outside $CURL -H 'Host: shop.test' http://192.0.2.2/page
eventually says '^prediction$' on outside $CURL -H 'Host: shop.test' http://192.0.2.2/model

step "its status has its own namespace, and nothing else"
eventually jane status
must says 'permission: servers, .*nodes, .*namespaces other than shop\.$' jane status
must not says stranger jane status
must jane create service clusterip idle --tcp=80
must says '^Note: service/idle in shop: its selector .app=idle. matches no pod' jane status
must fails_with 'service/idle in shop: its selector .app=idle. matches no pod' jane status service/idle

step "the commands that reach into its pods"
POD=$(jane get pods -l app=web -o 'jsonpath={.items[0].metadata.name}')
KUBECONFIG=$T/jane "$KEELSON" port-forward service/web :80 > "$T/forwarded" 2>&1 &
FORWARDER=$!
eventually says '^Forwarding from 127.0.0.1:[0-9]* -> 8080$' cat "$T/forwarded"
must says '^shop$' $CURL "http://$(grep -om1 '127.0.0.1:[0-9]*' "$T/forwarded")/page"
kill $FORWARDER
mkdir -p "$T/up/inner" && head -c 3000000 /dev/urandom > "$T/up/inner/a b" && echo small > "$T/up/small"
must jane cp "$T/up" "$POD:/tmp/renamed"
must jane cp "$T/up/small" "$POD:/tmp/renamed/inner"
must jane cp "$POD:/tmp/renamed" "$T/down"
must cmp "$T/up/inner/a b" "$T/down/inner/a b"
must jane cp "shop/$POD:/tmp/renamed/inner/small" "$T/copy"
must cmp "$T/up/small" "$T/copy"
must fails_with 'No such file' jane cp "$POD:/absent" "$T/absent"
inside() { jane exec "$POD" -- busybox "$@"; }
must inside mkdir /tmp/a /tmp/b /tmp/c
ln -s up/small "$T/link" && ln "$T/up/small" "$T/up/.hard"
must jane cp "$T/up/." "$POD:/tmp/a"
must jane cp "$T/up/inner/.." "$POD:/tmp/b/"
must jane cp "$T/up/." "$POD:/tmp/new"
must jane cp "$T/up/." "$POD:/tmp"
must jane cp "$T/link" "$POD:/tmp/c"
must jane cp "$T/up/" "$POD:/tmp/c"
must inside cat /tmp/{a,b,new,.,c/up}/{small,.hard} /tmp/c/link
must fails_with 'not a directory' jane cp "$T/link" "$POD:/tmp/absent/"
must inside mkdir -m 0 /tmp/a/lost+found
# A download needs no temporary file, and keeps what tar could read.
TMPDIR=/absent must fails_with 'lost\+found' jane cp "$POD:/tmp/a/." "$T/most"
must diff -r --exclude lost+found "$T/up" "$T/most"
must fails_with 'not a directory' jane cp "$POD:/tmp/b" "$T/copy/below"
must says '^65534$' jane debug "$POD" --image tools:1 --attach -- busybox id -u
eventually says "^$POD  *[0-9]*m  *[0-9]*Mi$" jane top pods
eventually says '[0-9]m  *[0-9]*%  *[0-9]*Mi  *[0-9]*%$' k top nodes
must says '^typed$' k run once --image tools:1 -iq --rm --restart Never --command -- busybox cat <<< typed
for run in 1 2 3; do
    must k run "quick-$run" --image tools:1 -iq --rm --restart Never --command busybox expr 6000 + 42
    must test "$(cat "$T/said")" = 6042
done
must fails_with 'terminated \(Error\)' k run failing --image tools:1 --attach --rm --restart Never --command -- busybox false

step "a pod of another namespace stays out"
WEB=$(jane get service web -o 'jsonpath={.spec.clusterIP}')
eventually says 'exit code 143' k exec deployment/stranger -- busybox timeout 3 wget -qO- "http://$WEB/page"

step "a drain"
must k run lone --image tools:1
eventually says '^Running$' field pod/lone .status.phase
must fails_with 'use --force' k drain "$(k get nodes -o name)" --dry-run=client --pod-selector run=lone
must says '^pod/lone evicted$' k drain "$(k get nodes -o name)" --force --grace-period 0 --pod-selector run=lone
passed
