# Kubernetes' newer features, for a tenant's pods on an agent. Those that need containerd 2 work or say so.
. "$(dirname "$0")/../Harness/harness.sh"
cluster s1 a1
import_hello
tenant shop
shop() { as_tenant shop "$@"; }
# mounting NAME VOLUME [SPEC] [MOUNT]
mounting() {
    shop k apply -f - <<< "{apiVersion: v1, kind: Pod, metadata: {name: $1}, spec: {nodeSelector: {kubernetes.io/hostname: a1},
        terminationGracePeriodSeconds: 0, volumes: [{name: v, $2}], ${3:+$3,}
        containers: [{name: c, image: 'localhost/hello:1', volumeMounts: [{name: v, mountPath: /v, readOnly: true, ${4:-}}]}]}}"
}
projection() { echo "projected: {sources: [{podCertificate: {signerName: example.org/pods, keyType: $1,
    credentialBundlePath: bundle.pem, keyPath: tls.key, certificateChainPath: tls.crt, ${2:-}}}]}"; }
requests() { k get podcertificaterequests -n shop --field-selector "spec.podName=$1" -o name; }
newest() { k get podcertificaterequests -n shop --field-selector "spec.podName=$1" --sort-by .metadata.creationTimestamp -o name | tail -n 1; }
time_in() { date -u -d "$1" +%FT%TZ; }
# answer POD TYPE [FIELDS]
answer() {
    k patch -n shop "$(newest "$1")" --subresource status --type merge -p "{\"status\": {${3:+$3,}
        \"conditions\": [{\"type\": \"$2\", \"status\": \"True\", \"reason\": \"Test\", \"message\": \"no entry\", \"lastTransitionTime\": \"$(time_in now)\"}]}}"
}
# sign POD REFRESH [FLAG...]: the certificate is in $T/POD.crt.
sign() {
    eventually says req- requests "$1"
    k get -n shop "$(newest "$1")" -o 'jsonpath={.spec.stubPKCS10Request}' | base64 -d > "$T/request"
    must openssl x509 -req -inform DER -in "$T/request" -subj "/CN=$1" -CA "$T/s1/pki/ca.crt" -CAkey "$T/s1/pki/ca.key" -days 1 -out "$T/$1.crt" "${@:3}"
    must answer "$1" Issued "\"certificateChain\": \"$(sed -z 's/\n/\\n/g' "$T/$1.crt")\", \"notBefore\": \"$(time_in '1 hour ago')\",
        \"beginRefreshAt\": \"$(time_in "$2")\", \"notAfter\": \"$(time_in '2 hours')\""
}
mounts() { shop k exec "$1" -- cat /v/tls.crt | cmp - "$T/$1.crt"; }
waits_for() { says "$2" shop k get pod "$1" -o 'jsonpath={..waiting.message}'; }

step "pods get certificates from a signer, with each type of key"
must fails_with 'must be >= 3600' mounting short "$(projection ED25519 'maxExpirationSeconds: 3599')"
must fails_with 'Unsupported value: "DSA"' mounting odd "$(projection DSA)"
types=(ED25519 ECDSAP256 ECDSAP384 ECDSAP521 RSA3072 RSA4096)
for type in "${types[@]}"; do must not says Warning mounting "${type,,}" "$(projection "$type" 'userAnnotations: {example.org/path: web}')"; done
eventually says 'waiting for signer example.org/pods' shop k get events
for name in "${types[@],,}"; do sign "$name" '1 hour'; done
for name in "${types[@],,}"; do
    eventually mounts "$name"
    must cmp <(shop k exec "$name" -- cat /v/bundle.pem | openssl pkey -pubout) <(openssl x509 -in "$T/$name.crt" -noout -pubkey)
done
must says '^a1 default 86400 web$' k get -n shop "$(newest ed25519)" \
    -o 'jsonpath={.spec.nodeName} {.spec.serviceAccountName} {.spec.maxExpirationSeconds} {.spec.unverifiedUserAnnotations.*}'
must fails_with 'immutable after' answer ed25519 Denied

step "a denial, and a certificate for another key"
must mounting denied "$(projection ED25519)"
eventually says req- requests denied
must answer denied Denied
eventually says 'as Denied \(Test: no entry\)' shop k get events
must k delete -n shop "$(newest denied)"
openssl pkey -in "$T/shop.key" -pubout -out "$T/other.pub"
sign denied '1 hour' -force_pubkey "$T/other.pub"
eventually says "is not for the pod's key" shop k get events
must says Pending shop k get pod denied -o 'jsonpath={.status.phase}'

step "a renewal across a restart of the agent"
must mounting renewed "$(projection ECDSAP256)"
sign renewed '20 seconds'
eventually mounts renewed
first=$(requests renewed)
stop a1 -KILL; start a1 agent --runtime containerd
eventually not says "$first" newest renewed
eventually mounts renewed
sign renewed '1 hour'
eventually mounts renewed
eventually not says "$first" requests renewed
must says '^1$' grep -c . <(requests ed25519)

