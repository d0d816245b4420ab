/* SPDX-License-Identifier: Apache-2.0 */
/* Sets of up to five members, a bit for each. */
#define ONE(v) (1 << (v))
#define ALL (ONE(MEMBERS) - 1)
#define has(s, v) (((s) >> (v)) & 1)
#define add(s, v) s = s | ONE(v)
#define drop(s, v) s = s & ~ONE(v)
#define size(s) (has(s, 0) + has(s, 1) + has(s, 2) + has(s, 3) + has(s, 4))
#define is_majority(part, whole) (2 * size((part) & (whole)) > size(whole))
#define blocks(part, whole) (!is_majority(~(part), whole))
