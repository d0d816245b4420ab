/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The configuration as one plain, validated struct: no pointers, no defaults left open, references
 * resolved to indexes. Made by load.h, printed by print.h. Knows neither files nor sockets.
 */
#pragma once

#include <assert.h>
#include <stdbool.h>
#include <stdint.h>

#include "config/address.h"
#include "config/limits.h"
#include "config/store.h"
#include "proto/base/setup.h"
#include "proto/wire/auth.h"

/* A command: its words stand one behind the other, each with its zero. The first is an absolute
 * path, or COMMAND_SELF: this very program. */
struct command {
	uint8_t word_count; /* 0: not set */
	uint16_t length;
	char words[CONFIG_COMMAND_BYTES];
};

/* Name and value of each, each with its zero, in order of names; see option.h. */
struct agent_options {
	uint16_t length;
	char bytes[CONFIG_OPTIONS_BYTES];
};

struct config_member {
	uint8_t address_count;
	struct address addresses[PATHS_MAX];
	uint16_t port;
	uint8_t key_count;
	struct public_key keys[SEAL_KEYS_MAX];
	uint64_t cpus; /* that its worker may use, a bit for each; 0: any */

	/* Of a witness without a host, which has none of the above. */
	enum witness_type type;
	struct config_store store;
	char user[NAME_BYTES]; /* as whom it is read and written; "": as the daemon */
};

/* Each has a row in type.c and one in daemon/resource/kinds/table.c; nothing else tells them
 * apart. */
enum resource_type {
	RESOURCE_VIP,
	RESOURCE_PROCESS,
	RESOURCE_SCRIPT,
	RESOURCE_OCF,
	RESOURCE_SERVICE,
	RESOURCE_FOLLOW,
	RESOURCE_DNS,
	RESOURCE_TYPES
};

struct config_network {
	struct address address;
	uint8_t prefix;
};

/* What a node does about a resource that runs there although it does not own its role. */
enum config_stray { STRAY_STOP, STRAY_REPORT, STRAY_IGNORE };

struct config_resource {
	char name[NAME_BYTES];
	enum resource_type type;
	bool critical;
	bool was_alone; /* of a retired role that did not share it; see retire.h */
	struct span start_timeout, stop_timeout; /* 0: as advised, see times.h */
	uint8_t restarts;                        /* restart = 3/15m: at most 3 in place ... */
	struct span restart_window;              /* ... within 15 minutes, then the role moves */
	struct span probe_delay;                 /* from its start to the first run */
	struct span probe_interval;
	struct span probe_timeout;       /* 0: not set, see probe_time_limit */
	char probe_user[NAME_BYTES];     /* "": see account_of_probe */
	uint16_t probe_rise, probe_fall; /* in a row: it has started, it has failed */
	bool probe_standby;              /* asked while it is down, too */
	bool probe_lease;                /* its role needs their success to keep its lease */
	bool restart_dependents;         /* what needs it restarts with it; see needs.h */
	bool has_needs;                  /* else it needs all before it; see needs.h */
	uint8_t need_count;
	uint8_t needs[CONFIG_ROLE_RESOURCES_MAX]; /* indexes, all of them in its roles */

	/* vip */
	struct address address;
	uint8_t prefix;
	/* The others of a list; see address_list.h. */
	uint8_t more_count;
	struct config_network more[CONFIG_ADDRESSES_MAX - 1];
	uint8_t turn;  /* 0: from the file; else it is for more[turn - 1] of resources[whole] */
	uint8_t whole; /* where `turn` is not 0 */
	char interface[CONFIG_INTERFACE_BYTES];
	uint16_t vlan;       /* of the interface; 0: none */
	bool mac_is_virtual; /* neighbours know the address by a MAC address of its own */
	uint8_t station[STATION_BYTES]; /* that one, the same on each node; zeroes: none */

	/* process: `start` is its command; script: all three, and likewise types that know them:
	 * type.h */
	struct command start, stop, status;
	struct span status_interval, status_timeout; /* 0: likewise */
	uint16_t status_fall;                        /* so many late in a row are a failure */
	char user[NAME_BYTES];                       /* "": that of the daemon */
	char directory[CONFIG_PATH_BYTES];           /* "": / */
	struct command environment;                  /* "NAME=value" each, for all its commands */
	char stop_signal[CONFIG_SIGNAL_BYTES];       /* process: "": TERM */
	char reload_signal[CONFIG_SIGNAL_BYTES];     /* process: "": HUP */
	struct command reload;   /* of types that are scripts; no words: it has none */
	enum config_stray stray; /* likewise */
	struct command standby;  /* script; no words: it has none */
	uint64_t memory_max;     /* process: bytes; 0: no limit, as for the next */
	uint16_t tasks_max;      /* processes and threads */
	bool tells_ready;        /* process: it is up when it says so, not when it runs */
	struct span ready_delay; /* process: it is up only so much later */

	/* ocf */
	char agent[CONFIG_AGENT_BYTES];
	struct agent_options parameters;
	uint16_t status_depth;
	/* service */
	char unit[CONFIG_UNIT_BYTES];
	struct span restart_grace;
	struct command watch; /* runs in place of `status` while it is up; ends when it fails */
	struct span watch_timeout;
	/* dns */
	char record[CONFIG_HOST_BYTES]; /* in small letters, without the final dot */
	char target[CONFIG_HOST_BYTES]; /* such a name, or addresses with commas; "": the node's */
	struct address server;
	uint16_t server_port;
	struct span ttl;
	char tsig_key[CONFIG_PATH_BYTES]; /* one of both signs, or none */
	char keytab[CONFIG_PATH_BYTES];
};

