#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# Runs a linter on one of the file lists in scripts/lib/linters.sh.
#
# usage: lint.sh LIST TOOL [OPTION...]
set -u
root=$(cd "$(dirname "$0")/../.." && pwd)
cd "$root" || exit 2
# shellcheck source=scripts/lib/prepare.sh
. scripts/lib/prepare.sh
# shellcheck source=scripts/lib/linters.sh
. scripts/lib/linters.sh

if ! has_linter "$2"; then
	echo "skipped: $2 $(pinned_version "$2") is missing; scripts/test gets it with micromamba"
	exit 77
fi
run_on "$@" && exit 0
[[ $2 != clang-format && ${3:-} != format ]] || echo "Run scripts/format to correct the formatting."
exit 1
