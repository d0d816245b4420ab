# SPDX-License-Identifier: Apache-2.0
# Random worlds with random faults. `sim --help` lists what it can do.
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
  'replicas_user_data.c',
  'run.c',
  'stops.c',
  'takeover.c',
  dependencies: world)
simulation = declare_dependency(link_with: simulation_lib, dependencies: world,
  link_args: '-Wl,--wrap=election_seek,--wrap=election_update,--wrap=rank_best_of')

sim = executable('sim', 'sim.c', 'signatures.c', dependencies: [simulation, dependency('threads')],
  link_args: '-Wl,--wrap=auth_sign,--wrap=auth_verify')
if host_machine.system() != 'linux'
  subdir_done() # Elsewhere the same seeds must tell the same: see ../windows/same.py.
endif

# The options of each campaign, and its takeovers in the sets ci, release and long. The first two
# begin at fixed seeds, so a change is never blamed for an old fault. The set long draws fresh ones.
foreach name, row : {
  'sim': [[], 2000, 20000, 100000],
  'changing': [['--profile', 'changing'], 1000, 10000, 50000],
  'replicas': [['--profile', 'replicas'], 2000, 20000, 200000],
  'copy-commands': [['--profile', 'copy-commands'], 500, 5000, 50000],
  'user-data': [['--profile', 'user-data'], 300, 5000, 50000],
  'hung-disks': [['--profile', 'hung-disks'], 300, 5000, 50000],
  'random-policy': [['--profile', 'random-policy'], 1000, 5000, 50000],
  'stops': [['--stops'], 2000, 20000, 200000],
  'stops-changing': [['--stops', '--profile', 'changing'], 300, 3000, 30000],
  'sealed': [['--sealed'], 300, 2000, 30000],
  'sealed-changing': [['--sealed', '--profile', 'changing'], 100, 1000, 10000],
}
  test(name, sim, args: row[0] + ['--takeovers', row[1].to_string()], timeout: 600, priority: 1,
    suite: name in ['sim', 'changing', 'replicas'] ? ['sim', 'smoke'] : 'sim')
  test(name + '-more', sim, args: row[0] + ['--first', '1001', '--takeovers', row[2].to_string()],
    suite: ['sim', 'release'], timeout: 600, priority: 2)
  test(name + '-fresh', find_program('campaign'),
    args: [sim] + row[0] + ['--takeovers', row[3].to_string()], suite: ['sim', 'long'], timeout: 0)
endforeach
foreach profile : ['pair', 'pair-fenced', 'pair-races', 'pair-turns', 'pair-changing', 'ranking']
  test(profile, sim, args: ['--profile', profile, '--takeovers', '1000'], suite: 'sim',
    timeout: 600)
endforeach

# Each seed that has ever failed gets a row here, together with the mend.
foreach name, options : {
  # A guard ended a role that its worker went on to hold.
  'slewed': '--profile slewed --first 13001 --seeds 20',
  # A member that had missed the first start was counted towards the healed majority.
  'late': '--seed 482438130',
  # A new worker asked for the start of a follower whose leader the guard had just killed.
  'follower': '--seed 800597831',
  # A link held back the pages of a second, and the receiver refused the last of them as too many.
  'backlog': '--seed 3936992176 --sealed',
  # The store of an earlier cluster was counted towards the majority of the one that replaced it.
  'refounded': '--profile replicas --seed 10104',
  # The checker ignored starts in a new cluster, as outdated by a force that no disk had any more.
  'forgotten-force': '--profile changing --seed 1084',
  # The checker took a promotion after the end of its lease, which acknowledged nothing, for a loss.
  'late-promotion': '--profile replicas --seed 1257',
  # A backup of a stopped primary was put in place between the last status and the promotion.
  'swapped': '--profile replicas --seed 1196',
  # An owner was heard again during a late stop and then reset itself, which restarts the promise.
  'reset-after-return': '--stops --seed 1050209',
  # A loss was accepted just after a status had timed out, so a new installation passed for data.
  'unresponsive': '--profile user-data --seed 690',
  # Both nodes were restored from before a force, which only the witness remembered.
  'witness-forced': '--profile user-data --seed 1113',
}
  test(name, sim, args: options.split(), suite: 'sim', timeout: 600)
endforeach

test('teeth', executable('test_teeth', 'test_teeth.c', dependencies: [simulation, check]),
  suite: ['sim', 'release'], timeout: 600, priority: 2)

test('restarts', executable('test_restarts', 'test_restarts.c', dependencies: [simulation, check]),
  suite: 'sim', timeout: 600)

progress = executable('test_progress', 'test_progress.c', dependencies: simulation,
  link_args: '-Wl,--wrap=member_step,--wrap=member_next_page')
test('progress', progress, suite: 'sim', timeout: 300)
test('progress-stop-behind-a-start', progress, args: ['1', '86439'], suite: 'sim')
test('progress-more', progress, args: ['100000'], suite: ['sim', 'long'], timeout: 0)

test('read_only',
  executable('test_read_only', 'test_read_only.c', dependencies: [simulation, check]),
  suite: 'sim', timeout: 300)

test('replicated_leader',
  executable('test_influence', 'test_influence.c', dependencies: [simulation, check]),
  suite: 'sim', timeout: 300)

test('gates', executable('test_gates', 'test_gates.c', dependencies: [simulation, check]),
  suite: 'sim', timeout: 600)

test('timings', executable('test_timings', 'test_timings.c', dependencies: [simulation, check]),
  suite: 'sim', timeout: 300)

test('rolling', executable('test_rolling', 'test_rolling.c', 'edit.c',
    dependencies: [simulation, check]),
  suite: 'sim', timeout: 300)

test('forecast', executable('test_forecast', 'test_forecast.c', dependencies: [simulation, check]),
  suite: ['sim', 'release'], timeout: 600)

executable('step_cost', 'step_cost.c', dependencies: world, link_args: '-Wl,--wrap=member_step')

subdir('resources')

subdir('causes')
test_causes = executable('test_causes', 'test_causes.c', dependencies: causes)
test('causes', test_causes, suite: 'sim', timeout: 600)
foreach name, seed : {
  'old-votes-after-a-cut': '49991',
  'old-vote-of-a-distant-voter': '56005',
  'old-vote-after-a-restart': '59931',
  'successor-dies-as-it-comes-up': '49833',
  'owner-dies-as-it-releases': '65545',
  'record-before-the-first-report': '68617',
}
  test('causes-' + name, test_causes, args: ['--first', seed, '--seeds', '1'], suite: 'sim')
endforeach
test('causes-more', test_causes, args: ['--first', '1001', '--seeds', '10000'],
  suite: ['sim', 'release'], timeout: 600, priority: 2)
test('causes-fresh', find_program('campaign'), args: [test_causes, '--seeds', '100000'],
  suite: ['sim', 'long'], timeout: 0)
