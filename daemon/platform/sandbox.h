/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What an operating system must provide for `check`, part three: to ask where the daemon would run
 * if its manager of services started it now. Blocks, for at most SANDBOX_WAIT_S.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/base/error.h"

enum { SANDBOX_WAIT_S = 60 };

struct sandbox_call {
	const char *const *words; /* of this program's command line, the last one NULL */
	/* The daemon's directories, which the unit would make: they can be written to. */
	const char *state, *run;
	const char *file; /* passed on even if the unit cannot read it; NULL: none */
	bool is_quiet;    /* what it says is not printed */
	/* It begins as the administrator, so that platform_stand_in can give it the user and the
	 * mounts of the running daemon. The unit supplies the rest, such as its system call
	 * filter. */
	bool stands_in;
};

/*
 * Runs this program again with these words, as the user and in the sandbox of the daemon's unit,
 * and prints what it says. CODE_OK: it ran, and `exit_code` is how it ended. CODE_SYSTEM: such a
 * sandbox cannot be made; `text` says why, and the unit will fail alike. CODE_UNSUPPORTED: there is
 * no such unit, nobody who could be asked, or no right to.
 */
enum code sandbox_run(const struct sandbox_call *call, int *exit_code, struct error *text);

/* Whether the unit was changed after its daemon was started, which keeps what it had until it
 * is restarted. False where nobody can tell. */
bool sandbox_is_outdated(void);

/* Whether the process belongs to the daemon's unit. */
bool sandbox_has(int64_t pid);

/* Whether this process was started by sandbox_run. */
bool sandbox_is_here(void);
/* Where this process finds the file: there, unless it was handed over. */
const char *sandbox_file(const char *path);
