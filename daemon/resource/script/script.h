/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What kinds share whose resources are scripts: three commands, of the operator or of the type
 * (add_commands in config/type.h), and one way up and down. Only those kinds include it.
 */
#pragma once

#include "daemon/resource/clean.h"
#include "daemon/resource/script/task.h"

enum code script_open(struct resource *resource, struct error *error);
void script_close(struct resource *resource);
enum code script_adopt(struct resource *resource, enum group_found *found, struct error *error);
bool script_continues(const struct resource_site *site, const struct config_resource *config,
                      const struct leftover *record);
void script_start(struct resource *resource);
/* After its times have changed: brings the first `status` forward, if that is still to come. */
void script_retime(struct resource *resource);
void script_stop(struct resource *resource);
void script_kill(struct resource *resource, struct span limit);
void script_clear(struct resource *resource);
void script_look(struct resource *resource);
void script_reload(struct resource *resource, struct reload_answer answer);
/* The same records for all of them: a resource may change its type while it is up. */
extern const struct resource_part script_parts[];

/* Of struct resource_ops; a kind adds its dialect and its check. */
#define SCRIPT_OPS_ONCE_STARTED                                                                    \
	.adopt = script_adopt, .continues = script_continues, .stop = script_stop,                 \
	.kill = script_kill, .clear = script_clear, .look = script_look, .reload = script_reload,  \
	.parts = script_parts
#define SCRIPT_OPS                                                                                 \
	.open = script_open, .close = script_close, .start = script_start, SCRIPT_OPS_ONCE_STARTED

/* As `define` of struct resource_part. What site->config does not confirm gets no more rights than
 * the user who can write the record has. */
enum code script_define(const struct resource_site *site, const struct leftover *leftover,
                        struct config_resource *config, struct error *error);
/* As script_clean, for one or more at once. are_down[i] is set once their commands have run. The
 * error is that of the first that may still be up; those of the others are reported. */
enum code script_clean_all(const struct cleaning *cleaning, const struct leftover *leftovers,
                           size_t count, bool *are_down, struct error *error);
/* Stops a script resource left by an earlier incarnation. Blocks for up to its stop_timeout, and
 * interprets the result in the dialect it was started with. On failure it may still be up. */
enum code script_clean(const struct cleaning *cleaning, const struct leftover *leftover,
                       struct error *error);

/* What its commands need, and whether it is down in time and what proves it. */
void script_check(struct check *check, const struct config_resource *config);
/* Whether it is down in time. */
void script_check_time(struct check *check, const struct config_resource *resource);
