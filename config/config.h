/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The configuration as one plain, validated struct: no pointers, defaults filled in, references
 * resolved to indexes. load.h makes it and print.h prints it.
 */
#pragma once

#include <assert.h>
#include <stdbool.h>
#include <stdint.h>

#include "config/address.h"
#include "proto/base/error.h"
#include "proto/base/limits.h"
#include "proto/base/setup.h"
#include "proto/wire/auth.h"

/* Limits. */

enum {
	CONFIG_RESOURCES_MAX = 128,     /* two for each role, all together */
	CONFIG_ROLE_RESOURCES_MAX = 64, /* of one role */
	CONFIG_PLACES_MAX = 1024,       /* in the lists of all roles, which may share them */
	CONFIG_ADDRESSES_MAX = 64,      /* of one resource; each counts against its role */
	CONFIG_COMMAND_BYTES = 512,     /* a command line with its words */
	CONFIG_WORDS_MAX = 32,          /* words of one command */
	DSCP_MAX = 63,
	DSCP_DEFAULT = 48,           /* CS6: network control */
	CONFIG_SIGNAL_BYTES = 8,     /* of a name of value_signal */
	CONFIG_INTERFACE_BYTES = 48, /* a GUID of Windows in braces; Linux has 15 characters */
	CONFIG_TRACKED_MAX = 8,      /* interfaces in one `track` */
	CONFIG_PATH_BYTES = 256,
	CONFIG_ROUTE_BYTES = 240,
	CONFIG_AGENT_BYTES = 96,        /* "ocf:PROVIDER:NAME" */
	CONFIG_UNIT_BYTES = 256,        /* UNIT_NAME_MAX of systemd */
	CONFIG_HOST_BYTES = 254,        /* of a full host name, without the final dot: RFC 1035 */
	CONFIG_FILE_BYTES = 256 * 1024, /* a larger file is refused */
	CONFIG_TIMES_MAX = 32,          /* restarts or failovers in one window */
	CONFIG_LINE_BYTES = 4096,       /* the longest list of addresses */
	CONFIG_FENCES_MAX = 32,         /* fence agents of all nodes together */
	CONFIG_NODE_FENCES_MAX = 4,     /* of one node, tried one after the other */
	CONFIG_OPTIONS_BYTES = 1024,    /* names and values for one agent, with their zeros */
	CONFIG_SECRETS_MAX = 4,         /* in one `secret_files` */
	FENCE_NAME_BYTES = NAME_BYTES + 2,
	CONFIG_LOCALS_MAX = 128,        /* per-node values */
	CONFIG_LOCAL_BYTES = 8 * 1024,  /* of their texts, all together */
	CONFIG_PROBES_MAX = 128,        /* in the whole file */
	CONFIG_RESOURCE_PROBES_MAX = 8, /* of one resource */
	CONFIG_MATCHES_MAX = 32,        /* of all roles together */
	CONFIG_WITNESS_ID_BYTES = 33,   /* 32 hexadecimal digits */
	CONFIG_DIGEST_KEY_BYTES = 33,   /* likewise */
	CONFIG_URLS_MAX = 3,            /* each gets half a lease, and at most two are waited for */
	CONFIG_URL_BYTES = 256,
	CONFIG_LOGIN_BYTES = 129, /* the longest access key ID */
};

/* Resources of one role: bit i stands for the one at place i of its list. */
typedef uint64_t slot_set;
static_assert(CONFIG_ROLE_RESOURCES_MAX <= 64, "a slot_set has a bit for each");

/* Empty for a place that no role has. */
static inline slot_set slot_bit(unsigned place)
{
	return place < CONFIG_ROLE_RESOURCES_MAX ? (slot_set)1 << place : 0;
}

enum { CONFIG_CPUS = 64 }; /* the size of a processor group on Windows */

/* A witness is a host with a daemon, or a store that all nodes reach. Nodes are hosts. */
enum witness_type { WITNESS_HOST, WITNESS_DIRECTORY, WITNESS_ETCD, WITNESS_S3 };
enum { WITNESS_TYPES = WITNESS_S3 + 1 };

/* Where a passive witness keeps its vote. Unset strings are ""; paths are local to each node. */
struct config_store {
	char path[CONFIG_PATH_BYTES]; /* of a directory */
	uint8_t url_count;            /* of the others, as the rest */
	char urls[CONFIG_URLS_MAX][CONFIG_URL_BYTES];
	bool allows_http; /* beyond loopback */
	char region[NAME_BYTES];
	char login[CONFIG_LOGIN_BYTES];
	char password_file[CONFIG_PATH_BYTES];
	char ca[CONFIG_PATH_BYTES];
	char certificate[CONFIG_PATH_BYTES];
	char private_key[CONFIG_PATH_BYTES];
	char id[CONFIG_WITNESS_ID_BYTES]; /* in small letters */
};

