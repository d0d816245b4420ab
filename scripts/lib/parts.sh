# SPDX-License-Identifier: Apache-2.0
# The parts of scripts/test: which belong to which set, what each needs and what it runs. To be
# sourced with $root and $logs set. A part is smaller in the sets `quick` and `ci`: see $set.
# shellcheck shell=bash disable=SC2034,SC2154

# Parts that compute come first. Parts with real clocks begin when those have ended. A name with a
# dash is a piece of the part before the dash. In ci the longest of each list are started first.
# Sanitized daemons both compute and have real clocks, so ci runs nothing beside them.
alone_ci=(sanitizers)
computing_quick=(unit-pure golden tidy scenario sim)
waiting_quick=(netns)
computing_ci=(unit-pure golden tidy scenario windows-pure sanitizers-pure contracts systemd-image
	mutants sim search)
waiting_ci=(windows systemd netns chaos drivers powershell)
computing_release=(unit-pure golden tidy scenario sim search model contracts clang fuzz
	sanitizers-pure windows-pure mutants-generated)
waiting_release=(unit program sanitizers windows gate_silence netns netns-alone systemd services
	drivers powershell mixed chaos mutants packages vm versions stores domain routed keepalived
	agents fresh)
# The soak is in no set, and runs only by name.
computing_named=("${computing_release[@]}")
waiting_named=("${waiting_release[@]}" soak)

# The suites of meson and the directories of pytest. tests/tidy/parts.py checks that they leave out
# no test.
declare -A suite_of=([unit-pure]=pure [unit]=unit [program]=program [golden]=golden [tidy]=tidy
	[scenario]=scenario [sim]=sim [search]=search [gate_silence]=timing)
declare -A directory_of=([netns]=tests/netns [netns-alone]=tests/netns [systemd]=tests/systemd
	[services]=tests/systemd [mixed]=tests/mixed [chaos]=tests/chaos
	[packages]=tests/packages [vm]=tests/vm [versions]=tests/netns/versions [domain]=tests/netns/domain
	[stores]=tests/netns/stores [agents]=tests/netns/heavy [powershell]=tests/powershell
	[routed]=tests/netns/routed [keepalived]=tests/netns/keepalived [drivers]=tests/drivers
	[fresh]=tests/fresh [soak]=tests/systemd/soak)

processors=$(nproc)
# Seconds for each test of Check, whose own limit of 4 s is near where machines are busy.
export CK_DEFAULT_TIMEOUT=60

