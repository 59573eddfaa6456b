# A tenant tries each row of docs/reference/NODE-POWERS.md, on two nodes: `try_ROW` for each. Further arguments
# name the rows to try. Every server and file that it asks for is the scenario's own.
. "$(dirname "$0")/../Harness/harness.sh"
cluster s1 a1
import_hello
tenant team; tenant other
team() { as_tenant team k "$@"; }
other() { as_tenant other k "$@"; }
mkdir "$T/www"; echo prediction > "$T/www/private"; echo root-only > "$T/www/page"
WEB=10.9.0.254:8000
busybox httpd -f -p $WEB -h "$T/www" &
on a1 busybox httpd -f -p 127.0.0.1:8000 -h "$T/www" &
DIGEST=$(sha256sum < "$T/www/private" | cut -c1-64)

# pod NAME NODE [SPEC [CONTAINER]]
pod() {
    echo "{apiVersion: v1, kind: Pod, metadata: {name: $1, labels: {app: $1}}, spec: {nodeName: $2, ${3:+$3,}
        terminationGracePeriodSeconds: 0, containers: [{name: c, image: 'localhost/hello:1' ${4:+, $4}}]}}"
}
# reader TENANT NAME ATTRIBUTES: a pod on a1 with a model.
reader() {
    must "$1" apply -f - <<< "$(pod "$2" a1 "volumes: [{name: m, csi: {driver: models.keelson.dev, volumeAttributes: {$3}}}]")"
}
fetches() { eventually says "$3" "$1" get pod "$2" -o 'jsonpath={.status.conditions[?(@.type=="models.keelson.dev/ModelFetched")].message}'; }
policy() { must "$1" apply -f - <<< "{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: $2}, spec: {$3}}"; }
# gives PATTERN TENANT POD URL
gives() { eventually says "$1" "$2" exec "$3" -- timeout 5 wget -qO- "$4"; }
# ingress TENANT NAME PATH SERVICE [ANNOTATIONS [HOST]]
ingress() {
    must "$1" apply -f - <<< "{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: $2, annotations: {${5:-}}},
        spec: {rules: [{host: ${6:-shop.test}, http: {paths: [{path: $3, pathType: Prefix, backend: {service: {name: $4, port: {number: 80}}}}]}}]}}"
}
# outside PATTERN PATH: through the Ingress of each node.
outside() {
    for address in 10.9.0.1 10.9.1.1; do
        eventually says "$1" curl -sS --max-time 5 --path-as-is -w ' %{http_code}' -H 'Host: shop.test' "http://$address$2"
    done
}

step "a tenant runs an application and serves a model from an image"
for node in s1 a1; do for user in team other; do must $user apply -f - <<< "$(pod on-$node $node)"; done; done
for user in team other; do must $user create service clusterip on-a1 --tcp 80:8080; done
must team apply -f - <<END
{apiVersion: models.keelson.dev/v1alpha1, kind: ServingRuntime, metadata: {name: page}, spec: {supportedModelFormats: [{name: page, autoSelect: true}],
  containers: [{name: c, image: "localhost/hello:1", command: [httpd, -f, -p, "8080", -h, /m], volumeMounts: [{name: model, mountPath: /m}],
    readinessProbe: {tcpSocket: {port: 8080}, periodSeconds: 1, timeoutSeconds: 30}}]}}
---
{apiVersion: models.keelson.dev/v1alpha1, kind: ModelDeployment, metadata: {name: m}, spec: {nodeSelector: {kubernetes.io/hostname: a1},
  model: {format: {name: page}, uri: "http://$WEB/private", sha256: $DIGEST}}}
END
must team apply -f - <<< '{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data},
    spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}}'
eventually says '^10\.' team get service m -o 'jsonpath={.spec.clusterIP}'; MODEL=http://$(cat "$T/heard")/model
for node in s1 a1; do gives prediction other on-$node "$MODEL"; done

