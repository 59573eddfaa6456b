# A canary for the model of manifests/quickstart (apply that first). It gets a fifth of the
# requests, and is rolled back if it does not become ready in time.
#
#   keelson apply -f manifests/examples/10-model-canary.yaml
#   keelson get modeldeployment iris -o 'jsonpath={.status.traffic}'
#   keelson patch modeldeployment iris -p '{"spec":{"canaryTrafficPercent":100}}' --type=merge
apiVersion: models.keelson.dev/v1alpha1
kind: Model
metadata:
  name: iris-2
spec:
  modelName: iris
  version: "2"
  format: {name: logistic}
  lineage: {parents: [iris-1]}
  uri: 'data:application/json,{"weights":[1.4,2.6],"bias":-5.9,"classes":["setosa","versicolor"]}'
---
apiVersion: models.keelson.dev/v1alpha1
kind: ModelDeployment
metadata:
  name: iris
spec:
  model: {name: iris}              # the newest version
  canaryTrafficPercent: 20         # left out or 100: it serves all once it is ready
  progressDeadlineSeconds: 60      # so long may it take to be ready
  replicas: 2
