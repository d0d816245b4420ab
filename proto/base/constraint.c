/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One sentence for each kind of constraint; see constraint.h.
 */
#include "proto/base/constraint.h"

#include <stdio.h>

#include "proto/base/setup.h"

void constraint_text(const struct setup *setup, struct constraint constraint,
                     char out[CONSTRAINT_TEXT_BYTES])
{
	static const struct {
		const char *before, *after;
	} texts[CONSTRAINT_KINDS] = {
	    [CONSTRAINT_NEVER_WITH] = {"never on the same node as ", ""},
	    [CONSTRAINT_WITH] = {"allowed only on the node of ", ""},
	    [CONSTRAINT_AFTER] = {"starts after ", ", which is not up"},
	    [CONSTRAINT_CAPACITY] = {"the node has no capacity left next to role ", ""},
	    [CONSTRAINT_LOAD] = {"the capacity of the node is below the load of ", ""},
	    [CONSTRAINT_FOLLOWER] = {"", ", which must run with this role, cannot run there"},
	    [CONSTRAINT_REPLICA] = {"only on a node with a current copy of the data of ", ""},
	    [CONSTRAINT_PRIMARY] = {"a current replica of ", " is preferred to the primary"},
	    [CONSTRAINT_INFLUENCE] =
		{"", ", which must run with this role, can run only on another node"},
	    [CONSTRAINT_STUCK] = {"the stop of ", ", which runs with this role, has not succeeded"},
	};
	out[0] = '\0';
	if (constraint.kind != CONSTRAINT_NONE)
		snprintf(out, CONSTRAINT_TEXT_BYTES, "%s%s%s", texts[constraint.kind].before,
		         setup->roles[constraint.role].name, texts[constraint.kind].after);
}
