# Sourced by the scenarios about a released cluster: the servers s1 and s2, and the agent a1 on
# another link, with the workloads of released.yaml.
. "$(dirname "$0")/../Harness/machines.sh"
# Data directories hold their own path, so it is the same in every run.
mkdir /run/machines && mount --move "$T" /run/machines && rmdir "$T"
T=/run/machines
export HOME=$T KUBECONFIG=$T/s1/kubeconfig ETCD_ELECTION_TIMEOUT=3000 ETCD_WAL_SEGMENT_BYTES=1048576
plug s1 0 1; plug s2 0 2; plug a1 1 1
declare -A COMMAND=([s1]='server --api-listen 10.9.0.1:6443 --runtime containerd'
    [s2]='server --runtime containerd' [a1]='agent --runtime containerd')

form_cluster() {
    start s1 ${COMMAND[s1]}
    start s2 $(invitation server); start a1 $(invitation agent)
    eventually ready_nodes 3
    import_hello
    must k apply -f "$HERE/released.yaml"
    eventually says '^1$' field job/once .status.succeeded
}
objects() {
    k get -A -o json nodes,ns,cm,secret,sa,svc,ingress,netpol,deploy,rs,sts,ds,controllerrevisions,job,pvc,pv,pods,$(
        )models,servingruntimes,modeldeployments
}
# unchanged FILE: the objects that `objects` wrote there are as they were, and nothing has rolled.
unchanged() { objects > "$T/now.json" && python3 -IS "$HERE/unchanged.py" "$1" "$T/now.json"; }
ready_pods() { [ "$(k get pods --no-headers | grep -c ' 1/1  *Running')" = 8 ]; }
both_versions() { on "$1" $CURL -w '\n' -X POST "$2/?[1-40]" | sort -u | paste -sd' ' | grep -x 'canary stable'; }

# serves STARTS: all workloads respond at every node, and each journal has that many lines.
serves() {
    eventually ready_pods
    local web model node pod
    web=$(field service/web .spec.clusterIP) model=$(field service/m .spec.clusterIP)
    for node in s1 s2 a1; do
        eventually says 'from a ConfigMap' on $node $CURL --max-time 5 "http://$web"
        eventually both_versions $node "http://$model"
    done
    for node in 10.9.0.1 10.9.0.2 10.9.1.1; do
        eventually says 'from a ConfigMap' $CURL --max-time 5 "http://$node:30080"
        eventually says 'from a ConfigMap' $CURL --max-time 5 -H 'Host: web.example' "http://$node"
    done
    eventually says '^from a Secret$' k exec deployment/web -- sh -c 'echo $WORD'
    for pod in journal-0 journal-1; do
        eventually says "^$1\$" k exec deployment/web -- sh -c \
            "timeout 5 wget -qO- http://$pod.journal.default.svc.cluster.local:8080 | grep -c '^$pod started'"
    done
    # The NetworkPolicy admits web alone.
    eventually says 'curl: \(28\)' on s1 $CURL --connect-timeout 1 "http://$(field pod/journal-0 .status.podIP):8080"
}
