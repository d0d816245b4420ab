// SPDX-License-Identifier: Apache-2.0
// The status of the cluster as one member sees it, drawn again with each event of /events.

const SILENCE_MS = 4000;
const byId = id => document.getElementById(id);
let heardAt = Date.now();

// --- roles

function roleState(role) {
	if (role.owner_unknown)
		return ["owner unknown", "bad"];
	if (role.owner)
		return [`${role.phase} on ${role.owner}`, {up: "good", down: "bad"}[role.phase] || "warn"];
	return role.wanted === "stopped" ? ["stopped by an operator", "soft"] : ["down", "bad"];
}

function nodeState(node, role) {
	if (node.may_still_run)
		return ["may still run it: see the log there", "bad"];
	const penalty = node.penalty > 0 ?
		[`, penalty ${node.penalty}`, node.penalty_detail].filter(Boolean).join(": ") : "";
	if (node.member === role.owner)
		return ["owner" + penalty, penalty ? "warn" : "good"];
	const failures = (node.failures > 0 ? `, failed ${node.failures} times` : "") + penalty;
	const why = [node.reason, node.detail].filter(Boolean).join(": ");
	if (node.ready && node.no_takeover)
		return [`ready for a move only: ${node.detail}${failures}`, "warn"];
	return [(node.ready ? "ready" : why || "not ready") + failures,
		node.ready && !penalty ? "" : "warn"];
}

function copyClass(copy) {
	if (["stale", "broken"].includes(copy.state))
		return "bad";
	return !copy.reason && ["primary", "in-sync", "following"].includes(copy.state) ? "" : "warn";
}

function makeRole(role) {
	const row = element("details", "", element("summary", "", element("b"), element("span"),
		element("span"), element("ul", "copies")),
		element("div", "inside", element("h3", "", "Nodes"), element("ul"),
		element("h3", "", "Resources"), element("ul"), element("h3", "", "Decisions"),
		element("ul", "journal")));
	row.dataset.role = role.name;
	return row;
}

function updateRole(row, role, journal) {
	const [name, state, next, copies] = row.firstChild.children;
	const [, nodes, title, resources, , decisions] = row.lastChild.children;
	show(name, role.name);
	show(state, ...roleState(role));
	if (!role.owner)
		show(next, "");
	else if (role.next)
		show(next, `next: ${role.next}`, "soft");
	else
		show(next, role.nodes.length > 1 ? "no other node could take it" : "", "warn");
	copies.hidden = !role.replication;
	keepLines(copies, (role.replication?.copies || []).map(copy =>
		[copy.member, `copy on ${copy.member}: ${copy.text}`, copyClass(copy)]));
	keepLines(nodes, role.nodes.map(node => {
		const [text, className] = nodeState(node, role);
		return [node.member, `${node.member}: ${text}`, className];
	}));
	const instances = role.instances || [];
	const shown = role.resources.filter(one => !instances.some(other => other.name === one.name))
		.map(one => [`${one.name} (${one.type})`, one])
		.concat(instances.map(one => [`${one.name} on ${one.member}`, one]));
	title.hidden = shown.length === 0;
	keepLines(resources, shown.map(([label, resource]) => [label,
		`${label}: ${resource.state || "not reported"}` +
		(resource.detail ? `: ${resource.detail}` : ""),
		["failed", "stopped"].includes(resource.state) ? "bad" : ""]));
	keepLines(decisions, [["epoch", `epoch ${role.epoch_text}; the whole story: failoverd why ` +
		role.name], ...journal.filter(line => line.role === role.name).map(line =>
		[line.sequence, `${clock(line.unix_ms)} ${line.text}`])]);
}

// --- members

const STATES = {
	"self": ["up, this member", "good"], "up": ["up", "good"], "silent": ["silent", "bad"],
	"one-way": ["heard, but does not hear this member", "bad"],
	"never-heard": ["never heard", "bad"],
};

function makeMember(member) {
	const row = element("details", "", element("summary", "", element("b"), element("span"),
		element("span", "soft trips", plot(), element("span"))),
		element("div", "inside", element("ul")));
	row.dataset.member = member.name;
	return row;
}

