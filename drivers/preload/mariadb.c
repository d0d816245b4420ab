/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A commit that is killed stops waiting for the replica, and reports success, as do the other
 * commits of its group. This file makes it wait again, by a function that ignores KILL.
 */
#include "mariadb.h"

#include <stdlib.h>

/* PSI_stage_info */
struct stage {
	unsigned key;
	const char *name;
	int flags;
};

extern unsigned long rpl_semi_sync_master_wait_sessions;
extern const struct stage stage_waiting_for_semi_sync_ack_from_slave;

void set_thd_stage_info(void *session, const struct stage *next, struct stage *previous,
                        const char *function, const char *file, unsigned line);
int thd_kill_level(const void *session);

/* The programs that the server starts lack its symbols. */
__attribute__((constructor)) static void spare_children(void)
{
	(void)unsetenv("LD_PRELOAD");
}

static bool is_killed_in_wait(void *session)
{
	struct stage stage = {0};
	if (session == NULL)
		return false;
	set_thd_stage_info(session, NULL, &stage, __func__, __FILE__, __LINE__);
	return stage.name == stage_waiting_for_semi_sync_ack_from_slave.name &&
	       thd_kill_level(session) != 0;
}

/* Every way out of Repl_semi_sync_master::commit_trx unlocks that mutex, while the session still
 * has the stage of waiting. The storage engine has not committed yet, and the group waits for this
 * thread. So at most one more group reaches the binary log, and the wait for all replies ends. */
int pthread_mutex_unlock(pthread_mutex_t *mutex)
{
	static void *_Atomic cache;
	static thread_local bool is_waiting;
	__extension__ int (*unlock)(pthread_mutex_t *) = hidden(&cache, "pthread_mutex_unlock");
	if (!is_mutex_of_waiters(mutex) || is_waiting || !is_killed_in_wait(current_session()))
		return unlock(mutex);
	is_waiting = true;
	rpl_semi_sync_master_wait_sessions++;
	(void)unlock(mutex);
	await_all_replies(repl_semisync_master, NULL);
	(void)pthread_mutex_lock(mutex);
	rpl_semi_sync_master_wait_sessions--;
	is_waiting = false;
	return unlock(mutex);
}
