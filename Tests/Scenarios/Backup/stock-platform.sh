# A recorder in a company's cluster: assigned user IDs, a large CA bundle, no keys, pod templates, small disks and a slow API server.
. "$(dirname "$0")/../Harness/harness.sh"
. "$HERE/stock-volume-helpers.sh"
stock_with_disks
must openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=company -addext subjectAltName=IP:10.9.9.9 -keyout tls.key -out tls.crt
run_python company_platform tls.crt tls.key 2> platform.out & disown
must k apply -f - <<< "{apiVersion: admissionregistration.k8s.io/v1, kind: MutatingWebhookConfiguration, metadata: {name: platform},
    webhooks: [{name: platform.example.org, sideEffects: None, admissionReviewVersions: [v1],
     clientConfig: {url: 'https://10.9.9.9:9443', caBundle: $(base64 -w0 tls.crt)},
     namespaceSelector: {matchExpressions: [{key: kubernetes.io/metadata.name, operator: In, values: [keelson-recorder, assigned]}]},
     rules: [{apiGroups: [''], apiVersions: [v1], resources: [pods], operations: [CREATE]}]}]}"

step "the installation, and an upgrade that keeps it"
for _ in $(seq 200); do cat tls.crt; done > bundle.crt
echo '{metadata: {labels: {team: backup}}, spec: {containers: [{name: recorder, resources: {limits: {memory: 2Gi}}}]}}' > recorder.yaml
echo '{metadata: {labels: {team: backup}}, spec: {containers: [{name: worker, resources: {limits: {cpu: 1500m}, requests: {cpu: 1m}}}]}}' > worker.yaml
AWS_ENDPOINT_URL=https://10.9.9.9:8334 AWS_ACCESS_KEY_ID=personal AWS_SECRET_ACCESS_KEY=personal must k backup install \
    --to s3://bucket/platform --pod-identity --cacert bundle.crt --recorder-template recorder.yaml --worker-template worker.yaml
must fails_with 'container is named worker' k backup install --worker-template recorder.yaml
echo 'spec: {nodeSelecter: {a: b}}' > typo.yaml
must fails_with nodeSelecter k backup install --worker-template typo.yaml
must k backup install --backup-keep 50
must says 2Gi k get pods -n keelson-recorder -l team=backup -o 'jsonpath={..limits}'
must not says ACCESS_KEY k get secret recorder -n keelson-recorder -o yaml
must says '^no' k auth can-i create certificatesigningrequests --as ann

step "a clone is read where its volume is"
must k create namespace shop
k get pods -n shop -l team=backup --watch -o 'jsonpath={.metadata.name} {.spec..limits.cpu}{"\n"}' > workers 2>&1 & disown
touch "$DISKS/small"
stateful shop localhost/hello:1 'exec sleep 9999' 'backup.velero.io/backup-volumes: "data,cache"'
rm "$DISKS/small"
data=$DISKS/$(volume_of shop)
at_exit "umount --lazy $data"
write() { must k exec -n shop app-0 -- sh -c 'head -c 12000000 /dev/urandom > /data/rows'; }
write
sum=$(cksum < "$data/rows")
must says 'from a snapshot$' k volume backup data-app-0 -n shop
must says 'Not covered: .*volume cache of pod shop/app-0' k backup status
early=$(now)

step "a namespace with other user IDs"
must k create namespace assigned
must says 'all owned by user 1000650000' k restore pvc/data-app-0 -n shop --to "$early" --to-namespace assigned --yes
must test "$(cksum < "$DISKS/$(volume_of assigned)/rows")" = "$sum"

step "the recorder completes a restore that is killed after it has made room"
must k annotate pvc data-app-0 -n shop backup.keelson.dev/snapshot=false
must k patch pvc data-app-0 -n shop --subresource status -p '{"status": {"capacity": {"storage": "20Mi"}}}'
write
"$KEELSON" restore -n shop --to "$early" --overwrite-volumes --yes > killed.log 2>&1 &
eventually test -e "$data/.keelson-install"
kill -9 $!
must grep 'too small for both copies' killed.log
running shop
must test "$(cksum < "$data/rows")" = "$sum"
eventually is_clean
for role in backup restore; do must grep "^keelson-$role-.* 1500m" workers; done

step "an API server that stalls"
api=$(pgrep --exact kube-apiserver)
kill -STOP "$api"; sleep 16; kill -CONT "$api"
eventually k backup status
must not says 'stopped leading' k logs -n keelson-recorder deployment/recorder
passed
