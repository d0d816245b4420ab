# SPDX-License-Identifier: Apache-2.0
# Four libraries in the order of what may know what: proto, config, daemon, tools.
project('failoverd', 'c',
  version: '0.10.0',
  license: 'Apache-2.0',
  meson_version: '>=0.64.0',
  # The language is C23, which Debian 12's meson knows only by the name c2x.
  default_options: ['c_std=c2x', 'warning_level=2', 'buildtype=debugoptimized', 'b_ndebug=false',
    'b_pie=true'],
)

add_project_arguments('-D_GNU_SOURCE', '-DFAILOVERD_VERSION="' + meson.project_version() + '"',
  language: 'c')
if host_machine.system() == 'windows'
  # Windows 10 and newer. The printf functions are those of ISO C, and formats are checked as such.
  add_project_arguments('-D_WIN32_WINNT=0x0A00', '-DWIN32_LEAN_AND_MEAN',
    '-D__USE_MINGW_ANSI_STDIO=1', '-D__printf__=__gnu_printf__', language: 'c')
  # assert() is not known to end the program there.
  add_project_arguments('-Wno-array-bounds', language: 'c')
  # Meson passes -pie, which means nothing there.
  add_project_link_arguments('-static', '-Wno-unused-command-line-argument', language: 'c')
endif
cc = meson.get_compiler('c')
oldest_compiler = {'gcc': '16', 'clang': '22'}.get(cc.get_id(), '')
if oldest_compiler == '' or cc.version().version_compare('<' + oldest_compiler)
  error('@0@ @1@ cannot build failoverd: install GCC 16 or clang 22, and name it in CC'.format(
    cc.get_id(), cc.version()))
endif
add_project_arguments(cc.get_supported_arguments(
  '-Wpedantic', '-Wconversion', '-Wshadow', '-Wswitch-enum', '-Wmissing-prototypes',
  '-Wstrict-prototypes', '-Wvla', '-Wformat=2', '-Wundef',
  # Unnamed enumerations are this code's integer constants, and clang's -Wconversion minds that.
  '-Wno-enum-float-conversion'),
  language: 'c')

# What makes a mistake in the daemon harder to use; tests/tidy/hardening.py looks for it in the
# binary. The first needs the optimizer, and the sanitizers look closer.
is_hardened = get_option('b_sanitize') == 'none' and \
  get_option('optimization') not in ['plain', '0', 'g']
if is_hardened
  add_project_arguments('-U_FORTIFY_SOURCE', '-D_FORTIFY_SOURCE=2', language: 'c')
endif
if get_option('b_sanitize') != 'none'
  # Otherwise a program that UBSan has found a mistake in goes on, and its test passes.
  add_project_arguments('-fno-sanitize-recover=all', language: 'c')
endif
hardening = ['-fstack-protector-strong']
# Windows probes the stack by itself, and does not use the other two.
if host_machine.system() != 'windows'
  hardening += ['-fstack-clash-protection', '-fcf-protection=full', '-mbranch-protection=standard']
endif
add_project_arguments(cc.get_supported_arguments(hardening), language: 'c')
add_project_link_arguments(cc.get_supported_link_arguments('-fstack-protector-strong',
  '-Wl,-z,relro', '-Wl,-z,now'), language: 'c')
# Tables of pointers need 100 KiB of relocations otherwise. An older C library ignores these.
if cc.compiles('#include <features.h>\n_Static_assert(__GLIBC_PREREQ(2, 36), "");')
  add_project_link_arguments(cc.get_supported_link_arguments('-Wl,-z,pack-relative-relocs'),
    language: 'c')
endif

# The daemon locks its program in memory, and runs it with cold caches.
small = get_option('optimization') in ['2', '3'] ? ['optimization=s'] : []
# With a section for each function, the linker keeps what only commands use out of the daemon.
sections = ['-ffunction-sections']

# The option for #embed, without its directory. Debian 12's ccache misses a change in an embedded
# file unless it runs the preprocessor, which this form makes it do.
embed_from = '-Wp,--embed-dir='

root = include_directories('.')
sodium = dependency('libsodium')
uv = dependency('libuv')
inih = dependency('inih')
cjson = dependency('libcjson')

subdir('proto')
subdir('config')
subdir('daemon' / 'platform' / host_machine.system())
daemon_dependencies = [config, uv, sodium, cjson, platform_dependencies]
# The program failoverd-tools is linked in daemon/, because failoverd looks for it beside itself.
subdir('tools')
subdir('daemon')
subdir('tools' / 'web')
subdir('man')
subdir('scripts' / 'systemd')
subdir('packaging')
if host_machine.system() == 'windows'
  subdir('scripts' / 'windows')
else
  subdir('drivers')
  install_subdir('scripts/ansible/roles', install_dir: get_option('datadir') / 'ansible',
    exclude_directories: ['failoverd/action_plugins/__pycache__', 'failoverd/library/__pycache__'])
endif
install_data('scripts/notify-keepalived', 'scripts/notify-mail', 'scripts/notify-webhook',
  install_dir: get_option('datadir') / 'failoverd', install_mode: 'rwxr-xr-x')
install_data('scripts/windows/export-wsfc.ps1', install_dir: get_option('datadir') / 'failoverd')
install_data('scripts/completion/failoverd.bash', rename: 'failoverd',
  install_dir: get_option('datadir') / 'bash-completion' / 'completions')
install_data('scripts/completion/_failoverd',
  install_dir: get_option('datadir') / 'zsh' / 'site-functions')
install_data('scripts/completion/failoverd.fish',
  install_dir: get_option('datadir') / 'fish' / 'vendor_completions.d')
install_data('scripts/completion/failoverd.ps1', install_dir: get_option('datadir') / 'failoverd')
install_subdir('examples', install_dir: get_option('datadir') / 'failoverd')
if get_option('tests')
  subdir('tests')
endif
