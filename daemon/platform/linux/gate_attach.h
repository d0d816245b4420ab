/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Attaches the gate's programs to an interface, before all other classifiers and in both
 * directions. From Linux 6.6 on they are links, owned by a file in the gate's directory; before
 * that, classic filters with a mark there.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "daemon/platform/linux/gate_load.h"
#include "proto/base/error.h"

enum gate_filter_place { FILTER_ARRIVING, FILTER_LEAVING };

/* All borrowed from the gate. */
struct gate_hooks {
	const char *directory;
	int programs[2]; /* for what arrives, for what leaves */
	int mark;        /* any BPF object of the gate, to have something that files can name */
};

/* CODE_NOT_FOUND: no such interface. CODE_UNSUPPORTED: not an Ethernet. */
enum code gate_can_attach(unsigned index, struct error *error);

/* Attaches the programs to the interface, unless they are attached. */
enum code gate_attach(const struct gate_hooks *hooks, unsigned index, struct error *error);

/* Atomically replaces the programs on each interface of the directory with these. Forgets
 * interfaces that are gone. */
enum code gate_reattach(const struct gate_hooks *hooks, struct error *error);

/* Detaches them from every interface of the directory but those to keep. Continues after a failure,
 * and reports the last. */
enum code gate_detach(const char *directory, const unsigned *keep, size_t keep_count,
                      struct error *error);

/* The program for control groups, as links owned by files in the gate's directory. */

/* Attaches the program to the group, an open directory that stays the caller's, unless it is there,
 * and sets the slots that count for it. CODE_UNSUPPORTED, CODE_SYSTEM. */
enum code gate_group_attach(const struct gate_load *load, const char *directory, int group,
                            uint64_t slots, struct error *error);
/* Nothing of the groups that have a slot among `expired` and none among `valid` passes any more,
 * whatever becomes of the slots, until gate_group_attach. */
void gate_group_fence(const struct gate_load *load, const char *directory, uint64_t expired,
                      uint64_t valid);
/* Removes the files of groups that have neither processes nor sockets any more. */
void gate_group_forget_gone(const struct gate_load *load, const char *directory);
