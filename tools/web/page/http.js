// SPDX-License-Identifier: Apache-2.0
// The backend for failoverd-web, which serves the read-only dashboard and the local console.
// cockpit.js has the same interface:
//
//   begin()                   prepares the backend, once
//   watch(onStatus, signal)   reports each status until it fails with a Loss or is aborted
//   outages()                 returns the document of `failoverd why --all --json`
//   run(words, onOutput, signal)
//                             runs a command, and returns its exit code; the signal ends a dry run

// A proxy may serve the page below any path, with or without a slash at its end.
const BASE = location.origin + location.pathname.replace(/\/?$/, "/");
const ACTIVITY_MS = 30000;
// Unlike a cookie, the storage of a tab is not shared with other ports of this host.
let session = JSON.parse(sessionStorage.getItem("failoverd-session"));

async function request(path, options = {}, secret = session?.session) {
	const headers = secret ? { Authorization: `Bearer ${secret}` } : {};
	if (options.body)
		headers["Content-Type"] = "application/json";
	const response = await fetch(BASE + path, { headers, ...options }).catch(() => {
		throw new Loss("No connection to failoverd", session ?
			"The console ends when it is idle. If it has ended, start it again." : "");
	});
	if (response.status === 401)
		throw new Loss("This page is not signed in",
			"The address of a console works only once. Start the console again.");
	if (!response.ok)
		throw new Loss("No connection to failoverd", (await response.text()).trim().slice(0, 300));
	return response;
}

async function* linesOf(response) {
	const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
	for (let rest = "", part; !(part = await reader.read()).done;) {
		const lines = (rest + part.value).split("\n");
		rest = lines.pop();
		yield* lines;
	}
}

// Returns the exit code.
async function followCommand(response, onOutput) {
	for await (const line of linesOf(response)) {
		const news = JSON.parse(line);
		if (news.exit !== undefined)
			return news.exit;
		onOutput(news.out ?? news.err);
	}
	throw new Loss("The connection to the console was lost", "");
}

// The console ends when nobody uses it; an open page alone does not keep it running.
function reportActivity() {
	let reportedAt = Date.now();
	for (const name of ["pointerdown", "pointermove", "keydown", "wheel"])
		addEventListener(name, () => {
			if (Date.now() - reportedAt < ACTIVITY_MS)
				return;
			reportedAt = Date.now();
			request("alive", { method: "POST" }).catch(() => {}); // watch() reports a loss
		}, { passive: true });
}

const backend = {
	async begin() {
		const token = new URLSearchParams(location.hash.slice(1)).get("token");
		// A new console at the same port differs only in the fragment, which loads nothing.
		addEventListener("hashchange", () => location.reload());
		if (token) {
			history.replaceState(null, "", BASE);
			session = await request("session", { method: "POST" }, token)
				.then(response => response.json(), () => session);
			sessionStorage.setItem("failoverd-session", JSON.stringify(session));
		}
		if (!session)
			return;
		this.isWindows = session.windows;
		Object.assign(state, { canAct: true, user: session.user });
		reportActivity();
	},

	async watch(onStatus, signal) {
		for await (const line of linesOf(await request("events", { signal }))) {
			const news = line.startsWith("data: ") ? JSON.parse(line.slice("data: ".length)) : {};
			if (news.lost !== undefined)
				throw new Loss("The daemon of this host does not answer", news.lost);
			if (news.status)
				onStatus(news.status);
		}
	},

	async outages() {
		return (await request("outages")).json();
	},

	async run(words, onOutput, signal) {
		const response = await request("run", { method: "POST", body: JSON.stringify({ words }) });
		let abandoning;
		const abandon = () => {
			abandoning = request("abandon", { method: "POST" }).catch(() => {});
		};
		if (signal?.aborted)
			abandon();
		signal?.addEventListener("abort", abandon);
		try {
			return await followCommand(response, onOutput);
		} finally {
			signal?.removeEventListener("abort", abandon);
			await abandoning; // a late request would end the next dry run
		}
	},
};
