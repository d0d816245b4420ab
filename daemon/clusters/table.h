/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The clusters of a witness by what their datagrams call them.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "proto/base/error.h"

struct cluster;

struct table_row {
	uint64_t id;
	struct cluster *cluster; /* borrowed */
};

struct table {
	struct table_row *rows; /* owned; ascending */
	size_t count, room;
};

/* NULL: there is none. */
struct cluster *table_find(const struct table *table, uint64_t id);
/* The id is new. CODE_SYSTEM: out of memory. */
enum code table_add(struct table *table, uint64_t id, struct cluster *cluster, struct error *error);
/* Harmless if there is none. */
void table_remove(struct table *table, uint64_t id);
void table_free(struct table *table);
