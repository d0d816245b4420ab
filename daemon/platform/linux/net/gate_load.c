/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Loads the gate's maps and programs with libbpf, and pins them in the BPF file system. Only
 * descriptors are kept afterwards.
 */
#include "daemon/platform/linux/net/gate_load.h"

#include <bpf/bpf.h>
#include <bpf/libbpf.h>
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/vfs.h>
#include <unistd.h>

/* Pinned objects live as long as their file system is mounted somewhere, so a mount private to one
 * process tree would be worse than none. */

static const char root[] = "/sys/fs/bpf";
static const char home[] = "/sys/fs/bpf/failoverd";
static const char advice[] =
    "mount a BPF file system on the host, before the daemon starts: mount -t bpf bpf /sys/fs/bpf";

static const char PROGRAM_PREFIX[] = "program-"; /* begins the file names of pinned programs */

enum { BPF_FILE_SYSTEM = (int)0xcafe4a11, ATTEMPTS = 10 };

/* The name prefixes of pinned files. The BPF file system forbids dots in names, so interfaces
 * appear by index. */
static const char *const names[PIN_KINDS] = {
    [PIN_LINK_IN] = "link-in-",       [PIN_LINK_OUT] = "link-out-", [PIN_FILTER_IN] = "filter-in-",
    [PIN_FILTER_OUT] = "filter-out-", [PIN_QDISC] = "qdisc-",
};

static bool is_bpf(const char *path)
{
	struct statfs facts;
	return statfs(path, &facts) == 0 && (int)facts.f_type == BPF_FILE_SYSTEM;
}

/* Returns whether a BPF file system is mounted. The systemd unit sees only failoverd's own
 * directory in it. */
static bool is_mounted(void)
{
	return is_bpf(home) || is_bpf(root);
}

/* Returns whether two paths lead to the same file. If process 1 may not be inspected, they are
 * assumed to. */
static bool is_same(const char *mine, const char *of_first_process)
{
	struct stat here, there;
	if (stat(of_first_process, &there) != 0)
		return errno == EACCES || errno == EPERM;
	return stat(mine, &here) == 0 && here.st_dev == there.st_dev && here.st_ino == there.st_ino;
}

static enum code not_lasting(struct error *error)
{
	return error_set(error, CODE_UNSUPPORTED,
	                 "the BPF file system at %s would disappear with this process, which has "
	                 "its own mounts: %s",
	                 root, advice);
}

enum code pin_probe(struct error *error)
{
	/* Check failoverd's directory first: in the systemd unit, its parent may be just an empty
	 * directory. */
	if (is_bpf(home))
		return is_same(home, "/proc/1/root/sys/fs/bpf/failoverd") ? CODE_OK
		                                                          : not_lasting(error);
	if (is_bpf(root))
		return is_same(root, "/proc/1/root/sys/fs/bpf") ? CODE_OK : not_lasting(error);
	if (access(root, F_OK) != 0)
		return error_set(error, CODE_UNSUPPORTED,
		                 "this kernel has no BPF file system (%s: %s)", root,
		                 strerror(errno));
	return is_same("/proc/self/ns/mnt", "/proc/1/ns/mnt") ? CODE_OK : not_lasting(error);
}

static enum code mount_root(struct error *error)
{
	if (is_mounted())
		return CODE_OK;
	if (mount("bpf", root, "bpf", MS_NOSUID | MS_NODEV | MS_NOEXEC, "mode=0700") == 0)
		return CODE_OK;
	return error_set(error, errno == EPERM ? CODE_DENIED : CODE_UNSUPPORTED,
	                 "there is no BPF file system at %s, and it cannot be mounted (%s): %s",
	                 root, strerror(errno), advice);
}

enum code pin_directory(const char *name, char path[PIN_PATH_BYTES], struct error *error)
{
	static const char allowed[] =
	    "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_";
	size_t length = strlen(name);
	if (length == 0 || length > PIN_PATH_BYTES / 2 || strspn(name, allowed) != length)
		return error_set(error, CODE_INVALID,
		                 "\"%s\" is not a valid name for a packet gate", name);
	(void)snprintf(path, PIN_PATH_BYTES, "%s/%s", home, name);
	return CODE_OK;
}

