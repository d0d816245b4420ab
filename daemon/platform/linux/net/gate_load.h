/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Loads the gate's maps and programs into the kernel, and pins them so that they outlive the
 * process.
 */
#pragma once

#include <stddef.h>

#include "proto/base/error.h"

/* Returns the compiled gate.bpf.c. */
const void *gate_program(size_t *length_bytes);

/* A fingerprint that is unique to the gate's program and can be part of a file name. */
struct gate_print {
	char text[24 + 1];
};

struct gate_print gate_program_print(void);

/* --- the gate's directory in the BPF file system */

enum { PIN_PATH_BYTES = 192, PIN_LIST_MAX = 512 };

/* Returns CODE_OK if there is a BPF file system that outlives this process, or pin_prepare can
 * mount one. Changes nothing. */
enum code pin_probe(struct error *error);

/* Builds the path of the named gate's directory. Returns CODE_INVALID if the name is not valid. */
enum code pin_directory(const char *name, char path[PIN_PATH_BYTES], struct error *error);
/* Calls `each` for every gate whose name has this ending, until a call fails. Returns CODE_OK even
 * if there is no such gate, and CODE_DENIED if the gates cannot be listed. */
enum code pin_each_gate(const char *ending,
                        enum code (*each)(void *context, const char *name, struct error *error),
                        void *context, struct error *error);
/* Mounts the BPF file system if necessary and creates the directory, accessible only to root. */
enum code pin_prepare(const char *directory, struct error *error);
/* Removes the directory with its files, and its parent if that is then empty. Returns CODE_OK even
 * if the directory is missing. */
enum code pin_remove(const char *directory, struct error *error);

/* Builds the path of the pinned program with this fingerprint; `way` is the direction. */
void pin_program_path(const char *directory, const char *way, const char *print,
                      char path[PIN_PATH_BYTES]);
/* Unpins the programs of all versions. Programs that are attached to interfaces stay attached. */
enum code pin_unlink_programs(const char *directory, struct error *error);

/* The kinds of pinned files that belong to an interface. They are named by its index: see
 * pin_path. */
enum pin_kind {
	PIN_LINK_IN, /* an attached program, owned by this file */
	PIN_LINK_OUT,
	PIN_FILTER_IN, /* a marker: a program is attached as a classic filter */
	PIN_FILTER_OUT,
	PIN_QDISC, /* a marker: this gate created the queueing discipline for its filters */
};
enum { PIN_KINDS = PIN_QDISC + 1 };

struct pin {
	enum pin_kind kind;
	unsigned index; /* the interface index */
};

void pin_path(const char *directory, struct pin pin, char path[PIN_PATH_BYTES]);
/* Removes a pinned file. Returns CODE_OK even if it does not exist. */
enum code pin_unlink(const char *directory, struct pin pin, struct error *error);

struct pin_list {
	size_t count;
	struct pin pins[PIN_LIST_MAX];
};

/* Lists the pinned interface files in a directory; the list is empty if the directory does not
 * exist. */
enum code pin_list(const char *directory, struct pin_list *list, struct error *error);

/* The descriptors of a loaded gate; -1 where not open. */
struct gate_load {
	int slots, addresses; /* the maps that gate_layout.h describes */
	int program_in, program_out;
	/* the control group program and its map; -1 if the kernel has no such programs */
	int program_group, groups;
};

static const struct gate_load GATE_LOAD_NONE = {-1, -1, -1, -1, -1, -1};

/*
 * Loads the programs with the directory's maps, creating missing maps; if `directory` is NULL,
 * temporary maps are used. An identical program that an earlier worker loaded is reused, because
 * verifying a program takes the kernel milliseconds in which this process does not yield. Returns
 * CODE_DENIED without the privilege, CODE_UNSUPPORTED if the kernel rejects the programs, and
 * CODE_DAMAGED if the directory's maps have another layout.
 */
enum code gate_load(struct gate_load *load, const char *directory, struct error *error);
void gate_unload(struct gate_load *load);
