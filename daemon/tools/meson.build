# SPDX-License-Identifier: Apache-2.0
# The importers read no files, so that the fuzzers can link them.
import_sources = files(
  'import/keepalived/addresses.c',
  'import/keepalived/checks.c',
  'import/keepalived/import.c',
  'import/keepalived/parser.c',
  'import/keepalived/report.c',
  'import/keepalived/role.c',
  'import/keepalived/scripts.c',
  'import/sheet.c',
  'import/wsfc/cluster.c',
  'import/wsfc/import.c',
  'import/wsfc/members.c',
  'import/wsfc/removal.c',
  'import/wsfc/resource.c',
  'import/wsfc/settings.c',
  'import/wsfc/unused.c',
)
# The larger commands of failoverd-tools.
tools_sources = import_sources + files(
  'bundle.c',
  'conformance/course.c',
  'conformance/trial.c',
  'import.c',
  'replay.c',
  'replay/audit.c',
  'replay/merge.c',
  'replay/player.c',
  'tar.c',
)