static_assert(2 * CONFIG_ROLE_RESOURCES_MAX <= (int)IDENTITIES_MAX, "each has two identities");

struct config_role {
	uint8_t resource_count;
	uint8_t resources[CONFIG_ROLE_RESOURCES_MAX]; /* indexes, started in this order */
	struct command notify;                        /* in place of that of the cluster */
	uint16_t optional;       /* bit i: the failure of resources[i] is none of this role */
	struct span notify_wait; /* 0: that of the cluster */
};
static_assert(CONFIG_ROLE_RESOURCES_MAX <= 16, "a set of them fits `optional`");

extern const char COMMAND_SELF[];

enum config_early { EARLY_AUTO, EARLY_YES, EARLY_NO };

/* One way to switch a node off. */
struct config_fence {
	char name[FENCE_NAME_BYTES];    /* of the section: "beta", "beta 2" */
	uint8_t member;                 /* whom: index of members */
	uint8_t turn;                   /* 1: tried first */
	char agent[CONFIG_PATH_BYTES];  /* the name of a program, or its absolute path */
	struct span timeout;            /* of the agent, with the question whether it was right */
	bool verify;                    /* ask whether the node is off */
	enum config_early early_status; /* and ask that of a silent node, before it is fenced */
	char user[NAME_BYTES];          /* as whom it runs; "": as the daemon */
	struct agent_options options;   /* passed to the agent */
};

/* A value that a resource has on one node only; see local.h. */
struct config_local {
	uint8_t resource, member, row; /* row of schema.h */
	uint16_t value;                /* its place in local_values */
	unsigned line;
};

enum probe_kind { PROBE_TCP, PROBE_HTTP, PROBE_TLS, PROBE_EXEC, PROBE_FILE, PROBE_KEY };
enum { PROBE_KINDS = PROBE_KEY + 1 };

/* A question whether a resource works; see probe.h. */
struct config_probe {
	uint8_t resource; /* whose: index of resources */
	enum probe_kind kind;
	struct command words; /* behind the kind */
};

/* Something that should be the same on all nodes of a role; see match.h. Of the first seven, one is
 * set. */
struct config_match {
	char name[NAME_BYTES];
	uint8_t role;
	char file[CONFIG_PATH_BYTES];
	char glob[CONFIG_PATH_BYTES];
	struct command command;
	char version[CONFIG_PATH_BYTES];
	char certificate[CONFIG_PATH_BYTES];
	uint8_t compare;                         /* set of match_part; 0: the fingerprint */
	char private_key[CONFIG_PATH_BYTES];     /* of the certificate; "": it is not checked */
	char registry[CONFIG_PATH_BYTES];        /* a value, "HKLM\KEY\NAME" */
	char service_account[CONFIG_PATH_BYTES]; /* of Windows: its account counts */
	char user[NAME_BYTES]; /* of the command or program, or who needs the key */
	struct span interval;  /* from one run of it to the next */
	uint16_t warn_days;    /* before the certificate ends */
	bool differs;          /* it should be another on each node */
	bool binds;            /* a node that does not agree cannot own the role */
};

/* What may be used where the host has it. */
enum config_use { USE_OFF, USE_AUTO, USE_REQUIRED };
enum config_escalate { ESCALATE_NONE, ESCALATE_REBOOT };

struct config {
	char cluster[NAME_BYTES];
	char group[NAME_BYTES]; /* whose users may change things, besides root; "": nobody */
	uint16_t port;          /* of members that set none */
	uint8_t dscp;           /* of datagrams, 0 to 63 */
	uint16_t floor;         /* as in `setup` */
	bool two_node;          /* with fences and no third vote: setup.is_pair */
	enum config_use watchdog;
	char watchdog_device[CONFIG_PATH_BYTES];
	struct span watchdog_timeout;  /* 0: the longest that fits */
	enum config_use gate;          /* of packets */
	struct command notify;         /* is run for each event that people are to know of */
	char notify_user[NAME_BYTES];  /* as whom; "": as the daemon */
	struct span notify_timeout;    /* it is killed after this */
	struct span notify_wait;       /* see hook.h; 0: it is no hook */
	bool recording;                /* of what enters the member, for `replay` */
	enum config_escalate escalate; /* what is done when a release does not succeed in time */
	struct span clock_warn; /* 0: CLOCK_WARN_MS; how far a wall clock may be off, as the next */
	struct span clock_refuse; /* 0: it may own roles all the same */
	struct setup setup;       /* what proto/ needs; setup.members[i] belongs to members[i] */
	struct config_member members[MEMBERS_MAX];
	struct config_role roles[ROLES_MAX]; /* roles[i] belongs to setup.roles[i] */
	uint8_t local_count;
	uint16_t local_length;
	struct config_local locals[CONFIG_LOCALS_MAX];
	char local_values[CONFIG_LOCAL_BYTES]; /* each with its zero */
	uint8_t resource_count;
	struct config_resource resources[CONFIG_RESOURCES_MAX];
	uint8_t fence_count;
	struct config_fence fences[CONFIG_FENCES_MAX];
	uint8_t probe_count;
	struct config_probe probes[CONFIG_PROBES_MAX]; /* in the order of the file */
	uint8_t match_count;
	struct config_match matches[CONFIG_MATCHES_MAX];
};

/* Whether the role fails with the resource at this place of its list. */
static inline bool config_is_critical(const struct config *config, uint8_t role, uint8_t place)
{
	const struct config_role *of = &config->roles[role];
	return config->resources[of->resources[place]].critical && (of->optional >> place & 1) == 0;
}

/* Into memory that is all zero. What is not in use is not touched: of a configuration that has room
 * for everything, memory is spent on what is there. */
void config_copy(struct config *to, const struct config *from);
