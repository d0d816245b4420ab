# SPDX-License-Identifier: Apache-2.0
# The machines of the test network and what watches them. The tests themselves are Python: see
# scripts/test netns.
if host_machine.system() == 'linux'
  netns_tools = []
  foreach tool, sources : {
    'host': ['host.c'],
    'responder': ['responder.c'],
    'watcher': ['watcher.c'],
    'prober': ['prober.c', 'tally.c', 'question.c'],
    'flood': ['flood.c'],
    'tape': ['tape.c'],
    'recall': ['recall.c'],
    'beacon': ['beacon.c'],
    'chatter': ['chatter.c'],
    'stopwatch': ['stopwatch.c'],
  }
    netns_tools += executable(tool, sources, include_directories: root)
  endforeach
  netns_tools += executable('knocker', 'knocker.c', '../daemon/gateframe.c',
    include_directories: root)
  netns_tools += executable('crowd', 'crowd.c', include_directories: root, dependencies: config)
  netns_tools += executable('pulse', 'pulse.c', include_directories: root, dependencies: config)
  # The daemon itself, but for what it says.
  netns_tools += executable('thief', 'thief.c', '../../daemon/main.c', dependencies: daemon,
    include_directories: root, link_args: ['-Wl,--wrap=member_step',
      '-Wl,--wrap=member_next_page',
      '-Wl,--wrap=wire_encode', '-Wl,--wrap=auth_sign', '-Wl,--wrap=net_open',
      '-Wl,--wrap=net_send', '-Wl,--wrap=net_close'])
  netns_tools += executable('distant', 'distant.c', '../../daemon/main.c', dependencies: daemon,
    include_directories: root)
  netns_tools += executable('stalls', 'stalls.c', dependencies: dependency('threads'))
  netns_tools += shared_library('wallclock', 'wallclock.c', include_directories: root)
endif
