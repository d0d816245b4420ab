# SPDX-License-Identifier: Apache-2.0
# The resources of the random tests. The tests themselves are Python: see scripts/test chaos.
executable('service', 'service.c')
