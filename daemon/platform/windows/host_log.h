/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The destinations of the log on Windows.
 *
 * A console blocks all writers while text is selected in its window. If standard error is a
 * console, guard and worker write into a pipe, which a thread copies to the console.
 */
#pragma once

/* The Event Log. Events are reported only while the program is installed, because the Event Log
 * reads their texts from the program file. */

/* Registers this process's program file as the source of event texts. Returns false on failure; see
 * GetLastError. */
bool event_log_add_source(void);
void event_log_remove_source(void);

/* Prepares the Event Log, so that host_log_write allocates nothing afterwards. */
void event_log_begin(void);

/* A service has no console, and writes to failoverd.log beside the configuration. host_log_trim
 * bounds its size. */

/* Opens failoverd.log for appending. Returns a C library descriptor, or -1 if this process may not
 * write there. */
int log_file_open(void);

struct terminal;

/* Replaces standard error with a pipe that a thread copies to the console. Returns NULL and changes
 * nothing if standard error is not a console. */
struct terminal *terminal_open(void);
/* Restores standard error, and waits briefly for pending output to be copied. Accepts NULL. */
void terminal_close(struct terminal *terminal);
