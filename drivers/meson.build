# SPDX-License-Identifier: Apache-2.0
# The drivers of replicated resources, and the drop-in that lets them reach their data.
drivers_directory = get_option('libexecdir') / 'failoverd/drivers'
install_data('driver.py', 'drbd_netlink.py', install_dir: drivers_directory)
install_data('drbd', install_dir: drivers_directory, install_mode: 'rwxr-xr-x')
install_data('postgresql', install_dir: drivers_directory, install_mode: 'rwxr-xr-x')
install_subdir('postgres', install_dir: drivers_directory, exclude_directories: '__pycache__')
install_data('mariadb', install_dir: drivers_directory, install_mode: 'rwxr-xr-x')
install_subdir('maria', install_dir: drivers_directory, exclude_directories: '__pycache__')
install_data('aside.py', 'certificate.py', 'unit.py', 'trees.py', install_dir: drivers_directory)
install_data('redis', 'directory', install_dir: drivers_directory, install_mode: 'rwxr-xr-x')
install_data('redis', rename: 'valkey', install_dir: drivers_directory, install_mode: 'rwxr-xr-x')
install_subdir('keyvalue', install_dir: drivers_directory, exclude_directories: '__pycache__')
install_subdir('mirror', install_dir: drivers_directory, exclude_directories: '__pycache__')
if unit_directory != 'no'
  install_data('failoverd-drivers.conf', install_dir: unit_directory / 'failoverd.service.d')
  install_data('failoverd-mariadb.conf', install_dir: unit_directory / 'mariadb.service.d')
  foreach unit : ['failoverd-mariadb', 'failoverd-postgresql']
    install_data(unit + '.socket', install_dir: unit_directory)
    configure_file(input: unit + '@.service.in', output: '@BASENAME@',
      configuration: {'drivers': get_option('prefix') / drivers_directory},
      install: true, install_dir: unit_directory)
  endforeach
endif
