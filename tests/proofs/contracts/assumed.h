/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Every contract that is assumed rather than proved. README.md lists them.
 */
#pragma once

#include "proto/state/step.h"
#include "proto/wire/sent.h"
#include "tests/proofs/contracts/common.h"

/*@ assigns \nothing; */
bool gated_is_silenced(const struct member *m, uint8_t r);

/*@ assigns \nothing; */
struct span release_of_page(const struct claim *claim, const struct sent *page);

/*@ assigns \nothing; */
bool claimants_include_self(const struct member *m);

/*@ assigns \nothing; */
bool identities_cover(const struct identities *whole, const struct identities *part);

/*@
assigns \nothing;
ensures \result == m->timing || \result == m->granted;
*/
struct timing declared_to_self(const struct member *m);

/*@ assigns step->m->wake.ns; */
static bool is_shared(struct step *step, uint8_t w, uint8_t r);
