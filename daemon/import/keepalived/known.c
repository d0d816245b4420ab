/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The keywords of keepalived.conf(5) 2.2: which are translated by the other files here, which need
 * no equivalent, and what to do about the rest.
 */
#include <stdio.h>
#include <string.h>

#include "daemon/import/keepalived/import.h"

enum { LIST_BYTES = 1500, UNKNOWN_MAX = 32 };

struct known {
	const char *keyword; /* may end in '*' */
	const char *instead; /* "": translated; NULL: nothing is needed */
};

static const char MAIL[] =
    "set 'notify' in [cluster] to a command that is run for each event and can send mail, such as "
    "/usr/share/failoverd/notify-webhook for a chat: see failoverd-notify(7)";
static const char LVS[] =
    "failoverd does not distribute connections (LVS). Keep keepalived for that, with these blocks "
    "and without vrrp_instance, as a resource of type service with unit = keepalived.service; or "
    "use "
    "a proxy";
static const char EVENTS[] = "see `failoverd history` and 'notify' in failoverd.ini(5)";
static const char STOP[] =
    "the command of 'stop' runs whenever the role leaves a node, also after a fault";
static const char HOOK[] = "run it from a unit of systemd that failoverd.service is ordered after";
static const char ASK[] = "write a command that finds it out, and use that as a probe: exec";
static const char SILENCE[] =
    "a lost host is noticed by its heartbeats: see TIMING in failoverd.ini(5)";
static const char LISTS[] = "not read: write its lines out, and import the file again";
static const char STATIC[] = "not part of a role: add it to the network configuration of each host";

static const struct known table[] = {
    /* Blocks, and what names them. */
    {"global_defs", ""},
    {"vrrp_instance", ""},
    {"vrrp_sync_group", ""},
    {"vrrp_script", ""},
    {"vrrp_track_process", ""},
    {"include*",
     "this file was not found: copy it to where it is included from, or put its lines in "
     "place of this one"},
    {"virtual_server*", LVS},
    {"vrrp_track_file", ASK},
    {"bfd_instance", SILENCE},
    {"static_*", STATIC},
    {"track_group", STATIC},
    {"~SEQ*", LISTS},
    {"~LST*", LISTS},
    /* Instances and groups. */
    {"group", ""},
    {"state", ""},
    {"interface", ""},
    {"priority", ""},
    {"advert_int", ""},
    {"virtual_router_id", ""},
    {"virtual_ipaddress*", ""},
    {"virtual_routes", ""},
    {"nopreempt", ""},
    {"preempt", ""},
    {"preempt_delay", ""},
    {"use_vmac", ""},
    {"unicast_src_ip", ""},
    {"unicast_peer", ""},
    {"mcast_src_ip", ""},
    {"track_script", ""},
    {"track_interface", ""},
    {"track_process", ""},
    {"notify", ""},
    {"notify_master", ""},
    {"notify_backup", ""},
    {"notify_fault", STOP},
    {"notify_stop", STOP},
    {"notify_*", EVENTS},
    {"authentication", "every datagram is signed; there is no password to keep"},
    {"virtual_rules", "add a resource of type script that runs `ip rule`"},
    {"use_ipvlan", "the address is on the interface itself"},
    {"vrf", "an interface in a VRF is not supported"},
    {"track_file", ASK},
    {"track_bfd", SILENCE},
    {"no_accept", "the owner always answers at its addresses"},
    {"smtp_*", MAIL},
    {"notification_email*", MAIL},
    /* Global settings. */
    {"router_id", ""},
    {"script_user", ""},
    {"startup_script", HOOK},
    {"shutdown_script", HOOK},
    {"net_namespace*",
     "run failoverd in that namespace: see NetworkNamespacePath= in systemd.exec(5)"},
    {"lvs_sync_daemon*", LVS},
    {"*notify_fifo*", EVENTS},
    {"enable_snmp*", "ask `failoverd status --json`"},
    {"vrrp_startup_delay", "see boot_wait in failoverd.ini(5)"},
    {"vrrp_strict", NULL},
    {"enable_script_security", NULL},
    {"*garp*", NULL},
    {"*gna_*", NULL},
    {"*skip_check_adv_addr", NULL},
    {"*mcast*", NULL},
    {"*prio*", NULL},
    {"*iptables", NULL},
    {"*ipsets", NULL},
    {"nftables*", NULL},
    {"*version", NULL},
    {"lvs_*", NULL},
    {"checker_*", NULL},
    {"bfd_*", NULL},
    {"*_netlink_*", NULL},
    {"*_no_swap", NULL},
    {"*_rlimit_*", NULL},
    {"*_cpu_affinity", NULL},
    {"*rx_buf*", NULL},
    {"*linkbeat*", NULL},
    {"*unicast*", NULL},
    {"*vmac*", NULL},
    {"*down_timer_adverts", NULL},
    {"*process_name*", NULL},
    {"*advert", NULL},
    {"accept", NULL},
    {"debug", NULL},
    {"native_ipv6", NULL},
    {"dont_track_primary", NULL},
    {"track_src_ip", NULL},
    {"promote_secondaries", NULL},
    {"strict_mode", NULL},
    {"dynamic_interfaces", NULL},
    {"interface_up_down_delays", NULL},
    {"global_tracking", NULL},
    {"sync_group_tracking_weight", NULL},
    {"default_interface", NULL},
    {"use_pid_dir", NULL},
    {"max_auto_priority", NULL},
    {"*reload*", NULL},
    {"no_email_faults", NULL},
    {"instance", NULL},
    {"umask", NULL},
    {"process_names", NULL},
};
enum { ROWS = sizeof table / sizeof *table };

