// SPDX-License-Identifier: Apache-2.0
// The dialog of an action. It shows the command's dry run as the question, and after the answer it
// shows the command's output as that arrives. A dialog is in one of these steps:
//
//   form      the fields are incomplete, or have changed since the dry run
//   waiting   the dry run or a query is running
//   asking    the dry run has succeeded, and the user may confirm
//   refused   the dry run has failed
//   outdated  the cluster has changed, and the action or one of the choices no longer applies
//   running   the command is running
//   done, failed

const dialogElement = document.querySelector("dialog");
// A query that exits with one of these codes has still answered: failoverd(8), EXIT STATUS.
const ANSWERS = [0, 3, 6];

function openDialog(action, subject) {
	const fields = action.fields?.(subject) || [];
	const values = Object.fromEntries(fields.map(field => [field.name, field.value]));
	patch(dialogElement);
	change({ menu: null, dialog: { action, subject, fields, values, step: "form", output: "" } });
	dialogElement.showModal();
	ask(state.dialog);
}

// The words after "--" belong to the remote command.
function wordsOf({ action, subject, values }, ...options) {
	const words = action.words(subject, values);
	words.splice(words.includes("--") ? words.indexOf("--") : words.length, 0, ...options);
	return words;
}

function isComplete({ fields, values }) {
	return fields.every(field => !field.isRequired || String(values[field.name]).trim() !== "");
}

// The dry run of `config add-role` may wait for the other members for minutes, on a TCP port that
// the next one needs. So a dry run ends when its answer is no longer wanted, and before the next.
let dryRun = { controller: new AbortController(), end: Promise.resolve() };

function runDry(words, onOutput) {
	const controller = new AbortController(), { signal } = controller;
	const code = dryRun.end.then(() => signal.aborted ? NaN : backend.run(words, onOutput, signal));
	dryRun.controller.abort();
	dryRun = { controller, end: code.catch(() => {}) };
	return code;
}

// Shows the output of the command while it runs. Returns its exit code, or null if the dialog has
// gone on to another command meanwhile. A command whose end was not seen has the code NaN.
async function runInDialog(dialog, step, words) {
	const run = {};
	const print = text => {
		if (dialog.run !== run)
			return;
		dialog.output += text;
		draw();
		dialogElement.querySelector("pre")?.scrollTo(0, step === "running" ? 1e9 : 0);
	};
	Object.assign(dialog, { step, run, output: "" });
	draw();
	const command = words.includes("--dry-run") ? runDry(words, print) : backend.run(words, print);
	const code = await command.catch(error => {
		print(`${error.message}\n` + (step !== "running" ? "" :
			"The command may have been carried out: `failoverd history` shows that.\n"));
		return NaN;
	});
	return dialog.run === run ? code : null;
}

// Returns the subject as the latest status has it, if it still exists.
function findAgain(subject) {
	const named = (list, { name }) => list.find(one => one.name === name);
	if (subject.quorum)
		return state.status;
	if (!subject.role)
		return named(subject.resources ? knownRoles() : state.status.members, subject);
	const role = findAgain(subject.role), resource = role && named(role.resources, subject);
	return resource && { ...resource, role };
}

// Brings the subject and the choices up to date, but never changes what the user has chosen.
// Returns whether the action applies with those values.
function refresh(dialog) {
	const subject = findAgain(dialog.subject);
	if (!subject)
		return false;
	Object.assign(dialog, { subject, fields: dialog.action.fields?.(subject) || [] });
	if (!applies(dialog.action, subject) || dialog.action.blocked?.(subject))
		return false;
	return dialog.fields.every(({ name, choices }) =>
		!choices || choices.some(one => one.value === dialog.values[name] && !one.isDisabled));
}

async function ask(dialog) {
	const { isQuery } = dialog.action;
	if (!isComplete(dialog))
		return;
	const isOutdated = !isQuery && !refresh(dialog);
	const question = !isOutdated && dialog.action.question?.(dialog.subject, dialog.values);
	if (isOutdated || question) {
		Object.assign(dialog,
			{ step: isOutdated ? "outdated" : "asking", run: null, output: question || "" });
		draw();
		return;
	}
	const code = await runInDialog(dialog, "waiting",
		isQuery ? wordsOf(dialog) : wordsOf(dialog, "--dry-run"));
	if (code === null)
		return;
	if (isQuery)
		dialog.step = ANSWERS.includes(code) ? "done" : "failed";
	else
		dialog.step = code === 0 ? "asking" : "refused";
	draw();
}

// A question about a cluster that has changed since the dry run would mislead the user.
function askAgain() {
	const { dialog } = state;
	const hasAsked = ["waiting", "asking", "refused", "outdated"].includes(dialog?.step);
	if (hasAsked && !dialog.action.isQuery)
		ask(dialog);
}

