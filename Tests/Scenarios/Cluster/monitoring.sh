# The kubelet API of a server and an agent, and Prometheus as a pod with the files of manifests/monitoring.
. "$(dirname "$0")/../Harness/harness.sh"
TOOLS=$(readlink -f "$ROOT/.build/tools") SHIPPED=$ROOT/manifests/monitoring
use_machines
must "$TOOLS/promtool/usr/bin/promtool" check rules --lint-fatal "$SHIPPED/rules.yaml"
cluster -- --backup-dir "$T/backups" --backup-continuous
import_hello
must k apply -f "$SHIPPED/rbac.yaml"
mkdir -m 755 "$T/config"
sed 's/_interval: 30s/_interval: 3s/' "$SHIPPED/prometheus.yaml" > "$T/config/prometheus.yaml"
cp "$SHIPPED/rules.yaml" "$T/config"
eventually k apply -f - <<END
{apiVersion: v1, kind: Pod, metadata: {name: prometheus, namespace: monitoring},
 spec: {nodeName: a1, serviceAccountName: prometheus, terminationGracePeriodSeconds: 0,
  containers: [{name: c, image: "localhost/hello:1", securityContext: {runAsUser: 0},
   command: [/tools/prometheus, --config.file=/config/prometheus.yaml, --storage.tsdb.path=/data],
   volumeMounts: [{name: tools, mountPath: /tools, readOnly: true}, {name: config, mountPath: /config}, {name: data, mountPath: /data}]}],
  volumes: [{name: tools, hostPath: {path: $TOOLS/prometheus/bin}}, {name: config, hostPath: {path: $T/config}}, {name: data, emptyDir: {}}]}}
---
{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data},
 spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}}
---
{apiVersion: v1, kind: Pod, metadata: {name: busy},
 spec: {nodeSelector: {kubernetes.io/hostname: s1}, terminationGracePeriodSeconds: 0,
  containers: [{name: c, image: "localhost/hello:1", resources: {limits: {cpu: 200m, memory: 64Mi}},
   command: [sh, -c, "dd if=/dev/zero of=/dev/shm/fill bs=1M count=20; exec httpd -f -p 8080 -h /www"],
   readinessProbe: {httpGet: {port: 8080}, periodSeconds: 5, timeoutSeconds: 30}, volumeMounts: [{name: data, mountPath: /data}]}],
  volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]}}
---
{apiVersion: models.keelson.dev/v1alpha1, kind: Model, metadata: {name: m-1},
 spec: {modelName: m, version: "1", format: {name: stub}, uri: "data:,good"}}
---
{apiVersion: models.keelson.dev/v1alpha1, kind: ServingRuntime, metadata: {name: stub},
 spec: {supportedModelFormats: [{name: stub, autoSelect: true}],
  containers: [{name: server, command: [python3, -IS, $ROOT/Tests/Scenarios/Models/stand_in.py],
   env: [{name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}],
   readinessProbe: {httpGet: {path: /, port: 8080}, periodSeconds: 1, timeoutSeconds: 30}}]}}
---
{apiVersion: models.keelson.dev/v1alpha1, kind: ModelDeployment, metadata: {name: m},
 spec: {model: {name: m, version: "1"}, nodeSelector: {kubernetes.io/hostname: a1}}}
END
tenant team
# The series of open problems exists only while there is one.
must k create -n team -f - <<< '{apiVersion: v1, kind: Pod, metadata: {name: broken}, spec: {terminationGracePeriodSeconds: 0,
  containers: [{name: c, image: "localhost/hello:1", envFrom: [{configMapRef: {name: absent}}]}]}}'
PKI=$T/s1/pki
token() { "$TOOLS/kubectl/bin/kubectl" --namespace "$1" create token "$2"; }
TOKEN=$(token monitoring prometheus) PLAIN=$(token team default)
status() { curl --silent --max-time 60 --cacert "$PKI/ca.crt" --output /dev/null --write-out '%{http_code}' "$@"; }

