/* SPDX-License-Identifier: Apache-2.0 */
/*
 * sodium_init() chooses implementations of Argon2 and Salsa20, and so would link them. failoverd
 * uses neither; a call of one fails to link.
 */
int _crypto_pwhash_argon2_pick_best_implementation(void)
{
	return 0;
}

int _crypto_stream_salsa20_pick_best_implementation(void)
{
	return 0;
}