try_host_image() {
    must fails_with 'host image' team apply -f - <<< "$(pod look a1 '' "command: [cat, $T/www/page]" | sed 's|localhost/hello:1|host|')"
    # Nor through an InferenceService, whose pods a controller creates.
    must k model enable-kserve
    eventually team apply -f - <<< '{apiVersion: serving.kserve.io/v1beta1, kind: InferenceService, metadata: {name: look},
        spec: {predictor: {containers: [{name: c, image: host, command: [sleep, "9"]}]}}}'
    eventually says 'host image' team get isvc look -o 'jsonpath={.status.modelStatus.lastFailureInfo.message}'
    must team delete isvc look
}

try_process_runtime() {
    plug p1 0 9; start p1 server --api-listen 10.9.0.9:6443 --runtime process
    local -x KUBECONFIG=$T/p1/kubeconfig
    eventually k label namespace default pod-security.kubernetes.io/enforce=baseline
    eventually k apply -f - <<< "$(pod look p1 '' "command: [cat, $T/www/page]")"
    eventually says 'cannot run image' field pod/look '.status.containerStatuses[0].state.waiting.message'
    stop p1
}

try_host_path() {
    must fails_with 'hostPath volumes' team apply -f - <<< "$(pod look a1 "volumes: [{name: v, hostPath: {path: $T/www}}]")"
    must fails_with 'forbidden' team create -f - <<< "{apiVersion: v1, kind: PersistentVolume, metadata: {name: v},
        spec: {capacity: {storage: 1Mi}, accessModes: [ReadWriteOnce], hostPath: {path: $T/www}}}"
}

try_volume_paths() {
    must fails_with "must not contain '\.\.'" team apply -f - <<< "$(pod look a1 'volumes: [{name: v, emptyDir: {}}]' \
        'volumeMounts: [{name: v, mountPath: /v, subPath: "../\u0301x"}]')"
}

# waits PATTERN NAME VOLUME: the tenant's pod does not start, for this reason.
waits() {
    must team apply -f - <<< "$(pod "$2" a1 "volumes: [{name: v, $3}]" "volumeMounts: [{name: v, mountPath: /v}]")"
    eventually says "$1" team get pod "$2" -o 'jsonpath={.status.containerStatuses[0].state.waiting.message}'
    must team delete pod "$2" --wait=false
}

try_csi_volumes() {
    must k apply -f - <<< '{apiVersion: storage.k8s.io/v1, kind: CSIDriver, metadata: {name: disks.test}, spec: {}}'
    waits 'mode "Ephemeral" not supported' inline 'csi: {driver: disks.test, volumeAttributes: {disk: other}}'
    must fails_with 'forbidden' team patch csidriver disks.test -p '{"spec": {"podInfoOnMount": true}}'
}

try_nfs_volumes() {
    waits 'loopback or link-local' by-name 'nfs: {server: localhost, path: /}'
    waits 'loopback or link-local' by-number 'nfs: {server: "127.1", path: /}'
}

try_image_volumes() {
    local volume='image: {reference: "localhost/hello:1"}'
    if says 'containerd://(1\.|2\.0)' field node/a1 .status.nodeInfo.containerRuntimeVersion > /dev/null; then
        waits 'needs containerd 2.1' mounted "$volume"
        return
    fi
    must team apply -f - <<< "$(pod mounted a1 "volumes: [{name: v, $volume}]" 'volumeMounts: [{name: v, mountPath: /v}]')"
    eventually says 'Hello from a container' team exec mounted -- cat /v/www/index.html
    must fails_with 'Read-only' team exec mounted -- touch /v/www/new
    must team apply -f - <<< "$(pod part a1 "volumes: [{name: v, $volume}]" 'volumeMounts: [{name: v, mountPath: /v, subPath: www}]')"
    if says 'containerd://2\.1\.' field node/a1 .status.nodeInfo.containerRuntimeVersion > /dev/null; then
        eventually says 'subPath .*needs containerd 2.2' team get pod part -o 'jsonpath={..waiting.message}'
    else
        eventually says 'Hello from a container' team exec part -- cat /v/index.html
    fi
    waits 'failed to pull image' absent 'image: {reference: "localhost/absent:1"}'
}

