/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A console holds up everybody who writes to it while a person selects text in its window. Where
 * standard error is one, the guard and its worker write into a pipe, and a thread of its own copies
 * that to the console.
 */
#pragma once

#include <stdbool.h>

/* --- event_log:
 * The Event Log of Windows. Events are reported only while the program is installed, because the
 * log takes their texts from it.
 */

/* The log takes the texts from the file of this process. False: GetLastError tells why. */
bool event_log_add_source(void);
void event_log_remove_source(void);

/* After this host_log_tell allocates nothing. */
void event_log_begin(void);

/* --- log_file:
 * Where a service, which has no console, writes what it says: failoverd.log beside the
 * configuration. host_log_trim keeps it from growing without end.
 */

/* Opens it to append. Returns a descriptor of the C library, or -1: this process may not write
 * there. */
int log_file_open(void);

struct terminal;

/* Puts the pipe in the place of standard error. NULL: that is no console, and stays as it is. */
struct terminal *terminal_open(void);
/* What was written is copied, for as long as a moment. Accepts NULL. */
void terminal_close(struct terminal *terminal);
