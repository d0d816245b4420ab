# SPDX-License-Identifier: Apache-2.0
# Each folder calls only those before it: this one, probe/, kinds/, engine/.

# What every node with resources runs.
resource_sources = files(
  'engine/actions.c',
  'engine/cleanup.c',
  'engine/cleanup_scripts.c',
  'engine/describe.c',
  'engine/history.c',
  'engine/hook.c',
  'engine/journal.c',
  'engine/news.c',
  'engine/runner.c',
  'engine/table.c',
  'interference.c',
  'kinds/follow.c',
  'kinds/inert.c',
  'kinds/table.c',
  'kinds/vip.c',
  'kinds/vip_announce.c',
  'kinds/vip_interface.c',
  'kinds/vip_teardown.c',
  'leftover.c',
  'resource.c',
  'run_record.c',
  'stop_time.c',
  'task.c',
  'tracking.c',
)
# Probes, and the kinds that run programs.
resource_program_sources = files(
  'kinds/dns.c',
  'kinds/dns_records.c',
  'kinds/health_port.c',
  'kinds/keytab.c',
  'kinds/ocf.c',
  'kinds/process.c',
  'kinds/replicated.c',
  'kinds/script.c',
  'kinds/script_command.c',
  'kinds/script_record.c',
  'kinds/script_stop.c',
  'kinds/sd_notify.c',
  'kinds/service.c',
  'kinds/service_action.c',
  'kinds/service_dependencies.c',
  'probe/builtin.c',
  'probe/node.c',
  'probe/probe.c',
  'probe/run.c',
)
resource_program_sources += files(has_curl ? 'probe/curl.c' : 'probe/curl_absent.c')
