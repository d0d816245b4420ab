# SPDX-License-Identifier: Apache-2.0
# The manuals. If lowdown is installed, man pages are built from them.
manuals = files(
  'failoverd-ansible.7.md',
  'failoverd-comparison.7.md',
  'failoverd-compatibility.7.md',
  'failoverd-console.7.md',
  'failoverd-cookbook.7.md',
  'failoverd-driver.7.md',
  'failoverd-examples.7.md',
  'failoverd-fence.5.md',
  'failoverd-guide-access-manager.7.md',
  'failoverd-guide-scale-out.7.md',
  'failoverd-guide-secret-server.7.md',
  'failoverd-guide-ssis.7.md',
  'failoverd-limits.7.md',
  'failoverd-match.5.md',
  'failoverd-network.7.md',
  'failoverd-notify.7.md',
  'failoverd-passive-witness.5.md',
  'failoverd-placement.7.md',
  'failoverd-mariadb.7.md',
  'failoverd-postgresql.7.md',
  'failoverd-probes.5.md',
  'failoverd-protocol.7.md',
  'failoverd-replication.7.md',
  'failoverd-resource-dns.5.md',
  'failoverd-resource-follow.5.md',
  'failoverd-resource-health-port.5.md',
  'failoverd-resource-ocf.5.md',
  'failoverd-resource-probe.5.md',
  'failoverd-resource-process.5.md',
  'failoverd-resource-replicated.5.md',
  'failoverd-resource-route.5.md',
  'failoverd-resource-script.5.md',
  'failoverd-resource-service.5.md',
  'failoverd-resource-vip.5.md',
  'failoverd-resources.7.md',
  'failoverd-rollout.7.md',
  'failoverd-safety.7.md',
  'failoverd-security.7.md',
  'failoverd-status.5.md',
  'failoverd-tutorial.7.md',
  'failoverd-watchdog.7.md',
  'failoverd-web.8.md',
  'failoverd-windows.7.md',
  'failoverd-witness.7.md',
  'failoverd.8.md',
  'failoverd.ini.5.md',
)

man_pages = []
lowdown = find_program('lowdown', required: false, native: true)
# failoverd.msi has the manuals as HTML, and nobody installs a build with sanitizers.
if host_machine.system() != 'windows' and get_option('b_sanitize') == 'none'
  summary('man pages', lowdown.found(), bool_yn: true)
  render = [find_program('python3', native: true), files('render.py')]
  foreach manual : lowdown.found() ? manuals : []
    page = import('fs').stem(manual)
    man_pages += custom_target(page, input: manual, output: page, capture: true,
      command: [render, 'man', meson.project_version(), '@INPUT@'],
      depend_files: files('../daemon/status/status.schema.json'),
      install: true, install_tag: 'man',
      install_dir: get_option('mandir') / 'man' + page.split('.')[-1])
  endforeach
  if lowdown.found()
    install_symlink('failoverd-tools.8', pointing_to: 'failoverd.8', install_tag: 'man',
      install_dir: get_option('mandir') / 'man8')
  endif
endif
