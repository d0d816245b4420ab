# SPDX-License-Identifier: Apache-2.0
# Manual pages; `mandoc -Tlint` of each is a test of the tidy suite.
manuals = files(
  'failoverd-comparison.7',
  'failoverd-compatibility.7',
  'failoverd-cookbook.7',
  'failoverd-driver.7',
  'failoverd-examples.7',
  'failoverd-guide-access-manager.7',
  'failoverd-guide-scale-out.7',
  'failoverd-guide-secret-server.7',
  'failoverd-guide-ssis.7',
  'failoverd-network.7',
  'failoverd-notify.7',
  'failoverd-protocol.7',
  'failoverd-replication.7',
  'failoverd-rollout.7',
  'failoverd-safety.7',
  'failoverd-security.7',
  'failoverd-status.5',
  'failoverd-tutorial.7',
  'failoverd-web.8',
  'failoverd-windows.7',
  'failoverd-witness.7',
  'failoverd.8',
  'failoverd.ini.5',
)
install_man(manuals)