enum code pin_each_gate(const char *ending,
                        enum code (*each)(void *context, const char *name, struct error *error),
                        void *context, struct error *error)
{
	enum code code = CODE_OK;
	DIR *stream = opendir(home);
	if (stream == NULL && errno == ENOENT)
		return CODE_OK;
	if (stream == NULL)
		return error_set(error, errno == EACCES ? CODE_DENIED : CODE_SYSTEM, "%s: %s", home,
		                 strerror(errno));
	for (const struct dirent *entry; code == CODE_OK && (entry = readdir(stream)) != NULL;) {
		size_t length = strlen(entry->d_name);
		if (length > strlen(ending) &&
		    strcmp(entry->d_name + length - strlen(ending), ending) == 0)
			code = each(context, entry->d_name, error);
	}
	(void)closedir(stream);
	return code;
}

/* Creates the gate's directory and its parent, with retries: another process may be removing the
 * last gate, and with it the parent. */
static bool make_directories(const char *directory)
{
	for (int i = 0; i < ATTEMPTS; i++) {
		if (mkdir(home, 0700) != 0 && errno != EEXIST)
			return false;
		if (mkdir(directory, 0700) == 0 || errno == EEXIST)
			return true;
		if (errno != ENOENT)
			return false;
	}
	return false;
}

static enum code cannot_make(const char *directory, struct error *error)
{
	int reason = errno;
	bool denied = reason == EPERM || reason == EACCES || reason == EROFS;
	return error_set(error, denied ? CODE_DENIED : CODE_SYSTEM, "cannot create %s: %s%s%s",
	                 directory, strerror(reason),
	                 denied ? "; it needs root, or a directory owned by its user at " : "",
	                 denied ? home : "");
}

enum code pin_prepare(const char *directory, struct error *error)
{
	enum code code = pin_probe(error);
	if (code == CODE_OK)
		code = mount_root(error);
	if (code != CODE_OK)
		return code;
	if (!make_directories(directory))
		return cannot_make(directory, error);
	return CODE_OK;
}

/* Removes the directory's files whose names begin with `start`. */
static enum code remove_files(const char *directory, DIR *stream, const char *start,
                              struct error *error)
{
	enum code code = CODE_OK;
	for (const struct dirent *entry; (entry = readdir(stream)) != NULL;) {
		if (entry->d_name[0] == '.' || strncmp(entry->d_name, start, strlen(start)) != 0 ||
		    unlinkat(dirfd(stream), entry->d_name, 0) == 0)
			continue;
		code = error_set(error, CODE_SYSTEM, "cannot remove %s/%s: %s", directory,
		                 entry->d_name, strerror(errno));
	}
	return code;
}

enum code pin_remove(const char *directory, struct error *error)
{
	DIR *stream = opendir(directory);
	if (stream == NULL && errno == ENOENT)
		return CODE_OK;
	if (stream == NULL)
		return error_set(error, errno == EACCES ? CODE_DENIED : CODE_SYSTEM, "%s: %s",
		                 directory, strerror(errno));
	enum code code = remove_files(directory, stream, "", error);
	(void)closedir(stream);
	if (code == CODE_OK && rmdir(directory) != 0)
		code = error_set(error, CODE_SYSTEM, "cannot remove %s: %s", directory,
		                 strerror(errno));
	/* Try to remove the parent, which may hold other gates. A parent that another user created
	 * for the daemon stays. */
	struct stat owner;
	if (stat(home, &owner) == 0 && owner.st_uid == geteuid())
		(void)rmdir(home);
	return code;
}

void pin_program_path(const char *directory, const char *way, const char *print,
                      char path[PIN_PATH_BYTES])
{
	(void)snprintf(path, PIN_PATH_BYTES, "%s/%s%s-%s", directory, PROGRAM_PREFIX, way, print);
}

