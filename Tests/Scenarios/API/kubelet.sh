# A stock kubelet as a node.
. "$(dirname "$0")/../Harness/machines.sh"
. "$SCENARIOS/Harness/joined-kubelet.sh"

step "a Deployment"
must k create -f - <<END
apiVersion: apps/v1
kind: Deployment
metadata: {name: hello}
spec:
  selector: {matchLabels: {app: hello}}
  template:
    metadata: {labels: {app: hello}}
    spec:
      containers:
      - name: c
        image: localhost/hello:1
        command: [sh, -c, 'echo started; exec sleep 999']
END
must k rollout status deployment/hello --timeout="${PATIENCE}s"
for client in "$KEELSON" "$TOOLS/kubectl/bin/kubectl"; do
    eventually says '^started$' "$client" logs deployment/hello --tail 1
    token=$("$client" exec deployment/hello -- busybox cat /var/run/secrets/kubernetes.io/serviceaccount/token)
    must says 'User ..system:serviceaccount:default:default.. cannot list' \
        curl -s --cacert "$T/s1/pki/ca.crt" -H "Authorization: Bearer $token" https://10.9.0.1:6443/api/v1/secrets
done
eventually says '"name":"hello-' k get --raw /api/v1/nodes/stock/proxy/pods
must not grep -i 'is forbidden: User' "$T/kubelet.log"
must k scale deployment hello --replicas 0
must k delete pods --all --grace-period 1
passed
