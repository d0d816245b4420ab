/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Logs networks between members that are dead while others work.
 */
#pragma once

#include <stdint.h>

#include "proto/state/step.h"

/* Logs the paths that have fallen silent or work again. Call it after peers_update. */
void silent_paths_update(struct step *step);
/* Returns the number of paths that both this member and the peer have. */
uint8_t silent_paths_between(const struct member *m, uint8_t peer);