enum code pin_unlink_programs(const char *directory, struct error *error)
{
	DIR *stream = opendir(directory);
	if (stream == NULL)
		return error_set(error, errno == EACCES ? CODE_DENIED : CODE_SYSTEM, "%s: %s",
		                 directory, strerror(errno));
	enum code code = remove_files(directory, stream, PROGRAM_PREFIX, error);
	(void)closedir(stream);
	return code;
}

void pin_path(const char *directory, struct pin pin, char path[PIN_PATH_BYTES])
{
	(void)snprintf(path, PIN_PATH_BYTES, "%s/%s%u", directory, names[pin.kind], pin.index);
}

enum code pin_unlink(const char *directory, struct pin pin, struct error *error)
{
	char path[PIN_PATH_BYTES];
	pin_path(directory, pin, path);
	if (unlink(path) == 0 || errno == ENOENT)
		return CODE_OK;
	return error_set(error, CODE_SYSTEM, "cannot remove %s: %s", path, strerror(errno));
}

static bool parse(const char *name, struct pin *pin)
{
	for (unsigned kind = 0; kind < PIN_KINDS; kind++) {
		size_t length = strlen(names[kind]);
		if (strncmp(name, names[kind], length) != 0 ||
		    sscanf(name + length, "%u", &pin->index) != 1)
			continue;
		pin->kind = (enum pin_kind)kind;
		return true;
	}
	return false;
}

enum code pin_list(const char *directory, struct pin_list *list, struct error *error)
{
	list->count = 0;
	DIR *stream = opendir(directory);
	if (stream == NULL && errno == ENOENT)
		return CODE_OK;
	if (stream == NULL)
		return error_set(error, errno == EACCES ? CODE_DENIED : CODE_SYSTEM, "%s: %s",
		                 directory, strerror(errno));
	const struct dirent *entry;
	while (list->count < PIN_LIST_MAX && (entry = readdir(stream)) != NULL)
		if (parse(entry->d_name, &list->pins[list->count]))
			list->count++;
	(void)closedir(stream);
	return CODE_OK;
}

enum { LOG_BYTES = 1 << 20, REASON_BYTES = 160, MAPS_MAX = 8 };

static const char way_in[] = "in", way_out[] = "out", way_group[] = "group";
/* The map of control groups belongs to its program, and is kept and replaced with that program. */
static const char groups[] = "groups";

/* Extracts why the kernel rejected the program: the last line of the verifier's log before the
 * statistics. */
static void last_words(char *log, char reason[REASON_BYTES])
{
	const char *last = "";
	char *rest = log;
	for (const char *line; (line = strsep(&rest, "\n")) != NULL;)
		if (line[0] != '\0' && strncmp(line, "processed ", 10) != 0)
			last = line;
	(void)snprintf(reason, REASON_BYTES, "%s%.*s", last[0] != '\0' ? ": " : "",
	               REASON_BYTES - 8, last);
}

static enum code refused(int reason, char *log, struct error *error)
{
	char words[REASON_BYTES];
	last_words(log, words);
	if (reason == EPERM)
		return error_set(
		    error, CODE_DENIED,
		    "no permission to load the packet gate into the kernel: it needs CAP_BPF, "
		    "CAP_PERFMON and CAP_NET_ADMIN, outside of user namespaces");
	return error_set(error, CODE_UNSUPPORTED,
	                 "the kernel refused the packet gate, which needs Linux 5.8 or newer with "
	                 "BPF, and CAP_PERFMON in addition to CAP_BPF: %s%s",
	                 strerror(reason), words);
}

/* Returns true if no map is pinned at `path` yet, or the pinned map has the same layout as
 * `map`. */
