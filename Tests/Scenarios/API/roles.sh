# Keelson's own commands under the roles view and edit, on a server whose files were saved on Windows.
. "$(dirname "$0")/../Harness/harness.sh"
cd "$T" || exit
windows() { { printf '\357\273\277'; sed 's/$/\r/'; } > "$1"; }
printf '%s\n' view-token,vic,1,view edit-token,eve,2,edit | windows tokens.csv
openssl rand -base64 32 | windows backup.key
printf '%s\n' 'apiVersion: audit.k8s.io/v1' 'kind: Policy' 'rules:' '- level: Metadata' '  users:' '  - eve' | windows audit.yaml
windows encryption.yaml <<END
apiVersion: apiserver.config.k8s.io/v1
kind: EncryptionConfiguration
resources:
- resources: [secrets]
  providers:
  - aesgcm:
      keys:
      - name: one
        secret: $(openssl rand -base64 32)
END
printf '%s\n' 'apiVersion: apiserver.config.k8s.io/v1' 'kind: AuthenticationConfiguration' 'anonymous:' '  enabled: true' | windows users.yaml
must k up --runtime process --token-auth-file "$T/tokens.csv" --audit-policy-file "$T/audit.yaml" --audit-log-path "$T/audit" \
    --encryption-provider-config "$T/encryption.yaml" --authentication-config "$T/users.yaml" \
    --backup-dir "$T/backups" --encryption-key-file "$T/backup.key"
URL=$(grep -om1 'https://[^ "]*' "$DATA/kubeconfig")
as() { k "${@:2}" --kubeconfig /dev/null --server "$URL" --certificate-authority "$DATA/pki/ca.crt" --token "$1-token" -n shop; }
must k create namespace shop
for role in view edit; do must k create rolebinding $role -n shop --clusterrole $role --group $role; done
windows web.yaml <<END
{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 0, selector: {matchLabels: {app: web}},
 template: {metadata: {labels: {app: web}}, spec: {containers: [{name: c, image: "web:1", resources: {requests: {cpu: 0.5}}}]}}}}
END
sed s/web:1/web:2/ web.yaml > newer.yaml
eventually as edit apply -f web.yaml
eventually grep -q '"username":"eve"' audit
now=r$(k get deployment web -n shop -o 'jsonpath={.metadata.resourceVersion}')

for role in view edit; do
    step "$role"
    eventually says replicaset as $role tree deployment/web
    for command in status 'tree deployment/web' 'drift -f web.yaml' history 'volume list' 'top models' 'get all' events \
        'describe deployment web' 'rollout history deployment/web' "get deployments --at $now" "restore deployment/web --to $now --dry-run"; do
        must as $role $command
    done
    must says '"web:1" → "web:2"' as $role plan -f newer.yaml
    must fails_with '"web:1" in the cluster' as $role drift -f newer.yaml
    for command in 'token list' 'certificate list' 'node remove other'; do must fails_with '[Ff]orbidden' as $role $command; done
done

step "a watch reports the objects that exist as events too"
k get deployment web -n shop -w --output-watch-events -o 'jsonpath={.type} {.object.metadata.name}{"\n"}' > watched 2>&1 &
eventually grep -qx 'ADDED web' watched
passed