# packages_of PART: beyond those that every part needs, one on each line.
packages_of() {
	local -a list=()
	[ "$set" != quick ] || return 0
	case $1 in
	unit-pure | golden | scenario | sim | clang | fuzz | sanitizers-pure | gate_silence | tidy) ;;
	search | powershell | contracts) ;;
	mutants-generated) list=(clang python3-clang) ;;
	model) list=(spin) ;;
	windows*) list=("${packages_windows[@]}") ;;
	systemd* | services | soak)
		list=("${packages_containers[@]}" "${packages_test[@]}" "${packages_writers[@]}")
		;;
	mixed) list=("${packages_containers[@]}" "${packages_windows[@]}") ;;
	fresh) list=("${packages_containers[@]}" debian-archive-keyring) ;;
	packages) list=("${packages_packages[@]}") ;;
	vm) list=("${packages_machines[@]}" "${packages_containers[@]}" "${packages_writers[@]}"
		"${packages_test[@]}") ;;
	agents) list=("${packages_machines[@]}" "${packages_test[@]}") ;;
	drivers) list=("${packages_drivers[@]}") ;;
	netns | mutants | versions)
		list=("${packages_test[@]}" "${packages_drivers[@]}" "${packages_writers[@]}")
		list+=(btrfs-progs)
		;;
	stores) list=("${packages_stores[@]}" "${packages_test[@]}") ;;
	*) list=("${packages_test[@]}") ;;
	esac
	[ ${#list[@]} -eq 0 ] || printf '%s\n' "${list[@]}"
}

# install_for PART...
install_for() {
	local name
	local -a more
	mapfile -t more < <(for name in "$@"; do packages_of "$name"; done | sort -u)
	need_packages "${packages_build[@]}" "${packages_gate[@]}" "${packages_lab[@]}" \
		"${packages_runners[@]}" ${more[@]+"${more[@]}"}
	[[ ! " $* " =~ \ (clang|fuzz|sanitizers|sanitizers-pure)\  ]] || need_clang_runtime
	[[ " ${more[*]:-} " != *" ipmitool "* ]] || need_fence_agent
	[[ ! " $* " =~ \ (program|sanitizers)\  ]] || need_if_offered chromium
	[[ " $* " != *" contracts "* ]] || need_if_offered frama-c-base why3 cvc4
	[[ " $* " != *" stores "* ]] || need_conda object-stores "${conda_object_stores[@]}"
	[[ " $* " != *" drivers "* || $set = ci ]] || need_conda valkey "${conda_valkey[@]}"
	[[ ! " $* " =~ \ (drivers|services)\  || $set = ci ]] || for name in "${conda_postgresql[@]}"; do
		need_conda "postgresql-${name%.*}" "postgresql=$name"
	done
	[[ ! " $* " =~ \ (powershell|mixed)\  ]] || need_conda powershell "${conda_powershell[@]}"
}

# --- meson

run_suite() { meson_part build --suite "${suite_of[$part]}" "$@"; }

part_unit-pure() { run_suite; }
part_golden() { run_suite; }
part_tidy() { run_suite; }
part_scenario() { run_suite; }
part_gate_silence() { run_suite; }
# Most of these programs wait for something most of the time.
part_unit() { run_suite --no-suite pure --num-processes $((3 * processors)); }
part_program() { run_suite --num-processes $((2 * processors)); }

# simulate TAKEOVERS FIRST [PROFILE [OPTION]]: one simulation for each processor, each with seeds of
# its own. Adds to `counted` and sets `code`.
simulate() {
	local n child out=$log.$2${3:+.$3}${4:-}
	local -a simulations=()
	for ((n = 0; n < processors; n++)); do
		build/tests/sim/sim ${3:+--profile "$3"} ${4:+"$4"} --first $(($2 + 1000000 * n)) \
			--takeovers $((($1 + processors - 1) / processors)) >"$out.$n" 2>&1 &
		simulations+=($!)
		counted+=(sim "$out.$n")
	done
	for child in "${simulations[@]}"; do
		wait "$child" || code=$?
	done
	for ((n = 0; n < processors; n++)); do
		cat "$out.$n" >>"$log"
	done
}

# The same for every run with these sources, and different after a change.
seed_of_sources() {
	local state
	state=$(state_of_sources)
	printf '%d' $((16#0${state:0:8} + 1))
}

# The suite of meson shows that the simulator finds planted faults.
part_sim() {
	local code=0 result=build/meson-logs/sim.json seed
	local -a counted=()
	if [ "$set" != quick ]; then
		seed=$(seed_of_sources)
		rm -f "$result"
		meson test -C build --no-rebuild --print-errorlogs --logbase sim \
			--suite "${suite_of[sim]}" >>"$log" 2>&1 || code=$?
		counted=(meson "$result")
	fi
	case $set in
	quick)
		simulate 5000 1
		;;
	ci)
		simulate 10000 "$seed"
		simulate 10000 "$seed" changing
		simulate 2000 "$seed" random-policy
		simulate 5000 "$seed" replicas
		simulate 2000 "$seed" "" --sealed
		;;
	*) # includes the seeds of ci, or a release could fail its own ci
		simulate 100000 1
		simulate 10000 "$seed"
		simulate 50000 "$seed" changing
		simulate 50000 "$seed" random-policy
		simulate 200000 1 replicas
		simulate 5000 "$seed" replicas
		simulate 30000 "$seed" "" --sealed
		simulate 10000 "$seed" changing --sealed
		;;
	esac
	tally "$code" "${counted[@]}"
}

part_search() {
	if [ "$set" = ci ]; then run_suite --no-suite long; else run_suite; fi
}

part_model() {
	if ! command -v spin >/dev/null; then
		skip "spin is not installed"
		return
	fi
	python3 tests/model/check.py >>"$log" 2>&1
	tally $? model "$log"
}

part_contracts() {
	local program
	local -a which=()
	for program in frama-c why3 cvc4; do
		if ! command -v $program >/dev/null; then
			skip "$program is not installed"
			return
		fi
	done
	[ "$set" != ci ] || which=(--short)
	python3 tests/contracts/check.py ${which[@]+"${which[@]}"} >>"$log" 2>&1
	tally $? contracts "$log"
}

part_mutants() {
	local -a which=()
	[ "$set" != ci ] || which=(--pure)
	python3 tests/mutants/mutants.py ${which[@]+"${which[@]}"} >>"$log" 2>&1
	tally $? mutants "$log"
}

part_mutants-generated() {
	if /usr/bin/python3 tests/mutants/generated.py >>"$log" 2>&1; then
		report 1 0 0
	else
		fail
	fi
}

# --- clang

# One build for all that clang is needed for. Reports name lines, for which the least debug
# information (-g1) is enough. If it fails, the part has been reported.
build_sanitized() {
	local -a targets=()
	[ "$set" != ci ] || targets=(meson-test-prereq tests/lab/tools/flood) # not the fuzzers
	if ! command -v clang >/dev/null; then
		skip "clang is not installed"
		return 1
	fi
	CC=clang build build-sanitized -Doptimization=1 -Ddebug=false -Dc_args=-g1 \
		-Db_sanitize=address,undefined -Db_lundef=false -Dfuzzers=true 2>>"$log" && return
	fail
	return 1
}

part_clang() { build_sanitized && report 1 0 0; }

part_fuzz() {
	build_sanitized || return
	tests/fuzz/run 10 build-sanitized >>"$log" 2>&1
	tally $? fuzz "$log"
}