step "a node asks only for its own pods' signers, and requests go with their pod"
k get -n shop "$(newest ed25519)" -o json | python3 -c 'import json, sys
request = json.load(sys.stdin)
print(json.dumps({**request, "metadata": {"generateName": "req-"}, "status": {}}))' > "$T/forged.json"
as_node() { sed "$2" "$T/forged.json" | k create -n shop -f - --validate=false --as "system:node:$1" --as-group system:nodes; }
must fails_with 'in its own name' as_node s1 ''
must fails_with 'mounts no certificate of this signer' as_node a1 's|example.org/pods|example.org/admins|'
must shop k delete pod ed25519
eventually not says req- requests ed25519

step "supplementalGroupsPolicy and recursiveReadOnly"
must mounting strict 'emptyDir: {}' 'securityContext: {runAsUser: 1000, runAsGroup: 2000, supplementalGroups: [3000], supplementalGroupsPolicy: Strict}'
for mode in Enabled IfPossible; do must mounting "${mode,,}" 'emptyDir: {}' '' "recursiveReadOnly: $mode"; done
reported() { shop k get pod "$1" -o 'jsonpath={.status.phase} {.status.containerStatuses[0].volumeMounts[0].recursiveReadOnly}'; }
if containerd --version | grep -qE ' v?1\.'; then
    eventually waits_for strict 'Strict needs containerd 2.0'
    eventually waits_for enabled 'Enabled needs containerd 2.0'
    eventually says '^Running Disabled$' reported ifpossible
else
    for name in enabled ifpossible; do eventually says '^Running Enabled$' reported $name; done
    eventually says '^1000 2000 \[2000,3000\]$' shop k get pod strict -o 'jsonpath={..linux.uid} {..linux.gid} {..linux.supplementalGroups}'
    must says '^true true' field node/a1 '.status.features.supplementalGroupsPolicy} {..recursiveReadOnlyMounts'
fi
must shop k delete pods --all

step "a mutating policy, a trust bundle, and the pods of the next steps"
must k label node a1 topology.kubernetes.io/zone=east
hello='image: "localhost/hello:1", volumeMounts: [{name: v, mountPath: /v}]'
# pod NAME SPEC [VOLUME]
pod() {
    eventually as_tenant shop k apply -f - <<< "{apiVersion: v1, kind: Pod, metadata: {name: $1}, spec: {$2, restartPolicy: Never,
        nodeSelector: {kubernetes.io/hostname: a1}, terminationGracePeriodSeconds: 1, volumes: [{name: v, ${3:-emptyDir: {\}}}]}}"
}
rule() { echo "restartPolicyRules: [{action: $1, exitCodes: {operator: $2, values: [$3]}}]"; }
# waits FILE: a command that notes its start, and exits with the code that is written to that file.
waits() { echo "command: [sh, -c, 'echo $1 >> /v/log; until [ -s /v/$1 ]; do sleep 0.2; done; read code < /v/$1; rm /v/$1; exit \$code']"; }
starts() { shop k exec "$1" -c "$2" -- sort /v/log | xargs; }

must k apply -f - <<END
{apiVersion: admissionregistration.k8s.io/v1, kind: MutatingAdmissionPolicy, metadata: {name: owner}, spec: {reinvocationPolicy: Never,
 matchConstraints: {resourceRules: [{operations: [CREATE], apiGroups: [""], apiVersions: [v1], resources: [pods]}]},
 mutations: [{patchType: ApplyConfiguration, applyConfiguration: {expression: 'Object{metadata: Object.metadata{labels: {"owner": request.userInfo.username}}}'}}]}}
---
{apiVersion: admissionregistration.k8s.io/v1, kind: MutatingAdmissionPolicyBinding, metadata: {name: owner}, spec: {policyName: owner}}
---
{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: disk, namespace: shop}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}
END
bundle() { echo "{apiVersion: certificates.k8s.io/v1, kind: ClusterTrustBundle, metadata: {name: 'example.org:ca:one'},
    spec: {signerName: example.org/ca, trustBundle: \"$(sed -z 's/\n/\\n/g' "$1")\"}}" | k apply -f -; }
must fails_with 'not an X.509 certificate' bundle "$T/shop.key"
must bundle "$T/s1/pki/ca.crt"
pod retry "containers: [{name: a, $hello, restartPolicy: Never, $(rule Restart In 42), $(waits a)}]" 'persistentVolumeClaim: {claimName: disk}'
pod group "initContainers: [{name: first, $hello, command: [sh, -c, 'echo first >> /v/log']},
    {name: side, $hello, restartPolicy: Always, $(rule RestartAllContainers NotIn 0), $(waits side)}], containers: [{name: a, $hello, $(waits a)}]"
variable='env: [{name: GREETING, valueFrom: {fileKeyRef: {volumeName: v, path: env, key: K}}}]'
pod files "hostnameOverride: db.example.org, initContainers: [{name: i, $hello, command: [sh, -c, \"echo \\\"K='a b'\\\" > /v/env\"]}],
    containers: [{name: a, $hello, $variable, command: [sh, -c, 'echo \$GREETING \$(hostname)']}]"
