# SPDX-License-Identifier: Apache-2.0
# Everything that knows Windows. meson picks this directory by the host's system.
platform_sources = files(
  '../gate_absent.c',
  '../harden.c',
  '../library.c',
  '../secret_line.c',
  'access.c',
  'accounts.c',
  'address.c',
  'announce.c',
  'apart.c',
  'arguments.c',
  'canary.c',
  'child.c',
  'childstart.c',
  'clock.c',
  'dependants.c',
  'dns_api.c',
  'dns_client.c',
  'event_log.c',
  'files.c',
  'gate.c',
  'guard_channel.c',
  'guard_host.c',
  'hold.c',
  'host.c',
  'host_requests.c',
  'imports.c',
  'inbox.c',
  'installation.c',
  'ip_api.c',
  'job.c',
  'keepers.c',
  'latency.c',
  'launch.c',
  'link.c',
  'log_file.c',
  'manager.c',
  'news.c',
  'output.c',
  'pages.c',
  'power.c',
  'privilege.c',
  'programs.c',
  'readiness.c',
  'reboot.c',
  'registry.c',
  'rights.c',
  'route.c',
  'sandbox.c',
  'scm.c',
  'secret.c',
  'self.c',
  'service_group.c',
  'service_links.c',
  'service_manager.c',
  'service_order.c',
  'services.c',
  'services_remedy.c',
  'shared.c',
  'sockaddr.c',
  'socket.c',
  'standin.c',
  'system.c',
  'terminal.c',
  'text.c',
  'wakeup.c',
  'watch.c',
  'watchdog.c',
)

platform_headers = ['platform/windows/precompiled.h']
platform_dependencies = [dependency('threads')]
foreach library : ['advapi32', 'iphlpapi', 'ws2_32']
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
program_resources = import('windows').compile_resources(message_table[0], depends: message_table,
  include_directories: include_directories('.'))
