// SPDX-License-Identifier: Apache-2.0
// The table of roles. A row expands to the role's resources, its nodes and its latest changes.

function viewCopies(role) {
	return role.replication && h("ul.copies", null, role.replication.copies.map(copy =>
		h("li", { key: copy.member }, icon(TONES[copy.severity]),
			h("span", null, `copy on ${copy.member}: ${copy.text}`,
				copy.lag_ms !== null && !/lag|behind/.test(copy.text) &&
					h("span.soft", null, ` · lag ${duration(copy.lag_ms)}`)))));
}

function viewStandby({ standby, with: leader }) {
	if (leader)
		return `with ${leader}`;
	return standby.severity === "risk" ? label("warn", standby.text) : standby.text;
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
			line(one.name, TONES[one.severity], one.name, text(one),
				h("span.badge", null, one.type),
				menu(`resource ${role.name} ${one.name}`,
					offered(RESOURCE_ACTIONS, { ...one, role }), { ...one, role }))),
		instances.map(one => line(`${one.name} ${one.member}`, TONES[one.severity],
			`${one.name} on ${one.member}`, text(one))));
}

function viewRoleDetails(role) {
	const changes = state.status.journal.filter(entry => entry.role === role.name).slice(0, 6);
	return h("div.role-details", null,
		h("div", null, h("h3", null, "Resources"), viewResources(role)),
		h("div", null, h("h3", null, "Nodes"), h("ul.lines", null, role.nodes.map(node =>
			line(node.member, TONES[node.summary.severity], node.member,
				[node.summary.text, node.penalty_detail].filter(Boolean).join(": "))))),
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
			cell("state", null, label(...look(role.summary)), viewCopies(role)),
			cell("reach", null, role.names.map(text => h("p", null, text)),
				role.addresses.map(text => h("p.address", null, text))),
			cell("standby", "Standby", viewStandby(role)),
			cell("actions", null, menu(name, offered(ROLE_ACTIONS, role), role))),
		state.opened.has(name) &&
			h("div", { role: "row" }, h("div", { role: "cell" }, viewRoleDetails(role))));
}

// In a long table, the roles that need attention come first.
const SHORT_TABLE = 8;

// A dialog returns the focus to the row from which it was opened.
function isRoleInUse(role) {
	const subject = state.dialog?.subject;
	return document.activeElement?.closest("[data-role]")?.dataset.role === role.name ||
		(subject?.role || subject)?.name === role.name;
}

function viewRoles() {
	const roles = knownRoles();
	const isLong = roles.length > SHORT_TABLE;
	const filter = isLong ? state.filter.trim().toLowerCase() : "";
	const matching = (isLong ? byUrgency(roles) : roles).filter(role =>
		[role.name, role.summary.text, ...role.addresses, ...role.names]
			.some(text => text.toLowerCase().includes(filter)));
	const [shown, more] = shorten("roles", matching, SHORT_TABLE, isRoleInUse);
	const search = isLong && h("input", {
		type: "search", placeholder: "Filter by name, node or address", value: state.filter,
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
