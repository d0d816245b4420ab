# SPDX-License-Identifier: Apache-2.0
# Random worlds with random faults. `sim --help` lists what it can do; scripts/test runs it longer.
simulation_lib = static_library('simulation',
  'careless.c',
  'changes.c',
  'changes_force.c',
  'changes_profiles.c',
  'chaos.c',
  'chaos_fence.c',
  'chaos_layers.c',
  'chaos_orders.c',
  'constraints.c',
  'draw.c',
  'heal.c',
  'pair.c',
  'plots.c',
  'profiles.c',
  'random_policy.c',
  'replicas.c',
  'replicas_heal.c',
  'replicas_restores.c',
  'run.c',
  'takeover.c',
  dependencies: world)
simulation = declare_dependency(link_with: simulation_lib, dependencies: world,
  link_args: '-Wl,--wrap=election_seek,--wrap=election_update,--wrap=rank_best_of')

sim = executable('sim', 'sim.c', 'signatures.c', dependencies: [simulation, dependency('threads')],
  link_args: '-Wl,--wrap=auth_sign,--wrap=auth_verify')
if host_machine.system() != 'linux'
  subdir_done() # Elsewhere the same seeds must tell the same: see ../windows/same.py.
endif
test('sim', sim, args: ['--takeovers', '1000'], suite: 'sim', timeout: 600)
test('sealed', sim, args: ['--sealed', '--takeovers', '1000'], suite: 'sim', timeout: 600)
test('changing', sim, args: ['--profile', 'changing', '--takeovers', '1000'], suite: 'sim',
  timeout: 600)
foreach profile : ['pair', 'pair-fenced', 'pair-races', 'pair-turns', 'pair-changing',
  'random-policy', 'ranking', 'replicas']
  test(profile, sim, args: ['--profile', profile, '--takeovers', '1000'], suite: 'sim',
    timeout: 600)
endforeach

# With its first seed a guard ended a role that its worker went on to hold.
test('slewed', sim, args: ['--profile', 'slewed', '--first', '13001', '--seeds', '20'],
  suite: 'sim', timeout: 600)

# A member that had missed the first start was counted towards the healed majority.
test('late', sim, args: ['--seed', '482438130'], suite: 'sim', timeout: 600)

# A new worker asked for the start of a follower whose leader the guard had just killed.
test('follower', sim, args: ['--seed', '800597831'], suite: 'sim', timeout: 600)

# A link held back the pages of a second, and the receiver refused the last of them as too many.
test('backlog', sim, args: ['--seed', '3936992176', '--sealed'], suite: 'sim', timeout: 600)

# The store of an earlier cluster was counted towards the majority of the one that replaced it.
test('refounded', sim, args: ['--profile', 'replicas', '--seed', '10104'], suite: 'sim',
  timeout: 600)

test('teeth', executable('test_teeth', 'test_teeth.c', dependencies: [simulation, check]),
  suite: 'sim', timeout: 600)

test('restarts', executable('test_restarts', 'test_restarts.c', dependencies: [simulation, check]),
  suite: 'sim', timeout: 600)

test('gates', executable('test_gates', 'test_gates.c', dependencies: [simulation, check]),
  suite: 'sim', timeout: 600)

test('timings', executable('test_timings', 'test_timings.c', dependencies: [simulation, check]),
  suite: 'sim', timeout: 300)

test('rolling', executable('test_rolling', 'test_rolling.c', 'edit.c',
    dependencies: [simulation, check]),
  suite: 'sim', timeout: 300)

test('forecast', executable('test_forecast', 'test_forecast.c', dependencies: [simulation, check]),
  suite: 'sim', timeout: 600)

executable('step_cost', 'step_cost.c', dependencies: world, link_args: '-Wl,--wrap=member_step')
