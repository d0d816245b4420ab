# SPDX-License-Identifier: Apache-2.0
# The drivers of replicated resources, and the drop-in that lets them reach their data.
drivers_directory = get_option('libexecdir') / 'failoverd/drivers'
install_data('driver.py', install_dir: drivers_directory)
if unit_directory != 'no'
  install_data('failoverd-drivers.conf', install_dir: unit_directory / 'failoverd.service.d')
endif
