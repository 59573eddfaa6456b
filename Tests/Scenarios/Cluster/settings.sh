# ClusterSettings hold on every server, flags seed them, and an upgrade checks before it changes anything.
. "$(dirname "$0")/../Harness/machines.sh"
export ETCD_ELECTION_TIMEOUT=3000
plug s1 0 1; plug s2 0 2; plug a1 1 1
setting() { field clustersettings/default ".spec.$1"; }
change() { k patch clustersettings default --type merge -p "{\"spec\": $1}"; }
anonymous() { curl --silent --insecure --max-time 5 --output /dev/null --write-out '%{http_code}' "https://10.9.0.$1:6443/version"; }
first=(s1 server --api-listen 10.9.0.1:6443)
start "${first[@]}"; start s2 $(invitation server); start a1 $(invitation agent) --disable-upgrades
eventually ready_nodes 3

step "pod routing is the same in the object and in the annotation"
eventually says '^auto$' setting podRouting
must change '{"podRouting": "vxlan"}'
eventually says 'pod-routing":"vxlan' field namespace/kube-system .metadata.annotations
eventually says '^vxlan$' field clustersettings/default .status.podRouting
must k annotate namespace kube-system keelson.dev/pod-routing=direct --overwrite
eventually says '^direct$' setting podRouting
must change '{"podRouting": "wireguard"}'
eventually test -e "$T/s2/uses-wireguard"
eventually says '^wireguard$' field clustersettings/default .status.podRouting
must change '{"podRouting": "auto"}'
eventually grep 'pod traffic is no longer encrypted' "$T/s2.log"

step "wrong settings are refused, and those that a server cannot meet are named"
must fails_with 'Unsupported value: "tunnel"' change '{"podRouting": "tunnel"}'
must fails_with 'spec.authentication.*jwt\[0\].issuer.url' change '{"authentication": {"jwt": [{"issuer": {"url": "http://x", "audiences": ["a"]}, "claimMappings": {"username": {"claim": "sub", "prefix": ""}}}]}}'
must change '{"encryptionKeys": ["two"]}'
eventually fails_with 'server s2: it lacks the encryption key two' k status
must change '{"encryptionKeys": null}'
eventually says 'All is well' k status

step "one server's authentication flags hold on all, for as long as it has them"
echo '{apiVersion: apiserver.config.k8s.io/v1, kind: AuthenticationConfiguration, anonymous: {enabled: true, conditions: [{path: /livez}]}}' > "$T/authentication.yaml"
must says 200 anonymous 2
stop s1; start "${first[@]}" --authentication-config "$T/authentication.yaml"
eventually says 401 anonymous 2
stop s2; start s2 server
must says 401 anonymous 2
must change '{"authentication": {"anonymous": {"conditions": [{"path": "/version"}]}}}'
eventually says 200 anonymous 1
eventually fails_with 'server s1: its --authentication-config .* disagrees .* about anonymous' k status
sed -i 's/livez/readyz/' "$T/authentication.yaml"
eventually says 401 anonymous 2
stop s1; start "${first[@]}"
eventually says 200 anonymous 2

step "each start of a server begins an epoch"
epochs() { k get --raw /keelson/v1/epochs | grep -o '"id"' | wc -l; }
must test "$(epochs)" = 4

step "a flag changes only its own entry, and a deleted object keeps its edits"
must change '{"authentication": {"anonymous": {"enabled": true, "conditions": [{"path": "/version"}]}}, "registryMirrors": {"*": ["http://10.9.0.9:5000"]}}'
stop s1; start "${first[@]}" --oidc-issuer-url https://10.9.0.9 --oidc-client-id k
eventually says '10.9.0.9' setting authentication.jwt
must k delete clustersettings default
eventually says '"/version".*10.9.0.9' setting authentication
must says 10.9.0.9:5000 setting registryMirrors
stop s1; start "${first[@]}"
eventually not says jwt setting authentication
must says /version setting authentication
must change '{"authentication": null}'

step "a configuration has further files, names the data directory under a unit, and is checked beside the running server"
mkdir "$T/config.yaml.d"
echo "data-dir: $T/s1" > "$T/config.yaml"
check() { KEELSON_CHECK_EXPECTS_DATA=1 k server --data-dir "$T/unit" --default-config "$T/config.yaml" --check "$@"; }
must says 'are in order' check
must fails_with 'migrate-network' check --runtime containerd
echo 'tls-sans: [x]' > "$T/config.yaml.d/10-names.yaml"
must fails_with '10-names.yaml:1: unknown key' check
echo "data-dir: $T/none" > "$T/config.yaml.d/10-names.yaml"
must fails_with 'none has no data' check
must not test -e "$T/none"

step "an upgrade is an administrator's, and is checked first"
echo hello | gzip > "$T/keelson-9.0.0-linux-amd64.tar.gz"
must fails_with 'is not a release' k upgrade "$T/authentication.yaml"
must fails_with 's1: it was installed neither with install.sh nor from the package' k upgrade "$T/keelson-9.0.0-linux-amd64.tar.gz"
must grep 'cannot take a backup' "$T/heard"
must fails_with NotFound k get clusterupgrade default
eventually says '^a1 +agent .*it has opted out' k upgrade
tenant team
must fails_with 'only an administrator' as_tenant team k upgrade "$T/keelson-9.0.0-linux-amd64.tar.gz"
must fails_with Forbidden as_tenant team change '{"podRouting": "auto"}'

step "a store of a newer format is refused"
cd "$T" && ln -s s1/store.sock store.sock:0
must etcdctl --endpoints unix://store.sock:0 put /keelson/format-version 2
must at 10.9.0.2 get namespace default
stop s2
refused 'the cluster stores format 2, and this release reads up to 1' s2 server
passed
