# A webhook that refuses every write also refuses its own Problem. The receiver is told all the same.
. "$(dirname "$0")/../Harness/harness.sh"
cluster s1
receive_problems
must fails_with 'The previous setting was kept' k problem notify --format ntfy --url http://10.9.0.254:1/
must k problem test
must k apply -f - <<'END'
{apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingWebhookConfiguration, metadata: {name: everything}, webhooks: [
 {name: all.example.org, sideEffects: None, admissionReviewVersions: [v1], clientConfig: {service: {namespace: default, name: gone}},
  rules: [{apiGroups: ["*"], apiVersions: ["*"], operations: [CREATE], resources: ["*"]}]}]}
END
eventually says 'Outage since .*Service `gone` does not exist' messages
must says '^No resources found' k get problems -n default
must k delete validatingwebhookconfiguration everything
eventually says '^  End(ing|ed) .*Service `gone` does not exist' k status --since 1h
eventually says 'Ended .*Service `gone` does not exist' messages
must test "$(messages | grep -c 'Service `gone`')" = 2
must says 'silenced until' k problem silence svc/gone --for 1h
must says 'NotFound +Outage +Ended +20[0-9-]+T' k get problems
must says 'no longer silenced' k problem silence "$(k get problems -o name)" --off
must k status -A

step "a silence is set before the problem"
must fails_with 'not found' k problem silence namespace/mistyped --for 1h
must says 'New problems of namespace/default are silenced until' k problem silence namespace/default --for 1h
must k create ingress planned --rule 'planned.example/*=later:80'
eventually says 'service-later.*Open +20[0-9-]+T' k get problems
must says 'no longer silenced' k problem silence namespace/default --off
eventually says 'Outage since .*Service `later` does not exist' messages
must says 'Hosts: planned.example' messages
passed
