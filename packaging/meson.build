# SPDX-License-Identifier: Apache-2.0
# Installs the profiles for firewalld and ufw. Neither program searches /usr/local, so the
# directories do not follow the prefix.
if host_machine.system() == 'linux' and unit_directory != 'no'
  firewalld_directory = get_option('prefix') == '/usr' ? '/usr/lib/firewalld' : '/etc/firewalld'
  foreach name : ['failoverd'] + (has_web ? ['failoverd-web'] : [])
    install_data('firewalld' / name + '.xml', install_dir: firewalld_directory / 'services')
    install_data('ufw' / name, install_dir: '/etc/ufw/applications.d')
  endforeach
endif
