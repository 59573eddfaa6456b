# A custom resource of 07-definition.yaml. Apply that first or with it: `keelson apply` creates CRDs
# before their resources. `keelson get boat dinghy -o yaml` shows the default of two oars.
#
#   keelson apply -f manifests/examples/08-object.yaml
#   keelson get boats; keelson scale boat dinghy --replicas=4
apiVersion: examples.keelson.dev/v1
kind: Boat
metadata:
  name: dinghy
spec:
  length: 2.5
  name: Anna
