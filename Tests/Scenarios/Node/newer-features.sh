# What Kubernetes has enabled since 1.34, for a tenant's pods on an agent.
. "$(dirname "$0")/../Harness/harness.sh"
cluster s1 a1
import_hello
tenant shop
must k label node a1 topology.kubernetes.io/zone=east
hello='image: "localhost/hello:1", volumeMounts: [{name: v, mountPath: /v}]'
# pod NAME SPEC [VOLUME]
pod() {
    eventually as_tenant shop k apply -f - <<< "{apiVersion: v1, kind: Pod, metadata: {name: $1}, spec: {$2, restartPolicy: Never,
        nodeSelector: {kubernetes.io/hostname: a1}, terminationGracePeriodSeconds: 1, volumes: [{name: v, ${3:-emptyDir: {\}}}]}}"
}
shop() { as_tenant shop "$@"; }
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
