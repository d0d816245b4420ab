// SPDX-License-Identifier: Apache-2.0
// The top of the page: the verdict, the actions on the whole cluster, and what needs attention.

// Returns a tone and a text.
function verdict() {
	if (state.connection !== "live")
		return ["soft", state.connection === "lost" ? "Unknown" : "Connecting"];
	return look(state.status.summary);
}

function viewHeader() {
	const { status } = state;
	const quorum = status?.quorum;
	return h("header", null,
		h("div", null,
			h("div.title", null, h("h1", null, status?.cluster || "failoverd"),
				h("p", { id: "verdict", role: "status" }, label(...verdict()))),
			state.connection === "live" && h("p.soft", null,
				`${quorum.voters_heard} of ${count(quorum.voters_total, "voter")} reachable, ` +
				`${quorum.votes_needed} needed · seen by ${status.self}`,
				state.canAct ? state.user && ` · acting as ${state.user}` : " · read-only")),
		status && h("div.tools", null, offered(CLUSTER_ACTIONS, status).map(action =>
			h("button.button", {
				key: action.name, "data-action": action.name, class: action.isPrimary && "primary",
				onclick: () => openDialog(action, status),
			}, action.verb))));
}

function viewLoss() {
	const since = state.status ? ` The page shows the state of ${moment(state.heardAt)}.` : "";
	return state.connection === "lost" && h("div.alert.bad", { id: "loss", role: "alert" },
		icon("bad"), h("div", null, h("b", null, state.loss.title), h("p", null, state.loss.text),
			h("p", null, `What the cluster does now is not known here.${since}`)));
}

function viewNotice() {
	const { tone, text } = state.notice || {};
	return text && h("div.alert", { class: tone, id: "notice", role: "alert" }, icon(tone),
		h("div.lines", null, text),
		h("button.link", { onclick: () => change({ notice: null }) }, "Dismiss"));
}

function viewSentences() {
	const { findings } = state.status;
	return findings.length > 0 && h("section.alert.list", {
		class: TONES[findings[0].severity], "aria-label": "What needs attention",
	}, shortList("sentences", "ul", findings, 4, ({ severity, text }) =>
		h("li", { key: text, "data-tone": TONES[severity] }, icon(TONES[severity]),
			h("span", null, text))));
}