static bool fits(const struct bpf_map *map, const char *path)
{
	struct bpf_map_info info;
	unsigned length = sizeof info;
	memset(&info, 0, sizeof info);
	int fd = bpf_obj_get(path);
	if (fd < 0)
		return errno == ENOENT;
	bool known = bpf_obj_get_info_by_fd(fd, &info, &length) == 0;
	(void)close(fd);
	return known && info.type == (unsigned)bpf_map__type(map) &&
	       info.key_size == bpf_map__key_size(map) &&
	       info.value_size == bpf_map__value_size(map) &&
	       info.max_entries == bpf_map__max_entries(map) &&
	       (info.map_flags & bpf_map__map_flags(map)) == bpf_map__map_flags(map);
}

static enum code place_maps(struct bpf_object *object, const char *directory, struct error *error)
{
	struct bpf_map *map;
	bpf_object__for_each_map(map, object)
	{
		char path[PIN_PATH_BYTES * 2];
		if (strcmp(bpf_map__name(map), groups) == 0)
			continue;
		(void)snprintf(path, sizeof path, "%s/%s", directory, bpf_map__name(map));
		if (!fits(map, path))
			return error_set(error, CODE_DAMAGED,
			                 "the packet gate's BPF map %s has a different layout than "
			                 "this version of failoverd uses",
			                 path);
		if (bpf_map__set_pin_path(map, path) != 0)
			return error_set(error, CODE_SYSTEM, "%s: %s", path, strerror(errno));
	}
	return CODE_OK;
}

static int keep(int fd)
{
	return fd < 0 ? -1 : fcntl(fd, F_DUPFD_CLOEXEC, 3);
}

static enum code take(const struct bpf_object *object, struct gate_load *load, struct error *error)
{
	struct gate_load taken = {
	    .slots = keep(bpf_object__find_map_fd_by_name(object, "slots")),
	    .addresses = keep(bpf_object__find_map_fd_by_name(object, "addresses")),
	    .program_in =
		keep(bpf_program__fd(bpf_object__find_program_by_name(object, "failoverd_in"))),
	    .program_out =
		keep(bpf_program__fd(bpf_object__find_program_by_name(object, "failoverd_out"))),
	    .program_group =
		keep(bpf_program__fd(bpf_object__find_program_by_name(object, "failoverd_group"))),
	    .groups = keep(bpf_object__find_map_fd_by_name(object, groups)),
	};
	if (taken.slots < 0 || taken.addresses < 0 || taken.program_in < 0 ||
	    taken.program_out < 0) {
		gate_unload(&taken);
		return error_set(error, CODE_SYSTEM,
		                 "no file descriptors left for the packet gate");
	}
	*load = taken;
	return CODE_OK;
}

/* --- reusing what an earlier worker loaded */

static int obtain(const char *path)
{
	int fd = bpf_obj_get(path);
	int kept = keep(fd);
	if (fd >= 0)
		(void)close(fd);
	return kept;
}

static int obtain_map(const char *directory, const char *name)
{
	char path[PIN_PATH_BYTES * 2];
	(void)snprintf(path, sizeof path, "%s/%s", directory, name);
	return obtain(path);
}

static int obtain_program(const char *directory, const char *way)
{
	char path[PIN_PATH_BYTES];
	pin_program_path(directory, way, gate_program_print().text, path);
	return obtain(path);
}

static bool is_used_by(int map, int program)
{
	struct bpf_map_info facts;
	struct bpf_prog_info info;
	uint32_t ids[MAPS_MAX];
	unsigned facts_length = sizeof facts, length = sizeof info;
	memset(&facts, 0, sizeof facts);
	memset(&info, 0, sizeof info);
	info.nr_map_ids = MAPS_MAX;
	info.map_ids = (uintptr_t)ids;
	if (bpf_obj_get_info_by_fd(map, &facts, &facts_length) != 0 ||
	    bpf_obj_get_info_by_fd(program, &info, &length) != 0)
		return false;
	for (unsigned i = 0; i < info.nr_map_ids && i < MAPS_MAX; i++)
		if (ids[i] == facts.id)
			return true;
	return false;
}

/* Opens the pinned maps and programs. Returns false if some are missing, or they do not belong
 * together. */