echo "K='of the node'" > "$T/private"
pod link "initContainers: [{name: i, $hello, command: [ln, -s, $T/private, /v/env]}], containers: [{name: a, $hello, $variable}]"
pod trust "containers: [{name: a, $hello, command: [cat, /v/roots]}]" \
    'projected: {sources: [{clusterTrustBundle: {signerName: example.org/ca, labelSelector: {}, path: roots}}]}'
for name in one two; do pod $name "hostUsers: false, containers: [{name: a, $hello, $(waits a)}]"; done

step "labels, variables from files, host names and trust bundles"
eventually says '^a b db.example.org$' shop k logs files
must says 'owner=shop,topology.kubernetes.io/zone=east' shop k get pod files --show-labels
eventually says 'file "env" of volume "v" not found' shop field pod/link '.status.containerStatuses[0].state.waiting.message'
eventually says 'END CERTIFICATE' shop k logs trust
must diff "$T/s1/pki/ca.crt" <(shop k logs trust)

step "a rule restarts one container"
eventually says '^PodUsingPVC$' shop field pvc/disk '.status.conditions[0].reason'
eventually says '^a$' starts retry a
shop k exec retry -- sh -c 'echo 42 > /v/a'
eventually says '^a a$' starts retry a
shop k exec retry -- sh -c 'echo 1 > /v/a'
eventually says '^Failed$' shop field pod/retry .status.phase
eventually says '^NoPodsUsingPVC$' shop field pvc/disk '.status.conditions[0].reason'

step "a rule restarts all containers once, across a crash of the agent"
eventually says '^a first side$' starts group a
shop k exec group -c a -- sh -c 'echo 3 > /v/side'
stop a1 -KILL
start a1 agent --runtime containerd
eventually says '^a a first first side side$' starts group a
shop k exec group -c a -- sh -c 'echo 0 > /v/a'
eventually says '^Succeeded$' shop field pod/group .status.phase
eventually says '^[0-9]+$' shop field pod/group '.status.initContainerStatuses[1].state.terminated.exitCode'
must says '^1 1 1$' shop field pod/group '..restartCount'

if containerd --version | grep -q ' v\?1\.'; then
    step "without user namespaces such a pod does not start"
    eventually says 'hostUsers: false needs containerd 2' shop field pod/one '.status.containerStatuses[0].state.waiting.message'
else
    step "each pod has IDs of its own, and its files have the IDs that it sees"
    for name in one two; do eventually says '^ *0 +10[0-9]{8} +65536$' shop k exec $name -- cat /proc/self/uid_map; done
    must not diff <(shop k exec one -- cat /proc/self/uid_map) <(shop k exec two -- cat /proc/self/uid_map)
    must says "^$(shop k exec one -- id -u)\$" stat -c %u "$(find "$T/a1" -path "*/$(shop field pod/one .metadata.uid)/volumes/v/log")"
fi

step "a storage version migration"
widgets() {
    must k apply -f - <<< "{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: widgets.example.org}, spec: {
        group: example.org, scope: Namespaced, names: {plural: widgets, kind: Widget}, versions: [
        {name: v1, served: true, storage: $1, schema: &s {openAPIV3Schema: {type: object}}}, {name: v2, served: true, storage: $2, schema: *s}]}}"
}
migrate() { must k create -f - <<< "{apiVersion: storagemigration.k8s.io/v1, kind: StorageVersionMigration, metadata: {name: $1}, spec: {resource: {resource: $1, group: '$2'}}}"; }
widgets true false
eventually k apply -f - <<< '{apiVersion: example.org/v1, kind: Widget, metadata: {name: w}}'
widgets false true
must k create secret generic s
before=$(field secret/s .metadata.resourceVersion)
migrate widgets example.org; migrate secrets ''; migrate absent ''
must k wait --for=condition=Succeeded storageversionmigration/{widgets,secrets} --timeout="${PATIENCE}s"
must k wait --for=condition=Failed storageversionmigration/absent --timeout="${PATIENCE}s"
must says '^\["v2"\]$' field crd/widgets.example.org .status.storedVersions
must test "$before" != "$(field secret/s .metadata.resourceVersion)"

step "constrained impersonation"
must k apply -f - <<END
{apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole, metadata: {name: deputy}, rules: [
 {verbs: ["impersonate:user-info"], apiGroups: [authentication.k8s.io], resources: [users, groups], resourceNames: [boss, "system:masters"]},
 {verbs: ["impersonate-on:user-info:list"], apiGroups: [""], resources: [nodes]}]}
END
must k create clusterrolebinding boss --clusterrole cluster-admin --user boss
must k create clusterrolebinding deputy --clusterrole deputy --user shop
eventually shop k get --raw /api/v1/nodes --as boss
must fails_with 'cannot impersonate' shop k get --raw /api/v1/secrets --as boss
must fails_with 'cannot impersonate' shop k get --raw /api/v1/nodes --as other
must fails_with 'cannot impersonate' shop k get --raw /api/v1/nodes --as boss --as-group system:masters
passed
