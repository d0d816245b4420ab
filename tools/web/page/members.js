// SPDX-License-Identifier: Apache-2.0
// The members side by side, each with the roles that it runs.

// --- round trips

const SAMPLES = 120, PLOT_HEIGHT = 24;

function noteRoundTrips(status) {
	for (const member of status.members) {
		const trip = Math.min(...member.paths.filter(path => path.heard && path.rtt_us !== null)
			.map(path => path.rtt_us));
		state.trips.set(member.name, [...state.trips.get(member.name) || [], trip].slice(-SAMPLES));
	}
}

function roundTrip(us) {
	return us === null ? "unknown" : us < 1000 ? `${us} µs` : `${(us / 1000).toFixed(1)} ms`;
}

// The line has a gap wherever the member was not heard.
function viewRoundTrips(samples) {
	const top = Math.max(...samples.filter(Number.isFinite), 1);
	const line = samples.map((us, i) => !Number.isFinite(us) ? "" :
		(Number.isFinite(samples[i - 1]) ? "L" : "M") +
		`${SAMPLES - samples.length + i} ${(PLOT_HEIGHT - 1) * (1 - us / top * 0.9)}`).join("");
	return line && h("svg.plot", {
		viewBox: `0 0 ${SAMPLES} ${PLOT_HEIGHT}`, preserveAspectRatio: "none", role: "img",
		"aria-label": `Round trips of up to ${roundTrip(top)}`,
	}, h("path", { d: line }));
}

function pathText(path) {
	const state = path.heard ? `round trip ${roundTrip(path.rtt_us)}, ` +
		`loss ${path.loss_in_percent} % in and ${path.loss_out_percent} % out` :
		path.why_down || "silent";
	return `${path.there}: ${state}${path.send_error ? `; cannot send: ${path.send_error}` : ""}`;
}

// --- cards

function viewMemberDetails(member) {
	const lines = [member.version && `failoverd ${member.version}`,
		member.witness && `${member.witness.type}: ${member.witness.why || member.witness.health}`,
		...member.state === "self" ? [] : member.paths.map(pathText)];
	return h("div.details.soft", null, lines.filter(Boolean).map(text => h("p", null, text)),
		viewRoundTrips(state.trips.get(member.name)));
}

// The chips stand above the table of roles, and must not push it off a small screen.
const NARROW = matchMedia("(max-width: 40rem)");
const MANY_MEMBERS = 6;

function chipLimit() {
	if (!NARROW.matches)
		return 12;
	return state.status.members.length > MANY_MEMBERS ? 1 : 2;
}

// `name` is unique in the page.
function viewChips(name, roles) {
	const show = role => () => {
		state.opened.add("roles").add(`role ${role.name}`);
		change({ filter: "" });
		document.querySelector(`[data-role="${CSS.escape(role.name)}"] .expander`).focus();
	};
	const limit = chipLimit();
	const [shown, more] = shorten(name, roles.length > limit ? byUrgency(roles) : roles, limit);
	return h("ul.chips", null, shown.map(role => {
		const [tone, text] = look(role.summary);
		return h("li", { key: role.name }, h("button.chip", {
			class: tone, tabindex: "-1", title: `${role.name}: ${text}`, onclick: show(role),
		}, tone !== "good" && icon(tone), role.name));
	}), more && h("li.more", null, more));
}

function viewMember(member) {
	const name = `member ${member.name}`;
	const [tone, text] = look(member.summary);
	const roles = knownRoles().filter(role => role.owner === member.name);
	const isWitness = member.kind === "witness";
	const notes = [member.state === "self" && "this host", !member.votes && "no vote"];
	const idle = isWitness ? "Only votes" : isReachable(member) && "Runs no role";
	return h("li.member", { key: member.name, "data-member": member.name, class: tone },
		h("div.member-head", null, expander(name, icon(member.kind), h("b", null, member.name)),
			isWitness && h("span.badge", null, "witness"),
			menu(name, offered(MEMBER_ACTIONS, member), member)),
		h("p", null, label(tone, [text,
			notes.filter(Boolean).map(note => h("span.soft", null, ` · ${note}`))])),
		roles.length > 0 ? viewChips(`chips ${name}`, roles) : h("p.soft.idle", null, idle),
		state.opened.has(name) && viewMemberDetails(member));
}

function viewMembers() {
	const ownerless = knownRoles().filter(role => !role.owner);
	const members = state.status.members;
	return h("section", { "aria-label": "Members" },
		ownerless.length > 0 && h("div.ownerless", { id: "ownerless" }, h("span.soft", null,
			ownerless.some(role => role.owner_unknown) ? "No known owner" : "Not running"),
		viewChips("ownerless", ownerless)),
		h("ul.members", { class: members.length > MANY_MEMBERS && "many" },
			members.map(viewMember)));
}
