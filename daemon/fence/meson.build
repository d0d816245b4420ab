# SPDX-License-Identifier: Apache-2.0
# Switching off other nodes.
fence_sources = files(
  'agent.c',
  'agent_stdin.c',
  'commands.c',
  'levels.c',
  'metadata.c',
  'redact.c',
)
