/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The destinations of the log on Windows.
 *
 * A console blocks all writers while text is selected in its window. If standard error is one,
 * guard and worker write into a pipe, which a thread copies to the console.
 */
#pragma once

#include <stdbool.h>

/* The Event Log. Events are reported only while the program is installed, because the log takes
 * their texts from it. */

/* The log takes the texts from the file of this process. False: GetLastError has the reason. */
bool event_log_add_source(void);
void event_log_remove_source(void);

/* After this host_log_write allocates nothing. */
void event_log_begin(void);

/* A service has no console, and writes to failoverd.log beside the configuration. host_log_trim
 * bounds its size. */

/* Opens it to append. Returns a descriptor of the C library, or -1: this process may not write
 * there. */
int log_file_open(void);

struct terminal;

/* Puts the pipe in the place of standard error. NULL: that is no console, and stays as it is. */
struct terminal *terminal_open(void);
/* What was written is copied, for as long as a moment. Accepts NULL. */
void terminal_close(struct terminal *terminal);
