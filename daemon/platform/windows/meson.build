# SPDX-License-Identifier: Apache-2.0
# Everything that knows Windows. meson picks this directory by the host's system.
platform_sources = files(
  '../blocking.c',
  '../common.c',
  '../gate_absent.c',
  'address.c',
  'address_check.c',
  'announce.c',
  'canary.c',
  'child.c',
  'child_output.c',
  'clock.c',
  'connections.c',
  'conntrack.c',
  'console.c',
  'containers.c',
  'crypt32.c',
  'directory_check.c',
  'dns_api.c',
  'dns_client.c',
  'expiry_trial.c',
  'fallback.c',
  'file_names.c',
  'files.c',
  'filter.c',
  'firewall.c',
  'firmware.c',
  'gate.c',
  'guard_channel.c',
  'guard_host.c',
  'guard_watch.c',
  'host_check.c',
  'host_log.c',
  'http.c',
  'iis.c',
  'imports.c',
  'installation.c',
  'interface.c',
  'job.c',
  'kept_logons.c',
  'kept_ports.c',
  'kerberos.c',
  'library.c',
  'logon.c',
  'loop.c',
  'lsa.c',
  'pem.c',
  'ping.c',
  'port_reservation.c',
  'private_key.c',
  'process.c',
  'registry_walk.c',
  'routes.c',
  'run_as.c',
  'scm.c',
  'service_bar.c',
  'service_check.c',
  'service_group.c',
  'service_undo.c',
  'service_main.c',
  'service_manager.c',
  'share.c',
  'sockets.c',
  'spawn.c',
  'starter.c',
  'system.c',
  'tls.c',
  'trust.c',
  'users.c',
  'watchdog.c',
  'wfp.c',
  'x509.c',
)
has_x509 = true
msi_sources = files('msi_actions.c')

platform_headers = ['platform/windows/precompiled.h']
platform_dependencies = [dependency('threads')]
foreach library : ['advapi32', 'iphlpapi', 'ntdll', 'ws2_32']
  platform_dependencies += cc.find_library(library)
endforeach

# A text for each number that host_log.h has, or will have.
# It names the event of Windows Server Failover Clustering that means the same.
wsfc_events = {'3': 1146, '10': 1201, '11': 1204, '12': 1205, '16': 1069, '20': 1135, '30': 1177,
  '32': 1127}
messages = ''
foreach number : range(1, 100)
  wsfc = wsfc_events.get(number.to_string(), 0)
  messages += 'MessageId=@0@\nLanguage=English\n%1@1@\n.\n'.format(number,
    wsfc == 0 ? '' : ' (WSFC event @0@)'.format(wsfc))
endforeach
messages_mc = configure_file(input: 'messages.mc.in', output: 'messages.mc',
  configuration: {'MESSAGES': messages})
message_table = custom_target('messages', input: messages_mc,
  output: ['messages.rc', 'messages.bin'],
  command: [find_program('windmc'), '-h', '@OUTDIR@', '-r', '@OUTDIR@', '@INPUT@'])
program_resources = {}
foreach name : ['failoverd', 'failoverd-tools', 'failoverd-web', 'verify-stand-in']
  script = configure_file(input: 'program.rc.in', output: name + '.rc', configuration: {
    'NAME': name, 'VERSION': meson.project_version(),
    'NUMBERS': meson.project_version().replace('.', ',')})
  program_resources += {name: import('windows').compile_resources(script, depends: message_table,
    depend_files: 'program.manifest', include_directories: include_directories('.'))}
endforeach