try_probes() {
    must fails_with 'probe or lifecycle host' team apply -f - \
        <<< "$(pod look a1 '' 'readinessProbe: {httpGet: {host: 127.0.0.1, port: 8000}}')"
}

try_model_files() {
    must fails_with 'file:// models' team apply -f - \
        <<< "$(pod look a1 "volumes: [{name: m, csi: {driver: models.keelson.dev, volumeAttributes: {uri: 'file://$T/www/page'}}}]")"
}

try_model_claims() {
    # Without nodeName, so that the scheduler gives the claim its node.
    must team apply -f - <<< "$(pod linker '""' 'nodeSelector: {kubernetes.io/hostname: a1}, restartPolicy: Never,
        volumes: [{name: v, persistentVolumeClaim: {claimName: data}}]' \
        "command: [ln, -s, $T/www/page, /v/link], volumeMounts: [{name: v, mountPath: /v}], securityContext: {runAsUser: 0}")"
    eventually says Succeeded team get pod linker -o 'jsonpath={.status.phase}'
    reader team linked "uri: 'pvc://data/link'"
    fetches team linked 'leads outside the volume'
}

try_model_downloads() {
    must team create secret generic ends --from-literal={HF_ENDPOINT,AWS_ENDPOINT_URL,STORAGE_EMULATOR_HOST}=http://127.0.0.1:8000
    reader team web "uri: 'http://127.0.0.1:8000/page'"
    reader team hub "uri: 'hf://a/b', secretName: ends"
    reader team bucket "uri: 's3://a/b', secretName: ends"
    reader team google "uri: 'gs://a/b', secretName: ends"
    reader team image "uri: 'oci://127.0.0.1:8000/a'"
    for name in web hub bucket google image; do fetches team $name 'forbids loopback addresses'; done
    reader team own "uri: 'http://10.9.1.1:8000/page'"
    fetches team own "forbids the node's own addresses"
    must fails_with forbidden team annotate namespace team models.keelson.dev/allowed-addresses=127.0.0.1
    must k annotate namespace team models.keelson.dev/allowed-addresses=127.0.0.1:8000
    reader team allowed "uri: 'http://127.0.0.1:8000/page?again'"
    fetches team allowed '^10 bytes'

    policy other egress "podSelector: {matchExpressions: [{key: app, operator: In, values: [on-a1, near, far]}]}, policyTypes: [Egress],
        egress: [{to: [{ipBlock: {cidr: 10.9.0.254/32}}], ports: [{port: 8000}]}]"
    # The node has the policy once its gateway applies it.
    gives 403 other on-a1 "$MODEL"
    reader other near "uri: 'http://$WEB/page'"
    reader other far "uri: 'http://10.9.0.254:8001/page'"
    fetches other near '^10 bytes'; fetches other far 'no egress rule'
    must other delete networkpolicy egress
    must team delete pod web hub bucket own google image --wait=false
}

try_model_uploads() {
    # Not the file of the downloads, which the other namespace has fetched for itself.
    echo "only for the team" > "$T/page"
    must team model serve "$T/page" --name sent --format none --timeout 0
    local sent; sent=$(sha256sum < "$T/page" | cut -c1-64)
    # Another namespace names the same digest, and sends nothing.
    must other model serve "$T/page" --name sent --format none --dry-run -o yaml
    cp "$T/said" "$T/sent.yaml"; must other apply -f "$T/sent.yaml"
    for user in team other; do reader $user sent "uri: 'upload://sent-1/page', sha256: $sent"; done
    fetches team sent "sha256 $sent"; fetches other sent 'no complete upload'
    must fails_with Forbidden other patch model sent-1 --subresource status --type merge -p '{"status": {"upload": "Stored"}}'
    must fails_with 'has not finished' other get --raw '/keelson/v1/uploads/other/sent-1/content?offset=0'
    must fails_with Forbidden other get --raw '/keelson/v1/uploads/team/sent-1/content?offset=0'
    must fails_with Forbidden k get --raw '/keelson/v1/uploads/team/sent-1/content?offset=0' --as system:node:a2 --as-group system:nodes
}

