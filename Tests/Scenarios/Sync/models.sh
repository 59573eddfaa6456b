# A model in a set goes through its own rollout, and a version that fails it takes the commit back.
. "$(dirname "$0")/../Harness/harness.sh"
mkdir "$T/manifests" && cp "$ROOT"/manifests/quickstart/*.yaml "$T/manifests"
echo "  rollout: {verifySeconds: 0, fallbackSeconds: 0, checks: [{path: /v2/models/iris/infer, body: '$(tr -d '\n' < "$ROOT/manifests/iris-request.json")'}]}" >> "$T/manifests/2-model.yaml"
must k up --runtime process --manifests "$T/manifests"
eventually says 'State: +Ready' k sync show manifests
eventually says 'no drift' k drift -f "$T/manifests"
version() {
    sed -e '/^---/,$d' -e "s/iris-1/iris-$1/; s/version: \"1\"/version: \"$1\"/; $2" "$T/manifests/2-model.yaml" > "$T/manifests/version.yaml"
}

step "a version that fails its check"
version 2 's/weights/wrong/'
# The Model may come and go between two polls, but its failed check shows that it was applied.
eventually says 'was rolled back to .*iris' k sync show manifests
eventually says 'AnalysisFailed.*weights' k get events
eventually fails_with NotFound k get model/iris-2

step "a good version"
version 3 's/-5.75/-5.7/'
eventually k get model/iris-3
must k sync trigger manifests
must says iris:3 field modeldeployment/iris .status.servingModel
passed
