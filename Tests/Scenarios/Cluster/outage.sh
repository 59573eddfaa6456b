# An agent goes on without any server: through a container's crash, and through a reboot.
. "$(dirname "$0")/../Harness/harness.sh"
cluster s1 a1
import_hello
must k patch node s1 -p '{"spec": {"unschedulable": true}}'
mkdir -m 777 "$T/out"
must k create secret generic app --from-literal=WORD=swordfish
must k apply -f - <<END
{apiVersion: v1, kind: Service, metadata: {name: site}, spec: {selector: {app: app}, ports: [{port: 80, targetPort: 8080}]}}
---
{apiVersion: v1, kind: Pod, metadata: {name: app, labels: {app: app}}, spec: {terminationGracePeriodSeconds: 1,
 volumes: [{name: out, hostPath: {path: $T/out}}, {name: s, secret: {secretName: app}}],
 containers: [{name: c, image: "localhost/hello:1", volumeMounts: [{name: out, mountPath: /out}, {name: s, mountPath: /s}],
  command: [sh, -c, 'httpd -p 8080 -h /s; until wget -qO- http://site/WORD > /out/word; do sleep 1; done;
   echo \$(cat /out/word) >> /out/starts; until rm /out/crash; do sleep 1; done 2> /dev/null; exit 1']}]}}
END
must k apply -f "$ROOT/manifests/quickstart/2-model.yaml" --wait --timeout="${PATIENCE}s"
INFER=(-d "@$ROOT/manifests/iris-request.json" "http://$(field service/iris .spec.clusterIP)/v2/models/iris/infer")
eventually on a1 $CURL "${INFER[@]}"
started() { [ "$(grep -c swordfish "$T/out/starts")" = "$1" ]; }
eventually started 1
pods() { field pods '.items[*].metadata.uid'; field pods '.items[*].status.podIP'; }
BEFORE=$(pods)

step "all watches share a connection, and nothing is stored in clear"
connections() { [ "$(on a1 ss -Htn state established '( dport = :6443 )' | wc -l)" -le 9 ]; }
eventually connections
quiet() { [ -z "$(find "$T/a1/node/cache" -newermt '-4 seconds')" ]; }
eventually quiet
must not grep -r -e swordfish -e "$(printf swordfish | base64)" "$T/a1/node/cache"

step "a container crashes"
stop s1 -KILL
touch "$T/out/crash"
eventually started 2

step "the agent's machine reboots"
stop a1 -KILL
eventually not pgrep --full "^keelson node-process $T/a1"
# Its daemons, and the containers below its shims.
for process in $(ip netns pids a1); do pkill -KILL --parent "$process"; kill -KILL "$process" 2> /dev/null; done
ip link delete to-a1; ip netns delete a1; plug a1 1 1
launch a1 agent --runtime containerd
eventually started 3
eventually on a1 $CURL "${INFER[@]}"

step "the server returns, and no pod is replaced"
start s1 server --api-listen 10.9.0.1:6443 --runtime containerd
await a1
eventually says '^2$' field pod/app '.status.containerStatuses[0].restartCount'
must test "$(pods)" = "$BEFORE"
must k delete pod app --timeout="${PATIENCE}s"

step "a webhook that is gone is a problem"
must k apply -f - <<END
{apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingWebhookConfiguration, metadata: {name: gone},
 webhooks: [{name: gone.example.org, sideEffects: None, admissionReviewVersions: [v1], clientConfig: {service: {namespace: default, name: gone}},
  rules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]}]}
END
eventually fails_with 'no pod can be created .*gone.example.org' k status

step "a token for a new CA brings the agent back"
stop a1; stop s1
k down --purge --data-dir "$T/s1" > /dev/null; rm -r "$T/s1"
start s1 server --api-listen 10.9.0.1:6443 --runtime containerd
start a1 $(invitation agent)
eventually ready_nodes 2
passed
