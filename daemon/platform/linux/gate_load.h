/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Loads the gate's maps and programs into the kernel, and pins them so that they outlive the
 * process.
 */
#pragma once

#include <stddef.h>

#include "proto/base/error.h"

/* The compiled gate.bpf.c, embedded by embed.py. */

const void *gate_program(size_t *length_bytes);

/* A text that no other program has, of characters that a file's name may have. */
const char *gate_program_print(void);

/* The gate's directory in the BPF file system. */

enum { PIN_PATH_BYTES = 192, PIN_LIST_MAX = 512 };

/* CODE_OK: there is a file system for BPF objects that outlives this process, or pin_prepare can
 * mount one. Changes nothing. */
enum code pin_probe(struct error *error);

/* The directory of the gate of this name, as a path. CODE_INVALID: not a name for it. */
enum code pin_directory(const char *name, char path[PIN_PATH_BYTES], struct error *error);
/* Calls `each` for every gate whose name has this ending, until it fails. CODE_OK even if there is
 * none. CODE_DENIED: they cannot be listed. */
enum code pin_each_gate(const char *ending,
                        enum code (*each)(void *context, const char *name, struct error *error),
                        void *context, struct error *error);
/* Mounts the file system if need be and makes the directory, for root alone. */
enum code pin_prepare(const char *directory, struct error *error);
/* Removes the directory with its files, and its parent if that is then empty. CODE_OK even if it is
 * missing. */
enum code pin_remove(const char *directory, struct error *error);

/* The path of the program with this fingerprint; `way` is the direction. */
void pin_program_path(const char *directory, const char *way, const char *print,
                      char path[PIN_PATH_BYTES]);
/* Forgets the programs of all versions. What is attached to interfaces stays there. */
enum code pin_unlink_programs(const char *directory, struct error *error);

/* The files of an interface, named by its index: see pin_path. */
enum pin_kind {
	PIN_LINK_IN, /* an attached program, owned by this file */
	PIN_LINK_OUT,
	PIN_FILTER_IN, /* a mark: a program is attached by the means of older kernels */
	PIN_FILTER_OUT,
	PIN_QDISC, /* a mark: this gate made the queueing discipline that these need */
};
enum { PIN_KINDS = PIN_QDISC + 1 };

struct pin {
	enum pin_kind kind;
	unsigned index; /* of the interface */
};

void pin_path(const char *directory, struct pin pin, char path[PIN_PATH_BYTES]);
/* CODE_OK even if it does not exist. */
enum code pin_unlink(const char *directory, struct pin pin, struct error *error);

struct pin_list {
	size_t count;
	struct pin pins[PIN_LIST_MAX];
};

/* All of a directory; none when it does not exist. */
enum code pin_list(const char *directory, struct pin_list *list, struct error *error);

/* Descriptors; -1: not open. */
struct gate_load {
	int slots, addresses; /* maps of gate_layout.h */
	int program_in, program_out;
	int program_group,
	    groups; /* with its map; -1, too, where the kernel has no such programs */
};

static const struct gate_load GATE_LOAD_NONE = {-1, -1, -1, -1, -1, -1};

/*
 * Loads the programs with the directory's maps, creating those if missing; `directory` NULL: with
 * temporary maps. An identical program that an earlier worker loaded is reused, because verifying
 * one takes the kernel milliseconds in which this process does not yield. CODE_DENIED: no
 * privilege. CODE_UNSUPPORTED: the kernel rejects them. CODE_DAMAGED: the directory's maps have
 * another layout.
 */
enum code gate_load(struct gate_load *load, const char *directory, struct error *error);
void gate_unload(struct gate_load *load);
