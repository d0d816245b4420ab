// SPDX-License-Identifier: Apache-2.0
// Describes elements as plain objects, and changes the document until it matches them. An element
// that is still wanted is kept, so an update loses neither the focus nor a selection. A string only
// ever becomes a text node or the value of an attribute: no markup is parsed anywhere in the page.

const SVG = "http://www.w3.org/2000/svg";

// Describes an element. `name` is a tag with optional classes, such as "li.chip". A property is an
// attribute, a handler such as `onclick`, or the `key` that identifies the element among its
// siblings. Children are descriptions, texts or arrays of them; false, null and "" are left out.
function h(name, properties, ...children) {
	const [tag, ...classes] = name.split(".");
	const className = [...classes, properties?.class].filter(Boolean).join(" ");
	return {
		tag, kind: `${name} ${properties?.key}`,
		properties: { ...properties, key: null, class: className || null },
		children: present(children),
	};
}

function present(children) {
	return children.flat(Infinity).filter(child => child || child === 0);
}

// Once the user has changed a control, it no longer follows these attributes, only the properties.
const LIVE_PROPERTIES = ["value", "checked", "selected"];

function setProperties(node, properties) {
	const before = node.properties || {};
	for (const name of Object.keys({ ...before, ...properties })) {
		const value = properties[name] ?? false;
		if (value === (before[name] ?? false))
			continue;
		if (name.startsWith("on"))
			node[name] = value || null;
		else if (LIVE_PROPERTIES.includes(name))
			node[name] = value;
		else if (value === false)
			node.removeAttribute(name);
		else
			node.setAttribute(name, value === true ? "" : value);
	}
	node.properties = properties;
}

function create(parent, child) {
	if (!child.tag)
		return document.createTextNode("");
	return child.tag === "svg" || parent.namespaceURI === SVG ?
		document.createElementNS(SVG, child.tag) : document.createElement(child.tag);
}

// Makes the children of `parent` match the descriptions.
function patch(parent, ...descriptions) {
	const counts = new Map();
	const wanted = new Map(present(descriptions).map(child => {
		counts.set(child.kind, (counts.get(child.kind) || 0) + 1);
		return [`${child.kind} ${counts.get(child.kind)}`, child];
	}));
	const kept = new Map();
	for (const node of [...parent.childNodes]) {
		if (wanted.has(node.identity))
			kept.set(node.identity, node);
		else
			node.remove();
	}
	let next = parent.firstChild;
	for (const [identity, child] of wanted) {
		const node = kept.get(identity) || Object.assign(create(parent, child), { identity });
		if (child.tag) {
			setProperties(node, child.properties);
			patch(node, child.children);
		} else if (node.data !== String(child)) {
			node.data = child;
		}
		// An element that is moved loses the focus, so the others are moved around that one.
		if (node === next || node.contains(document.activeElement))
			next = node.nextSibling;
		else
			parent.insertBefore(node, next);
	}
}
