# SPDX-License-Identifier: Apache-2.0
# The accounts of outages against the truth of a simulated world. shell.c stands in for the files
# and clocks that these sources of the product use, so the libraries that have them are not linked.
product = []
foreach path : ['config/text.c', 'daemon/journal/cause_entry.c',
    'daemon/journal/cause_log.c', 'daemon/journal/entry.c', 'daemon/journal/events.c',
    'tools/history/account.c', 'tools/history/outage.c']
  product += files(meson.project_source_root() / path)
endforeach
causes_dependencies = [world, uv.partial_dependency(compile_args: true), cjson]
causes = declare_dependency(sources: files('history.c', 'shell.c', 'truth.c'),
  link_with: static_library('recording_causes', product, c_args: sections,
    dependencies: causes_dependencies),
  dependencies: causes_dependencies,
  link_args: ['-Wl,--gc-sections',
    '-Wl,--wrap=member_init,--wrap=member_step,--wrap=member_next_page,--wrap=host_crash'])
