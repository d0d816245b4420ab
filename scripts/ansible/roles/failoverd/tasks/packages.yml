# SPDX-License-Identifier: Apache-2.0
# New members get their packages at once, and running members one after the other.
---
- name: Copy the package files
  ansible.builtin.copy:
    src: "{{ item }}"
    dest: "{{ failoverd_package_directory }}/"
    mode: "0644"
  loop: "{{ failoverd_package_files }}"
  when: inventory_hostname in failoverd_plan.staying
  register: failoverd_copied
  diff: false

# dnf does this by itself. If it fails, the installation says whether that matters.
- name: Refresh the lists of packages
  ansible.builtin.apt:
    update_cache: true
    update_cache_retries: 1
  when:
    - inventory_hostname in failoverd_plan.staying
    - failoverd_survey.package_manager == 'apt'
    - inventory_hostname in failoverd_plan.new or failoverd_copied is changed or not failoverd_package_files
    - not ansible_check_mode
  changed_when: false
  failed_when: false

# In check mode the files have not been copied.
- name: Install the packages on new members, and try them on the others
  ansible.builtin.import_tasks: install.yml
  vars:
    failoverd_is_trial: "{{ inventory_hostname not in failoverd_plan.new }}"
  when:
    - inventory_hostname in failoverd_plan.staying
    - not (ansible_check_mode and failoverd_copied is changed)

- name: Note whether this host needs an upgrade
  ansible.builtin.set_fact:
    failoverd_needs_upgrade: >-
      {{ failoverd_from_files.changed or failoverd_from_manager.changed
         or inventory_hostname in failoverd_plan.outdated }}

- name: Upgrade one member after the other
  ansible.builtin.include_tasks: upgrade.yml
  loop: "{{ failoverd_plan.in_service }}"
  loop_control:
    loop_var: failoverd_turn
  when:
    - hostvars[failoverd_turn].failoverd_needs_upgrade
    - not ansible_check_mode

- name: Restart one node after the other, if it gets replicated data
  ansible.builtin.include_tasks: restart.yml
  loop: "{{ failoverd_plan.gaining_data }}"
  loop_control:
    loop_var: failoverd_turn
  when: not ansible_check_mode
