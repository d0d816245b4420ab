/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What a member reports about other nodes. fence.c and quarantine.c have the rules.
 */
#pragma once

#include <stdint.h>

/* A member that was off at some moment after it was last heard in this incarnation or an earlier
 * one. */
struct fenced {
	uint64_t member;
	uint32_t incarnation;
	/* Before this page was made, rounded up: the sender asked for it to be switched off, and
	 * after that it was confirmed to be off. */
	uint32_t ago_ms;
};

/* How often a node has dropped out of the cluster and returned. */
struct dropout_report {
	uint64_t member;  /* 0: there is no report */
	uint32_t counter; /* orders the reports about that member */
	uint8_t count;    /* 0: an operator has cleared them */
	uint32_t ago_ms;  /* since `count` last changed, rounded down */
};