# with_reports COMMAND...: the sanitizers write into $reports, so that a report counts even if it
# comes from a process that no test watches. Such a process may run as any user.
with_reports() {
	local open code
	open=$(mktemp -d) && chmod 1777 "$open" || return
	# At real-time priority a daemon that the sanitizers make slow keeps all others waiting.
	! setpriv --bounding-set -sys_nice true 2>/dev/null ||
		set -- setpriv --bounding-set -sys_nice "$@"
	# Where llvm-symbolizer is missing, another program finds the lines.
	ASAN_OPTIONS=allow_addr2line=1:log_exe_name=1:log_path=$open/report \
		UBSAN_OPTIONS=log_exe_name=1:log_path=$open/report "$@"
	code=$?
	find "$open" -type f -exec cp -p {} "$reports" \;
	rm -rf "$open"
	return $code
}

# sanitized OPTION...
sanitized() {
	local reports=$logs/$part.reports
	local -a wrapper=(with_reports)
	build_sanitized || return
	rm -rf "$reports" && mkdir "$reports"
	meson_part build-sanitized "$@"
}

part_sanitizers-pure() {
	local -a suites=(--suite pure --suite golden)
	[ "$set" = ci ] || suites+=(--suite scenario --suite sim)
	sanitized "${suites[@]}"
}

# With more at a time, a reload of a sanitized daemon can take longer than its lease.
part_sanitizers() {
	sanitized --suite unit --suite program --no-suite pure --num-processes "$processors"
}

# --- Windows

# If it fails, the part has been reported.
build_windows() {
	{ compgen -G 'subprojects/libuv-*/' >/dev/null || scripts/fetch-sources &>>"$log"; } &&
		build build-windows --cross-file scripts/cross/mingw64.ini -Ddebug=false 2>>"$log" &&
		return
	fail
	return 1
}

# under_wine OPTION...
under_wine() {
	local -a wrapper=(tests/windows/session build-windows/wine)
	build_windows || return
	if command -v wine >/dev/null; then
		FAILOVERD_BUILD=$root/build meson_part build-windows "$@"
	else
		skip "wine is not installed"
	fi
}

part_windows-pure() {
	local -a suites=(--suite pure --suite golden)
	[ "$set" = ci ] || suites+=(--suite scenario)
	under_wine "${suites[@]}"
}


# Services that an earlier run has deleted can remain in its prefix, and their names are taken.
part_windows() {
	rm -rf build-windows/wine
	under_wine --no-suite pure --no-suite golden --no-suite scenario
}

# --- pytest

run_directory() { pytest_part "${directory_of[$part]}" "$@"; }

# Each test has machines of its own, and waits for them most of the time.
part_netns() {
	local -A marks=([quick]=smoke [ci]="(smoke or ci) and not alone")
	run_directory -m "${marks[$set]:-not alone}" --numprocesses $((2 * processors))
}

part_netns-alone() { run_directory -m alone; }

# Collecting the tests makes the system for the containers, which takes a minute.
part_systemd-image() {
	local python
	local -x FAILOVERD_BUILD=$root/build PYTHONDONTWRITEBYTECODE=1
	if python=$(python_with_pytest) &&
		"$python" -m pytest -q --collect-only "${directory_of[systemd]}" >>"$log" 2>&1; then
		report 0 0 0
	else
		fail
	fi
}

# Here tests share machines, and conftest.py says which.
part_systemd() {
	local -A marks=([ci]="smoke or ci")
	run_directory -m "${marks[$set]:-not own_machines}"
}

part_services() {
	local -A faults=([release]=100)
	FAILOVERD_CAMPAIGN_FAULTS=${FAILOVERD_CAMPAIGN_FAULTS:-${faults[$set]:-}} \
		run_directory -m own_machines
}

# Its log has a line for each minute.
part_soak() { run_directory -s; }

part_mixed() { build_windows && run_directory; }

part_chaos() {
	local -A seeds=([ci]=4)
	FAILOVERD_CHAOS_SEEDS=${FAILOVERD_CHAOS_SEEDS:-${seeds[$set]:-200}} \
		run_directory --numprocesses $((2 * processors))
}

part_drivers() {
	local -A marks=([ci]=ci)
	run_directory -m "${marks[$set]:-}" --numprocesses "$processors"
}

# They build the earlier version by themselves.
part_versions() { run_directory; }
part_agents() { run_directory; }
part_domain() { run_directory; }
part_routed() { run_directory --numprocesses "$processors"; }
part_keepalived() { run_directory --numprocesses $((4 * processors)); }
part_stores() { run_directory; }
part_powershell() { run_directory; }
part_packages() { run_directory; }

part_fresh() {
	run_directory -s
	sed -n 's/^time: /  /p' "$log"
}

# Builds machines of its own; 77: it cannot here, and says why.
part_vm() {
	local result=$logs/vm.xml code
	rm -f "$result"
	FAILOVERD=$root/build/daemon/failoverd "${directory_of[vm]}/run" "$root/build/vm" \
		--junitxml "$result" >>"$log" 2>&1
	code=$?
	if [ $code -eq 77 ]; then
		skip "$(sed -n 's/^skipped: //p' "$log" | tail -n 1)"
	else
		tally $code junit "$result"
	fi
}
