# bash programs.sh KEELSON keelson|kubernetes [PROGRAM...]: Spark, Dagster Pipes and Patroni, unchanged, on Keelson or on a stock Kubernetes as the control.
# It needs `make application-tools`. Their images are made of this machine's programs (program_images.py).
. "$(dirname "$0")/../Harness/harness.sh"
TOOLS=$(readlink -f "$ROOT/.build/tools") PROGRAMS=${*:3}
PROGRAMS=${PROGRAMS:-spark dagster patroni} PYTHON=$TOOLS/programs/bin/python3
if [ "$2" = kubernetes ]; then . "$SCENARIOS/Harness/kubelet.sh"; else neighbour; must k up --runtime containerd; fi
for program in $PROGRAMS; do
    must "$PYTHON" -B "$HERE/program_images.py" "$program" "$T/image.tar"
    [ "$2" != kubernetes ] || must ctr --address "$DATA/node/runtime-endpoint" --namespace k8s.io images import "$T/image.tar"
    [ "$2" = kubernetes ] || eventually k image import --data-dir "$DATA" "$T/image.tar"
    rm "$T/image.tar"
done
# Spark asks for a watch that begins with a list, which kube-apiserver serves only on etcd 3.5.13 or later.
if [ "$2" = kubernetes ]; then STOCK_ETCD=$TOOLS/etcd/usr/bin/etcd stock_start; else export KUBECONFIG=$DATA/kubeconfig; fi
eventually k get serviceaccount default
must k create rolebinding programs --clusterrole edit --serviceaccount default:default
diagnose() { for pod in $(k get pods -o name); do k logs --prefix "$pod" | grep -vP '\tat ' | tail -n 40 | cut -c 1-300; done; }

spark() {
    local home server
    home=$("$PYTHON" -c 'import pyspark; print(pyspark.__path__[0])') server=$(grep -om1 'https://[^ "]*' "$KUBECONFIG")
    # On a busy machine the JVM needs more than Spark's ten seconds just to load its TLS classes.
    must says 'exit code: 0' env SPARK_HOME="$home" timeout 500 "$home/bin/spark-submit" --master "k8s://$server" --deploy-mode cluster \
        --conf spark.pyspark.python=/usr/bin/python3 --conf spark.kubernetes.container.image=localhost/spark:1 --conf spark.kubernetes.driver.pod.name=pi \
        --conf spark.executor.instances=1 --conf spark.kubernetes.executor.request.cores=100m --conf spark.kubernetes.driver.request.cores=100m \
        --conf=spark.kubernetes.{submission,driver}.{connection,request}Timeout=120000 \
        local:///opt/spark/examples/src/main/python/pi.py 4
    must says 'Pi is roughly 3\.1' k logs pi
    eventually says 'No resources' k get pods -l spark-role=executor
}

dagster() { must "$PYTHON" -B "$HERE/pipes.py"; }

patroni() {
    primary() { k get pods -l role=primary -o 'jsonpath={.items[*].metadata.name}'; }
    # From the pod of a replica, through the Service whose endpoints Patroni writes.
    sql() { k exec "$1" -- sh -c "PGPASSWORD=secret PGCONNECT_TIMEOUT=5 psql -qAt -h $(field service/orders .spec.clusterIP) -U postgres -c '$2'"; }
    must k apply -f "$HERE/patroni.yaml"
    eventually says '^orders-0$' primary
    eventually says '^1$' sql orders-1 "select count(*) from pg_stat_replication where state = \$\$streaming\$\$"
    must sql orders-1 'create table orders as select 42 as id'
    eventually says '^42$' k exec orders-1 -- sh -c 'PGPASSWORD=secret psql -qAt -h 127.0.0.1 -U postgres -c "table orders"'
    must k delete pod orders-0
    eventually says '^orders-1$' primary
    eventually sql orders-1 'insert into orders values (43)'
    must says '^85$' sql orders-1 'select sum(id) from orders'
}

for program in $PROGRAMS; do step "$program"; "$program"; done
passed
