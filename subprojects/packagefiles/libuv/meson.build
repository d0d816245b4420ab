# SPDX-License-Identifier: Apache-2.0
# libuv for Windows, static. Other systems have it as a package.
project('libuv', 'c', version: '1.50.0', default_options: 'c_std=gnu11')
add_project_arguments('-w', '-Wno-error', language: 'c') # not ours to mend
if host_machine.system() != 'windows'
  error('install libuv: this build of it is for Windows')
endif
headers = include_directories('include')
libraries = []
foreach name : ['advapi32', 'dbghelp', 'iphlpapi', 'ole32', 'psapi', 'shell32', 'user32', 'userenv',
    'ws2_32']
  libraries += meson.get_compiler('c').find_library(name)
endforeach
libuv = static_library('uv',
  'causes.c', # includes src/win/error.c and src/win/thread.c
  'src/fs-poll.c',
  'src/idna.c',
  'src/inet.c',
  'src/random.c',
  'src/strscpy.c',
  'src/strtok.c',
  'src/thread-common.c',
  'src/threadpool.c',
  'src/timer.c',
  'src/uv-common.c',
  'src/uv-data-getter-setters.c',
  'src/version.c',
  'src/win/async.c',
  'src/win/core.c',
  'src/win/detect-wakeup.c',
  'src/win/dl.c',
  'src/win/fs-event.c',
  'src/win/fs.c',
  'src/win/getaddrinfo.c',
  'src/win/getnameinfo.c',
  'src/win/handle.c',
  'src/win/loop-watcher.c',
  'src/win/pipe.c',
  'src/win/poll.c',
  'src/win/process-stdio.c',
  'src/win/process.c',
  'src/win/signal.c',
  'src/win/snprintf.c',
  'src/win/stream.c',
  'src/win/tcp.c',
  'src/win/tty.c',
  'src/win/udp.c',
  'src/win/util.c',
  'src/win/winapi.c',
  'src/win/winsock.c',
  include_directories: [headers, include_directories('src')],
  c_args: ['-D_WIN32_WINNT=0x0A00', '-DWIN32_LEAN_AND_MEAN', '-D_CRT_DECLARE_NONSTDC_NAMES=0',
    '-fno-strict-aliasing', '-Dabort=uv__abort_with_cause',
    '-Wno-implicit-function-declaration']) # not every file that calls abort declares it
libuv_dep = declare_dependency(link_with: libuv, include_directories: headers,
  dependencies: libraries)