/* A '*' at either end stands for any text. */
static bool fits(const char *pattern, const char *keyword)
{
	const bool is_open = *pattern == '*';
	const char *text = pattern + is_open;
	const size_t length = strcspn(text, "*");
	for (const char *at = keyword; strlen(at) >= length; at++) {
		if (strncmp(at, text, length) == 0 && (text[length] == '*' || at[length] == '\0'))
			return true;
		if (!is_open)
			return false;
	}
	return false;
}

struct walk {
	struct sheet *sheet;
	const struct block *found[ROWS]; /* the first line for each; NULL: none */
	unsigned unknown_count;
	const char *unknown[UNKNOWN_MAX];
};

static void remark_unknown(struct walk *walk, const char *keyword, const char *of)
{
	for (unsigned i = 0; i < walk->unknown_count; i++)
		if (strcmp(walk->unknown[i], keyword) == 0)
			return;
	if (walk->unknown_count < UNKNOWN_MAX)
		walk->unknown[walk->unknown_count++] = keyword;
	sheet_remark(walk->sheet,
	             "%.100s%s%.60s: not known here; keepalived.conf(5) says what it did.", keyword,
	             *of != '\0' ? " in " : "", of);
}

/* Each keyword once, whatever the number of hosts and instances that have it. */
static void walk_line(struct walk *walk, const struct block *line, const char *of)
{
	size_t row = 0;
	while (row < ROWS && !fits(table[row].keyword, line->words))
		row++;
	if (row == ROWS)
		remark_unknown(walk, line->words, of);
	else if (walk->found[row] == NULL)
		walk->found[row] = line;
}

/* Blocks whose lines are keywords of this table. */
static bool is_open(const struct block *block)
{
	static const char *const keywords[] = {"global_defs", "vrrp_instance", "vrrp_sync_group"};
	for (size_t i = 0; i < sizeof keywords / sizeof *keywords; i++)
		if (strcmp(block->words, keywords[i]) == 0)
			return true;
	return false;
}

/* All that have the same advice as the first one, in one remark. */
static void remark_from(struct walk *walk, size_t first)
{
	char list[LIST_BYTES] = "";
	const char *instead = table[first].instead;
	size_t used = 0;
	for (size_t row = first; row < ROWS; row++) {
		const struct block *line = walk->found[row];
		if (line == NULL || table[row].instead != instead)
			continue;
		if (used < sizeof list)
			used += (size_t)snprintf(list + used, sizeof list - used, "%s%.60s%s%.60s",
			                         used > 0 ? ", " : "", line->words,
			                         instead != NULL && line->word_count > 1 ? " " : "",
			                         instead != NULL ? block_word(line, 1) : "");
		walk->found[row] = NULL;
	}
	sheet_remark(walk->sheet, "%s: %s.", list,
	             instead != NULL ? instead : "no equivalent, and none is needed");
}

void keepalived_known(struct keepalived *import)
{
	struct walk walk = {.sheet = &import->sheet};
	for (unsigned i = 0; i < import->host_count; i++)
		for (const struct block *at = import->hosts[i].tree.first; at != NULL;
		     at = at->next) {
			walk_line(&walk, at, "");
			for (const struct block *line = is_open(at) ? at->inner : NULL;
			     line != NULL; line = line->next)
				walk_line(&walk, line, at->words);
		}
	for (size_t row = 0; row < ROWS; row++)
		if (walk.found[row] != NULL &&
		    (table[row].instead == NULL || *table[row].instead != '\0'))
			remark_from(&walk, row);
}