/* Consecutive zero-terminated words. The first is an absolute path or COMMAND_SELF. */
struct command {
	uint8_t word_count; /* 0: not set */
	uint16_t length;
	char words[CONFIG_COMMAND_BYTES];
};

/* Zero-terminated names and values, sorted by name; see option.h. */
struct agent_options {
	uint16_t length;
	char bytes[CONFIG_OPTIONS_BYTES];
};

struct config_member {
	uint8_t address_count;
	struct address addresses[PATHS_MAX];
	uint8_t listen_count; /* 0, or address_count; see config_local_address */
	struct address listen[PATHS_MAX];
	uint16_t port;
	uint8_t key_count;
	struct public_key keys[SEAL_KEYS_MAX];
	uint64_t cpus; /* bit set for its worker; 0: any */

	/* For a passive witness, which has none of the above. */
	enum witness_type type;
	struct config_store store;
	char user[NAME_BYTES]; /* accesses the store; "": the daemon's user */
};

/* Each has a row in resource_type.c and one in daemon/resource/kinds/table.c; no other code
 * distinguishes them. */
enum resource_type {
	RESOURCE_VIP,
	RESOURCE_PROCESS,
	RESOURCE_SCRIPT,
	RESOURCE_OCF,
	RESOURCE_SERVICE,
	RESOURCE_FOLLOW,
	RESOURCE_DNS,
	RESOURCE_PROBE,
	RESOURCE_HEALTH_PORT,
	RESOURCE_REPLICATED,
	RESOURCE_ROUTE,
	RESOURCE_TYPES
};

struct config_network {
	struct address address;
	uint8_t prefix;
};

/* What a node does about a resource that runs there although it does not own its role. */
enum config_stray { STRAY_STOP, STRAY_REPORT, STRAY_IGNORE };

/* Whether killing the processes of a resource ends it; see overlap.h. */
enum config_kill { KILL_AUTO, KILL_SUFFICES, KILL_DOES_NOT_SUFFICE };

struct config_interfaces {
	uint8_t count;
	char names[CONFIG_TRACKED_MAX][CONFIG_INTERFACE_BYTES];
};

enum { DRIVER_NODES_BYTES = 1152, DRIVER_SECRET_BYTES = 33 };

/* The variables that describe the cluster to a driver; see failoverd-driver(7). */
struct driver_peers {
	char nodes[DRIVER_NODES_BYTES];
	/* Empty in a configuration. Whoever runs the driver sets it in a copy of the resource. */
	char secret[DRIVER_SECRET_BYTES];
};

struct config_resource {
	char name[NAME_BYTES];
	enum resource_type type;
	bool critical;
	bool everywhere; /* it runs on every node of its role */
	bool was_alone;  /* of a retired role that did not share it; see reload.h */
	struct span start_timeout, stop_timeout; /* 0: as advised, see resource_type.h */
	uint8_t restarts;                        /* restart = 3/15m: at most 3 in place ... */
	struct span restart_window;              /* ... within 15 minutes, then the role moves */
	struct span probe_delay;                 /* from its start to the first run */
	struct span probe_interval;
	struct span probe_timeout;       /* 0: not set, see probe_time_limit */
	char probe_user[NAME_BYTES];     /* "": see account_of_probe */
	uint16_t probe_rise, probe_fall; /* consecutive successes to start, failures to fail */
	struct span penalty_wait; /* derived: as that of setup_role, for this resource alone */
	uint16_t probe_weight;    /* the penalty while one fails; 0: they do not rank */
	bool probe_standby;       /* asked while it is down, too */
	bool probe_lease;         /* its role keeps the lease only while they succeed */
	bool restart_dependents;  /* see needs_restarted_by */
	bool has_needs;           /* false: it needs all that precede it */
	uint8_t need_count;
	uint8_t needs[CONFIG_ROLE_RESOURCES_MAX]; /* indexes, all of them in its roles */

	/* vip */
	struct address address;
	uint8_t prefix;
	/* The further addresses of a list; see vip.h. */
	uint8_t more_count;
	struct config_network more[CONFIG_ADDRESSES_MAX - 1];
	uint8_t turn;  /* 0: from the file; else it is for more[turn - 1] of resources[whole] */
	uint8_t whole; /* where `turn` is not 0 */
	char interface[CONFIG_INTERFACE_BYTES];
	struct config_interfaces track; /* others that have to be up as well */
	uint16_t vlan;                  /* of the interface; 0: none */
	bool mac_is_virtual;            /* the address has its own MAC address */
	uint8_t station[STATION_BYTES]; /* that MAC address, the same on all nodes; zeros: none */
	bool tickle;                    /* the next owner tickles its connections */

