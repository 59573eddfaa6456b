# Pulls with a credential provider, with the node's own login, and one that stalls.
. "$(dirname "$0")/../Harness/harness.sh"
. "$SCENARIOS/Harness/images.sh"
neighbour
for name in private stalling shared account; do layer; echo $name > "$LAYER/name"; push $name:1 sleep 1000; done
echo sesame > "$T/password"
run_python guarded_registry "$T/password" 2> /dev/null &
cat > "$T/provider" <<'END'
#!/bin/sh
[ -e "$1/allowed" ] || { echo "no role in $REGION" >&2; exit 1; }
cat >> "$1/requests"
echo '{"kind": "CredentialProviderResponse", "apiVersion": "credentialprovider.kubelet.k8s.io/v1", "cacheKeyType": "Registry",
       "cacheDuration": "6h0m0s", "auth": {"localhost:5001": {"username": "AWS", "password": "sesame"}}}'
END
cat > "$T/providers.yaml" <<END
{apiVersion: kubelet.config.k8s.io/v1, kind: CredentialProviderConfig, providers: [{name: provider, matchImages: ["local*:5001"],
 apiVersion: credentialprovider.kubelet.k8s.io/v1, defaultCacheDuration: 0s, args: [$T], env: [{name: REGION, value: north}]}]}
END
flags=(--runtime containerd --image-credential-provider-config "$T/providers.yaml" --image-credential-provider-bin-dir "$T")
run() { creates k run "$1" --image "localhost:5001/library/$1:1" --overrides '{"spec": {"terminationGracePeriodSeconds": 0}}'; }

step "a provider that cannot run, and one that fails"
must says 'warning: .*provider is not an executable file' k server "${flags[@]}" --data-dir "$T/unused" --check
chmod +x "$T/provider"; must k up "${flags[@]}"
run private
eventually says 'credential provider provider: no role in north' k get events
touch "$T/allowed"
must k wait --for=condition=Ready pod/private --timeout="${PATIENCE}s"

step "a pull that stalls is named and tried again, with the login that was kept"
run stalling
eventually says 'stalling.*the pull has stalled' k status
must k wait --for=condition=Ready pod/stalling --timeout="${PATIENCE}s"
must says '^1$' grep -c . "$T/requests"
must grep '"image":"localhost:5001/library/private"' "$T/requests"

step "a provider that logs in as the pod's ServiceAccount"
must k down
sed -i 's/args: /tokenAttributes: {serviceAccountTokenAudience: registry, cacheType: ServiceAccount, requireServiceAccount: true, requiredServiceAccountAnnotationKeys: [role]}, &/' "$T/providers.yaml"
must k up "${flags[@]}"
must k apply -f - <<END
{apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole, metadata: {name: registry},
 rules: [{apiGroups: [""], resources: [registry], verbs: [request-serviceaccounts-token-audience]}]}
---
{apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRoleBinding, metadata: {name: registry},
 roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: registry},
 subjects: [{apiGroup: rbac.authorization.k8s.io, kind: Group, name: "system:nodes"}]}
END
run account
eventually says 'ServiceAccount lacks the annotation role' k get events
must k annotate serviceaccount default role=puller other=hidden
must k wait --for=condition=Ready pod/account --timeout="${PATIENCE}s"
must grep '"serviceAccountToken":"ey.*"serviceAccountAnnotations":{"role":"puller"}}' "$T/requests"

step "the node's own login, which is read at each pull"
must k down
login() { echo "{\"auths\": {\"localhost:5001\": {\"auth\": \"$(printf 'AWS:%s' "$1" | base64)\"}}}" > "$T/logins.json"; }
echo '{"credsStore": "pass", "auths": {"localhost:5001": {}}}' > "$T/logins.json"
must k up --runtime containerd --registry-auth-file "$T/logins.json" --registry-ca "other.test=$T/none.pem"
eventually fails_with 'credential helpers are not run' k status
must grep 'none.pem is not a PEM certificate file' "$T/heard"
echo '{"auths": {"registry.test": {"auth": "user:password"}}}' > "$T/logins.json"
eventually fails_with 'not USER:PASSWORD in base64' k status
login expired
eventually not says registry-auth-file k status
run shared
eventually says 'ErrImagePull|ImagePullBackOff' k get pod shared
login sesame
must k wait --for=condition=Ready pod/shared --timeout="${PATIENCE}s"
must not grep -r sesame "$DATA/server.log" "$DATA/member"

step "the mirror of all registries"
must k patch clustersettings default --type merge -p '{"spec": {"registryMirrors": {"*": ["http://127.0.0.1:5000"]}}}'
must k run anywhere --image anywhere.test/library/stalling:1 --image-pull-policy Always --overrides '{"spec": {"terminationGracePeriodSeconds": 0}}'
must k wait --for=condition=Ready pod/anywhere --timeout="${PATIENCE}s"
passed
