#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Expected: an OCF agent whose meta-data calls a parameter required refuses `validate-all` without
# it, with exit code 6 (not configured), so that a configuration can be checked before it is used.
# Actual: ocf:heartbeat:anything requires `binfile`, the program to run, and without it
# `validate-all` exits 0: it asks the shell for `test -x` without a file, which is true. Only the
# meta-data tells what is missing.
# Seen with resource-agents 4.12.0 of Debian 12.
# shellcheck source=tests/real/assumptions/common.sh
. "$(dirname "$0")/common.sh"

agent=/usr/lib/ocf/resource.d/heartbeat/anything
need "$agent"

ask() {
	env -i PATH="$PATH" OCF_ROOT=/usr/lib/ocf HA_RSCTMP="$work" OCF_RESOURCE_INSTANCE=test \
		"$agent" "$1"
}

required=$(ask meta-data | sed -n 's/.*<parameter name="\([^"]*\)".* required="1".*/\1/p')
code=0
ask validate-all || code=$?
echo "required: $required"
echo "validate-all without it: exit code $code"
[ "$required" = binfile ] && [ "$code" = 0 ]