	/* A process has its command in `start`. A script sets all three; other types fill them in,
	 * see resource_type.h. */
	struct command start, stop, status;
	struct span status_interval, status_timeout; /* 0: likewise */
	uint16_t status_fall;                        /* consecutive time-outs that are a failure */
	char user[NAME_BYTES];                       /* "": that of the daemon */
	char directory[CONFIG_PATH_BYTES];           /* "": / */
	struct command environment;                  /* "NAME=value" each, for all its commands */
	struct command secret_files;                 /* "NAME=/path" each, likewise */
	char stop_signal[CONFIG_SIGNAL_BYTES];       /* process: "": TERM */
	char reload_signal[CONFIG_SIGNAL_BYTES];     /* process: "": HUP */
	struct command reload;                       /* script-like types; no words: none */
	enum config_stray stray;                     /* likewise */
	enum config_kill kill_suffices;              /* likewise */
	bool accepts_overlap;                        /* likewise */
	struct command standby;                      /* script; no words: none */
	uint64_t memory_max;     /* process: bytes; 0: no limit, as for the next */
	uint16_t tasks_max;      /* processes and threads */
	bool tells_ready;        /* process: it reports when it is up */
	struct span ready_delay; /* process: added to the time until it is up */

	/* ocf; replicated has parameters as well */
	char agent[CONFIG_AGENT_BYTES];
	struct agent_options parameters;
	uint16_t status_depth;
	/* service */
	char unit[CONFIG_UNIT_BYTES];
	struct command start_parameters;
	struct span restart_grace; /* 0: not set, see service.h */
	struct command watch; /* runs in place of `status` while it is up; ends when it fails */
	struct span watch_timeout;
	/* follow: a service that another system starts and stops, and so is not in `unit` */
	char followed_unit[CONFIG_UNIT_BYTES];
	/* dns */
	char record[CONFIG_HOST_BYTES]; /* lower case, without the final dot */
	char target[CONFIG_HOST_BYTES]; /* a name or comma-separated addresses; "": the node's */
	char server[CONFIG_HOST_BYTES]; /* comma-separated, for dns_servers_read */
	struct span ttl;
	char tsig_key[CONFIG_PATH_BYTES]; /* one of both signs, or none */
	char keytab[CONFIG_PATH_BYTES];
	/* route: one of both is set; see route.h */
	char route[CONFIG_ROUTE_BYTES], rule[CONFIG_ROUTE_BYTES];
	/* health_port */
	uint16_t port;
	/* replicated */
	char driver[CONFIG_PATH_BYTES]; /* a name or an absolute path */
	uint16_t copies, min_copies;    /* as in setup_role, like the next */
	struct span max_lag;
	struct driver_peers peers;
};

static_assert(2 * CONFIG_ROLE_RESOURCES_MAX <= (int)IDENTITIES_MAX, "each has two identities");
static_assert(CONFIG_PLACES_MAX + CONFIG_RESOURCES_MAX <= (int)IDENTITIES_TOTAL_MAX,
              "a shared one has one in each role");

struct config_role {
	uint8_t resource_count;
	uint8_t resources[CONFIG_ROLE_RESOURCES_MAX]; /* indexes, started in this order */
	struct command notify;                        /* overrides that of the cluster */
	slot_set optional;                            /* the role survives their failure */
	struct command hook;                          /* no words: that of the cluster */
	struct span hook_timeout;                     /* 0: likewise */

	struct command notify_state; /* runs when this node enters another state in it */

	char spn[CONFIG_HOST_BYTES]; /* "HTTP/app.example.org"; "": none */
};

extern const char COMMAND_SELF[];

enum config_early { EARLY_AUTO, EARLY_YES, EARLY_NO };

/* One way to power a node off. */
struct config_fence {
	char name[FENCE_NAME_BYTES];    /* of the section: "beta", "beta 2" */
	uint8_t member;                 /* whom: index of members */
	uint8_t turn;                   /* 1: tried first */
	char agent[CONFIG_PATH_BYTES];  /* the name of a program, or its absolute path */
	struct span timeout;            /* for the agent, including verification */
	bool verify;                    /* ask whether the node is off */
	enum config_early early_status; /* ask about a silent node before fencing it */
	char user[NAME_BYTES];          /* runs the agent; "": the daemon's user */
	struct agent_options options;   /* passed to the agent */
	struct command secret_files;    /* further options, "NAME=/path" each */
};

/* A value that a resource has on one node only; see local.h. */
struct config_local {
	uint8_t resource, member, row; /* row of schema.h */
	uint16_t value;                /* its place in local_values */
	unsigned line;
};

