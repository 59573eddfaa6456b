# alerts.sh KEELSON: a tenant's site on an agent fails while its pods stay ready. A real Alertmanager gets the outage, and its end
# from another server after the one with the controllers was killed.
. "$(dirname "$0")/../Harness/harness.sh"
cluster s1 s2 s3 a1
import_hello
tenant shop
shop() { as_tenant shop k "$@"; }
diagnose() { k status --since 1h; k get problems -A -o yaml; alerts cluster=lab; }
ALERTS=http://10.9.0.254:9093/api/v2/alerts
alerts() { $CURL --get $ALERTS --data-urlencode 'filter=reason!="Test"' --data-urlencode "filter=$1"; }

step "a receiver that is away fails the test, and is a problem that does not show its URL"
mkdir "$T/www"; : > "$T/www/alive"
busybox httpd -f -vv -p 10.9.0.254:8000 -h "$T/www" 2> "$T/heartbeats" & disown
must fails_with 'not delivered: connection to 10.9.0.254:9093 refused' \
    k problem notify --format alertmanager --url "$ALERTS?key=hunter2" --cluster-name lab --heartbeat-url http://10.9.0.254:8000/alive
must fails_with Forbidden shop problem notify --off
cat > "$T/index.cgi" <<'END'
#!/bin/sh
if timeout 5 wget -qO /dev/null "http://$DB_HOST:8080/"; then printf 'Content-Type: text/plain\r\n\r\nhello\n'; else printf 'HTTP/1.0 500 Error\r\n\r\n'; fi
END
must shop create configmap code --from-file "$T/index.cgi"
server() {
    must shop apply -f - <<END
{apiVersion: v1, kind: Service, metadata: {name: $1}, spec: {selector: {app: $1}, ports: [{port: 8080}]}}
---
{apiVersion: apps/v1, kind: Deployment, metadata: {name: $1}, spec: {selector: {matchLabels: {app: $1}}, template: {metadata: {labels: {app: $1}},
 spec: {nodeName: a1, terminationGracePeriodSeconds: 1, volumes: [{name: code, configMap: {name: code, defaultMode: 493}}], containers: [{name: c, image: "localhost/hello:1", $2
   volumeMounts: [{name: code, mountPath: /site/cgi-bin}], readinessProbe: {periodSeconds: 1, timeoutSeconds: 10, tcpSocket: {port: 8080}}}]}}}}
END
    must shop rollout status "deployment/$1" --timeout "${PATIENCE}s"
}
server db ''
server web 'command: [httpd, -f, -p, "8080", -h, /site], env: [{name: DB_HOST, value: db}],'
must shop create ingress shop --rule 'shop.test/*=web:8080'
eventually k annotate service -n kube-system ingress keelson.dev/access-log=true
eventually fails_with 'problems cannot be sent' k status
must not says hunter2 k get problems,events -A -o yaml
echo '{route: {receiver: none}, receivers: [{name: none}]}' > "$T/alertmanager.yaml"
# Debian's build reads its templates from /usr/share.
must mount -t overlay overlay -o "lowerdir=$ROOT/.build/tools/alertmanager/usr/share:/usr/share" /usr/share
"$ROOT/.build/tools/alertmanager/usr/bin/prometheus-alertmanager" --config.file "$T/alertmanager.yaml" --storage.path "$T/alertmanager" \
    --web.listen-address 10.9.0.254:9093 --cluster.listen-address= 2> "$T/alertmanager.log" & disown
eventually says accepted k problem test
eventually grep url:/alive "$T/heartbeats"

step "a healthy rollout under traffic sends nothing"
request() { $CURL --header 'Host: shop.test' 'http://10.9.1.1/?key=hunter2'; }
eventually says hello request
for _ in $(seq 3000); do request > /dev/null 2>&1; sleep 0.4; done & traffic=$!
at_exit "kill $traffic"
must shop rollout restart deployment/web
must shop rollout status deployment/web --timeout "${PATIENCE}s"
must says '^shop +web +[1-9]' k top ingresses -A
must says '"host":"shop.test","path":"/","status":200' cat "$T/a1/node/gateway/log"
must says '^\[\]$' alerts namespace=shop

step "a deleted Ingress is missed"
sleep 6
must shop delete ingress shop
eventually fails_with 'Undo: keelson restore ingress/shop' shop status
must shop $(sed -n 's/.*Undo: keelson //p' "$T/heard") --yes
eventually says hello request

step "the database is scaled to zero"
must shop scale deployment db --replicas 0
eventually says 'ingress/shop.*Undo: keelson restore deployment/db -n shop' alerts reason=ScaledToZero
undo=$(grep -o 'restore deployment/db -n shop --to r[0-9]*' "$T/heard")
must says 'keelson_problem_open.*name="db",reason="ScaledToZero",severity="Outage",silenced="false"' k get --raw /metrics
must says ProblemOpened shop get events
must says 'ScaledToZero +Outage +Open' shop get problems
must fails_with Forbidden shop get problems -n kube-system
must fails_with Forbidden shop problem silence deployment/db
must k problem silence deployment/db -n shop --for 1h
eventually says 'name="db".*silenced="true"' k get --raw /metrics
must k problem silence deployment/db -n shop --off

step "the controllers' server dies, and the tenant runs the alert's undo line"
must says '^s1' k get lease -n kube-system keelson-controllers -o 'jsonpath={.spec.holderIdentity}'
stop s1 -KILL
sed -i s/10.9.0.1:/10.9.0.2:/ "$T/shop.kubeconfig" "$KUBECONFIG"
eventually shop $undo --yes
eventually says '^\[\]$' alerts namespace=shop
must says hello request
eventually says 'Ended .*deployment/db in shop: is scaled to zero' shop status --since 1h
eventually says 'server s1: unreachable' alerts reason=Unreachable

step "a site that is meant to be gone is dismissed"
must shop delete ingress/shop service/web
eventually says 'shop.test in shop answers 404' alerts kind=Host
eventually fails_with 'shop.test in shop answers 404' k status -n shop
must fails_with 'shop.test: no request has succeeded' shop status
must fails_with 'these hosts have one: shop.test' k problem dismiss other.test
must says dismissed k problem dismiss shop.test
must says 'All is well' shop status
eventually says '^\[\]$' alerts namespace=shop
passed
