# upgrade-libraries.sh KEELSON PREVIOUS: a release that compared no library versions serves a model that predicts
# wrongly. After the upgrade it keeps its pod, and is a problem.
. "$(dirname "$0")/../Harness/harness.sh"
must "$2" up --runtime process --pods-on-exit keep
must k apply -f - <<END
{apiVersion: models.keelson.dev/v1alpha1, kind: ServingRuntime, metadata: {name: stand-in}, spec: {
 supportedModelFormats: [{name: xgboost, autoSelect: true}],
 containers: [{name: server, image: "seldonio/mlserver:1.7.1-xgboost", command: [python3, $HERE/../Models/stand_in.py],
               env: [{name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}]}]}}
END
echo '{"learner": {"gradient_booster": {}}, "version": [3, 2, 0]}' > "$T/prices.json"
must "$2" model serve "$T/prices.json"
containers() { field pods '..containerID'; }
before=$(containers)
crash_server
eventually k up --runtime process
WRONG='xgboost 3.2.0, but its runtime has xgboost 2.1.2, and predicts wrongly'
eventually fails_with "modeldeployment/prices in default: .*$WRONG" k status
must fails_with "$WRONG" k model serve "$T/prices.json"
eventually says gradient_booster k model call prices --path /
must test -n "$before" -a "$before" = "$(containers)"
passed
