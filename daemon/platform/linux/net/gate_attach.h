/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Attaches the gate's programs to an interface, before all other classifiers and in both
 * directions. From Linux 6.6 on they are attached as links, each owned by a file in the gate's
 * directory. Older kernels get classic filters, each recorded by a marker file there.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "daemon/platform/linux/net/gate_load.h"
#include "proto/base/error.h"

enum gate_filter_place { FILTER_ARRIVING, FILTER_LEAVING };

/* What is needed to attach a gate; all fields are borrowed from the gate. */
struct gate_hooks {
	const char *directory;
	int programs[2]; /* the ingress and the egress program */
	int mark;        /* any BPF object of the gate, to be pinned as a marker file */
};

/* Checks whether the gate can be attached. Returns CODE_NOT_FOUND if there is no such interface,
 * and CODE_UNSUPPORTED if it is not Ethernet. */
enum code gate_can_attach(unsigned index, struct error *error);

/* Attaches the programs to the interface, unless they are attached. */
enum code gate_attach(const struct gate_hooks *hooks, unsigned index, struct error *error);

/* Atomically replaces the programs on each interface recorded in the gate's directory with the
 * programs in `hooks`. Forgets interfaces that are gone. */
enum code gate_reattach(const struct gate_hooks *hooks, struct error *error);

/* Detaches the gate's programs from every interface recorded in the directory, except those in
 * `keep`. Continues after a failure, and reports the last failure. */
enum code gate_detach(const char *directory, const unsigned *keep, size_t keep_count,
                      struct error *error);

/* The gate's program for control groups is attached as links, owned by files in the gate's
 * directory. */

/* Attaches the gate's program to a control group unless it is attached, and sets the slots that
 * apply to the group. `group` is an open directory that the caller keeps. Fails with
 * CODE_UNSUPPORTED or CODE_SYSTEM. */
enum code gate_group_attach(const struct gate_load *load, const char *directory, int group,
                            uint64_t slots, struct error *error);
/* Silences the control groups that have a slot among `expired` and none among `valid`, whatever
 * becomes of the slots, until the next gate_group_attach. */
void gate_group_fence(const struct gate_load *load, const char *directory, uint64_t expired,
                      uint64_t valid);
/* Removes the pinned files of control groups that no longer have processes or sockets. */
void gate_group_forget_gone(const struct gate_load *load, const char *directory);
