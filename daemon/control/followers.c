/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A look at each followed role after each step, and a line if it is not where it was.
 */
#include "daemon/control/followers.h"

#include "daemon/control/json.h"
#include "daemon/resource/runner.h"

static void tell_follower(const struct followers *followers, const struct follower *follower)
{
	cJSON *json = cJSON_CreateObject();

	(void)cJSON_AddBoolToObject(json, "ok", true);
	(void)cJSON_AddStringToObject(json, "role", followers->setup->roles[follower->role].name);
	where_add(json, followers->setup, &follower->told);
	if (follower->missing != NULL)
		json_text(json, "missing", follower->missing, true);
	control_reply_json(follower->client, json);
}

/* Brings what the follower knows up to date; true when that changed something. */
static bool look_again(const struct followers *followers, const struct runner *runner,
                       struct follower *follower)
{
	const struct where told = follower->told;
	const bool was_whole = follower->missing == NULL;

	follower->told = where_look(followers->member, follower->role);
	follower->missing = runner != NULL && follower->told.phase == PHASE_UP
	                        ? runner_missing(runner, follower->role)
	                        : NULL;
	return !where_is_same(&told, &follower->told) || was_whole != (follower->missing == NULL);
}

static struct follower *find(struct followers *followers, const struct control_client *client)
{
	for (unsigned i = 0; i < CONTROL_CLIENTS_MAX; i++) {
		if (followers->followers[i].client == client)
			return &followers->followers[i];
	}
	return NULL;
}

void followers_add(struct followers *followers, const struct runner *runner,
                   struct control_client *client, uint8_t role)
{
	struct follower *follower = find(followers, NULL);

	if (find(followers, client) != NULL) {
		control_refuse(client, "this connection watches a role already");
	} else if (follower == NULL) {
		control_refuse(client, "too many clients watch roles");
	} else {
		*follower = (struct follower){.client = client, .role = role};
		control_keep(client, true);
		(void)look_again(followers, runner, follower);
		tell_follower(followers, follower);
	}
}

void followers_after_step(struct followers *followers, const struct runner *runner)
{
	for (unsigned i = 0; i < CONTROL_CLIENTS_MAX; i++) {
		struct follower *follower = &followers->followers[i];

		if (follower->client != NULL && look_again(followers, runner, follower))
			tell_follower(followers, follower);
	}
}

void followers_forget(struct followers *followers, const struct control_client *client)
{
	struct follower *follower = find(followers, client);

	if (follower != NULL)
		follower->client = NULL;
}
