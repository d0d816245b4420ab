/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The questions to the platform behind each layer.
 */
#include "daemon/cli/probes.h"

#include <stdio.h>

#include "config/fences.h"
#include "config/fit.h"
#include "config/print.h"
#include "daemon/fence/agent_stdin.h"
#include "daemon/fence/commands.h"
#include "daemon/platform/gate.h"
#include "daemon/platform/watchdog.h"
#include "daemon/resource/vip/address_lifetime.h"
#include "daemon/self_fencing/gatekeeper.h"

enum code probe_gate(const struct config *config, bool daemon_runs, struct error *text)
{
	enum code code;

	(void)daemon_runs;
	if (!gatekeeper_is_needed(config)) {
		(void)error_set(text, CODE_OK, "not needed: no role of this host has an address");
		return CODE_OK;
	}
	if (config->gate == USE_OFF) {
		(void)error_set(
		    text, CODE_OK, "off: an address becomes silent when the daemon removes it%s",
		    address_lifetime_is_possible(config->setup.timing) ? ", or expires" : "");
		return CODE_OK;
	}
	code = gate_probe(text);
	if (code == CODE_OK)
		(void)error_set(text, CODE_OK,
		                "supported: the kernel silences addresses and processes when their "
		                "lease expires");
	return code;
}

enum code probe_lifetime(const struct config *config, bool daemon_runs, struct error *text)
{
	const struct timing *timing = &config->setup.timing;
	char both[SPAN_TEXT_BYTES];

	(void)daemon_runs;
	span_text(span_plus(timing->lease, timing->release), both);
	if (address_lifetime_is_possible(*timing))
		(void)error_set(text, CODE_OK,
		                "addresses expire in the kernel unless their lease is renewed");
	else if (!network_expires())
		(void)error_set(text, CODE_OK,
		                "none: this system keeps an address until it is removed");
	else
		(void)error_set(text, CODE_OK,
		                "none: the kernel counts whole seconds, and lease + release is %s, "
		                "less than 2s",
		                both);
	return CODE_OK;
}

enum code probe_watchdog(const struct config *config, bool daemon_runs, struct error *text)
{
	struct watchdog_facts facts;
	struct span timeout;
	char limit[SPAN_TEXT_BYTES];
	enum code code;

	if (config->watchdog == USE_OFF) {
		(void)error_set(text, CODE_OK, "off: an owner whose kernel hangs is not reset");
		return CODE_OK;
	}
	code = fit_watchdog(config->setup.timing, config->watchdog_timeout, &timeout, text);
	if (code == CODE_OK)
		code = platform_watchdog_look(config->watchdog_device, &facts, text);
	if (code != CODE_OK)
		return code;
	span_text(timeout, limit);
	(void)error_set(
	    text, CODE_OK, "%s (%s) with %s%s", config->watchdog_device, facts.identity, limit,
	    facts.is_running && !daemon_runs
		? "; it is armed although the daemon is not running: another program may use it"
		: "");
	return CODE_OK;
}

/* This node may have to switch off that one, or to ask about it. */
static bool may_need(const struct setup *setup, uint8_t member, enum fence_purpose purpose)
{
	for (uint8_t r = 0; r < setup->role_count && member != setup->self; r++) {
		const struct setup_role *role = &setup->roles[r];
		if ((purpose == FENCE_TO_ASK ? setup_role_uses_agents(role) : role->fences) &&
		    setup_role_lists(role, setup->self) && setup_role_lists(role, member))
			return true;
	}
	return setup->is_pair && member != setup->self && purpose == FENCE_TO_SWITCH;
}

static enum code look_at_fence(const struct config_fence *fence, enum fence_purpose purpose,
                               bool is_asked, struct error *text)
{
	struct fence_commands commands;
	struct agent_stdin *input = NULL;
	enum code code = fence_commands_find(fence, purpose, &commands, text);

	if (code == CODE_OK)
		code = agent_stdin_open(&input, fence, text);
	if (code != CODE_OK)
		return code;
	agent_stdin_close(input);
	(void)error_set(text, CODE_OK, "%s%s",
	                purpose == FENCE_TO_ASK ? commands.status.words : commands.off.words,
	                is_asked ? "; asked as soon as the node is silent" : "");
	return CODE_OK;
}

void probe_fences(const struct config *config,
                  void (*tell)(void *context, const char *name, uint8_t member, enum code code,
                               const struct error *text),
                  void *context)
{
	for (uint8_t i = 0; i < config->fence_count; i++) {
		const struct config_fence *fence = &config->fences[i];
		char name[FENCE_NAME_BYTES + 8];
		struct error text;

		const bool switches = may_need(&config->setup, fence->member, FENCE_TO_SWITCH);
		const bool is_asked = may_need(&config->setup, fence->member, FENCE_TO_ASK) &&
		                      fences_for_status(config, fence->member) == fence;
		if (!switches && !is_asked)
			continue;
		(void)snprintf(name, sizeof name, "fence %s", fence->name);
		enum code code = look_at_fence(fence, switches ? FENCE_TO_SWITCH : FENCE_TO_ASK,
		                               is_asked, &text);
		tell(context, name, fence->member, code, &text);
	}
}