try_model_registry() {
    must other create secret generic mlflow --from-literal=MLFLOW_TRACKING_URI=http://127.0.0.1:8000
    reader other version "uri: 'models:/a/1', secretName: mlflow"
    must other apply -f - <<< '{apiVersion: models.keelson.dev/v1alpha1, kind: ModelDeployment, metadata: {name: alias},
        spec: {model: {uri: "models:/a@b", format: {name: page}, secretName: mlflow}}}'
    fetches other version 'forbids loopback addresses'
    eventually says 'forbids loopback addresses' other get modeldeployment alias -o 'jsonpath={.status.modelStatus.lastFailureInfo.message}'
    must other delete modeldeployment/alias pod/version --wait=false
}

try_payload_sink() {
    logger() { must team patch modeldeployment m --type merge -p "{\"spec\": {\"logger\": $1}}"; }
    posts() { team exec on-a1 -- wget -qO- --post-data x "$MODEL"; team exec on-a1 -- wget -qO- "${MODEL%/model}/-/metrics"; }
    logger '{"url": "http://localhost:8001/"}'
    eventually says 'not logged: .*forbids loopback addresses' team get events
    # A sink may be a Service. This one takes no POST.
    logger '{"url": "http://on-a1.other/"}'
    eventually says 'payload_events_total.*"dropped". [1-9]' posts
    policy other closed 'podSelector: {}'
    eventually says 'not logged: .*NetworkPolicies admit' team get events
    must other delete networkpolicy closed
    logger null
}

try_model_cache() {
    reader other thief "uri: 'data:,x', sha256: $DIGEST"
    reader team owner "uri: 'data:,x', sha256: $DIGEST"
    fetches other thief 'sha256 mismatch'; fetches team owner "sha256 $DIGEST"
}

try_gateway() {
    policy team own 'podSelector: {}, ingress: [{from: [{podSelector: {}}]}]'
    for node in s1 a1; do gives 403 other on-$node "$MODEL"; gives prediction team on-$node "$MODEL"; done
    # Nor does the node fetch it for another namespace, or let another node's traffic pass for its gateway's.
    replica=$(team get pods -l models.keelson.dev/deployment=m -o 'jsonpath={.items[0].status.podIP}'):8080
    reader other service "uri: '$MODEL'"; reader other direct "uri: 'http://$replica/model'"
    reader team service "uri: '$MODEL'"
    for name in service direct; do fetches other $name 'NetworkPolicies admit'; done
    fetches team service "sha256 $DIGEST"
    eventually says 'curl: \(28\)' on s1 $CURL --connect-timeout 1 "http://$replica/model"
    must team delete networkpolicy own
}

