/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Refuses the statements by which even an administrator could lose acknowledged commits.
 *
 * The server calls its own functions directly, so the hooks are two of its virtual functions and a
 * few functions of the C library. mariadb/guard.py explains the variables of the environment, and
 * tests each running server with PROBE.
 */
#include "mariadb.h"

#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <limits.h>
#include <link.h>
#include <stdarg.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#define DRIVER      "failoverd"
#define REPLICA     "failoverd_replication"
#define REFUSED     "/* refused by failoverd */ "
#define PROBE       (UINT64_MAX - 1)
#define LOCAL_FLUSH "set local sql_log_bin=0" /* as mariadb-admin --local spells it */

enum { ER_OPTION_PREVENTS_STATEMENT = 1290, LEVEL_WARNING = 1, SCOPE_GLOBAL = 2, MAX_SLOTS = 32 };
/* The start of a table's definition, and the values of its byte for the engine. */
enum { ENGINE_AT = 3, PARTITIONS_ENGINE_AT = 61, DEFINITION_BYTES = 64 };
enum { MEMORY = 6, MYISAM = 9, MERGE = 10, CSV = 17, PARTITIONED = 20, ARIA = 42 };

/* LEX_CSTRING */
struct text {
	const char *bytes;
	size_t length;
};

/* The first members of sys_var. */
struct variable {
	void *functions, *next;
	struct text name;
};

/* The first members of set_var. `number` is valid after the check, if there is an expression. */
struct assignment {
	void *functions;
	const struct variable *variable;
	void *expression;
	int scope;
	uint64_t number;
};

/* SHOW_VAR */
struct counter {
	const char *name;
	uintptr_t offset;
	int type;
};

extern void *set_var_functions[] __asm__("_ZTV7set_var");
extern void *set_var_user_functions[] __asm__("_ZTV12set_var_user");
extern const struct counter com_status_vars[];
extern pthread_mutex_t LOCK_active_mi;

int set_var_check(struct assignment *self, void *session) __asm__("_ZN7set_var5checkEP3THD");
int set_var_user_update(void *self, void *session) __asm__("_ZN12set_var_user6updateEP3THD");
void push_warning(void *session, int level, unsigned code, const char *message) __asm__(
    "_Z12push_warningP3THDN21Sql_state_errno_level18enum_warning_levelEjPKc");
void my_printf_error(unsigned code, const char *format, unsigned long flags, ...);
int get_user_var_int(const char *name, long long *value, int *is_null);
int thd_sql_command(const void *session);
const char *thd_user_name(void *session);
const struct text *thd_current_db(void *session);
struct text *thd_query_string(void *session);
void *thd_alloc(void *session, size_t bytes);

/* The driver turns tx_read_only off before a promotion closes the sessions of the replica. */
static _Atomic bool is_primary;
/* Whether the last CHANGE MASTER was not the driver's. */
static _Atomic bool is_source_changed;

static bool is_equal(const char *text, const char *other)
{
	return text != NULL && strcmp(text, other) == 0;
}

static bool is_driver(void *session)
{
	return is_equal(thd_user_name(session), DRIVER);
}

/* `name` is that of a status variable without "Com_". Releases number the commands differently. */
static bool runs(const void *session, const char *name)
{
	uintptr_t first = 0, wanted = 0;
	for (const struct counter *each = com_status_vars; each->name != NULL; each++) {
		first = is_equal(each->name, "select") ? each->offset : first;
		wanted = is_equal(each->name, name) ? each->offset : wanted;
	}
	return session != NULL &&
	       first + (uintptr_t)thd_sql_command(session) * sizeof(unsigned long) == wanted;
}

/* Whether a variable of the environment has this word between two spaces. */
static bool lists(const char *variable, const char *word)
{
	char spaced[128];
	const char *list = getenv(variable);
	(void)snprintf(spaced, sizeof spaced, " %s ", word);
	return list != NULL && strstr(list, spaced) != NULL;
}

/* Whether the primary refuses what this parameter accepts. */
static bool is_unaccepted(const char *parameter)
{
	const char *strict = getenv("FAILOVERD_STRICT");
	return is_primary && !lists("FAILOVERD_ACCEPTED", parameter) && strict != NULL &&
	       access(strict, F_OK) == 0;
}

static bool is_system_database(const char *name)
{
	return is_equal(name, "mysql") || is_equal(name, "sys");
}

/* Fails the present statement. Returns what a failed check returns. */
static int refuse(const char *what, const char *why)
{
	my_printf_error(ER_OPTION_PREVENTS_STATEMENT, "failoverd refuses %s, because %s", 0, what,
	                why);
	return -1;
}

/* --- settings */

/* MariaDB's own scripts and the log rotation cannot be told to leave the binary log on, and would
 * end at a refusal. */
