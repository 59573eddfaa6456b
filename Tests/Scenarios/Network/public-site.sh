# bash public-site.sh KEELSON [PREVIOUS]: a tenant's site behind an agent's Ingress: the annotations of ingress-nginx, a front proxy, and a certificate from Pebble.
. "$(dirname "$0")/../Harness/harness.sh"
cluster
import_hello
tenant team
export TOOLS=$ROOT/.build/tools PYTHONPATH=$SCENARIOS/Harness

# The backends run outside the cluster, and only an administrator may write such endpoints.
must k apply -n team -f - <<END
{apiVersion: v1, kind: Service, metadata: {name: web}, spec: {ports: [
 {name: plain, port: 8000}, {name: tls, port: 8001}, {name: mutual, port: 8002}, {name: silent, port: 8003}, {name: grpc, port: 8004}]}}
---
{apiVersion: discovery.k8s.io/v1, kind: EndpointSlice, metadata: {name: web, labels: {kubernetes.io/service-name: web}}, addressType: IPv4,
 endpoints: [{addresses: [10.9.1.254]}], ports: [
 {name: plain, port: 8000}, {name: tls, port: 8001}, {name: mutual, port: 8002}, {name: silent, port: 8003}, {name: grpc, port: 8004}]}
END
for name in backend client; do
    must openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj "/CN=$name" \
        -addext subjectAltName=DNS:web.team.svc,IP:127.0.0.1 -keyout "$T/$name.key" -out "$T/$name.crt"
done
run_python site_backends > "$T/backends.log" 2>&1 & disown
# The scenario is a front proxy when it connects from this address.
ip address add 10.9.1.200/24 dev link1
eventually k patch clustersettings default --type merge -p '{"spec": {"ingress": {"trustedProxies": ["10.9.1.200/30"]}}}'

step "annotations and ACME"
as_tenant team run_python public_site || fail "the site is not served as it should be"

must says 'IngressClass "nginx" does not exist' k create ingress other --class nginx --rule 'other.test/*=web:8000' --dry-run=server

step "the Ingress answers on the machine's other addresses, until the setting narrows that"
must on a1 ip address add 10.9.1.50/32 dev lo
eventually $CURL -H 'Host: main.test' http://10.9.1.50/
eventually on a1 $CURL -H 'Host: main.test' http://127.0.0.1/
must k create -n team deployment hello --image localhost/hello:1
must k expose -n team deployment hello --type LoadBalancer --port 8088 --target-port 8080
must ip address add fd00:9::254/64 dev link1 nodad
must on a1 ip address add fd00:9::1/64 dev eth0 nodad
eventually $CURL -H 'Host: main.test' 'http://[fd00:9::1]/'
eventually $CURL 'http://[fd00:9::1]:8088/'
must fails_with 'must be an address' k patch clustersettings default --type merge -p '{"spec": {"loadBalancer": {"addresses": ["::/129"]}}}'
must k patch clustersettings default --type merge -p '{"spec": {"loadBalancer": {"addresses": ["10.9.1.64/26"]}}}'
eventually fails_with connect $CURL -H 'Host: main.test' http://10.9.1.50/
eventually fails_with connect $CURL -H 'Host: main.test' 'http://[fd00:9::1]/'
eventually fails_with connect $CURL 'http://[fd00:9::1]:8088/'
eventually fails_with connect on a1 $CURL -H 'Host: main.test' http://127.0.0.1/

step "the agent and its gateway restart without a server"
stop s1 -KILL; stop a1 -KILL
must kill -9 "$(cat "$T/a1/node/gateway/pid")"
launch a1 agent --runtime containerd
eventually $CURL -u 'ann:second' -H 'Host: map.test' http://10.9.1.1/
must fails_with 401 $CURL -u 'ann:first' -H 'Host: map.test' http://10.9.1.1/
must $CURL -H 'Host: mutual.test' http://10.9.1.1/
must $CURL --interface 10.9.1.200 -H 'Host: office.test' -H 'X-Forwarded-For: 198.51.100.7' -H 'X-Forwarded-Proto: https' http://10.9.1.1/

if [ $# -gt 1 ]; then
    step "the gateway of the earlier release serves no protected rule"
    stop a1 -KILL
    gateway=$(cat "$T/a1/node/gateway/pid")
    must kill -9 "$gateway"
    eventually test ! -e "/proc/$gateway"
    on a1 "$2" model-gateway "$T/a1/node/gateway" & disown
    eventually $CURL -H 'Host: auth.test' http://10.9.1.1/
    for url in auth.test/admin map.test either.test/a/x https://shop.test/cart; do must fails_with 401 $CURL --insecure --connect-to ::10.9.1.1: $url; done
    must fails_with 403 $CURL --connect-to ::10.9.1.1: office.test
fi
passed
