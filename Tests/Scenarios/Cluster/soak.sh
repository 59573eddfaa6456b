# Churns namespaces, CRDs, pods, volumes and models under ever new names, and fails if anything still grows
# in the second half. Argument: MINUTES. Memory and disk level off only after the store has compacted a few
# times, so a run of under half an hour checks descriptors and series alone.
MINUTES=${2:-60}
TIME_LIMIT=$((MINUTES * 60 + 1200))
. "$(dirname "$0")/../Harness/harness.sh"
neighbour
must k up --runtime containerd --model-cache 1Mi
import_hello
NODE=$(field nodes '.items[0].metadata.name')
eventually k status

deploy() {
    must k create namespace "n$1"
    eventually k apply -n "n$1" -f - <<END
{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: things.g$1.example.org},
 spec: {group: g$1.example.org, scope: Namespaced, names: {plural: things, kind: Thing},
  versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]}}
---
{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: c$1}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: m$1}, data: {a: b}}
---
{apiVersion: v1, kind: Service, metadata: {name: s$1}, spec: {selector: {app: d$1}, ports: [{port: 80, targetPort: 8080}]}}
---
{apiVersion: apps/v1, kind: Deployment, metadata: {name: d$1}, spec: {selector: {matchLabels: {app: d$1}},
 template: {metadata: {labels: {app: d$1}}, spec: {terminationGracePeriodSeconds: 0,
  volumes: [{name: c, persistentVolumeClaim: {claimName: c$1}}, {name: m, configMap: {name: m$1}}],
  containers: [{name: c, image: "localhost/hello:1", volumeMounts: [{name: c, mountPath: /c}, {name: m, mountPath: /m}]}]}}}}
---
{apiVersion: models.keelson.dev/v1alpha1, kind: ServingRuntime, metadata: {name: r$1}, spec: {supportedModelFormats: [{name: page, autoSelect: true}],
 containers: [{name: c, image: "localhost/hello:1", volumeMounts: [{name: model, mountPath: /m}],
  command: [sh, -c, 'trap exit TERM; httpd -f -p 8080 -h /m & wait'], readinessProbe: {tcpSocket: {port: 8080}, periodSeconds: 1}}]}}
---
{apiVersion: models.keelson.dev/v1alpha1, kind: ModelDeployment, metadata: {name: model$1}, spec: {model: {format: {name: page}, uri: "data:,$1"}}}
END
    eventually k apply -n "n$1" -f - <<< "{apiVersion: g$1.example.org/v1, kind: Thing, metadata: {name: t$1}}"
    address() { k get -n "n$1" "service/$2" -o 'jsonpath={.spec.clusterIP}'; }
    eventually k wait -n "n$1" --for=condition=Ready "modeldeployment/model$1"
    eventually $CURL "http://$(address "$1" "s$1")"
    eventually says "^$1" $CURL "http://$(address "$1" "model$1")/model"
    must not says '^  (node/|server )' k status
}
# sample: lines of QUANTITY, SUBJECT and VALUE.
sample() {
    local name process memory
    for process in $(pgrep --full '^([^ ]* (server|[a-z-]*(process|server|gateway))|[^ ]*containerd --config) '); do
        name=$(tr '\0' '\n' < "/proc/$process/cmdline" | sed -n '2s/--config/containerd/; 2p')
        memory=$(awk '/^RssAnon/ { print $2 }' "/proc/$process/status")
        # A child matches until it starts its own program, and may have ended since.
        [ -n "$name" ] && [ -n "$memory" ] || continue
        echo "memory $name $memory"
        echo "descriptors $name $(find "/proc/$process/fd" -mindepth 1 | wc -l)"
    done
    echo "series server $(k get --raw /metrics | grep -vc '^#')"
    echo "series node $(k get --raw "/api/v1/nodes/$NODE/proxy/metrics" | grep -vc '^#')"
    # Deleted claims are kept for days, and logs up to their bound.
    for name in "$DATA"/*/; do
        echo "disk $(basename "$name") $(du -skx --exclude=.kept --exclude='*log' --exclude='*log.1' "$name" 2> /dev/null | cut -f1)"
    done
}

# This one stays, and with it the gateway.
deploy 0
began=$SECONDS round=0
while [ $((SECONDS - began)) -lt $((MINUTES * 60)) ] || [ $round -lt 8 ]; do
    due=$((SECONDS + 6))
    deploy $((round += 1))
    must k delete "namespace/n$round" "crd/things.g$round.example.org" --timeout="${PATIENCE}s"
    sample | sed "s/^/$round /" >> "$T/samples"
    # The store keeps minutes of history, so its size follows the rate of the rounds.
    while [ $SECONDS -lt $due ]; do sleep 0.2; done
done
step "$round rounds"
run_python soak "$T/samples" "$MINUTES" || fail "something still grows"

step "logs are rotated while their writers run"
for log in server.log node/containerd.log; do
    head -c 11M /dev/zero | tr '\0' '\n' >> "$DATA/$log"
    eventually says . find "$DATA/$log" -size -1024k
    must says . find "$DATA/$log.1" -size +9M
done
eventually k status
passed
