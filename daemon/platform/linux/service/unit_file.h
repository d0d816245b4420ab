/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Reads a few settings from unit files, for the generator, which cannot ask systemd. Generated
 * units and most specifiers are not understood, so a start compares the result with systemd's.
 */
#pragma once

#include "daemon/platform/service_manager.h"

/* Has a link for each trigger, whose target is the name of the unit that runs the trigger's jobs.
 * The guard reads these links, since it can neither ask systemd nor wait for a disk. */
#define UNIT_TRIGGERS  "failoverd.triggers"
#define UNIT_GENERATED "/run/systemd/generator"

/* Calls `found` for each word of each assignment to `key`, in the unit's file and its drop-ins. */
void unit_file_words(const char *unit, const char *key,
                     void (*found)(void *context, const char *word), void *context);
/* Writes the last word that is assigned to `key`, or "". */
void unit_file_value(const char *unit, const char *key, char value[SERVICE_ID_BYTES]);
/* Calls `found` for each unit that a start of this unit pulls in directly. */
void unit_file_wants(const char *unit, void (*found)(void *context, const char *other),
                     void *context);

/* Writes the name of the service that a timer, socket or path starts. For a socket with Accept=yes
 * it is the slice of its connections, or "" if they share their slice with other units. */
void unit_file_triggered(const char *trigger, char unit[SERVICE_ID_BYTES]);
/* Writes the name of the unit that has the processes of `unit`: for a trigger, what the generator
 * has found with unit_file_triggered, and otherwise `unit` itself. Waits for no disk. */
void unit_with_processes(const char *unit, char out[SERVICE_ID_BYTES]);
