/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The files are named like those of programs, so each version that brings another program removes
 * them. An earlier version would not renew these lease ends, and silence a service that it owns.
 */
#include "daemon/platform/linux/gate_group.h"

#include <bpf/bpf.h>
#include <dirent.h>
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "daemon/platform/linux/gate_layout.h"
#include "daemon/platform/linux/gate_pin.h"

enum { NUMBER_BYTES = 24 };

static const char way[] = "link";

/* 0, or a negative errno, as libbpf has it. */
static int link_once(int program, int group, const char *path)
{
	if (access(path, F_OK) == 0)
		return 0;
	const int link = bpf_link_create(program, group, BPF_CGROUP_INET_EGRESS, NULL);
	if (link < 0)
		return link;
	const int failed = bpf_obj_pin(link, path);
	(void)close(link);
	return failed;
}

enum code gate_group_attach(const struct gate_load *load, const char *directory, int group,
                            uint64_t slots, struct error *error)
{
	const struct gate_group value = {.slots = slots};
	struct bpf_cgroup_storage_key key = {.attach_type = BPF_CGROUP_INET_EGRESS};
	char id[NUMBER_BYTES], path[PIN_PATH_BYTES];
	struct stat facts;
	if (load->program_group < 0 || load->groups < 0)
		return error_set(error, CODE_UNSUPPORTED,
		                 "this kernel has no BPF for control groups (CONFIG_CGROUP_BPF)");
	if (fstat(group, &facts) != 0)
		return error_set(error, CODE_SYSTEM, "its control group: %s", strerror(errno));
	/* With 64 bits the inode is the group's id, which no later group gets. */
	key.cgroup_inode_id = facts.st_ino;
	(void)snprintf(id, sizeof id, "%" PRIu64, (uint64_t)facts.st_ino);
	pin_program_path(directory, way, id, path);
	int failed = link_once(load->program_group, group, path);
	if (failed == 0)
		failed = bpf_map_update_elem(load->groups, &key, &value, BPF_ANY);
	return failed == 0 ? CODE_OK
	                   : error_set(error, CODE_SYSTEM, "cannot attach to its control group: %s",
	                               strerror(-failed));
}

static bool is_detached(const char *path)
{
	struct bpf_link_info info;
	unsigned length = sizeof info;
	memset(&info, 0, sizeof info);
	const int link = bpf_obj_get(path);
	if (link < 0)
		return false;
	const bool is_known = bpf_obj_get_info_by_fd(link, &info, &length) == 0;
	(void)close(link);
	return is_known && info.cgroup.cgroup_id == 0;
}

void gate_group_forget_gone(const char *directory)
{
	char start[PIN_PATH_BYTES], path[PIN_PATH_BYTES + NAME_MAX + 1];
	DIR *stream = opendir(directory);
	if (stream == NULL)
		return;
	pin_program_path(directory, way, "", start);
	for (const struct dirent *entry; (entry = readdir(stream)) != NULL;) {
		(void)snprintf(path, sizeof path, "%s/%s", directory, entry->d_name);
		if (strncmp(path, start, strlen(start)) == 0 && is_detached(path))
			(void)unlink(path);
	}
	(void)closedir(stream);
}
