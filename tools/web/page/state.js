// SPDX-License-Identifier: Apache-2.0
// Everything that the page shows. Code that changes this state calls draw() afterwards. The daemon
// decides the state, the severity and the words for each part of the cluster; the page only draws.

const state = {
	// "connecting", "live" or "lost". While the connection is lost, `status` is the last one known.
	connection: "connecting",
	loss: null,        // {title, text}: why the connection is lost
	status: null,      // the document of failoverd-status(5)
	heardAt: 0,        // when the last status arrived, in milliseconds since 1970
	outages: [],       // as `failoverd why --all --json` lists them
	outagesError: "",
	trips: new Map(),  // the latest round trips to each member, in microseconds
	canAct: false,     // whether the user may give commands
	user: "",

	opened: new Set(), // the names of the parts that the user has expanded
	menu: null,        // the name of the open menu
	filter: "",
	style: "auto",     // or "light" or "dark"
	period: 0,         // of the time line, in milliseconds; 0 selects one that fits
	dialog: null,      // see dialog.js
	notice: null,      // {tone, text}: the result of a command whose dialog was closed
};

function change(values) {
	Object.assign(state, values);
	draw();
}

function toggle(name) {
	if (!state.opened.delete(name))
		state.opened.add(name);
	draw();
}

// A member also votes for roles that are not in its own configuration, and knows no name for them.
function knownRoles() {
	return state.status.roles.filter(role => role.configured);
}

// Roles of equal urgency keep the order of the configuration.
function byUrgency(roles) {
	return [...roles].sort((a, b) => b.urgency - a.urgency);
}

function isReachable(member) {
	return member.state === "self" || member.state === "up";
}
