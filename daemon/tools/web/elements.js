"use strict";
// SPDX-License-Identifier: Apache-2.0
// Elements that stay while what they show changes, so that neither focus nor an open row is lost.
// Names from the cluster only ever become text.

function element(tag, className, ...children) {
	const made = document.createElement(tag);
	if (className)
		made.className = className;
	made.append(...children);
	return made;
}

function show(node, text, className) {
	if (node.textContent !== text)
		node.textContent = text;
	if (className !== undefined && node.className !== className)
		node.className = className;
}

// Makes the children of `parent` those of `items`: `make` once for each key, `update` every time.
function keep(parent, items, keyOf, make, update) {
	const before = parent.kept || new Map();
	const after = new Map();
	items.forEach((item, i) => {
		const key = keyOf(item);
		const child = before.get(key) || make(item);
		after.set(key, child);
		update(child, item);
		if (parent.children[i] !== child)
			parent.insertBefore(child, parent.children[i] || null);
	});
	while (parent.children.length > after.size)
		parent.lastElementChild.remove();
	parent.kept = after;
}

// A list of lines, each [key, text, class].
function keepLines(parent, lines) {
	keep(parent, lines, line => line[0], () => element("li"),
		(child, line) => show(child, line[1], line[2] || ""));
}

function duration(ms) {
	if (ms === null || ms === undefined)
		return "never";
	if (ms < 1000)
		return `${Math.round(ms)} ms`;
	if (ms < 120000)
		return `${Math.round(ms / 1000)} s`;
	return ms < 7200000 ? `${Math.round(ms / 60000)} min` : `${Math.round(ms / 3600000)} h`;
}

// With milliseconds: the order of events matters.
function clock(unixMs) {
	return new Date(unixMs).toLocaleTimeString([], { hour: "2-digit", minute: "2-digit",
		second: "2-digit", fractionalSecondDigits: 3, hourCycle: "h23" });
}

function roundTrip(us) {
	return us === null ? "unknown" : us < 1000 ? `${us} µs` : `${(us / 1000).toFixed(1)} ms`;
}

// The last round trips of one path as a line; gaps where there were none.
const SAMPLES = 120, WIDTH = 120, HEIGHT = 24;

function plot() {
	const svg = document.createElementNS("http://www.w3.org/2000/svg", "svg");
	svg.setAttribute("viewBox", `0 0 ${WIDTH} ${HEIGHT}`);
	svg.setAttribute("preserveAspectRatio", "none");
	svg.setAttribute("role", "img");
	svg.samples = [];
	return svg;
}

function plotMore(svg, us) {
	const samples = svg.samples;
	samples.push(us);
	if (samples.length > SAMPLES)
		samples.shift();
	const known = samples.filter(sample => sample !== null);
	const top = Math.max(...known, 1);
	const lines = [[]];
	samples.forEach((sample, i) => {
		if (sample === null)
			lines.push([]);
		else
			lines.at(-1).push([WIDTH - samples.length + i, HEIGHT - 1 - sample / top * (HEIGHT - 3)]);
	});
	svg.replaceChildren(...lines.filter(line => line.length > 1).map(line => {
		const drawn = document.createElementNS("http://www.w3.org/2000/svg", "polyline");
		drawn.setAttribute("points", line.join(" "));
		return drawn;
	}));
	svg.setAttribute("aria-label", known.length === 0 ? "no round trips"
		: `round trips of ${roundTrip(Math.min(...known))} to ${roundTrip(top)}`);
}
