/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A library that the driver preloads into mariadbd, for two things that no setting or plugin does.
 *
 * A commit that is killed stops waiting for the replica, and reports success, as do the other
 * commits of its group. The library makes it wait again, by a function that ignores KILL.
 *
 * A write with sql_log_bin = 0 reaches no replica. The library then creates the file that
 * FAILOVERD_UNLOGGED names.
 *
 * Only exported symbols are used, and no member of the server's classes, so one build fits all
 * releases from 10.11.8. A server that lacks a symbol does not load the library: see commits.py.
 */
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

/* The one mutex of repl_semisync_master precedes three file names of 512 bytes each. */
enum { MUTEX_WITHIN_BYTES = 3 * 512 };
enum { OPTION_BIN_LOG = 1 << 18, CF_CHANGES_DATA = 1 };
enum { PACKET_HEADER_BYTES = 4, ERROR_PACKET = 0xff };

/* PSI_stage_info */
struct stage {
	unsigned key;
	const char *name;
	int flags;
};

extern char repl_semisync_master[];
extern unsigned long rpl_semi_sync_master_wait_sessions;
extern const struct stage stage_waiting_for_semi_sync_ack_from_slave;
extern const unsigned sql_command_flags[];

void *current_session(void) __asm__("_current_thd");
void await_all_replies(void *master, const char *message) __asm__(
    "_ZN21Repl_semi_sync_master23await_all_slave_repliesEPKc");
void set_thd_stage_info(void *session, const struct stage *next, struct stage *previous,
                        const char *function, const char *file, unsigned line);
int thd_kill_level(const void *session);
int thd_sql_command(const void *session);
long long thd_test_options(const void *session, long long options);
const char *thd_user_name(void *session);
int SSL_write(void *tls, const void *bytes, int count);

/* Looks up the function that this library hides. Other libraries may call it before any constructor
 * has run. */
static void *hidden(void *_Atomic *cache, const char *name)
{
	void *found = *cache;
	if (found == NULL)
		*cache = found = dlsym(RTLD_NEXT, name);
	return found;
}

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
	static _Thread_local bool is_waiting;
	__extension__ int (*unlock)(pthread_mutex_t *) = hidden(&cache, "pthread_mutex_unlock");
	if ((uintptr_t)mutex - (uintptr_t)repl_semisync_master >= MUTEX_WITHIN_BYTES ||
	    is_waiting || !is_killed_in_wait(current_session()))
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

/* The server also turns the binary log off for parts of a statement, but never while it answers. */
static void note_unlogged_write(const unsigned char *answer, size_t count)
{
	void *session = current_session();
	if (session == NULL || thd_test_options(session, OPTION_BIN_LOG) != 0 ||
	    (sql_command_flags[thd_sql_command(session)] & CF_CHANGES_DATA) == 0 ||
	    count <= PACKET_HEADER_BYTES || answer[PACKET_HEADER_BYTES] == ERROR_PACKET)
		return;
	const char *user = thd_user_name(session), *path = getenv("FAILOVERD_UNLOGGED");
	if (path == NULL || user == NULL || strcmp(user, "failoverd") == 0)
		return;
	const int saved = errno, file = open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
	if (file >= 0) {
		(void)futimens(file, NULL);
		(void)close(file);
	}
	errno = saved;
}

ssize_t send(int link, const void *bytes, size_t count, int flags)
{
	static void *_Atomic cache;
	__extension__ ssize_t (*next)(int, const void *, size_t, int) = hidden(&cache, "send");
	note_unlogged_write(bytes, count);
	return next(link, bytes, count, flags);
}

int SSL_write(void *tls, const void *bytes, int count)
{
	static void *_Atomic cache;
	__extension__ int (*next)(void *, const void *, int) = hidden(&cache, "SSL_write");
	note_unlogged_write(bytes, (size_t)count);
	return next(tls, bytes, count);
}
