# An application moves from a stock Kubernetes to Keelson, runs there, and moves back.
. "$(dirname "$0")/../Harness/harness.sh"
. "$HERE/stock-helpers.sh"
stock_cluster
cd "$T" || fail "no directory"
must k apply -f - <<END
{apiVersion: storage.k8s.io/v1, kind: StorageClass, provisioner: cloud.test, metadata: {name: cloud, annotations: {storageclass.kubernetes.io/is-default-class: "true"}}}
---
{apiVersion: v1, kind: Node, metadata: {name: old}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: old, namespace: kube-system}}
---
{apiVersion: v1, kind: Namespace, metadata: {name: shop}}
END
must k apply -n shop -f "$ROOT/manifests/examples/07-definition.yaml" -f "$ROOT/manifests/examples/08-object.yaml" -f - <<END
{apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {colour: red}}
---
{apiVersion: v1, kind: Service, metadata: {name: web}, spec: {selector: {app: web}, ports: [{port: 80, targetPort: 8080}]}}
---
{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}}
---
{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: fast}, spec: {storageClassName: fast, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}}
---
{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {selector: {matchLabels: {app: web}}, template: {metadata: {labels: {app: web}},
 spec: {terminationGracePeriodSeconds: 0, volumes: [{name: data, persistentVolumeClaim: {claimName: data}}],
  containers: [{name: c, image: "localhost/hello:1", envFrom: [{configMapRef: {name: settings}}], volumeMounts: [{name: data, mountPath: /data}]}]}}}}
END
resource=$(k get crds -o 'jsonpath={.items[0].metadata.name}')
eventually says '^1$' k get deployment web -n shop -o 'jsonpath={.status.readyReplicas}'
must k backup run --to there --once

step "to Keelson"
stock() { KUBECONFIG=$T/stock.kubeconfig k "$@"; }
export KUBECONFIG=$T/s1/kubeconfig
cluster s1
import_hello
must says 'warning: the target has no storageclasses.storage.k8s.io fast' k restore --all --from there --dry-run
cat "$T/heard"
must not grep -E '^would .*(kube-system|system:|nodes|cloud)|^error' "$T/heard"
must fails_with 'needs a backup of this cluster' k restore --all --from there --prune --yes
must k restore --all --from there --yes
must says '^red$' k exec -n shop deployment/web -- sh -c 'echo $colour'
must k exec -n shop deployment/web -- wget -qO- "$(k get service web -n shop -o 'jsonpath={.spec.clusterIP}')"
must says / k get "$resource" -n shop -o name

step "and back"
must k patch configmap settings -n shop -p '{"data": {"colour": "blue"}}'
must k create deployment script -n shop --image host --replicas 0
must k create -n shop -f - <<< '{apiVersion: models.keelson.dev/v1alpha1, kind: Model, metadata: {name: iris},
    spec: {modelName: iris, version: "1", format: {name: logistic}, uri: "data:application/json,1"}}'
must k backup run --to back --once
must stock delete namespace/shop "crd/$resource"
must fails_with 'models.keelson.dev shop/iris: the server does not serve' stock restore --all --from back --dry-run
cat "$T/heard"
must grep 'warning: only Keelson runs' "$T/heard"
must not grep '^would change' "$T/heard"
must k delete model iris -n shop
must k backup run --to back --once
must stock restore --all --from back --yes
must says '^blue 1 cloud$' stock get -n shop configmap/settings deployment/web pvc/data \
    -o 'jsonpath={.items[0].data.colour} {.items[1].status.readyReplicas} {.items[2].spec.storageClassName}'
must says / stock get "$resource" -n shop -o name
must not says 's1|local-path|keelson' stock get nodes,storageclasses,clusterroles,ingressclasses,persistentvolumes -o name

step "a version that the target no longer serves"
export KUBECONFIG=$T/stock.kubeconfig
gears() {
    must k apply -f - <<< "{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: gears.example.org},
        spec: {group: example.org, scope: Namespaced, names: {kind: Gear, plural: gears},
        versions: [{name: $1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, properties: {$2}}}}]}}"
    eventually k get gears
}
gears v1 'teeth: {type: integer}, oil: {type: string}'
must k create -n shop -f - <<< '{apiVersion: example.org/v1, kind: Gear, metadata: {name: dry}, teeth: 12}'
must k create -n shop -f - <<< '{apiVersion: example.org/v1, kind: Gear, metadata: {name: oiled}, teeth: 12, oil: thick}'
must k backup run --to versions --once
must k delete crd gears.example.org
gears v2 'teeth: {type: integer}'
must k restore gears/dry -n shop --from versions --yes
must says '^example.org/v2 12$' k get gear dry -n shop -o 'jsonpath={.apiVersion} {.teeth}'
must fails_with oil k restore gears/oiled -n shop --from versions --yes
passed
