// SPDX-License-Identifier: Apache-2.0
// The actions that the page offers. Each is one command of failoverd(8). The status says in its
// `blocked` objects what is possible, and these tables only decide how that is shown: of two opposite
// actions, such as Start and Stop, a menu has the one that would change something.
//
// An action has a `name`, a `verb` for its buttons, and these functions of its subject, which is a
// role, a resource, a member or the status: `title`, optionally `applies`, `fields` and a `preface`
// to its dry run, and `words`, which also gets the values of the fields.
// Where `blocked` returns a reason, the menu shows the action with that reason, but disabled.
// An action with `isQuery` changes nothing, and runs at once.
// Any other runs with --dry-run first, and with --wait afterwards if it `waits`.
// Where `question` returns a text for those values, that text takes the place of the dry run.

function applies(action, subject) {
	return action.applies?.(subject) ?? true;
}

function offered(actions, subject) {
	const isAllowed = state.canAct && state.connection === "live";
	return isAllowed ? actions.filter(action => applies(action, subject)) : [];
}

function option(name, value) {
	return value.trim() ? [`${name}=${value.trim()}`] : [];
}

// --- maintenance of a role, a resource or the cluster

function maintenanceActions({ isActive, isListed = () => true, blocked, word, name }) {
	const lengths = [["10m", "10 minutes"], ["30m", "30 minutes"], ["1h", "1 hour"],
		["4h", "4 hours"]];
	return [{
		name: "maintenance", verb: "Begin maintenance",
		applies: subject => !isActive(subject) && isListed(subject), blocked,
		title: subject => `Begin a maintenance of ${name(subject)}`,
		fields: () => [
			{ name: "length", title: "For", value: "30m",
				choices: lengths.map(([value, text]) => ({ value, text })) },
			{ name: "reason", title: "Reason", value: "", hint: "Other operators see this text." }],
		words: (subject, { length, reason }) =>
			["maintenance", word(subject), `--for=${length}`, ...option("--reason", reason)],
	}, {
		name: "end-maintenance", verb: "End maintenance", applies: isActive,
		title: subject => `End the maintenance of ${name(subject)}`,
		words: subject => ["maintenance", word(subject), "--end"],
	}];
}

function ownMaintenanceActions(isListed) {
	return maintenanceActions({
		isActive: subject => subject.maintenance_ms !== null, isListed,
		blocked: subject => subject.blocked.maintenance,
		word: subject => subject.name, name: subject => subject.name,
	});
}

// An action whose command takes nothing but the name of its subject.
function simpleAction(name, verb, more) {
	return {
		name, verb, title: subject => `${verb} ${subject.name}`,
		blocked: subject => subject.blocked[name],
		words: subject => [name, subject.name], ...more,
	};
}

// --- roles and resources

function targetsOf(role) {
	return role.nodes.filter(node => node.member !== role.owner);
}

// The user always confirms a named node, so the move goes where its dry run said.
function targetField(role) {
	const ready = targetsOf(role).filter(node => node.ready).map(node => node.member);
	return {
		name: "target", title: "Move to", value: ready.includes(role.next) ? role.next : ready[0],
		choices: role.nodes.map(node => ({
			value: node.member, text: `${node.member} (${node.summary.text})`,
			isDisabled: !ready.includes(node.member),
		})),
	};
}

// A stopped role can only be started, and its menu says so at the place of Move.
function isWanted(role) {
	return role.wanted === "started";
}

const ROLE_ACTIONS = [
	simpleAction("move", "Move", {
		waits: true, fields: role => [targetField(role)],
		preface: () => "These roles would stop, and start again on these nodes",
		words: (role, { target }) => ["move", role.name, target],
	}),
	simpleAction("start", "Start", { applies: role => !isWanted(role), waits: true }),
	simpleAction("restart", "Restart", { applies: isWanted }),
	simpleAction("clear", "Clear failures", {
		applies: role => !role.blocked.clear, title: role => `Clear the failures of ${role.name}`,
	}),
	...ownMaintenanceActions(isWanted),
	simpleAction("stop", "Stop", { applies: isWanted, waits: true, isDanger: true }),
];

