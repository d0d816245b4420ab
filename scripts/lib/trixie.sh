# SPDX-License-Identifier: Apache-2.0
# Reaches the archive of Debian 13 where this host gets its own packages from, and changes nothing of
# apt's own. To be sourced.
# shellcheck shell=bash

release=trixie

# Where this host gets Debian's packages from; nothing if it does not.
debian_repository() {
	# shellcheck disable=SC2016 # for apt, not for the shell
	apt-get indextargets --format '$(ORIGIN) $(LABEL) $(REPO_URI)' |
		sed -n 's/^Debian Debian //p' | head -n 1
}

# open_archive deb|deb-src DIRECTORY: sets `apt` to an apt-get that keeps its files in the
# directory, and for which no package is installed.
open_archive() {
	local keys=/usr/share/keyrings/debian-archive-keyring.gpg address
	address=$(debian_repository)
	[ -n "$address" ] || {
		echo "$0: apt knows no repository of Debian: use a Debian host, and run apt-get update" >&2
		return 1
	}
	mkdir -p "$2/lists/partial" "$2/archives/partial"
	echo "$1 [signed-by=$keys] $address $release main" >"$2/sources.list"
	: >"$2/status"
	apt=(apt-get -qq -o "Dir::Etc::sourcelist=$2/sources.list" -o Dir::Etc::sourceparts=/dev/null
		-o "Dir::State::lists=$2/lists" -o "Dir::State::status=$2/status"
		-o "Dir::Cache::archives=$2/archives" -o Dir::Cache::pkgcache= -o Dir::Cache::srcpkgcache=
		-o APT::Sandbox::User=root -o Debug::NoLocking=1 -o Acquire::Retries=3)
	"${apt[@]}" update
}
