# A CRD with a schema, defaults, printer columns, and the status and scale subresources. The next
# file has a custom resource; docs/guides/OPERATORS.md shows how to write its controller.
#
#   keelson apply -f manifests/examples/07-definition.yaml --wait
#   keelson api-resources --api-group=examples.keelson.dev
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: boats.examples.keelson.dev             # PLURAL.GROUP
spec:
  group: examples.keelson.dev
  scope: Namespaced
  names: {kind: Boat, plural: boats, singular: boat, shortNames: [bt], categories: [all]}
  versions:
    - name: v1
      served: true
      storage: true
      subresources:
        status: {}
        scale: {specReplicasPath: .spec.oars, statusReplicasPath: .status.oars}
      additionalPrinterColumns:
        - {name: Length, type: number, jsonPath: .spec.length}
        - {name: Oars, type: integer, jsonPath: .spec.oars}
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec:
              type: object
              required: [length]
              properties:
                length: {type: number, minimum: 1, description: In metres.}
                oars: {type: integer, default: 2, maximum: 8}
                name: {type: string, pattern: "^[A-Z]"}
            status:
              type: object
              properties:
                oars: {type: integer}
