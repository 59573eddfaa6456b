// The cluster at a glance: problems, members, nodes and backups.

import { href, objectHref, read, session } from "./api.js";
import { h } from "./dom.js";
import { bytes, condition, decimal, get, list, plural, quantity } from "./format.js";
import { Collection, follow, poll } from "./live.js";
import { badge, card, code, empty, facts, heading, loaded, meter, pending, prose, severityBadge, table } from "./parts.js";
import { followStatus, problemHref, recordedProblems, timeline } from "./problem.js";

/** @typedef {import("./format.js").Json} Json */
/** @typedef {import("./dom.js").Child} Child */

const PROBLEMS_MAX = 25;

/** @type {(finding?: Json) => boolean} the problems of the store and the servers have no finding, and stay first */
const isAtRisk = (finding) => Boolean(finding && finding.severity !== "Outage");

/** @type {(status: Json, scope: string) => Element} */
function problemCard(status, scope) {
  // The findings are the last of the problems.
  const problems = list(status, "problems").map((text, index, all) => ({ text, finding: status.findings[index - all.length + status.findings.length] }))
    .sort((left, right) => Number(isAtRisk(left.finding)) - Number(isAtRisk(right.finding)))
    .map(({ text, finding }) => [finding && [severityBadge(finding.severity), " "], problem(text, finding)]);
  const checked = scope + (status.notChecked.length ? ` Not checked: ${status.notChecked.join(", ")}.` : "");
  if (!problems.length) return h("section.card.verdict.good", null, h("h2", null, "All is well"), h("p", null, checked));
  return h("section.card.verdict.bad", null,
    h("h2", null, plural(problems.length, "problem")),
    h("ul.problems", null, problems.slice(0, PROBLEMS_MAX).map((problem) => h("li", null, problem))),
    problems.length > PROBLEMS_MAX && h("p", null, h("a", { href: href("workloads") }, `${problems.length - PROBLEMS_MAX} more: see Workloads`)));
}

/** @type {(text: string, finding?: Json) => Child} a problem whose object is a link and whose command is code */
function problem(text, finding) {
  const [, subject = "", kind, name, namespace, rest = text] = /^((\w+)\/(\S+?)(?: in (\S+))?)(: .*)$/.exec(text) || [];
  const known = [...session.kinds.values()].find((one) => one.kind.toLowerCase() === kind);
  const parts = rest.split(/(?<=run:? )((?:keelson|sudo|systemctl) .*?)(?=\. |$)/).map((part, index) => (index % 2 ? code(part) : prose(part)));
  if (finding && finding.object.kind === "Host") return [h("a", { href: problemHref(finding) }, text)];
  return [known ? h("a", { href: finding ? problemHref(finding) : objectHref(known.id, namespace, name) }, subject) : subject, ...parts];
}

/** @param {Json} status */
const members = (status) =>
  !status.members.length ? empty("No members to show", "The store is external, or you may not ask for it.") :
    table("Store members", ["Member", "Role", "Lag", "Size", "Term"], list(status, "members").map((member) => ({
      key: member.name,
      cells: [
        h("span", { title: member.address }, member.name),
        badge(member.role === "leader" ? "good" : ["follower", "learner"].includes(member.role) ? "idle" : "bad", member.role),
        member.lagEntries === undefined ? "unknown" : `${member.lagEntries} ${member.lagEntries === 1 ? "entry" : "entries"}`, member.size, member.term,
      ],
    })));

/** @param {Json} status */
const backups = (status) =>
  !status.backups.length ? empty("No backups", "Start the server with ", code("--backup-dir DIR --backup-continuous"), ", or apply a BackupPolicy.") :
    h("div", null,
      list(status, "backups").map((backup) => facts([["Last snapshot", backup.lastSnapshot], ["Mode", backup.mode], ["Member", backup.member], ["Location", backup.location]])),
      h("p.note", null, status.drill || "No drill has passed yet. The leader restores the newest backup on trial once a day."));

/** @type {(nodes: Json[], usage: Json[]) => Element} */
const nodeTable = (nodes, usage) =>
  table("Nodes", ["Node", "State", "CPU", "Memory", "Address", "Version"], nodes.map((node) => {
    const { name } = node.metadata;
    const used = get(usage.find((one) => one.metadata.name === name), "usage");
    /** @type {(resource: string, text: (used: number, total: number) => string) => Child} */
    const share = (resource, text) => {
      const [own, total] = [quantity(get(used, resource)), quantity(get(node, `status.allocatable.${resource}`))];
      return used ? meter(`${resource} of ${name}`, own, total, text(own, total)) : h("span.aside", null, "not reported yet");
    };
    const isReady = condition(node, "Ready").status === "True";
    return {
      key: name,
      cells: [
        h("a", { href: objectHref("nodes", undefined, name) }, name),
        [badge(isReady ? "good" : "bad", isReady ? "Ready" : "Not ready"), get(node, "spec.unschedulable") && badge("warn", "Cordoned")],
        share("cpu", (own, total) => `${own.toFixed(2)} of ${decimal(total)} cores`),
        share("memory", (own, total) => `${bytes(own)} of ${bytes(total)}`),
        get(list(node, "status.addresses").find((one) => one.type === "InternalIP"), "address"),
        get(node, "status.nodeInfo.kubeletVersion"),
      ],
    };
  }));

/** @type {import("./live.js").View} for a chosen namespace, or a user who may not read the whole cluster */
function namespaceOverview(scope) {
  const status = followStatus(scope, { namespace: scope.namespace });
  const recorded = recordedProblems(scope.namespace);
  follow(scope, recorded);
  return () => [
    heading("Overview"),
    loaded(status, "the namespace's status", (value) => problemCard(value, `The objects in ${scope.namespace} were checked.`)),
    timeline(recorded[0]),
    card("Cluster", empty("Members, nodes and backups are hidden",
      session.seesCluster ? "Choose all namespaces to see them." : "They need permission to read the whole cluster. Ask an administrator for a ClusterRoleBinding.")),
  ];
}

/** @type {import("./live.js").View} */
export function overviewView(scope) {
  if (session.isBackup) {
    return () => [heading("Overview"), card("Backup", empty(session.server, "The pages show its last state and its history. Bring objects back with ", code("keelson restore --from"), "."))];
  }
  if (!session.seesCluster || scope.namespace) return namespaceOverview(scope);
  const nodes = new Collection("nodes", "", (node) => node);
  const recorded = recordedProblems("");
  follow(scope, [nodes, ...recorded]);
  // Without metrics the rest of the page is still right.
  const usage = poll(scope, 10000, () => read("/apis/metrics.k8s.io/v1beta1/nodes", {}, scope.signal).catch(() => ({})));
  const status = followStatus(scope, {});
  return () => [
    heading("Overview", status.value && h("span.aside", null, status.value.version)),
    loaded(status, "the cluster's status", (value) => h("div", null,
      problemCard(value, "The store, backups, nodes, workloads, Services and Ingresses of all namespaces were checked."),
      h("div", null, list(value, "warnings").map((warning) => h("p.note.warning", null, warning))),
      h("div.columns", null, card("Store", members(value)), card("Backups", backups(value))))),
    timeline(recorded[0]),
    card("Nodes", pending(nodes, "nodes") || (nodes.items.size ? nodeTable(nodes.all, list(usage.value, "items")) : empty("No nodes", "Add one with ", code("keelson token create"), "."))),
  ];
}
