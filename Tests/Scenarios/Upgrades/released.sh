# released.sh KEELSON COMMIT: the cluster that this release recorded comes back after a power cut.
. "$(dirname "$0")/released-cluster.sh"
must tar -C "$T" -xf "$ROOT/Tests/CLI/EndToEndTests/Released/$2/cluster.tar.xz"

step "new keys, for certificates with the recorded subjects and extensions"
new_key() { must openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out "$1.key"; }
# reissue STEM CA: replaces STEM.key and STEM.crt.
reissue() {
    new_key "$1"
    must openssl x509 -in "$1.crt" -x509toreq -key "$1.key" -copy_extensions copy -out "$T/request"
    must openssl x509 -req -in "$T/request" -copy_extensions copy -CA "$2.crt" -CAkey "$2.key" -days 365 -out "$1.crt"
}
for ca in "$T"/s1/pki/{ca,peer-ca}; do
    new_key "$ca"
    must openssl x509 -in "$ca.crt" -key "$ca.key" -days 3650 -out "$ca.crt"
    cp "$ca".{crt,key} "$T/s2/pki/"
done
for node in s1 s2; do
    reissue "$T/$node/pki/peer" "$T/s1/pki/peer-ca"
    reissue "$T/$node/pki/apiserver" "$T/s1/pki/ca"
done
reissue "$T/a1/pki/serving" "$T/s1/pki/ca"
python3 -c 'import json, sys; print(json.load(sys.stdin)["certificate"])' < "$T/a1/agent.json" > "$T/agent.crt"
reissue "$T/agent" "$T/s1/pki/ca"
must python3 - "$T" <<'END'
import json, os, pathlib, sys
os.chdir(sys.argv[1])
file = pathlib.Path("a1/agent.json")
sources = {"authority": "s1/pki/ca.crt", "certificate": "agent.crt", "key": "agent.key"}
file.write_text(json.dumps(json.loads(file.read_text()) | {name: open(path).read() for name, path in sources.items()}))
END

step "the machines start without a token"
for node in s1 s2 a1; do launch $node ${COMMAND[$node]}; done
for node in s1 s2 a1; do await $node; done
import_hello
serves 2
eventually ready_nodes 3
eventually says '10.9.0.2:6443 is healthy' k endpoint health --cluster
must unchanged "$T/objects.json"
must says '^Succeeded$' k get pods -l job-name=once -o 'jsonpath={.items[*].status.phase}'
passed