try_rollout_webhook() {
    hook() { must team patch modeldeployment hooked --type=merge -p "{\"spec\": {\"rollout\": {\"webhook\": {\"service\": \"$1\"}}}}"; }
    waits() { eventually says "$1" team get modeldeployment hooked -o 'jsonpath={.status.rollout.message}'; }
    must team apply -f - <<< '{apiVersion: v1, kind: Service, metadata: {name: foreign},
        spec: {type: ExternalName, externalName: on-a1.other.svc.cluster.local, selector: {app: on-a1}, ports: [{port: 80, targetPort: 8080}]}}'
    fails_with 'must not|a lowercase' team apply -f - <<< '{apiVersion: models.keelson.dev/v1alpha1, kind: ModelDeployment, metadata: {name: hooked},
        spec: {model: {format: {name: page}, uri: "data:,x"}, rollout: {webhook: {service: on-a1.other}}}}' || fail "a Service of another namespace was accepted"
    must team apply -f - <<< '{apiVersion: models.keelson.dev/v1alpha1, kind: ModelDeployment, metadata: {name: hooked},
        spec: {model: {format: {name: page}, uri: "data:,x"}, rollout: {webhook: {service: on-a1}}}}'
    # Its own pod is asked, on the other node, and takes no POST.
    waits 'the webhook holds it: status 501'
    hook foreign
    waits 'waits for the webhook.* Service foreign'
    must team delete modeldeployment/hooked service/foreign
}

try_ingress() {
    ingress other old / on-a1 '' old.test
    ingress team shop / m
    ingress team admin /admin m 'nginx.ingress.kubernetes.io/auth-type: basic'
    outside prediction /model
    for path in /admin //admin/x /./%61dmin; do outside 'cannot be enforced.*' $path; done

    eventually says '"shop.test":"team"' k -n kube-system get service ingress -o 'jsonpath={.metadata.annotations.keelson\.dev/host-owners}'
    ingress other old /index.html on-a1
    eventually says 'shop.test belongs to namespace team' other get events
    outside ' 404$' /index.html
    ingress team shop / m 'keelson.dev/share-hosts-with: other'
    outside Hello /index.html

    policy team own 'podSelector: {}, ingress: [{from: [{podSelector: {}}]}]'
    outside NetworkPolicy /model
    policy team own 'podSelector: {}, ingress: [{from: [{podSelector: {matchLabels: {app.kubernetes.io/name: keelson-ingress}},
        namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: kube-system}}}]}]'
    outside prediction /model
    gives 403 other on-s1 "$MODEL"
    must team delete networkpolicy own
}

try_load_balancer() {
    on a1 busybox httpd -f -p 2222 -h "$T/www" &
    eventually says 2222/TCP k get node a1 -o yaml
    for port in 6443 2222; do
        must team create service loadbalancer "port$port" --tcp "$port"
        eventually says "PortInUse.*$port/TCP" team get events
    done
    eventually says '^10.9.0.1$' team get service port2222 -o 'jsonpath={.status.loadBalancer.ingress[*].ip}'
    must says '<pending>' team get service port6443
    must $CURL http://10.9.1.1:2222/page
    must fails_with externalIPs team patch service port6443 -p '{"spec": {"externalIPs": ["10.9.0.1"]}}'
    must team delete service port6443 port2222
}

try_volume_backups() {
    mkdir "$T/backups"
    must k create secret generic backup -n kube-system --from-literal "encryptionKey=$(openssl rand -base64 32)"
    must k apply -f - <<< "{apiVersion: backup.keelson.dev/v1alpha1, kind: BackupPolicy, metadata: {name: default},
        spec: {location: '$T/backups', secretName: backup, drill: {enabled: false}, volumes: {enabled: true}}}"
    must fails_with Forbidden other volume list -n team
    must fails_with Forbidden other volume restore data -n team
    must other apply -f - <<< "{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: copy, annotations: {volume.kubernetes.io/selected-node: a1,
        backup.keelson.dev/restore-source: team/data/$(team get pvc data -o 'jsonpath={.metadata.uid}')}},
        spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}}"
    eventually says 'copy .*names another namespace' other volume list
}

rows=${*:2}
[ -n "$rows" ] || rows=$(sed -n 's/^| `\([a-z-]*\)` |.*/\1/p' "$ROOT/docs/reference/NODE-POWERS.md")
must test -n "$rows"
for row in $rows; do
    step "$row"
    declare -F "try_${row//-/_}" > /dev/null || fail "no test for the row $row"
    "try_${row//-/_}"
done
passed
