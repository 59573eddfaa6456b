"""The differences that sequences of requests may show. Each names the kind and step, the field, Kubernetes' value and
Keelson's as regular expressions, and says how it helps users. An absent value is empty, and a refusal is its code and message."""

import collections
import re

Rule = collections.namedtuple("Rule", "step field real ours benefit")
OWNER = r"metadata\.managedFields\.\(.*?\)\."
# Kubernetes stores these with `apiGroup: null`, which differs from every manifest.
REFERENCE = "(resource|parameters|dataSource|dataSourceRef)"
REFERENCE_CONFLICT = rf"Apply failed with 1 conflict: .*\.{REFERENCE}"

CLIENT_ERROR = "a malformed request is a client error, which clients do not retry"
NOT_FOUND = "an object that is gone is not found, which controllers know to ignore"
TOKEN_VOLUME = "a pod can be replaced from its manifest, which lacks the token volume"
SCALE_OWNERS = "a write of scale leaves other managers their fields"
UNOWNED_REPLICAS = "replicas that nobody owns can be applied without force"
CUSTOM_SCALE = "a custom resource can be scaled where Kubernetes fails with an internal error"
EMPTY_BLOCK = "a block that is applied empty stays, since an empty selector means something"
SAME_REFERENCE = "two managers can apply the same reference"

# The objects differ in these fields from then on.
LASTING = [
    Rule("DaemonSet .*", rf"metadata\.annotations\.deprecated\.daemonset\.template\.generation|{OWNER}f:metadata\.f:annotations\.f:deprecated.*",
         r'"(\d+|owned)"', "", "a DaemonSet's diffs and exports have no deprecated annotation"),
    Rule("DaemonSet .*", rf"{OWNER}f:metadata\.f:annotations", '"block"|', '"block"|', "a DaemonSet's diffs and exports have no deprecated annotation"),
    Rule("Pod (delete|watch)", r"metadata\.deletion(Timestamp|GracePeriodSeconds)", '"chosen"|0', "", "a pod that need not wait is removed in one write"),
    Rule("Pod (delete|watch)", r"metadata\.generation", r"\d+", "one less", "a pod that need not wait is removed in one write"),
]
# After one of these the step is taken back on both servers, and the sequence goes on.
PASSING = [
    Rule(r"\w+ create", "code", "500 resourceVersion should not be set .*|403 .*already marked as default.*", "400 resourceVersion should not be set .*", CLIENT_ERROR),
    Rule(r".* apply", "code", "500 .*duplicate entries for key.*", "400 .*duplicate entries for key.*", CLIENT_ERROR),
    Rule(r".* apply", "code", "500 .*field not declared in schema", "400 .*field not declared in schema", CLIENT_ERROR),
    Rule("Widget (status|scale) (apply|merge|update)", "code", r"200|422 .*status\..*", "409 .*UID in precondition.*", "what is meant for an earlier object of the name is not written"),
    Rule(".* (apply|merge)", "code", r"422 .*metadata\.uid: Invalid value: \S+ field is immutable.*", "409 .*UID in precondition.*",
         "a patch for an earlier object of the name is a conflict, so clients read it again"),
    Rule(r"\w+ strategic", "code", "500 .*does not contain declared merge key.*", "200", "a list with a nameless item can still be patched"),
    Rule(".* update", "code", "409 .*UID in object meta: ", "404 .*", NOT_FOUND),
    Rule("Service status apply", "code", r"422 .*spec\.ports: Required value.*|409 .*no existing object was found", "404 .*", NOT_FOUND),
    Rule("PriorityClass create", "code", "403 .*already marked as default.*", "409 .*already exists", "an installer that ignores AlreadyExists can run twice"),
    Rule(r"Pod \w+", "code", "422 .*pod updates may not change.*(kube-api-access|ServiceAccountName).*", "200", TOKEN_VOLUME),
    Rule("Pod create", OWNER + r"f:spec\.f:resources\.f:(requests|limits)(\.f:(cpu|memory))?", '"(owned|block)"', "",
         "pod-level defaults are set after admission, so they cover injected containers"),
    Rule(r"\w+ scale \w+", OWNER + "entries", '"two"', "", SCALE_OWNERS),
    Rule(r"Widget scale \w+", r"metadata\.managedFields\.\(\w+ (Update|Apply) example\.org/v\d( scale)?\)\.f:spec\.f:replicas", '"owned"|', '"owned"|', SCALE_OWNERS),
    Rule(r"\w+ scale apply", "code", '409 .*conflict with "before-first-apply" with subresource "scale".*', "200", UNOWNED_REPLICAS),
    Rule(r"\w+ scale \w+", r"metadata\.managedFields\.\(before-first-apply Update \S+ scale\)\.f:spec\.f:replicas", '"owned"', "", UNOWNED_REPLICAS),
    Rule(r"\w+ scale apply", r"conflict\.spec\.replicas", '"before-first-apply with subresource scale.*"', "", UNOWNED_REPLICAS),
    Rule(r"\w+ scale (update|merge)", r"metadata\.managedFields\.\(\w+ Update \S+ scale\)\.f:spec(\.f:replicas)?", "", '"(owned|block)"',
         "who scales owns the replicas, so an apply cannot undo it unasked"),
    Rule("Widget scale apply", "code", "500 .*invalid group/version: autoscaling/v1", "200|409 .*", CUSTOM_SCALE),
    Rule(r"Widget scale \w+", "code", '500 .*the spec replicas field ".spec.replicas" does not exist', "200|409 .*", CUSTOM_SCALE),
    Rule(r"\w+ (update|merge|strategic|json)", OWNER + r".*f:(downwardAPI\.f:items|projected\.f:sources|resourceFieldRef)", '"(owned|block)"|', '"(owned|block)"|',
         "an update that repeats a resourceFieldRef leaves it its owner"),
    Rule("Widget update", r"metadata\.managedFields\.\(\w+ \w+ example\.org/v\d status\)\.f:status.*", "", '"(owned|block)"',
         "an update in another version leaves the status its owners"),
    Rule("Widget .*apply", "code", r'422 .*Invalid value: "null": \S* in body must be of type (object|array).*', "200", "an apply may empty a block or list that others own"),
    Rule(r".* apply", r"(?!metadata\.).*", "", r"\{\}|\[\]", EMPTY_BLOCK),
    Rule(r".* apply", r"metadata\.managedFields\.\(.*\)\.f:(?!metadata).*", "", '"block"', EMPTY_BLOCK),
    Rule(r"\w+ apply", "code", "409 " + REFERENCE_CONFLICT, "200", SAME_REFERENCE),
    Rule(r"\w+ apply", rf"conflict\..*\.{REFERENCE}", '".+"', "", SAME_REFERENCE),
    Rule(r"\w+ apply", rf"{OWNER}.*f:{REFERENCE}", "", '"block"', SAME_REFERENCE),
]


def rule_for(rules, step, field, real, ours):
    if real.isdigit() and ours == str(int(real) - 1):
        ours = "one less"
    return next((rule for rule in rules if all(re.fullmatch(*pair, re.DOTALL) for pair in zip(rule, (step, field, real, ours)))), None)
