/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The configuration of this host and the versions beside it:
 *
 *   failoverd.ini             in use, unless it was edited since
 *   failoverd.ini.applied     a copy of what is in use
 *   failoverd.ini.staged      checked, and not in use yet
 *   failoverd.ini.previous    in use before; a switch back exchanges the two
 *   failoverd.ini.leaving     only during a switch: a second name of what was in use
 *   failoverd.ini.lock        held by the command that changes the file
 *
 * At every moment each name stands for a whole file or for none. A command that was killed leaves a
 * state that versions_open completes. Blocks on
 * the disk.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "config/config.h"
#include "daemon/io/file.h"
#include "proto/base/clock.h"
#include "proto/base/error.h"

enum { DIGEST_TEXT_BYTES = 20 };

/* The bytes of one version. */
struct version {
	size_t length;
	char text[CONFIG_FILE_BYTES];
	char digest[DIGEST_TEXT_BYTES]; /* of these bytes: comments count, too */
	bool is_private;                /* for version_write: other users must not read it */
};

struct versions {
	char file[FILE_PATH_BYTES]; /* where a symbolic link leads */
	char staged[FILE_PATH_BYTES], previous[FILE_PATH_BYTES], leaving[FILE_PATH_BYTES];
	char applied[FILE_PATH_BYTES];
};

/* Sets `digest` by the text. */
void version_seal(struct version *version);
/* What it means, as daemons compare configurations; 0: it cannot be used. */
uint64_t version_meaning(const struct version *version);
/* The same as a local_digest, which always covers private values. */
uint64_t version_local_meaning(const struct version *version);
/* CODE_NOT_FOUND: there is no such file. */
enum code version_read(const char *path, struct version *version, struct error *error);
/* The version_local_meaning of a file; 0: it cannot be read or used. */
uint64_t version_read_meaning(const char *path);
/* Replaces the file as a whole; it gets the rights of the file in use, or fewer if private. */
enum code version_write(const struct versions *versions, const char *path,
                        const struct version *version, struct error *error);

/* The names. Changes nothing. */
enum code versions_name(struct versions *versions, const char *file, struct error *error);
/* For a command that changes files: locks them until this process ends, and completes what a killed
 * command left. CODE_EXISTS: another command has had them for longer than `patience`. */
enum code versions_open(struct versions *versions, const char *file, struct span patience,
                        struct error *error);

/* Copies the file to `applied`; a different text there becomes the previous version. Needs no lock.
 * CODE_DENIED: this user may not. */
enum code versions_keep(const char *file, struct error *error);
/* Records that the file is in use now. Does nothing for a user who may not write beside it, and
 * prints a warning after any other failure. */
void applied_keep(const char *file);

/* Whether versions_switch would succeed now, to be known before any member switches. */
enum code versions_try_switch(const struct versions *versions, struct error *error);
/* In place of a switch, where the file has the staged text already: makes it private if that is. */
enum code versions_restrict(const struct versions *versions, struct error *error);
/* Puts the staged version in use; what it replaces is `leaving` then. versions_settle must follow:
 * `is_kept` if the switch counts, else what was in use comes back. */
enum code versions_switch(const struct versions *versions, struct error *error);
enum code versions_settle(const struct versions *versions, bool is_kept, struct error *error);

/* --- writing a configuration: validated first, readable by the daemon, and atomically */

/* CODE_EXISTS: this host has one. */
enum code config_file_is_missing(const char *path, struct error *error);

/* Whether the daemon could use it; `self` as for config_load. The error is the first finding. */
enum code config_file_try(const char *text, size_t length, const struct public_key *self,
                          struct error *error);

/* CODE_EXISTS: nothing is written. */
enum code config_file_create(const char *path, const uint8_t *bytes, size_t length,
                             struct error *error);
/* The same with the rights of a secret key. */
enum code config_file_create_private(const char *path, const uint8_t *bytes, size_t length,
                                     struct error *error);
/* Keeps the one before with the ending .old, and gives the new one its owner and mode. */
enum code config_file_replace(const char *path, const uint8_t *bytes, size_t length,
                              struct error *error);
