/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The sentences of the status document: how bad each is, and in which order they are shown. The
 * sections of the document add them in any order.
 */
#pragma once

#include <cjson/cJSON.h>

/* Arrays of sentences. */
struct status_verdict {
	/* A member that is away or holds back. No fault of the cluster by itself: it is shown above
	 * its consequences, or else above the outages, or else as a warning. */
	cJSON *causes;
	cJSON *consequences; /* not healthy: there is no quorum, or a role lacks an owner */
	cJSON *problems;     /* not healthy, for a reason that the sentence names */
	cJSON *outages;      /* degraded: one more failure would be an outage */
	cJSON *risks;        /* degraded for another reason */
	cJSON *warnings;     /* everything else that an operator should know */
};

/* Adds the members of the verdict to `document`, without their values. The lists are valid until
 * status_verdict_close, which must follow. */
struct status_verdict status_verdict_open(cJSON *document);
/* Sorts the sentences into the document, and sets what follows from them. */
void status_verdict_close(const struct status_verdict *verdict, cJSON *document);

/* The list for a fault that degrades the cluster and may also be why a role is down. Only after
 * the consequences have been added. */
cJSON *status_verdict_faults(const struct status_verdict *verdict);
