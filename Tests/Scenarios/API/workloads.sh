# What manifests do beyond being stored, with kubectl in loopback mode: webhooks in a pod,
# autoscaling, drain with a budget, and pods that say why they wait.
. "$(dirname "$0")/../Harness/harness.sh"
kubectl() { "$ROOT/.build/tools/kubectl/bin/kubectl" --kubeconfig "$DATA/kubeconfig" "$@"; }
must k up --runtime process
deployment() { # NAME REPLICAS CONTAINER_FIELDS [POD_FIELDS]
    must kubectl apply -f - <<END
apiVersion: apps/v1
kind: Deployment
metadata: {name: $1}
spec:
  replicas: $2
  selector: {matchLabels: {app: $1}}
  template:
    metadata: {labels: {app: $1}}
    spec: {terminationGracePeriodSeconds: 1, containers: [{name: main, image: host, $3}], ${4:-}}
END
    cp "$T/said" "$T/applied"
    must not grep -i warning "$T/applied"
}
SLEEP='command: [sleep, "9999"]'

step "start what takes time: an autoscaler and a CronJob"
cat > "$T/load.py" <<END
import os, time
while True:
    end = time.process_time() + (0.02 if os.path.exists("$T/busy") else 0)
    while time.process_time() < end:
        pass
    time.sleep(0.5)
END
touch "$T/busy"
deployment busy 1 "command: [python3, -IS, $T/load.py], resources: {requests: {cpu: 10m}}"
must kubectl apply -f - <<END
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: busy}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: busy}
  maxReplicas: 2
  behavior: {scaleDown: {stabilizationWindowSeconds: 0}}
---
apiVersion: batch/v1
kind: CronJob
metadata: {name: local}
spec:
  schedule: "* * * * *"
  timeZone: Europe/Berlin
  jobTemplate:
    spec:
      completionMode: Indexed
      completions: 2
      template:
        spec: {restartPolicy: Never, containers: [{name: main, image: host, command: [sh, -c, 'touch $T/index-\$JOB_COMPLETION_INDEX']}]}
END
must says 'spec.timeZone: Invalid value: "Mars/Olympus"' kubectl patch cronjob local -p '{"spec": {"timeZone": "Mars/Olympus"}}'

step "webhooks in a pod"
must openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=hooks \
    -addext subjectAltName=DNS:hooks.default.svc -keyout "$T/key.pem" -out "$T/cert.pem"
deployment hooks 1 "command: [python3, -IS, $HERE/webhook.py, $T], readinessProbe: {tcpSocket: {port: 8443}, periodSeconds: 1}"
must kubectl expose deployment hooks --port 443 --target-port 8443
eventually says '127\.[0-9.]+:8443' kubectl get endpoints hooks
hook() { # KIND ACTION FIELDS
    must kubectl apply -f - <<END
apiVersion: admissionregistration.k8s.io/v1
kind: $1WebhookConfiguration
metadata: {name: $2}
webhooks:
  - {name: $2.example.org, sideEffects: None, admissionReviewVersions: [v1], $3,
     matchConditions: [{name: chosen, expression: "object.metadata.name.contains('$2')"}],
     rules: [{operations: [CREATE], apiGroups: [""], apiVersions: [v1], resources: [configmaps]}],
     clientConfig: {caBundle: $(base64 -w0 "$T/cert.pem"), service: {namespace: default, name: hooks, path: /$2}}}
END
}
hook Mutating stamp 'timeoutSeconds: 30'
hook Validating deny 'timeoutSeconds: 30'
hook Validating hang 'timeoutSeconds: 1'
# Dry runs, since an attempt before the server has seen its webhook would take the name.
eventually says stamped kubectl create configmap stamp --dry-run=server -o yaml
must kubectl create configmap stamp
must says '^yes$' field configmap/stamp .data.stamped
eventually says 'admission webhook "deny.example.org" denied the request: not today' kubectl create configmap deny --dry-run=server
eventually says 'failed calling webhook "hang.example.org".*timeout=1s": context deadline exceeded' kubectl create configmap hang --dry-run=server
hook Validating hang 'timeoutSeconds: 1, failurePolicy: Ignore'
creates kubectl create configmap hang

step "anti-affinity, another scheduler, and volumes that cannot be mounted"
deployment apart 2 "$SLEEP" 'affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: apart}}}]}}'
eventually says "1 node\(s\) didn't match pod anti-affinity rules" kubectl get events
NODE=$(field nodes '.items[0].metadata.name')
mounting() { echo "{apiVersion: v1, kind: Pod, metadata: {name: $1}, spec: {volumes: [{name: v, $2}], containers: [{name: main, image: host, $SLEEP, volumeMounts: [{name: v, mountPath: /mnt}]}]}}"; }
must kubectl apply -f - <<END
apiVersion: v1
kind: Pod
metadata: {name: unplaced}
spec: {schedulerName: mine, containers: [{name: main, image: host, $SLEEP}]}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: share}
spec: {capacity: {storage: 1Gi}, accessModes: [ReadWriteMany], glusterfs: {endpoints: files, path: share}}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: share}
spec: {storageClassName: "", accessModes: [ReadWriteMany], resources: {requests: {storage: 1Gi}}}
---
$(mounting claim 'persistentVolumeClaim: {claimName: share}')
---
$(mounting gluster 'glusterfs: {endpoints: files, path: share}')
---
$(mounting csi 'csi: {driver: disks.example.org}')
END
waiting() { field "pod/$1" '.status.containerStatuses[0].state.waiting.message'; }
eventually says 'persistentvolume "share" is of type glusterfs' waiting claim
eventually says 'volumes.glusterfs is not supported' waiting gluster
eventually says 'driver disks.example.org: it has no CSIDriver' waiting csi
must kubectl create --raw /api/v1/namespaces/default/pods/unplaced/binding -f - <<END
{"apiVersion": "v1", "kind": "Binding", "metadata": {"name": "unplaced"}, "target": {"name": "$NODE"}}
END
eventually says Running field pod/unplaced .status.phase
must says 'Warning: Keelson does not enforce NetworkPolicy in loopback mode' kubectl apply -f - <<END
{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: deny}, spec: {podSelector: {}}}
END

step "the autoscaler scales up and down"
eventually says '^2$' field deployment/busy .status.readyReplicas
eventually says 'busy-.* [1-9][0-9]*m +[1-9][0-9]*Mi' kubectl top pods
eventually says "$NODE +[0-9]+m +[0-9]+%" kubectl top nodes
eventually says 'cpu: [0-9]+%/80%' kubectl get hpa
rm "$T/busy"
eventually says '^1$' field deployment/busy .spec.replicas
eventually test -f "$T/index-0" -a -f "$T/index-1"

step "drain respects a budget"
deployment kept 2 "$SLEEP"
must kubectl create poddisruptionbudget kept --selector app=kept --min-available 1
eventually says '^1$' field pdb/kept .status.disruptionsAllowed
eventually says "Cannot evict pod as it would violate the pod's disruption budget" \
    kubectl drain "$NODE" --pod-selector app=kept --timeout 4s
eventually says '^1 0$' field pdb/kept '.status.currentHealthy} {.status.disruptionsAllowed'
must kubectl delete pdb kept
must kubectl drain "$NODE" --pod-selector app=kept --timeout 120s
passed