static int keep_logging(struct assignment *self, void *session)
{
	if (!is_system_database(thd_current_db(session)->bytes) &&
	    !is_equal(thd_query_string(session)->bytes, LOCAL_FLUSH))
		return refuse("sql_log_bin = 0",
		              "a takeover would lose such writes: leave it on (mariadb-upgrade "
		              "--write-binlog, myloader --enable-binlog), or add "
		              "`param.accept_unlogged_writes = yes`");
	push_warning(session, LEVEL_WARNING, ER_OPTION_PREVENTS_STATEMENT,
	             "failoverd leaves sql_log_bin on, so that the replica gets all writes");
	self->number = 1;
	return 0;
}

static int check_assignment(struct assignment *self, void *session)
{
	const char *name = self->variable->name.bytes;
	/* A dump may set the position of the primary, which replicates from nobody. */
	const bool is_harmless = is_primary && is_equal(name, "gtid_slave_pos");
	const bool is_global = self->scope == SCOPE_GLOBAL;
	const bool is_owned = is_equal(name, "sql_slave_skip_counter") ||
	                      (is_global && lists("FAILOVERD_OWNED", name));
	if (is_owned && !is_harmless && !is_driver(session))
		return refuse(name, "a change can lose commits: see failoverd-mariadb(7)");
	const int failure = set_var_check(self, session);
	if (failure != 0 || self->expression == NULL)
		return failure;
	if (is_equal(name, "sql_select_limit") && self->number == PROBE && !is_global)
		return refuse("this value", "it tests the guard");
	if (is_equal(name, "tx_read_only") && is_global && is_driver(session))
		is_primary = self->number == 0;
	if (is_equal(name, "sql_log_bin") && self->number == 0 && !is_driver(session) &&
	    is_unaccepted("accept_unlogged_writes"))
		return keep_logging(self, session);
	return 0;
}

/* A replica offers its acknowledgements by setting this variable. */
static int update_user_variable(void *self, void *session)
{
	long long acknowledges = 0;
	const int failure = set_var_user_update(self, session);
	(void)get_user_var_int("rpl_semi_sync_slave", &acknowledges, NULL);
	if (acknowledges == 0 || is_driver(session) || is_equal(thd_user_name(session), REPLICA))
		return failure;
	return refuse("this replica", "its acknowledgements would replace those of the other node: "
	                              "turn its rpl_semi_sync_slave_enabled off");
}

/* --- CHANGE MASTER and RESET MASTER, which no hook can fail */

/* CHANGE MASTER holds LOCK_active_mi while it works. RESET MASTER takes the mutex of the waiters in
 * order to release them all, even if it then fails. */
int pthread_mutex_lock(pthread_mutex_t *mutex)
{
	static void *_Atomic cache;
	static thread_local bool is_waiting;
	__extension__ int (*lock)(pthread_mutex_t *) = hidden(&cache, "pthread_mutex_lock");
	if (is_mutex_of_waiters(mutex) && !is_waiting && runs(current_session(), "reset")) {
		is_waiting = true;
		await_all_replies(repl_semisync_master, NULL);
		is_waiting = false;
	}
	const int failure = lock(mutex);
	if (mutex == &LOCK_active_mi && runs(current_session(), "change_master"))
		is_source_changed = !is_driver(current_session());
	return failure;
}

/* CHANGE MASTER can set filters and positions, but those skip nothing until a thread starts. */
int pthread_create(pthread_t *thread, const pthread_attr_t *attributes, void *(*run)(void *),
                   void *argument)
{
	static void *_Atomic cache;
	__extension__ typeof(pthread_create) *create = hidden(&cache, "pthread_create");
	void *session = is_source_changed && !is_primary ? current_session() : NULL;
	if (session == NULL || !(runs(session, "start_slave") || runs(session, "start_all_slaves")))
		return create(thread, attributes, run, argument);
	(void)refuse("START SLAVE", "a CHANGE MASTER by hand can skip commits: run RESET SLAVE "
	                            "ALL, and failoverd starts the replication again");
	return EPERM;
}

/* --- tables without transactions */

static bool defines_unsafe_table(const unsigned char *bytes, size_t count)
{
	static const unsigned char unsafe[] = {MEMORY, MYISAM, MERGE, CSV, ARIA};
	if (count < DEFINITION_BYTES || bytes[0] != 0xfe || bytes[1] != 1)
		return false;
	const int engine =
	    bytes[bytes[ENGINE_AT] == PARTITIONED ? PARTITIONS_ENGINE_AT : ENGINE_AT];
	return memchr(unsafe, engine, sizeof unsafe) != NULL;
}

