/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The places at an interface where the gate's programs stand: before all other classifiers, in both
 * directions. On kernels from 6.6 on as links, which belong to their file in the gate's directory;
 * before as classic filters with a mark there. Knows nothing of addresses.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "daemon/platform/linux/gate_load.h"
#include "proto/base/error.h"

/* --- gate_filter:
 * A program as a classic filter of an interface, for kernels before 6.6: it stands until it is
 * taken away, whatever becomes of the process that put it there. Each function gives 0 or an errno,
 * and 0 also when the interface is gone where that is what was wanted.
 */

enum gate_filter_place { FILTER_ARRIVING, FILTER_LEAVING };

/* All borrowed from the gate. */
struct gate_hooks {
	const char *directory;
	int programs[2]; /* for what arrives, for what leaves */
	int mark;        /* any BPF object of the gate, to have something that files can name */
};

/* CODE_NOT_FOUND: no such interface. CODE_UNSUPPORTED: not an Ethernet. */
enum code hook_fits(unsigned index, struct error *error);

/* Puts the programs at the interface, unless they stand there. */
enum code hook_attach(const struct gate_hooks *hooks, unsigned index, struct error *error);

/* Puts these programs in the place of those that stand at the interfaces of the directory, one for
 * one, each at once. Forgets interfaces that are gone. */
enum code hook_renew(const struct gate_hooks *hooks, struct error *error);

/* Takes them from every interface of the directory that is not among those to keep. Goes on after a
 * failure, and tells of the last. */
enum code hook_detach(const char *directory, const unsigned *keep, size_t keep_count,
                      struct error *error);

/* --- gate_group:
 * The gate's program at control groups, as links that belong to their files in the gate's
 * directory. Knows neither whose groups they are nor how they are found.
 */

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
