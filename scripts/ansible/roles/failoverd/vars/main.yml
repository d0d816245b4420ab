# SPDX-License-Identifier: Apache-2.0
# What the tasks derive from the variables of the role.
---
failoverd_hosts_left_out: >-
  {{ failoverd_without.split(',') | map('trim') | list if failoverd_without is string else failoverd_without }}
failoverd_package_directory: /var/cache/failoverd-ansible
failoverd_copied_files: >-
  {{ failoverd_package_files | map('basename')
     | map('regex_replace', '^', failoverd_package_directory ~ '/') | list }}
failoverd_has_debian_files: "{{ failoverd_package_files | select('search', '[.]deb$') | list | length > 0 }}"
