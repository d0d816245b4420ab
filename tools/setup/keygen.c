/* SPDX-License-Identifier: Apache-2.0 */
/*
 * `failoverd keygen`: generates a key pair. The secret key goes to a file and nowhere else. The
 * public key goes to standard output, so that a script can pick it up.
 */
#include <sodium.h>
#include <stdio.h>

#include "config/print.h"
#include "daemon/platform/files.h"
#include "daemon/platform/process.h"
#include "daemon/state/keys.h"
#include "tools/commands.h"

static const struct cli_option out_option = {.name = "--out",
                                             .value = "FILE",
                                             .help = "file for the new secret key",
                                             .place = options_key_place};

static enum exit_code run_keygen(const struct options *options)
{
	const char *path = option_text(options, &out_option);
	struct secret_key secret;
	struct public_key public;
	char text[KEY_TEXT_BYTES];
	struct error error;
	enum code code;

	if (sodium_init() < 0)
		return command_fail(options, "cannot generate a key: the libsodium library cannot "
		                             "be initialized, perhaps for lack of random numbers");
	platform_no_core_dumps();
	/* lock the key in memory where that is allowed */
	(void)sodium_mlock(&secret, sizeof secret);
	key_make(&secret, &public);
	code = key_write(path, &secret, &error);
	if (code == CODE_OK)
		code = platform_secret_share(path, &error);
	(void)sodium_munlock(&secret, sizeof secret); /* also wipes the key */
	sodium_memzero(&secret, sizeof secret);
	if (code != CODE_OK)
		return command_fail(options, "%s", error.text);
	key_format(&public, text);
	(void)printf("%s\n", text);
	if (fflush(stdout) != 0)
		return command_fail(
		    options,
		    "the public key could not be printed: cannot write to standard output");
	(void)fprintf(stderr,
	              "The secret key is in %s and never leaves this host. The line above is the "
	              "public key:\nadd it to the section of this host, as `key = %s`, in the "
	              "configuration of every member.\n",
	              path, text);
	return EXIT_DONE;
}

const struct subcommand command_keygen = {
    .name = "keygen",
    .options = {&out_option},
    .run = run_keygen,
    .summary = "generate the key pair of this host",
    .details = "Writes the secret key to a new file that only its owner can read, and prints the "
	       "public key for the configuration. Never overwrites a file.",
};