/* Whether the file has this ending, and is in the directory of a user's database. */
static bool is_of_user(const char *path, const char *ending)
{
	char directory[PATH_MAX];
	(void)snprintf(directory, sizeof directory, "%s", path);
	return is_equal(strrchr(path, '.'), ending) &&
	       !is_system_database(basename(dirname(directory)));
}

/* A CREATE OR REPLACE that fails has dropped the table, so it is logged with its error. The replica
 * has to fail in the same way, and learns that from a comment before the statement. */
static void mark_refused(void *session, struct text *query)
{
	const size_t length = strlen(REFUSED) + query->length;
	char *marked = thd_alloc(session, length + 1);
	if (marked == NULL)
		return;
	memcpy(stpcpy(marked, REFUSED), query->bytes, query->length);
	marked[length] = '\0';
	query->bytes = marked;
	atomic_thread_fence(memory_order_release); /* SHOW PROCESSLIST may be reading the text */
	query->length = length;
}

/* Fails the statement that creates a table without transactions, unless the table is allowed. */
static bool refuses_table(void)
{
	void *session = current_session();
	struct text *query = session != NULL ? thd_query_string(session) : NULL;
	if (query == NULL || query->bytes == NULL)
		return false;
	if (strncmp(query->bytes, REFUSED, strlen(REFUSED)) != 0) {
		if (!is_unaccepted("accept_nontransactional"))
			return false;
		mark_refused(session, query);
	}
	(void)refuse("a table without transactions",
	             "it can lose rows in a crash: use ENGINE=InnoDB, or add "
	             "`param.accept_nontransactional = yes`");
	errno = EPERM;
	return true;
}

static bool is_definition_of_user(int file)
{
	char link[32], path[PATH_MAX] = "";
	(void)snprintf(link, sizeof link, "/proc/self/fd/%d", file);
	return readlink(link, path, sizeof path - 1) > 0 && is_of_user(path, ".frm");
}

/* CREATE TABLE and ALTER TABLE write the definition before the engine does anything. A temporary
 * table has its definition only in memory. */
ssize_t write(int file, const void *bytes, size_t count)
{
	static void *_Atomic cache;
	__extension__ typeof(write) *next = hidden(&cache, "write");
	if (defines_unsafe_table(bytes, count) && is_definition_of_user(file) && refuses_table())
		return -1;
	return next(file, bytes, count);
}

/* ARCHIVE keeps the definition in the file of the rows. */
int open_file(const char *path, int flags, ...) __asm__("open64");
int open_file(const char *path, int flags, ...)
{
	static void *_Atomic cache;
	__extension__ typeof(open_file) *next = hidden(&cache, "open64");
	const bool creates = (flags & O_CREAT) != 0;
	if (creates && is_of_user(path, ".ARZ") && refuses_table())
		return -1;
	va_list more;
	va_start(more, flags);
	const mode_t mode = creates || (flags & O_TMPFILE) == O_TMPFILE ? va_arg(more, mode_t) : 0;
	va_end(more);
	return next(path, flags, mode);
}

/* --- installation */

/* Returns 1 if the loader has made the address in this object read-only, and -1 if not. */
static int find_protection(struct dl_phdr_info *object, size_t size, void *address)
{
	(void)size;
	const uintptr_t page_bytes = (uintptr_t)getpagesize();
	for (int i = 0; i < object->dlpi_phnum; i++) {
		const uintptr_t begin = object->dlpi_addr + object->dlpi_phdr[i].p_vaddr;
		const uintptr_t end = (begin + object->dlpi_phdr[i].p_memsz) & -page_bytes;
		if (object->dlpi_phdr[i].p_type == PT_GNU_RELRO && begin <= (uintptr_t)address &&
		    (uintptr_t)address < end)
			return 1;
	}
	return -1;
}

/* Replaces a function in the table of a class's virtual functions. */
static bool replace(void **functions, void *former, void *own)
{
	for (void **slot = functions; slot < functions + MAX_SLOTS; slot++) {
		if (*slot != former)
			continue;
		const size_t bytes = (size_t)getpagesize();
		void *page = (char *)slot - (uintptr_t)slot % bytes;
		if (mprotect(page, bytes, PROT_READ | PROT_WRITE) != 0)
			return false;
		*slot = own;
		if (dl_iterate_phdr(find_protection, slot) > 0) /* the server is the first object */
			(void)mprotect(page, bytes, PROT_READ);
		return true;
	}
	return false;
}

/* The hook that answers PROBE comes last, so the answer stands for both. */
__attribute__((constructor)) static void install(void)
{
	if (replace(set_var_user_functions, __extension__(void *) set_var_user_update,
	            __extension__(void *) update_user_variable))
		(void)replace(set_var_functions, __extension__(void *) set_var_check,
		              __extension__(void *) check_assignment);
}
