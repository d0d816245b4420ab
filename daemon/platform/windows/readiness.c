/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Programs of Windows have no common way to tell that they are ready.
 */
#include "daemon/platform/readiness.h"

enum code readiness_open(struct readiness_socket **readiness, uv_loop_t *loop, const char *path,
                         readiness_heard heard, void *context, struct error *error)
{
	(void)readiness;
	(void)loop;
	(void)path;
	(void)heard;
	(void)context;
	return error_set(error, CODE_UNSUPPORTED,
	                 "programs of Windows cannot tell when they are ready: use `probe` instead "
	                 "of `ready = notify`");
}

const char *readiness_variable(const struct readiness_socket *readiness)
{
	(void)readiness; /* none was ever opened */
	return "";
}

void readiness_close(struct readiness_socket *readiness)
{
	(void)readiness;
}