async function carryOut(dialog) {
	const { action, subject } = dialog;
	dialogElement.querySelector("#close").focus();
	const code = await runInDialog(dialog, "running",
		action.waits ? wordsOf(dialog, "--wait") : wordsOf(dialog));
	dialog.step = code === 0 ? "done" : "failed";
	if (state.dialog !== dialog)
		state.notice = code === 0 ? { tone: "good", text: `${action.title(subject)}: done` } :
			{ tone: "bad", text: `${action.title(subject)}: failed\n${dialog.output}` };
	draw();
}

// --- the view

function viewField(dialog, field) {
	const value = dialog.values[field.name];
	const id = `field-${field.name}`;
	// A choice is complete at once, whereas a text is complete only when the user says so.
	const set = (changed, asks) => {
		dialog.values[field.name] = changed;
		Object.assign(dialog, { step: "form", run: null, output: "" });
		dryRun.controller.abort();
		draw();
		if (asks)
			ask(dialog);
	};
	if (field.boxes) {
		const tick = name => event => set(field.boxes.filter(one =>
			one === name ? event.target.checked : value.includes(one)), true);
		return h("fieldset.boxes", { key: id }, h("legend", null, field.title),
			field.boxes.map(name => h("label", null, h("input", {
				type: "checkbox", name, checked: value.includes(name), onchange: tick(name),
			}), name)));
	}
	const control = field.choices ?
		h("select", { id, onchange: event => set(event.target.value, true) },
			field.choices.map(choice => h("option", {
				value: choice.value, selected: choice.value === value, disabled: choice.isDisabled,
			}, choice.text))) :
		h("input", {
			id, type: "text", required: field.isRequired, autocomplete: "off", spellcheck: "false",
			autocapitalize: "off", oninput: event => set(event.target.value, false),
		});
	return h("div.field", { key: id }, h("label", { for: id }, field.title,
		!field.choices && !field.isRequired && h("span.soft", null, " (optional)")),
	control, field.hint && h("p.soft", null, field.hint));
}

const STEP_LABELS = {
	waiting: ["soft", "Asking the cluster"], asking: ["info", "This would happen"],
	refused: ["bad", "This is not possible now"], running: ["info", "In progress"],
	outdated: ["warn", "This does not apply now: the cluster has changed"],
	done: ["good", "Done"], failed: ["bad", "Failed"],
};

function quoted(word) {
	return /^[\w%@=,.:/-]+$/.test(word) ? word : `"${word.replace(/["\\$`]/g, "\\$&")}"`;
}

function viewDialog(dialog) {
	const { action, step } = dialog;
	const isSettled = !action.isQuery && ["running", "done", "failed"].includes(step);
	const isLive = state.connection === "live";
	const stepLabel = step === "asking" && action.preface ?
		["info", action.preface(dialog.subject)] :
		!(action.isQuery && step === "done") && STEP_LABELS[step];
	// Enter in a field only asks the question; nothing but the button of the action answers it.
	const submit = event => {
		event.preventDefault();
		if (step === "form" || step === "refused")
			ask(dialog);
	};
	return h("form", { onsubmit: submit },
		h("h2", { id: "dialog-title" }, action.title(dialog.subject)),
		!isSettled && dialog.fields.map(field => viewField(dialog, field)),
		h("div.result", { role: "status" }, stepLabel && h("p", null, label(...stepLabel)),
			dialog.output && h("pre", { id: "output", tabindex: "0" }, dialog.output)),
		isComplete(dialog) &&
			h("p.command.soft", null, ["failoverd", ...wordsOf(dialog)].map(quoted).join(" ")),
		!isLive && h("p", null, label("bad", state.loss.title)),
		h("div.tools", null,
			!isSettled && !action.isQuery && h("button.button", {
				id: "confirm", type: "button", class: action.isDanger ? "danger" : "primary",
				disabled: step !== "asking" || !isLive,
				// The first half of a double click may have put this button under the mouse.
				onclick: event => event.detail > 1 || carryOut(dialog),
			}, action.verb),
			["form", "refused"].includes(step) && h("button.button",
				{ id: "preview", key: "preview" }, step === "form" ? "Preview" : "Ask again"),
			h("button.link", {
				id: "close", type: "button", autofocus: dialog.fields.length === 0,
				onclick: () => dialogElement.close(),
			}, isSettled || action.isQuery ? "Close" : "Cancel")));
}

// The event is queued, so another dialog may be open by the time it arrives.
function forgetDialog() {
	if (dialogElement.open)
		return;
	dryRun.controller.abort();
	change({ dialog: null });
}

function drawDialog() {
	const { dialog } = state;
	setProperties(dialogElement, {
		"data-state": dialog?.step, class: dialog?.action.isQuery && "wide",
		onclose: forgetDialog,
	});
	patch(dialogElement, dialog && viewDialog(dialog));
}
