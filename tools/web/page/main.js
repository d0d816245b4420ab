// SPDX-License-Identifier: Apache-2.0
// Follows the status through the backend, and draws the page again after each change.

// The daemon reports once a second, also if nothing has changed.
const SILENCE_MS = 3500;
const RETRY_MS = 1000;
// The journals of the other members may arrive a moment after the change that they explain.
const OUTAGES_AGAIN_MS = 3000;
const PREFERS_DARK = matchMedia("(prefers-color-scheme: dark)");
const TAB_COLOURS = { good: "#3e8635", info: "#2b9af3", warn: "#f0ab00", bad: "#c9190b" };

// Says why the page has no current status.
class Loss extends Error {
	constructor(title, text) {
		super([title, text].filter(Boolean).join(". "));
		Object.assign(this, { title, text });
	}
}

function drawTab() {
	const [tone, text] = verdict();
	const picture = `<svg xmlns="${SVG}" viewBox="0 0 2 2">` +
		`<circle cx="1" cy="1" r="1" fill="${TAB_COLOURS[tone] || "gray"}"/></svg>`;
	document.title = `${state.status?.cluster || "failoverd"}: ${text}`;
	setProperties(document.getElementById("icon"),
		{ href: `data:image/svg+xml,${encodeURIComponent(picture)}` });
}

function draw() {
	const automatic = PREFERS_DARK.matches ? "dark" : "light";
	document.documentElement.dataset.style = state.style === "auto" ? automatic : state.style;
	document.body.dataset.state = state.connection;
	patch(document.getElementById("page"), viewHeader(), viewLoss(), viewNotice(),
		state.status && h("main", { inert: state.connection !== "live" },
			viewSentences(), viewMembers(), viewRoles(),
			h("div.past", null, viewOutages(), viewChanges())));
	drawDialog();
	drawTab();
}

// --- outages

let outagesAreStale = false, isFetchingOutages = false, outagesTimer;

async function fetchOutages() {
	outagesAreStale = true;
	if (isFetchingOutages)
		return;
	isFetchingOutages = true;
	while (outagesAreStale) {
		outagesAreStale = false;
		try {
			change({ outages: (await backend.outages()).outages, outagesError: "" });
		} catch (error) {
			change({ outagesError: `The outages are not known: ${error.text || error.message}` });
			fetchOutagesLater();
		}
	}
	isFetchingOutages = false;
}

function fetchOutagesLater() {
	clearTimeout(outagesTimer);
	outagesTimer = setTimeout(() => state.connection === "live" && fetchOutages(),
		OUTAGES_AGAIN_MS);
}

// --- the status

function placement(status) {
	return [status.quorum.seen, status.maintenance !== null,
		status.members.map(member => [member.state, member.paused]),
		status.roles.map(role => [role.owner, role.epoch_text, role.phase, role.wanted,
			role.planned, role.nodes.map(node => node.failures)])];
}

function basisOfQuestions(status) {
	return [placement(status), status.roles.map(role => [role.next, role.maintenance_ms !== null,
		role.nodes.map(node => node.ready), role.replication?.copies.map(copy => copy.state),
		role.blocked, role.resources.map(resource => resource.maintenance_ms !== null)])];
}

// A restart in place may be over between two documents, and then shows only in a resource's age.
function basisOfOutages(status) {
	return [placement(status), status.roles.map(role =>
		role.resources.map(resource => [resource.state, resource.since_ms < 1000]))];
}

function takeStatus(status) {
	if (!status.summary)
		throw new Loss(`The daemon of this host still runs failoverd ${status.version}`,
			"Reload it to finish the upgrade.");
	const before = state.connection === "live" && state.status;
	const hasChanged = basis =>
		!before || JSON.stringify(basis(status)) !== JSON.stringify(basis(before));
	noteRoundTrips(status);
	change({ status, connection: "live", heardAt: Date.now() });
	if (hasChanged(basisOfQuestions))
		askAgain();
	if (!hasChanged(basisOfOutages))
		return;
	fetchOutages();
	fetchOutagesLater();
}

// Returns the Loss that ended it. A connection whose other end has lost power only falls silent.
function watchUntilLost() {
	const controller = new AbortController();
	const silence = new Loss("No connection to failoverd", "This host has stopped answering.");
	let timer;
	return new Promise(resolve => {
		const expect = () => {
			clearTimeout(timer);
			timer = setTimeout(resolve, SILENCE_MS, silence);
		};
		expect();
		const fail = error =>
			resolve(error instanceof Loss ? error : new Loss(silence.title, error.message));
		backend.watch(status => {
			expect();
			try {
				takeStatus(status);
			} catch (error) {
				fail(error);
			}
		}, controller.signal).then(() => resolve(silence), fail);
	}).finally(() => controller.abort());
}

async function follow() {
	draw();
	await backend.begin();
	for (;;) {
		change({ loss: await watchUntilLost(), connection: "lost", menu: null });
		await new Promise(resolve => setTimeout(resolve, RETRY_MS));
	}
}

PREFERS_DARK.addEventListener("change", draw);
NARROW.addEventListener("change", draw);
addEventListener("pointerdown", event => {
	if (state.menu && !event.target.closest(".menu"))
		change({ menu: null });
});
follow();
