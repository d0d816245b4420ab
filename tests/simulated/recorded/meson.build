# SPDX-License-Identifier: Apache-2.0
# Incidents of real clusters, replayed by the rules of today, and as scenarios.
test('recorded', find_program('python3'), args: [files('play.py'), failoverd_exe],
  suite: 'scenario')

to_scenario = executable('to_scenario', 'incident.c', 'incident_print.c', 'to_scenario.c',
  dependencies: daemon)
test('to_scenario', find_program('/usr/bin/python3', 'python3'),
  args: [files('test_to_scenario.py'), to_scenario, scenario], suite: 'scenario')