function updateMember(row, member) {
	const [name, state, trips] = row.firstChild.children;
	const [text, className] = STATES[member.state] || [member.state, "warn"];
	const flags = ["paused", "leaving", "relearning", "abstaining"].filter(flag => member[flag]);
	const trip = Math.min(...member.paths.filter(path => path.heard && path.rtt_us !== null)
		.map(path => path.rtt_us));
	const silent = member.paths.filter(path => !path.heard).length;
	if (silent > 0 && className === "good")
		flags.push(`${silent} of ${member.paths.length} paths silent`);
	show(name, member.name);
	show(state, [text, ...flags].join(", "), flags.length > 0 && className === "good" ? "warn"
		: className);
	trips.hidden = member.state === "self";
	plotMore(trips.firstChild, Number.isFinite(trip) ? trip : null);
	show(trips.lastChild, Number.isFinite(trip) ? roundTrip(trip) : "");
	keepLines(row.lastChild.firstChild, [["kind", member.kind +
		(member.votes ? ", votes" : ", without a vote")],
	...member.paths.map((path, i) => [`path ${i}`, `path ${i + 1}, ${path.here} to ${path.there}: ` +
		(path.heard ? `heard ${duration(path.age_ms)} ago, round trip ${roundTrip(path.rtt_us)}, ` +
		`${path.loss_in_percent} % lost from there, ${path.loss_out_percent} % to there`
			: path.why_down ? `down: ${path.why_down}` : "silent") +
		(path.send_error ? `; cannot send: ${path.send_error}` : ""),
	path.heard ? "" : "bad"])]);
}

// --- the whole page

function showVerdict(text, className, title) {
	const colours = { good: "seagreen", warn: "orange", bad: "crimson", wait: "gray" };
	show(byId("verdict"), text, className);
	document.title = title;
	const icon = `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 2 2">` +
		`<circle cx="1" cy="1" r="1" fill="${colours[className]}"/></svg>`;
	byId("icon").href = `data:image/svg+xml,${encodeURIComponent(icon)}`;
}

function showStatus(status) {
	const roles = status.roles.filter(role => role.configured);
	const lines = [...status.problems.map(text => [text, text, "bad"]),
		...status.risks.map(text => [text, text, "warn"]),
		...status.warnings.map(text => [text, text, "note"])];
	show(byId("cluster"), `cluster ${status.cluster}`);
	if (!status.healthy)
		showVerdict("✗ Not healthy", "bad", `✗ ${status.cluster}`);
	else if (status.single_point_of_failure)
		showVerdict("! One more failure would be an outage", "warn", `! ${status.cluster}`);
	else if (status.degraded)
		showVerdict("! Degraded", "warn", `! ${status.cluster}`);
	else
		showVerdict("✓ Healthy", "good", `✓ ${status.cluster}`);
	show(byId("seen"), `seen by ${status.self}; ${status.quorum.voters_heard} of ` +
		`${status.quorum.voters_total} voters reachable, ${status.quorum.votes_needed} needed`);
	keepLines(byId("sentences"), lines);
	keep(byId("roles"), roles, role => role.name, makeRole,
		(row, role) => updateRole(row, role, status.journal || []));
	keep(byId("members"), status.members, member => member.name, makeMember, updateMember);
	showHistory(status.journal);
	byId("present").hidden = false;
}

// Old values must not look like present ones.
function showLost(text, why) {
	showVerdict(text, "bad", `✗ ${text}`);
	keepLines(byId("sentences"), why ? [[why, why, "bad"]] : []);
	show(byId("seen"), "What the cluster does now is not known here: ask another member.");
	byId("present").hidden = true;
}

function showHistory(entries) {
	const today = new Date().toDateString();
	keep(byId("history"), entries, entry => entry.sequence,
		() => element("li", "", element("time"), element("span")), (line, entry) => {
			const at = new Date(entry.unix_ms);
			const bad = entry.level === "error" || entry.level === "warning";
			const day = at.toDateString() === today ? "" : `${at.toLocaleDateString()} `;
			show(line.firstChild, day + at.toLocaleTimeString([], { hourCycle: "h23" }));
			show(line.lastChild, (bad ? "✗ " : "") + entry.text, bad ? "bad" : "");
		});
	byId("history").hidden = entries.length === 0;
	byId("no-history").hidden = entries.length > 0;
}

function follow() {
	const source = new EventSource("/events");
	source.onmessage = event => {
		const news = JSON.parse(event.data);
		heardAt = Date.now();
		if (news.status)
			showStatus(news.status);
		else
			showLost("✗ The daemon of this host does not answer", news.lost);
	};
	source.onerror = () => {
		// It connects again by itself unless it was refused.
		if (source.readyState === EventSource.CLOSED)
			setTimeout(follow, SILENCE_MS);
	};
}

setInterval(() => {
	if (Date.now() - heardAt > SILENCE_MS)
		showLost("✗ No connection to failoverd", "");
}, 1000);
follow();
