/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The configuration of this host and the versions beside it:
 *
 *   failoverd.ini             in use, unless it was edited since
 *   failoverd.ini.applied     a copy of what is in use
 *   failoverd.ini.staged      checked, and not in use yet
 *   failoverd.ini.previous    in use before; a switch back exchanges the two
 *   failoverd.ini.rejected    an edit that a reload has found not to work; a start leaves it alone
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

/* The content of one version of the configuration file. */
struct version {
	size_t length;
	char text[CONFIG_FILE_BYTES];
	char digest[DIGEST_TEXT_BYTES]; /* the digest of the text, including its comments */
	bool is_private; /* tells version_write that other users must not read the file */
};

struct versions {
	char file[FILE_PATH_BYTES]; /* the configuration file, with symbolic links resolved */
	char staged[FILE_PATH_BYTES], previous[FILE_PATH_BYTES], leaving[FILE_PATH_BYTES];
	char applied[FILE_PATH_BYTES], rejected[FILE_PATH_BYTES];
};

/* Computes version->digest from the text. */
void version_seal(struct version *version);
/* Returns the digest by which daemons compare the meaning of configurations, or 0 if the version is
 * unusable. */
uint64_t version_meaning(const struct version *version);
/* Returns the local_digest of the version's configuration, which always covers private values, or 0
 * if the version is unusable. */
uint64_t version_local_meaning(const struct version *version);
/* Reads a version from a file. Returns CODE_NOT_FOUND if the file does not exist. */
enum code version_read(const char *path, struct version *version, struct error *error);
/* Returns the version_local_meaning of a file, or 0 if the file cannot be read or used. */
uint64_t version_read_meaning(const char *path);
/* Replaces the file at `path` as a whole. The new file gets the permissions of the configuration in
 * use, or stricter ones if the version is private. */
enum code version_write(const struct versions *versions, const char *path,
                        const struct version *version, struct error *error);

/* Fills in the paths of all versions of `file`. Changes nothing on disk. */
enum code versions_name(struct versions *versions, const char *file, struct error *error);
/* Prepares for a command that changes the files: locks them until this process exits, and completes
 * what a killed command left unfinished. Returns CODE_EXISTS if another command holds the lock for
 * longer than `patience`. */
enum code versions_open(struct versions *versions, const char *file, struct span patience,
                        struct error *error);

/* Copies the configuration file to `applied`; a different text there becomes the previous version.
 * Needs no lock. Returns CODE_DENIED if this user may not write the copy. */
enum code versions_keep(const char *file, struct error *error);
/* Records that the configuration file is in use now. Does nothing if this user may not write to its
 * directory, and prints a warning after any other failure. */
void applied_keep(const char *file);
/* Records that this edit of the configuration file does not work on this host. The record lasts
 * until an edit is applied. Does nothing if this user may not write to the file's directory. */
void versions_reject(const char *file, const struct version *edit);
/* Returns whether the rejected edit has this local_digest. */
bool versions_is_rejected(const char *file, uint64_t digest);

/* Checks whether versions_switch would succeed now, which must be known before any member
 * switches. */
enum code versions_try_switch(const struct versions *versions, struct error *error);
/* Makes the configuration file private if the staged version is. Used in place of a switch when the
 * file already has the staged text. */
enum code versions_restrict(const struct versions *versions, struct error *error);
/* Puts the staged version in use, and keeps the replaced file as `leaving`. versions_settle must
 * follow: with `is_kept` the switch becomes final, and without it the replaced file is restored. */
enum code versions_switch(const struct versions *versions, struct error *error);
enum code versions_settle(const struct versions *versions, bool is_kept, struct error *error);

/* --- writing a configuration: validated first, readable by the daemon, and atomically */

/* Checks that this host has no configuration file yet. Returns CODE_EXISTS if it has one. */
enum code config_file_is_missing(const char *path, struct error *error);

/* Checks whether the daemon could use this configuration text. `self` is this host's public key, or
 * NULL to select no member. The error is the first finding. */
enum code config_file_try(const char *text, size_t length, const struct public_key *self,
                          struct error *error);

/* Creates the configuration file. Returns CODE_EXISTS, and writes nothing, if the file exists. */
enum code config_file_create(const char *path, const uint8_t *bytes, size_t length,
                             struct error *error);
/* Creates the configuration file with the permissions of a secret key. Returns CODE_EXISTS, and
 * writes nothing, if the file exists. */
enum code config_file_create_private(const char *path, const uint8_t *bytes, size_t length,
                                     struct error *error);
/* Replaces the configuration file. The previous file is kept with the suffix .old, and the new one
 * gets its owner and mode. */
enum code config_file_replace(const char *path, const uint8_t *bytes, size_t length,
                              struct error *error);