enum probe_kind { PROBE_TCP, PROBE_HTTP, PROBE_TLS, PROBE_EXEC, PROBE_FILE, PROBE_KEY, PROBE_PING };
enum { PROBE_KINDS = PROBE_PING + 1 };

/* A health check of a resource; see probe.h. */
struct config_probe {
	uint8_t resource; /* whose: index of resources */
	enum probe_kind kind;
	struct command words; /* behind the kind */
};

/* Something that should be the same on all nodes of a role. Exactly one subject is set: file, glob,
 * command, version, file_version, certificate, registry or service_account. */
struct config_match {
	char name[NAME_BYTES];
	uint8_t role;
	char file[CONFIG_PATH_BYTES];
	char glob[CONFIG_PATH_BYTES];
	struct command command;
	struct command secret_files; /* variables of the command, "NAME=/path" each */
	char version[CONFIG_PATH_BYTES];
	char file_version[CONFIG_PATH_BYTES]; /* a program or library with a version resource */
	char certificate[CONFIG_PATH_BYTES];
	uint8_t compare;                         /* set of match_part; 0: the fingerprint */
	char private_key[CONFIG_PATH_BYTES];     /* of the certificate; "": it is not checked */
	char registry[CONFIG_PATH_BYTES];        /* a value or a key, "HKLM\KEY\NAME" */
	char service_account[CONFIG_PATH_BYTES]; /* a Windows service whose account is compared */
	char user[NAME_BYTES]; /* runs the command, or must be able to read the key */
	struct span interval;  /* between runs */
	uint16_t warn_days;    /* before the certificate ends */
	bool differs;          /* it must differ between nodes */
	bool binds;            /* a node that disagrees cannot own the role */
};

/* For features that a host may lack. */
enum config_use { USE_OFF, USE_AUTO, USE_REQUIRED };
enum config_escalate { ESCALATE_NONE, ESCALATE_REBOOT };

struct config {
	char cluster[NAME_BYTES];
	char digest_key[CONFIG_DIGEST_KEY_BYTES]; /* "": none; see digest.h */
	uint64_t local_digest;  /* of the file's meaning, with its private values */
	char group[NAME_BYTES]; /* may change things, besides root; "": none */
	uint16_t port;          /* of members that set none */
	uint8_t dscp;           /* of datagrams, 0 to 63 */
	uint16_t min_voters;    /* as in `setup` */
	bool two_node;          /* with fences and no third vote: setup.is_pair */
	enum config_use watchdog;
	char watchdog_device[CONFIG_PATH_BYTES];
	struct span watchdog_timeout; /* 0: the longest that fits */
	enum config_use gate;         /* of packets */
	struct command notify;        /* runs for each notable event */
	char notify_user[NAME_BYTES]; /* as whom; "": as the daemon */
	struct span notify_timeout;   /* it is killed after this */
	struct command hook;          /* see hook_command; runs as notify_user */
	struct span hook_timeout;
	struct command secret_files; /* variables of every notify and hook, "NAME=/path" each */
	/* The commands of retired roles keep the values of their own file: the starter permits no
	 * other combination. */
	char retired_notify_user[NAME_BYTES];
	struct command retired_secret_files;
	bool recording;                /* record the member's input, for `replay` */
	enum config_escalate escalate; /* when a release does not finish in time */
	bool accepts_overlap;          /* of every resource */
	struct span clock_warn;        /* tolerated wall clock offset; 0: CLOCK_WARN_MS */
	struct span clock_refuse;      /* beyond this it yields its roles; 0: never */
	struct setup setup; /* what proto/ needs; setup.members[i] belongs to members[i] */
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

/* Whether the role fails with the resource at this position in its list. */
static inline bool config_is_critical(const struct config *config, uint8_t role, uint8_t place)
{
	const struct config_role *of = &config->roles[role];
	return config->resources[of->resources[place]].critical && (of->optional >> place & 1) == 0;
}

/* The address that the member's own host has on this path. A NAT may map the address by which the
 * others know the member to it. */
static inline const struct address *config_local_address(const struct config_member *member,
                                                         uint8_t path)
{
	return path < member->listen_count ? &member->listen[path] : &member->addresses[path];
}

/* `to` must be all zero. Unused parts are not touched, so they take up no memory. */
void config_copy(struct config *to, const struct config *from);

/* The command that a role waits for before it starts and after it stops: its own, else that of the
 * cluster. It has no words if neither is set. */
const struct command *hook_command(const struct config *config, uint8_t role);
/* The time limit of one run; 0 if the role has no hook. */
struct span hook_limit(const struct config *config, uint8_t role);