static bool obtain_all(const char *directory, struct gate_load *load)
{
	*load = (struct gate_load){
	    .slots = obtain_map(directory, "slots"),
	    .addresses = obtain_map(directory, "addresses"),
	    .program_in = obtain_program(directory, way_in),
	    .program_out = obtain_program(directory, way_out),
	    .program_group = obtain_program(directory, way_group),
	    .groups = obtain_program(directory, groups),
	};
	if (load->slots >= 0 && load->addresses >= 0 && load->program_in >= 0 &&
	    load->program_out >= 0 && is_used_by(load->slots, load->program_in) &&
	    is_used_by(load->slots, load->program_out) &&
	    is_used_by(load->addresses, load->program_in) &&
	    is_used_by(load->addresses, load->program_out))
		return true;
	gate_unload(load);
	return false;
}

/* Pins the programs for the next worker. If that fails, the next worker merely has to load them
 * again. */
static void leave_programs(const char *directory, const struct gate_load *load)
{
	/* Pin the ingress and egress programs last: without them, the next worker reloads
	 * everything. */
	const struct {
		const char *way;
		int fd;
	} parts[] = {{groups, load->groups},
	             {way_group, load->program_group},
	             {way_in, load->program_in},
	             {way_out, load->program_out}};
	const struct gate_print print = gate_program_print();
	char path[PIN_PATH_BYTES];
	if (pin_unlink_programs(directory, NULL) != CODE_OK)
		return;
	for (size_t i = 0; i < sizeof parts / sizeof parts[0]; i++) {
		pin_program_path(directory, parts[i].way, print.text, path);
		(void)bpf_obj_pin(parts[i].fd, path);
	}
}

/* --- loading */

static void leave_out_groups(struct bpf_object *object)
{
	(void)bpf_program__set_autoload(bpf_object__find_program_by_name(object, "failoverd_group"),
	                                false);
	(void)bpf_map__set_autocreate(bpf_object__find_map_by_name(object, groups), false);
}

static enum code load_fresh(struct gate_load *load, const char *directory, bool with_groups,
                            struct error *error)
{
	struct bpf_object_open_opts options;
	char *log = calloc(1, LOG_BYTES);
	size_t length = 0;
	const void *program = gate_program(&length);
	if (log == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	memset(&options, 0, sizeof options);
	options.sz = sizeof options;
	options.object_name = "failoverd";
	options.kernel_log_buf = log;
	options.kernel_log_size = LOG_BYTES;
	/* libbpf would write to standard error, which is reserved for the log. */
	(void)libbpf_set_print(NULL);
	struct bpf_object *object = bpf_object__open_mem(program, length, &options);
	enum code code = CODE_OK;
	if (object == NULL)
		code = error_set(error, CODE_SYSTEM, "cannot read the packet gate's program: %s",
		                 strerror(errno));
	if (code == CODE_OK && directory != NULL)
		code = place_maps(object, directory, error);
	if (code == CODE_OK && !with_groups)
		leave_out_groups(object);
	if (code == CODE_OK && bpf_object__load(object) != 0)
		code = refused(errno, log, error);
	if (code == CODE_OK)
		code = take(object, load, error);
	if (code == CODE_OK && directory != NULL)
		leave_programs(directory, load);
	bpf_object__close(object);
	free(log);
	return code;
}

enum code gate_load(struct gate_load *load, const char *directory, struct error *error)
{
	if (directory != NULL && obtain_all(directory, load))
		return CODE_OK;
	const enum code code = load_fresh(load, directory, true, error);
	/* A kernel without CONFIG_CGROUP_BPF can still guard addresses. */
	return code == CODE_UNSUPPORTED ? load_fresh(load, directory, false, error) : code;
}

static void drop(int *fd)
{
	if (*fd >= 0)
		(void)close(*fd);
	*fd = -1;
}

void gate_unload(struct gate_load *load)
{
	drop(&load->slots);
	drop(&load->addresses);
	drop(&load->program_in);
	drop(&load->program_out);
	drop(&load->program_group);
	drop(&load->groups);
}
