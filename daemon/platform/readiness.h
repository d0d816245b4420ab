/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What an operating system must provide for programs that tell when they are ready: a place to send
 * messages to, and who sent each. It knows no resource, and no message.
 */
#pragma once

#include <stdint.h>
#include <uv.h>

#include "proto/base/error.h"

enum {
	READINESS_BYTES = 4096, /* of a message; a longer one is cut */
	READINESS_VARIABLE_BYTES = 128,
};

struct readiness_socket;

/* From the loop, with a text without zeros. `pid`: of the process that sent it, which may have
 * ended; 0: not known. Its sender may wait until this returns. */
typedef void (*readiness_heard)(void *context, int64_t pid, const char *text);

/* Everybody on this host may send. What is at `path` is replaced. `context` is borrowed until
 * closed. */
enum code readiness_open(struct readiness_socket **readiness, uv_loop_t *loop, const char *path,
                         readiness_heard heard, void *context, struct error *error);
/* The variable by which a program finds the place: "NAME=value". */
const char *readiness_variable(const struct readiness_socket *readiness);
/* Also from `heard`. Accepts NULL. */
void readiness_close(struct readiness_socket *readiness);
