# SPDX-License-Identifier: Apache-2.0
# One page with two backends: failoverd-web embeds it, and Cockpit serves it as a plug-in.
page_builder = find_program('build.py')
page_sources = files('index.html', 'style.css', 'elements.js', 'state.js', 'widgets.js',
  'summary.js', 'members.js', 'roles.js', 'history.js', 'actions.js', 'dialog.js')

dashboard = custom_target('dashboard', input: [page_sources, 'http.js', 'main.js'],
  output: ['dashboard.html', 'dashboard.policy'],
  command: [page_builder, 'dashboard', '@OUTDIR@', '@INPUT@'])

if host_machine.system() == 'linux' and not get_option('static')
  cockpit_dir = get_option('datadir') / 'cockpit' / 'failoverd'
  custom_target('cockpit', input: [page_sources, 'cockpit.css', 'cockpit.js', 'main.js'],
    output: ['index.html', 'console.css', 'console.js'],
    command: [page_builder, 'cockpit', '@OUTDIR@', get_option('prefix') / get_option('sbindir'),
      '@INPUT@'],
    install: true, install_dir: cockpit_dir)
  install_data('manifest.json', install_dir: cockpit_dir)
endif
