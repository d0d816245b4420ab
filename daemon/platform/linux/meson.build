# SPDX-License-Identifier: Apache-2.0
# Everything that knows Linux. meson picks this directory by the host's system.
platform_sources = files(
  '../blocking.c',
  '../common.c',
  '../watchdog_pace.c',
  'address.c',
  'address_check.c',
  'announce.c',
  'apart.c',
  'cgroup.c',
  'child.c',
  'clock.c',
  'confine.c',
  'connections.c',
  'conntrack.c',
  'console.c',
  'containers.c',
  'descendants.c',
  'discard.c',
  'dns_client.c',
  'exposure.c',
  'fallback.c',
  'files.c',
  'firmware.c',
  'flow_targets.c',
  'fsuid.c',
  'guard_channel.c',
  'guard_host.c',
  'guard_watch.c',
  'host_check.c',
  'host_log.c',
  'installation.c',
  'interface.c',
  'kerberos.c',
  'library.c',
  'loop.c',
  'netlink.c',
  'permits.c',
  'ping.c',
  'port_reservation.c',
  'process.c',
  'process_list.c',
  'procfs.c',
  'readiness.c',
  'reboot.c',
  'remains.c',
  'replaced_code.c',
  'routes.c',
  'run_as.c',
  'service_check.c',
  'service_group.c',
  'service_reserve.c',
  'service_undo.c',
  'share.c',
  'sockets.c',
  'spawn.c',
  'starter.c',
  'starter_link.c',
  'subinterface.c',
  'systemd_unit.c',
  'unit_file.c',
  'users.c',
  'watchdog.c',
  'watchdog_fire.c',
)
# A sanitizer traces the process to find leaks, and runs a program to name functions.
platform_sources += custom_target('worker_calls.c', input: 'worker_calls.txt',
  output: 'worker_calls.c', capture: true, command: [find_program('worker_calls.py'), '@INPUT@',
    get_option('b_sanitize') == 'none' ? [] : ['ptrace', 'execve', 'fork', 'getdents']])

# The packet gate: a program for the kernel, compiled by clang and embedded. Without clang or libbpf
# gate_absent.c replaces it; also on 32 bits, where a lease end could be read half-written.
mnl = dependency('libmnl')
platform_dependencies = [mnl]
platform_headers = []
program_resources = {}
if get_option('static')
  platform_sources += files('service_manager_absent.c')
  foreach name : ['failoverd', 'failoverd-tools']
    program_resources += {name: files('names_static.c')}
  endforeach
else
  platform_sources += files('systemd_bus.c', 'service_manager.c', 'unit_stop.c')
  platform_dependencies += dependency('libsystemd').partial_dependency(compile_args: true,
    includes: true)
endif
gate_bpf = dependency('libbpf', version: '>=1.0', required: get_option('gate'))
gate_clang = find_program('clang-22', 'clang', version: '>=22', required: get_option('gate'))
gate_flags = ['-target', host_machine.endian() == 'big' ? 'bpfeb' : 'bpfel', '-ffreestanding',
  '-std=gnu23', '-O2', '-g', '-fdebug-compilation-dir=.', '-Wall', '-Wextra', '-I',
  meson.project_source_root(), '-ffile-prefix-map=' + meson.project_source_root() + '=.',
  '-idirafter', '/usr/include' / host_machine.cpu_family() + '-linux-gnu']
gate_is_possible = gate_bpf.found() and gate_clang.found() and cc.sizeof('void *') == 8
if get_option('werror')
  gate_flags += '-Werror'
endif
if gate_is_possible
  gate_trial = run_command(gate_clang, gate_flags, '-fsyntax-only', files('gate.bpf.c'),
    check: get_option('gate').enabled())
  gate_is_possible = gate_trial.returncode() == 0
endif
if gate_is_possible
  gate_object = custom_target('gate.bpf.o', input: 'gate.bpf.c', output: 'gate.bpf.o',
    depfile: 'gate.bpf.o.d',
    command: [gate_clang, gate_flags, '-MD', '-MF', '@DEPFILE@', '-c', '@INPUT@', '-o', '@OUTPUT@'])
  gate_program = custom_target('gate_program.c', input: gate_object, output: 'gate_program.c',
    capture: true, command: [find_program('embed.py'), '@INPUT@', 'gate_program',
      'daemon/platform/linux/gate_load.h'])
  platform_sources += files('gate.c', 'gate_attach.c', 'gate_load.c')
  platform_sources += gate_program
  platform_dependencies += gate_bpf
else
  platform_sources += files('../gate_absent.c', 'gate_unbuilt.c')
endif
summary('packet gate', gate_is_possible, bool_yn: true)

# Certificates need only the headers of libcrypto. A static program cannot load it.
libcrypto = dependency(get_option('static') ? '' : 'libcrypto', required: false)
has_x509 = libcrypto.found()
platform_sources += has_x509 ? files('x509.c') : files('../x509_absent.c')
platform_dependencies += libcrypto.partial_dependency(compile_args: true, includes: true)
summary('certificates', has_x509, bool_yn: true)

# Likewise, HTTP needs only the headers of libcurl.
curl = dependency(get_option('static') ? '' : 'libcurl', required: false)
if curl.found()
  platform_sources += files('http.c', 'http_tag.c', 'libcurl.c', 'tls.c')
else
  platform_sources += files('../http_absent.c')
endif
platform_dependencies += curl.partial_dependency(compile_args: true, includes: true)
summary('web probes and witnesses', curl.found(), bool_yn: true)
