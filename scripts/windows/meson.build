# SPDX-License-Identifier: Apache-2.0
# failoverd.msi, where the tools for it are there.
has_msi = has_web
foreach tool : ['wixl', 'msibuild', 'lowdown']
  has_msi = has_msi and find_program(tool, required: false, native: true).found()
endforeach
summary('failoverd.msi', has_msi, bool_yn: true)
if has_msi
  msi_actions = shared_library('msi_actions', msi_sources,
    dependencies: [daemon, cc.find_library('msi'), cc.find_library('netapi32')])
  stand_in = executable('verify-stand-in', 'verify_stand_in.c',
    program_resources['verify-stand-in'], link_args: ['-lntdll', '-lws2_32'])
  msi_words = [files('../../packaging/windows/msi.py'), '--version', meson.project_version(),
    '--strip', find_program('strip').full_path(), '--actions', msi_actions,
    '--programs', failoverd_exe, tools_exe, web_exe, stand_in, '--manuals', manuals]
  custom_target('msi', output: 'failoverd.msi', depfile: 'failoverd.msi.d', build_by_default: true,
    depend_files: ['../../packaging/windows/failoverd.wxs', '../../man/render.py',
      '../../daemon/status/status.schema.json'],
    command: [find_program('python3', native: true), msi_words, '--output', '@OUTPUT@',
      '--depfile', '@DEPFILE@', '--sign', get_option('sign')])
endif
