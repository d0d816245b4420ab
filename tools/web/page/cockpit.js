// SPDX-License-Identifier: Apache-2.0
// The backend for Cockpit, with the interface that http.js describes. It runs the commands as the
// user who logged in, and as root if that user has turned on administrative access
// (https://cockpit-project.org/guide/latest/cockpit-spawn.html).

const PROGRAM = "@sbindir@/failoverd";
const CONTROL_SOCKET = "/run/failoverd/control.sock";
// A daemon that is being reloaded is back within this time.
const RELOAD_MS = 1000;

// Cockpit ends the process that it has started when the user leaves the page, logs out or gives up
// administrative access, and a drain that ends halfway leaves roles on a paused node. So only a
// shell is that process. The command runs in a session of its own, and what it prints is discarded
// once nobody reads it. Descriptor 4 carries its exit code past the pipe.
const SHELTER = ["sh", "-c", `exec 3>&1
	exit $(setsid sh -c '{ "$@" 2>&1 4>&-; echo $? >&4; } | { cat >&3 || cat >/dev/null; }' \
		sh "$@" 4>&1 </dev/null 2>/dev/null || echo 1)`, "sh"];

function spawn(words, err, wrapper = []) {
	return cockpit.spawn([...wrapper, PROGRAM, ...words], { superuser: "try", err });
}

// Cockpit has its own choice between light and dark, which overrides that of the browser.
function followStyle(style) {
	change({ style: style || localStorage.getItem("shell:style") || "auto" });
}

// Answers can arrive in any order, and only the latest check has the user's current rights.
let latestCheck;

function checkRights() {
	const check = cockpit.spawn(["test", "-w", CONTROL_SOCKET], { superuser: "try" });
	const apply = canAct => check === latestCheck && change({ canAct });
	latestCheck = check;
	check.then(() => apply(true), () => apply(false));
}

function lossOf(error) {
	if (error.problem === "not-found")
		return new Loss("failoverd is not installed on this host", "");
	if (error.problem)
		return new Loss("No connection to this host", error.message);
	return /access|permission/i.test(error.message) ?
		new Loss("You may not see this cluster", "Turn on administrative access.") :
		new Loss("The daemon of this host does not answer", error.message);
}

const backend = {
	async begin() {
		followStyle();
		addEventListener("storage", () => followStyle());
		addEventListener("cockpit-style", event => followStyle(event.detail?.style));
		// Administrative access can be turned on and off at any time.
		cockpit.permission({ admin: true }).addEventListener("changed", checkRights);
		state.user = (await cockpit.user()).name;
	},

	// The command prints why the daemon does not answer, and then waits for it.
	watch(onStatus, signal) {
		return new Promise((resolve, reject) => {
			let rest = "", timer;
			const process = spawn(["status", "--json", "--watch"], "out").stream(text => {
				const lines = (rest + text).split("\n");
				rest = lines.pop();
				// Of several lines that arrive together, only the last is still true.
				const line = lines.at(-1);
				if (!line)
					return;
				clearTimeout(timer);
				if (!line.startsWith("{")) {
					timer = setTimeout(reject, RELOAD_MS, lossOf({ message: line }));
					return;
				}
				// The socket exists only while the daemon runs.
				if (state.connection !== "live")
					checkRights();
				onStatus(JSON.parse(line));
			});
			process.then(resolve, error => reject(lossOf(error)));
			signal.addEventListener("abort", () => process.close("timeout"));
		});
	},

	async outages() {
		return JSON.parse(await spawn(["why", "--all", "--json"], "message"));
	},

	run(words, onOutput, signal) {
		// Only a dry run has a signal, and only a dry run may be interrupted.
		const command = signal ? spawn(words, "out") : spawn(words, "out", SHELTER);
		signal?.addEventListener("abort", () => command.close("cancelled"));
		return new Promise((resolve, reject) => command.stream(text => {
			onOutput(text);
		}).then(() => resolve(0), error => Number.isInteger(error.exit_status) ?
			resolve(error.exit_status) : reject(lossOf(error))));
	},
};
