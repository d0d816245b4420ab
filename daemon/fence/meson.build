# SPDX-License-Identifier: Apache-2.0
# Switching off other nodes.
fence_sources = files(
  'agent.c',
  'dialect.c',
  'fencer.c',
  'redaction.c',
)
