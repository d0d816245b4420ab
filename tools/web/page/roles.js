// SPDX-License-Identifier: Apache-2.0
// The table of roles. A row expands to the role's resources, its nodes and its latest changes.

const PLANNED = { move: "Moving", restart: "Restarting", start: "Starting", stop: "Stopping" };
const PHASES = {
	up: ["good", "Up"], starting: ["warn", "Starting"], stopping: ["warn", "Stopping"],
	down: ["bad", "Down"], unknown: ["warn", "Owned, state unknown,"],
};

// Returns the role that an operator has stopped, if that is this one or one that it follows.
function stoppedRoleOf(role) {
	const leader = knownRoles().find(one => one.name === role.with);
	return role.wanted === "stopped" ? role : leader && stoppedRoleOf(leader);
}

function ownerlessState(role) {
	const stopped = stoppedRoleOf(role);
	const releasing = role.nodes.find(node => node.claim === "releasing" &&
		state.status.members.some(one => one.name === node.member && isReachable(one)));
	if (releasing)
		return ["bad", `Stopping on ${releasing.member}`];
	if (!stopped)
		return ["bad", "Down"];
	return ["soft", stopped === role ? "Stopped" : `Stopped with ${stopped.name}`];
}

// Returns a tone and a text.
function roleState(role) {
	const place = role.owner ? ` on ${role.owner}` : "";
	if (role.nodes.some(node => node.may_still_run))
		return ["bad", "May still run without its lease"];
	if (role.owner_unknown)
		return ["bad", "Owner unknown"];
	if (role.planned)
		return ["info", PLANNED[role.planned] + (role.planned === "move" ? "" : place)];
	// A node acquires a stopped role for a moment to record a command, and starts nothing.
	if (!role.owner || (role.phase === "down" && stoppedRoleOf(role)))
		return ownerlessState(role);
	const [tone, text] = PHASES[role.phase] || ["warn", role.phase];
	if (role.maintenance_ms !== null)
		return ["info", `${text}${place}, in maintenance`];
	if (tone === "good" && role.replication?.writes_wait)
		return [role.replication.reconnecting ? "info" : "bad",
			`${text}${place}, but writes wait`];
	const failed = role.resources.find(resource => resource.state === "failed");
	return failed && tone === "good" ? ["warn", `${text}${place}, but ${failed.name} failed`] :
		[tone, text + place];
}

function nodeState(node, role) {
	const notes = [node.failures > 0 && `failed ${count(node.failures, "time")}`,
		node.penalty > 0 && `penalty ${node.penalty}: ${node.penalty_detail}`].filter(Boolean);
	const noted = (tone, text) => [notes.length > 0 ? "warn" : tone, [text, ...notes].join(", ")];
	if (node.may_still_run)
		return ["bad", "may still run it: see the log there"];
	if (node.member === role.owner)
		return noted("good", "owner");
	if (!node.ready)
		return noted(node.reason === "paused" ? "info" : "warn",
			[node.reason || "not ready", node.detail].filter(Boolean).join(": "));
	return node.no_takeover ? noted("warn", `ready for a planned move only: ${node.detail}`) :
		noted("good", "ready");
}

function resourceTone(resource, role) {
	const isExpected = role.planned || role.maintenance_ms !== null || resource.maintenance_ms;
	if (resource.state === "up")
		return "good";
	if (["failed", "stopped"].includes(resource.state))
		return isExpected ? "info" : "bad";
	return isExpected ? "info" : "soft";
}

function copyTone(copy, role) {
	if (["stale", "broken"].includes(copy.state))
		return "bad";
	if (!copy.reason && ["primary", "in-sync", "following"].includes(copy.state))
		return "good";
	return role.planned || role.replication.reconnecting ? "info" : "warn";
}

function viewCopies(role) {
	return role.replication && h("ul.copies", null, role.replication.copies.map(copy =>
		h("li", { key: copy.member }, icon(copyTone(copy, role)),
			h("span", null, `copy on ${copy.member}: ${copy.text}`,
				copy.lag_ms !== null && !/lag|behind/.test(copy.text) &&
					h("span.soft", null, ` · lag ${duration(copy.lag_ms)}`)))));
}