step "each node's port has a certificate of the cluster CA, and admits by RBAC"
for pair in s1:10.9.0.1 a1:10.9.1.1; do
    node=${pair%:*} url=https://${pair#*:}:10250
    must says '^10250$' field "node/$node" .status.daemonEndpoints.kubeletEndpoint.Port
    eventually says '^200$' status -H "Authorization: Bearer $TOKEN" "$url/metrics/resource"
    must says '^401$' status "$url/metrics"
    must says '^401$' status -H 'Authorization: Bearer wrong' "$url/metrics"
    must says '^403$' status -H "Authorization: Bearer $PLAIN" "$url/metrics"
    must says '^403$' status --cert "$T/team.crt" --key "$T/team.key" "$url/metrics"
    for page in stats/summary pods logs/; do must says '^403$' status -H "Authorization: Bearer $TOKEN" "$url/$page"; done
    for page in containerLogs/default/busy/c "api/v1/nodes/$node/proxy/pods"; do
        must says '^401$' status -H "Authorization: Bearer $TOKEN" "$url/$page"
    done
    must fails_with 'orbidden' as_tenant team k get --raw "/api/v1/nodes/$node/proxy/metrics"
done

step "nodes/proxy leads to the same pages"
raw() { k get --raw "/api/v1/nodes/$1/proxy/$2"; }
for node in s1 a1:10250; do
    must says '^ok$' raw $node healthz
    must says '"kubeletconfig"' raw $node configz
    must says '"kind":"PodList"' raw $node pods
    must says '^<pre>' raw $node logs/
    for page in logs/%2E%2E/%2E%2E/etc/passwd logs/..%2F..%2Fetc%2Fpasswd nothing; do
        must fails_with 'NotFound|not find' raw $node $page
    done
done
eventually says True field pod/busy '.status.conditions[?(@.type=="Ready")].status'
eventually says '"pvcRef":\{"name":"data"' raw s1 stats/summary

step "Prometheus has all targets, every series of the shipped files, and a container's true usage"
eventually says '^10\.' field service/m .spec.clusterIP
eventually says '^good$' on s1 $CURL --max-time 5 "http://$(cat "$T/heard")"
eventually says '^10\.' k -n monitoring get pod prometheus -o 'jsonpath={.status.podIP}'
export PROMETHEUS; PROMETHEUS=$(cat "$T/heard")
eventually says '^keelson_problem_open\{.*namespace="team".*\} 1$' k get --raw /metrics
diagnose() { k -n monitoring logs prometheus --tail 20; }
on a1 env KEELSON="$KEELSON" python3 -B "$HERE/monitoring.py" "$SHIPPED" || fail "monitoring.py"
for node in s1 a1; do
    for page in metrics metrics/cadvisor metrics/resource metrics/probes; do
        must raw $node $page
        # Exit code 3 is for names against today's conventions, which the kubelet's are.
        "$TOOLS/promtool/usr/bin/promtool" check metrics < "$T/said" > "$T/linted" 2>&1
        must says '^[03]$' echo $?
    done
done

step "a server of an earlier release reads logs as from a stock kubelet"
must openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /O=system:masters/CN=old \
    -CA "$PKI/ca.crt" -CAkey "$PKI/ca.key" -addext basicConstraints=CA:FALSE -keyout "$T/old.key" -out "$T/old.crt"
logs() { $CURL --cacert "$PKI/ca.crt" --cert "$T/old.crt" --key "$T/old.key" "https://$1:10250/containerLogs/$2"; }
must says 'records out' logs 10.9.0.1 'default/busy/c?tailLines=9'
must says 'Starting Prometheus' logs 10.9.1.1 monitoring/prometheus/c

step "a node whose port is taken names another"
stop a1
on a1 python3 -c 'import socket, time; s = socket.create_server(("10.9.1.1", 10250)); print(flush=True); time.sleep(3600)' > "$T/taken" &
eventually test -s "$T/taken"
start a1 agent --runtime containerd
eventually not says '^(0|10250)$' field node/a1 .status.daemonEndpoints.kubeletEndpoint.Port
PORT=$(cat "$T/heard")
eventually says '^200$' status -H "Authorization: Bearer $TOKEN" "https://10.9.1.1:$PORT/metrics"
eventually says 'pod="prometheus"' raw a1 metrics/cadvisor
passed
