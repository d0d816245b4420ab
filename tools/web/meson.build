# SPDX-License-Identifier: Apache-2.0
# The dashboard and the metrics: a program of its own, so that the daemon needs no HTTP library.
microhttpd = dependency('libmicrohttpd', version: '>=0.9.71', required: false,
  allow_fallback: host_machine.system() == 'windows')
has_web = microhttpd.found() and not get_option('static')
summary('failoverd web', has_web, bool_yn: true)
subdir('page')
if has_web
  web = declare_dependency(dependencies: [daemon, microhttpd, dependency('threads')],
    link_with: static_library('web', 'hosts.c', 'metrics.c', 'outages.c', 'site.c', 'dashboard.c',
      dashboard, c_args: embed_from + meson.current_build_dir() / 'page',
      dependencies: [daemon, microhttpd]))
  local_console = static_library('console', 'console.c', 'jobs.c', 'session.c', 'words.c',
    dependencies: web)
  web = declare_dependency(link_with: local_console, dependencies: web)
  web_exe = executable('failoverd-web', 'main.c', program_resources.get('failoverd-web', []),
    dependencies: web, install: true, install_dir: get_option('sbindir'))
endif
