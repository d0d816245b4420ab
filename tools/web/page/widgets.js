// SPDX-License-Identifier: Apache-2.0
// Small parts that several sections of the page use. A tone is "good", "info", "warn", "bad" or
// "soft". Each has its own shape as well as its own colour, so colour never says anything alone.

// The tone of each severity of failoverd-status(5).
const TONES = { neutral: "soft", good: "good", planned: "info", risk: "warn", problem: "bad" };

const CIRCLE = "M8 1.2a6.8 6.8 0 1 0 .01 0z";
const SHAPES = {
	good: `${CIRCLE}M5 8.2l2 2 4-4.2`,
	info: `${CIRCLE}M8 7.4v4M8 4.8v.1`,
	warn: "M8 1.8l6.7 12H1.3zM8 6.4v3.2M8 11.8v.1",
	bad: `${CIRCLE}M5.6 5.6l4.8 4.8M10.4 5.6l-4.8 4.8`,
	soft: `${CIRCLE}M6.4 5.6v4.8M9.6 5.6v4.8`,
	arrow: "M6 3.5l4.5 4.5L6 12.5",
	more: "M8 2.4v.9M8 7.5v.9M8 12.7v.9",
	node: "M2 2.5h12V7H2zM2 9h12v4.5H2zM4.5 4.7h.1M4.5 11.2h.1",
	witness: "M1 8q7-9 14 0-7 9-14 0zM8 6a2 2 0 1 0 .01 0z",
};

function icon(shape) {
	return h("svg.icon", { class: shape, viewBox: "0 0 16 16", "aria-hidden": "true" },
		h("path", { d: SHAPES[shape] }));
}

function label(tone, text) {
	return h("span.label", { class: tone }, icon(tone), h("span", null, text));
}

function capitalized(text) {
	return text.charAt(0).toUpperCase() + text.slice(1);
}

// Returns the tone and the text for a summary of the daemon.
function look(summary) {
	return [TONES[summary.severity], capitalized(summary.text)];
}

function expander(name, ...content) {
	return h("button.expander", {
		"aria-expanded": String(state.opened.has(name)), onclick: () => toggle(name),
	}, icon("arrow"), content);
}

// Returns the first `limit` items, unless the user wants all, and a button for that choice. An item
// that `isInUse` stays, wherever the list has moved it.
function shorten(name, items, limit, isInUse = () => false) {
	const isLong = items.length > limit + 1;
	const isWhole = !isLong || state.opened.has(name);
	const shown = items.filter((item, i) => isWhole || i < limit || isInUse(item));
	return [shown, isLong && h("button.link", { key: name, onclick: () => toggle(name) },
		isWhole ? "Show fewer" : `Show ${items.length - shown.length} more`)];
}

function shortList(name, tag, items, limit, view, isInUse) {
	const [shown, button] = shorten(name, items, limit, isInUse);
	return [h(tag, { id: name }, shown.map(view)), button];
}

function card(name, title, tools, ...content) {
	return h("section.card", { key: name, "aria-labelledby": `${name}-title` },
		h("div.card-head", null, h("h2", { id: `${name}-title` }, title), tools), content);
}

// --- menus, with the keys of https://www.w3.org/WAI/ARIA/apg/patterns/menu-button/

function moveInMenu(event) {
	const [button, list] = event.currentTarget.children;
	const items = [...list?.children || []];
	const at = items.indexOf(document.activeElement);
	const next = { ArrowDown: at + 1, ArrowUp: Math.max(at, 0) - 1, Home: 0, End: -1 }[event.key];
	if (list && (event.key === "Escape" || event.key === "Tab")) {
		button.focus();
		change({ menu: null });
	} else if (list && next !== undefined) {
		event.preventDefault();
		items.at(next % items.length).focus();
	}
}

// Offers the actions that apply to `subject`; `name` is unique in the page. An action that is blocked
// stays in its place and says why. It can still get the focus, so that the reason is read out.
function menu(name, actions, subject) {
	const isOpen = state.menu === name;
	const open = event => {
		change({ menu: isOpen ? null : name });
		event.currentTarget.nextSibling?.firstChild.focus();
	};
	// The dialog returns the focus to the element that had it, and the items do not stay.
	const choose = action => event => {
		event.currentTarget.parentNode.previousSibling.focus();
		openDialog(action, subject);
	};
	const item = action => {
		const reason = action.blocked?.(subject);
		return h("button", {
			key: action.name, role: "menuitem", tabindex: "-1", "data-action": action.name,
			"aria-disabled": reason && "true", class: action.isDanger && !reason && "bad",
			onclick: !reason && choose(action),
		}, action.verb, reason && h("span.soft", null, capitalized(reason)));
	};
	return actions.length > 0 && h("div.menu", { onkeydown: moveInMenu },
		h("button.plain", {
			"data-menu": true, "aria-haspopup": "menu", "aria-expanded": String(isOpen),
			"aria-label": `Actions for ${subject.name}`, onclick: open,
		}, icon("more")),
		isOpen && h("div", { role: "menu" }, actions.map(item)));
}

// --- numbers and times

function count(number, noun) {
	return `${number} ${noun}${number === 1 ? "" : "s"}`;
}

function duration(ms) {
	const units = [[172800000, 86400000, "days"], [7200000, 3600000, "h"], [120000, 60000, "min"],
		[10000, 1000, "s"]];
	const [, size, unit] = units.find(([least]) => ms >= least) || [];
	if (unit)
		return `${Math.round(ms / size)} ${unit}`;
	return ms >= 1000 ? `${(ms / 1000).toFixed(1)} s` : `${Math.round(ms)} ms`;
}

// Making a format takes far longer than using it.
const TIME = new Intl.DateTimeFormat([], { timeStyle: "medium", hourCycle: "h23" });
const DAY = new Intl.DateTimeFormat([], { month: "short", day: "numeric" });

function moment(unixMs) {
	const isToday = new Date(unixMs).toDateString() === new Date().toDateString();
	return (isToday ? "" : `${DAY.format(unixMs)} `) + TIME.format(unixMs);
}
