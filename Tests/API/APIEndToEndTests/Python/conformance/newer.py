"""Compares what later releases of Kubernetes have enabled with a kube-apiserver that has those feature gates on."""

import sys

import conformance
import servers

GATES = "MutatingAdmissionPolicy ContainerRestartRules EnvFiles HostnameOverride MaxUnavailableStatefulSet HPAScaleToZero HPAConfigurableTolerance"
FIELDS = r"fileKeyRef|restartPolicy|hostnameOverride|maxUnavailable"
POD = {"spec": {"containers": [{"name": "main", "image": "app:1", "env": [{"name": "A", "value": "1"}]}]}}
LABEL = 'Object{metadata: Object.metadata{labels: {"seen": %s}}}'
# The expressions of a policy's mutations, and the rest of its spec.
POLICIES = [
    ([LABEL % "object.spec.containers[0].name"], {}),
    (['Object{spec: Object.spec{initContainers: [Object.spec.initContainers{name: "proxy", image: "proxy:1", restartPolicy: "Always"}]}}'], {}),
    (['Object{spec: Object.spec{containers: object.spec.containers.map(c, Object.spec.containers{name: c.name, image: "mirror/" + c.image})}}'], {}),
    (['Object{spec: Object.spec{containers: [Object.spec.containers{name: "main", env: [Object.spec.containers.env{name: "B", value: "3"}]}]}}'], {}),
    (['Object{spec: Object.spec{?hostname: object.spec.?subdomain, activeDeadlineSeconds: 5}}'], {}),
    (['[JSONPatch{op: "add", path: "/metadata/labels/" + jsonpatch.escapeKey("example.org/a"), value: "b"}]'], {}),
    (['[JSONPatch{op: "add", path: "/spec/containers/-", value: Object.spec.containers{name: "b", image: "b:1", args: ["x"]}}]'], {}),
    (['[JSONPatch{op: "test", path: "/spec/containers/0/name", value: "other"}, JSONPatch{op: "remove", path: "/spec"}]'], {}),
    (['has(object.spec.hostname) ? [] : [JSONPatch{op: "copy", from: "/spec/containers/0/name", path: "/spec/hostname"}]'], {}),
    ([LABEL % '"a"', LABEL % 'object.metadata.labels.seen + "b"'], {}),
    ([LABEL % "variables.user"], {"variables": [{"name": "user", "expression": "request.userInfo.username + namespaceObject.metadata.name"}]}),
    ([LABEL % "params.data.colour"], {"paramKind": {"apiVersion": "v1", "kind": "ConfigMap"}}),
    ([LABEL % '"a"'], {"matchConditions": [{"name": "never", "expression": "object.spec.containers.size() > 1"}]}),
    ([LABEL % "object.spec.absent", LABEL % '"a"'], {"failurePolicy": "Ignore"}),
    ([LABEL % "object.spec.absent"], {}),
    (['[JSONPatch{op: "remove", path: "/spec/absent"}]'], {}),
    (['Object{spec: Object.spec{nodeSelector: {"a": "b"}}}'], {}),
    (['Object{spec: Object.spec{absent: 1}}'], {}),
    (['Object{spec: Object.spec{hostname: 1}}'], {}),
    (['Object{spec: Object.spec{hostname: "Not Valid"}}'], {}),
    (["1 + 1"], {}), (["Object{"], {}), (['[JSONPatch{opp: "add"}]'], {}), ([], {}), ([LABEL % '"a"'], {"reinvocationPolicy": None}),
    ([LABEL % '"last"'], {}),
]


def install(comparison, name, expressions, rest):
    mutations = [{"patchType": "JSONPatch", "jsonPatch": {"expression": each}} if "JSONPatch" in each
                 else {"patchType": "ApplyConfiguration", "applyConfiguration": {"expression": each}} for each in expressions]
    rule = {"operations": ["CREATE"], "apiGroups": [""], "apiVersions": ["v1"], "resources": ["pods"]}
    policy = {"matchConstraints": {"resourceRules": [rule]}, "reinvocationPolicy": "Never", "mutations": mutations, **rest}
    binding = {"policyName": name, "matchResources": {"objectSelector": {"matchLabels": {"policy": name}}},
               "paramRef": {"name": "settings", "parameterNotFoundAction": "Deny"}}
    for resource, spec in (("mutatingadmissionpolicies", policy), ("mutatingadmissionpolicybindings", binding)):
        responses = [server.request("POST", f"/apis/admissionregistration.k8s.io/{version}/{resource}", {"metadata": {"name": name}, "spec": spec})
                     for server, version in zip(comparison.servers, ("v1beta1", "v1"))]
        comparison.compare(f"{resource} {expressions}", "Policy", [(code, dict(body, apiVersion=""), []) for code, body, _ in responses])


def main():
    with servers.pair(sys.argv[1], gates=",".join(f"{gate}=true" for gate in GATES.split())) as both:
        comparison = conformance.Comparison(*both)
        comparison.seeded(1, 10_000, "Pod|StatefulSet", only=FIELDS)
        comparison.send("POST", "/api/v1/namespaces/default/configmaps", {"metadata": {"name": "settings"}, "data": {"colour": "red"}})
        for index, policy in enumerate(POLICIES):
            install(comparison, f"p{index}", *policy)

        def admit(index):
            return comparison.send("POST", "/api/v1/namespaces/default/pods?dryRun=All", {"metadata": {"name": "p", "labels": {"policy": f"p{index}"}}, **POD})

        servers.until("the policies", lambda: all(body["metadata"].get("labels", {}).get("seen") for _, body, _ in admit(len(POLICIES) - 1)))
        for index, policy in enumerate(POLICIES):
            comparison.compare(f"a pod under {policy[0]}", "Pod", admit(index))
    return comparison.verdict()


if __name__ == "__main__":
    sys.exit(main())
