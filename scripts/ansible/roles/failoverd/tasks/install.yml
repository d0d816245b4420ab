# SPDX-License-Identifier: Apache-2.0
# Installs the packages. With failoverd_is_trial, only reports whether that would change anything.
---
# The module apt cannot install files that depend on each other.
- name: Install Debian packages from files
  ansible.builtin.command:
    argv: >-
      {{ ['apt-get', 'install', '--yes', '--no-remove', '-o', 'DPkg::Lock::Timeout=' ~ failoverd_timeout]
         + (['--simulate'] if failoverd_is_trial or ansible_check_mode else [])
         + failoverd_copied_files }}
  environment:
    DEBIAN_FRONTEND: noninteractive
    LC_ALL: C
  when: failoverd_has_debian_files
  register: failoverd_from_files
  changed_when: failoverd_from_files.stdout is search('^(Conf|Setting up) ', multiline=true)
  check_mode: false

- name: Install packages with the package manager
  ansible.builtin.package:
    name: "{{ failoverd_copied_files or failoverd_packages }}"
    state: "{{ 'present' if failoverd_copied_files else failoverd_package_state }}"
    use: "{{ failoverd_survey.package_manager }}"
  when: not failoverd_has_debian_files
  register: failoverd_from_manager
  check_mode: "{{ failoverd_is_trial | default(false) or ansible_check_mode }}"