const RESOURCE_ACTIONS = [simpleAction("restart", "Restart"), ...ownMaintenanceActions()];

// --- members and the cluster

function whatIfAction(verb, chosenOf, blocked) {
	return {
		name: "what-if", verb, blocked, isQuery: true, title: () => "What if members failed?",
		fields: subject => [{
			name: "members", title: "Failing members", value: chosenOf(subject),
			boxes: state.status.members.map(member => member.name),
		}],
		words: (_, { members }) => ["what-if", ...members],
	};
}

function ownsRoles(member) {
	return knownRoles().some(role => role.owner === member.name);
}

const MEMBER_ACTIONS = [
	simpleAction("drain", "Drain", {
		preface: member => `${member.name} would be paused` +
			(ownsRoles(member) ? ", and its roles would go to these nodes" : ""),
	}),
	simpleAction("resume", "Resume", {
		fields: () => [{ name: "roles", title: "Roles", value: "stay", choices: [
			{ value: "stay", text: "Move back only roles with failback" },
			{ value: "return", text: "Move back all roles that prefer this node" }] }],
		words: (member, { roles }) =>
			["resume", member.name, ...roles === "return" ? ["--failback"] : []],
	}),
	whatIfAction("What if it failed?", member => [member.name], member => member.blocked.what_if),
];

// Commands are not accepted over the network, so each member has to be reached in another way.
function reachChoices() {
	const byHand = { value: "hand", text: "Show a command to type on each member",
		words: ["--by-hand"] };
	return [backend.isWindows ? { value: "winrm", text: "Through WinRM", words: [] } : {
		value: "ssh", text: "Through SSH as root",
		words: ["--", "ssh", "-o", "BatchMode=yes", "root@%m"],
	}, byHand];
}

const ADD_ROLE = {
	name: "add-role", verb: "Add role", isPrimary: true,
	applies: status => !status.blocked.add_role,
	title: () => "Add a generic service role",
	fields: status => {
		const nodes = status.members.filter(one => one.kind === "node").map(one => one.name)
			.sort((a, b) => (b === status.self) - (a === status.self));
		return [
			{ name: "service", title: "Service", value: "", isRequired: true,
				hint: `A ${backend.isWindows ? "Windows service" : "systemd unit"} that is ` +
					"installed on the nodes." },
			{ name: "address", title: "Address", value: "", isRequired: true,
				hint: "A free address in the network of the nodes." },
			{ name: "role", title: "Role name", value: "",
				hint: "By default, the role is named after the service." },
			{ name: "dns", title: "DNS name", value: "",
				hint: "The name has to resolve to the address." },
			{ name: "nodes", title: "Nodes", value: nodes, boxes: nodes, isRequired: true },
			{ name: "reach", title: "Reach the other members", value: reachChoices()[0].value,
				choices: reachChoices() }];
	},
	// A dry run by hand would need its own `config accept` on each member, and would hold the port
	// of the real command until it has had them.
	question: (_, { service, address, nodes, reach }) => reach === "hand" &&
		`${service.trim()} would become a role at ${address.trim()} on ${nodes.join(", ")}.\n` +
		"You would get a command to type on each other member within 15 minutes.\n" +
		"The nodes are examined only then, and nothing is changed if one of them is unfit.",
	words: (_, { service, address, role, dns, nodes, reach }) =>
		["config", "add-role", service.trim(), address.trim(), ...option("--role-name", role),
			...option("--dns-name", dns), `--nodes=${nodes.join(",")}`,
			...reachChoices().find(choice => choice.value === reach).words],
};

const CLUSTER_ACTIONS = [
	{
		name: "check", verb: "Check all", isQuery: true,
		title: () => "Check all members", words: () => ["check", "--all"],
	},
	whatIfAction("What if", () => []),
	...maintenanceActions({
		isActive: status => status.maintenance !== null,
		word: () => "--cluster", name: () => "the whole cluster",
	}),
	ADD_ROLE,
];
