# SPDX-License-Identifier: Apache-2.0
# failoverd-setup.exe, the installer, where NSIS is there.
makensis = find_program('makensis', required: false, native: true)
if makensis.found()
  stripped = custom_target('stripped', input: failoverd_exe, output: 'failoverd.exe',
    command: [find_program('strip'), '-o', '@OUTPUT@', '@INPUT@'])
  tools = custom_target('stripped-tools', input: tools_exe, output: 'failoverd-tools.exe',
    command: [find_program('strip'), '-o', '@OUTPUT@', '@INPUT@'])
  web_inputs = []
  web_words = []
  if has_web
    web_inputs += custom_target('stripped-web', input: web_exe, output: 'failoverd-web.exe',
      command: [find_program('strip'), '-o', '@OUTPUT@', '@INPUT@'])
    web_words += '-DWEB=@INPUT8@'
  endif
  # Notepad before 2018 needs the ends of lines that Windows has.
  example = custom_target('example', input: 'example.ini', output: 'example.ini', capture: true,
    command: [find_program('awk', native: true), '{ printf "%s%c%c", $0, 13, 10 }', '@INPUT@'])
  setup_exe = custom_target('setup',
    input: ['setup.nsi', stripped, example, 'verify.ps1', 'fence_hyperv.ps1',
      '../completion/failoverd.ps1', 'export-wsfc.ps1', tools, web_inputs],
    output: 'failoverd-setup.exe', build_by_default: true,
    command: [makensis, '-V2', '-WX', '-NOCD', '-DVERSION=' + meson.project_version(),
      '-DOUTPUT=@OUTPUT@', '-DPROGRAM=@INPUT1@', '-DEXAMPLE=@INPUT2@',
      '-DVERIFY=@INPUT3@', '-DHYPERV=@INPUT4@', '-DCOMPLETION=@INPUT5@', '-DEXPORT=@INPUT6@',
      '-DTOOLS=@INPUT7@', web_words, '@INPUT0@'])
endif