function standbyText(role) {
	if (role.with)
		return `with ${role.with}`;
	return role.next || (role.owner && !role.planned ? "none" : "");
}

function line(key, tone, name, text, ...more) {
	return h("li", { key }, icon(tone), h("span", null, h("b", null, name), `: ${text}`), more);
}

function viewResources(role) {
	const instances = role.instances || [];
	const text = one => [one.state || (role.owner ? "not reported" : "not running"), one.detail,
		one.maintenance_ms && `in maintenance for ${duration(one.maintenance_ms)}`]
		.filter(Boolean).join(": ");
	return h("ul.lines", null,
		role.resources.filter(one => !instances.some(other => other.name === one.name)).map(one =>
			line(one.name, resourceTone(one, role), one.name, text(one),
				h("span.badge", null, one.type),
				menu(`resource ${role.name} ${one.name}`,
					offered(RESOURCE_ACTIONS, { ...one, role }), { ...one, role }))),
		instances.map(one => line(`${one.name} ${one.member}`, resourceTone(one, role),
			`${one.name} on ${one.member}`, text(one))));
}

function viewRoleDetails(role) {
	const changes = state.status.journal.filter(entry => entry.role === role.name).slice(0, 6);
	return h("div.role-details", null,
		h("div", null, h("h3", null, "Resources"), viewResources(role)),
		h("div", null, h("h3", null, "Nodes"), h("ul.lines", null, role.nodes.map(node => {
			const [tone, text] = nodeState(node, role);
			return line(node.member, tone, node.member, text);
		}))),
		h("div.wide", null, h("h3", null, `Epoch ${role.epoch_text}`),
			h("ol.changes", null, changes.map(viewChange))));
}

function viewRole(role) {
	const name = `role ${role.name}`;
	const cell = (className, title, ...content) =>
		h("div", { class: className, role: "cell", "data-title": title }, content);
	return h("div.role", { key: role.name, "data-role": role.name, role: "rowgroup" },
		h("div.row", { role: "row" },
			cell("name", null, expander(name, h("b", null, role.name))),
			cell("state", null, label(...roleState(role)), viewCopies(role)),
			cell("reach", null, role.names.map(text => h("p", null, text)),
				role.addresses.map(text => h("p.address", null, text))),
			cell("standby", "Standby", standbyText(role)),
			cell("actions", null, menu(name, offered(ROLE_ACTIONS, role), role))),
		state.opened.has(name) &&
			h("div", { role: "row" }, h("div", { role: "cell" }, viewRoleDetails(role))));
}

// In a long table, the roles that need attention come first.
const SHORT_TABLE = 8;
const URGENCY = { bad: 0, warn: 1 };

function viewRoles() {
	const roles = knownRoles();
	const isLong = roles.length > SHORT_TABLE;
	const filter = isLong ? state.filter.trim().toLowerCase() : "";
	const urgency = role => isLong ? URGENCY[roleState(role)[0]] ?? 2 : 0;
	const matching = roles.filter(role => [role.name, roleState(role)[1], ...role.addresses,
		...role.names].some(text => text.toLowerCase().includes(filter)))
		.sort((a, b) => urgency(a) - urgency(b));
	const [shown, more] = shorten("roles", matching, SHORT_TABLE);
	const search = isLong && h("input", {
		type: "search", placeholder: "Filter by name, node or address",
		"aria-label": "Filter roles", oninput: event => change({ filter: event.target.value }),
	});
	return card("roles", isLong ? `Roles (${roles.length})` : "Roles", search,
		shown.length === 0 ?
			h("p.empty", null, filter ? "No role matches." : "The cluster has no role yet.") :
			h("div.table", { role: "table", "aria-labelledby": "roles-title" },
				h("div.row.heads", { role: "row" },
					["Name", "State", "Address", "Standby", ""].map(text =>
						h("div", { role: "columnheader", "aria-label": text || "Actions" }, text))),
				shown.map(viewRole)),
		more);
}
