# SPDX-License-Identifier: Apache-2.0
# Everything that knows Linux. meson picks this directory by the host's system.
platform_sources = files(
  '../harden.c',
  '../library.c',
  '../secret_line.c',
  'above.c',
  'access.c',
  'address.c',
  'announce.c',
  'apart.c',
  'ask.c',
  'child.c',
  'childadopt.c',
  'childgroup.c',
  'childlimit.c',
  'childstart.c',
  'clock.c',
  'credentials.c',
  'dns_client.c',
  'files.c',
  'filter.c',
  'frame.c',
  'guard_channel.c',
  'guard_host.c',
  'hold.c',
  'host.c',
  'host_log.c',
  'host_requests.c',
  'installation.c',
  'latency.c',
  'launch.c',
  'leftover.c',
  'link.c',
  'manager.c',
  'netlink.c',
  'news.c',
  'own.c',
  'packet_sockets.c',
  'pages.c',
  'path.c',
  'procfs.c',
  'programs.c',
  'readiness.c',
  'reboot.c',
  'registry.c',
  'rivals.c',
  'route.c',
  'sandbox.c',
  'secondaries.c',
  'secret.c',
  'self.c',
  'service_group.c',
  'services.c',
  'services_remedy.c',
  'settings.c',
  'shared.c',
  'sockaddr.c',
  'socket.c',
  'standin.c',
  'stop_commands.c',
  'timedaemon.c',
  'unit_facts.c',
  'unit_names.c',
  'wakeup.c',
  'watch.c',
  'watchdog.c',
)

# The packet gate: a program for the kernel, compiled by clang and embedded. Without clang or libbpf
# gate_absent.c stands in its place; also on 32 bits, where a lease end could be read half-written.
mnl = dependency('libmnl')
platform_dependencies = [mnl]
platform_headers = []
program_resources = []
if get_option('static')
  platform_sources += files('service_manager_absent.c')
  program_resources += files('names_static.c')
else
  platform_sources += files('sd_bus.c', 'service_manager.c', 'unit_links.c', 'unit_shutdown.c')
  platform_dependencies += dependency('libsystemd').partial_dependency(compile_args: true,
    includes: true)
endif
gate_bpf = dependency('libbpf', version: '>=1.0', required: get_option('gate'))
gate_clang = find_program('clang', required: get_option('gate'))
gate_flags = ['-target', host_machine.endian() == 'big' ? 'bpfeb' : 'bpfel', '-ffreestanding',
  '-std=gnu11', '-O2', '-g', '-fdebug-compilation-dir=.', '-Wall', '-Wextra', '-I',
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
      'daemon/platform/linux/gate_program.h'])
  platform_sources += files('gate.c', 'gate_filter.c', 'gate_group.c', 'gate_hook.c',
    'gate_load.c', 'gate_name.c', 'gate_pin.c')
  platform_sources += gate_program
  platform_dependencies += gate_bpf
else
  platform_sources += files('../gate_absent.c', 'gate_unbuilt.c')
endif
summary('packet gate', gate_is_possible, bool_yn: true)
