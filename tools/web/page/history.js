// SPDX-License-Identifier: Apache-2.0
// The past: a time line of outages, each with what `failoverd why` says, and the latest changes.

const HOUR_MS = 3600000;
const PERIODS = [[HOUR_MS / 6, "10 minutes"], [HOUR_MS, "hour"], [24 * HOUR_MS, "24 hours"],
	[168 * HOUR_MS, "7 days"], [720 * HOUR_MS, "30 days"]];
const LANES_MAX = 6;

function outageName(outage) {
	return `outage ${outage.role} ${outage.from} ${Math.round(outage.began_ms / 1000)}`;
}

// Draws one lane for each role. The last lane takes all roles for which no lane is left.
function viewLanes(outages, start, end) {
	const roles = [...new Set(outages.map(outage => outage.role))];
	const own = roles.length > LANES_MAX ? roles.slice(0, LANES_MAX - 1) : roles;
	const lanes = own.map(role => [role, outages.filter(outage => outage.role === role)]);
	if (own.length < roles.length)
		lanes.push([`${roles.length - own.length} others`,
			outages.filter(outage => !own.includes(outage.role))]);
	const percent = ms => `${Math.max(ms / (end - start) * 100, 0.01).toFixed(2)}%`;
	const mark = outage => h("rect", {
		key: outageName(outage), class: TONES[outage.severity], y: "2", height: "12",
		x: percent(outage.began_ms - start),
		width: percent((outage.ended_ms ?? end) - Math.max(outage.began_ms, start)),
		onclick: () => {
			state.opened.add("outages").add(outageName(outage));
			draw();
			document.getElementById(outageName(outage)).firstChild.focus();
		},
	}, h("title", null, outage.cause));
	// The list below says the same in words.
	return h("div.lanes", { "aria-hidden": "true" },
		lanes.map(([name, its]) => [h("span", { key: name }, name), h("svg", { key: name },
			its.filter(outage => outage.planned).map(mark),
			its.filter(outage => !outage.planned).map(mark))]),
		h("span"),
		h("div.axis.soft", null, h("span", null, moment(start)), h("span", null, "now")));
}

function viewWhy(outage) {
	return h("div.why", null,
		[outage.outage, outage.attempts, outage.more].filter(Boolean)
			.map(text => h("p", null, text)),
		h("ol.steps", null, outage.steps.map(step => h("li", null,
			h("span.soft", null, `${step.offset_ms < 0 ? "" : "+"}${step.offset_ms} ms`),
			h("b", null, step.member),
			h("span", null, step.text, step.user && ` (by ${step.user})`)))));
}

function viewOutage(outage) {
	const name = outageName(outage);
	// The journals take a moment longer than the status.
	const isUp = knownRoles().some(role => role.name === outage.role && role.phase === "up");
	const open = isUp ? "just ended" : outage.uncertain ? "not known here" : "not over";
	const length = outage.ended_ms === null ? open : duration(outage.ended_ms - outage.began_ms);
	return h("li.outage", { key: name, id: name, "data-tone": TONES[outage.severity] },
		expander(name, h("time", null, moment(outage.began_ms)),
			h("span.cause", null, outage.cause),
			label(TONES[outage.severity], outage.planned ? `planned, ${length}` : length)),
		state.opened.has(name) && viewWhy(outage));
}

function isOutageInUse(outage) {
	return document.activeElement?.closest(".outage")?.id === outageName(outage);
}

// Only the journal of the node that gave a role up says when and why it did.
function viewMissingJournals() {
	const missing = state.status.members.filter(member => !isReachable(member));
	return missing.some(member => member.kind === "node") &&
		h("p.empty", { id: "missing-journals" }, "Causes and lengths may be incomplete without " +
			`the journal of ${missing.map(member => member.name).join(", ")}.`);
}

function viewOutages() {
	const all = state.outages.filter(outage => !outage.first_start);
	// The clock of the browser may be behind that of the cluster.
	const end = Math.max(Date.now(), ...all.map(outage => outage.ended_ms ?? outage.began_ms));
	const age = end - (all.at(-1)?.began_ms ?? 0);
	const period = state.period || (PERIODS.find(([ms]) => ms >= age) || PERIODS.at(-1))[0];
	const shown = all.filter(outage => (outage.ended_ms ?? end) >= end - period);
	const choice = all.length > 0 && h("select", {
		"aria-label": "Period", onchange: event => change({ period: Number(event.target.value) }),
	}, PERIODS.map(([ms, text]) => h("option", { value: ms, selected: ms === period },
		`Last ${text}`)));
	return card("outages", "Outages", choice,
		state.outagesError && state.connection === "live" &&
			h("p.empty", null, label("warn", state.outagesError)),
		viewMissingJournals(),
		shown.length > 0 ?
			[viewLanes(shown, end - period, end),
				shortList("outages", "ol", shown, 5, viewOutage, isOutageInUse)] :
			!state.outagesError && h("p.empty", null, "The journals show no outage."));
}

function viewChange(entry) {
	const isFailure = entry.severity === "problem";
	return h("li", { key: entry.sequence, class: isFailure && "bad" },
		h("time", null, moment(entry.unix_ms)),
		h("span", null, isFailure && icon("bad"), entry.text,
			entry.user && h("span.soft", null, ` · ${entry.user}`)));
}

function viewChanges() {
	const { journal, self } = state.status;
	return card("changes", "Changes", h("span.soft", null, `as ${self} saw them`),
		journal.length > 0 ? shortList("changes", "ol.changes", journal, 6, viewChange) :
			h("p.empty", null, "Nothing has changed yet."));
}
