# A tenant of `keelson create tenant` runs an application and serves a model, and others stay out.
. "$(dirname "$0")/common.sh"
. "$HERE/images.sh"
neighbour
layer
ln -s busybox "$LAYER/bin/httpd"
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
must says 'permission: servers, nodes, namespaces other than shop\.$' jane status
must not says stranger jane status
must jane create service clusterip idle --tcp=80
must fails_with 'service/idle in shop: no ready endpoints' jane status

step "a pod of another namespace stays out"
WEB=$(jane get service web -o 'jsonpath={.spec.clusterIP}')
eventually says 'exit code 143' k exec deployment/stranger -- busybox timeout 3 wget -qO- "http://$WEB/page"
passed
