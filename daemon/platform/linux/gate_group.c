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
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "daemon/platform/linux/gate_layout.h"
#include "daemon/platform/linux/gate_pin.h"

enum { NUMBER_BYTES = 24 };

static const char way[] = "link";

static void path_of(const char *directory, uint64_t id, char path[PIN_PATH_BYTES])
{
	char number[NUMBER_BYTES];
	(void)snprintf(number, sizeof number, "%" PRIu64, id);
	pin_program_path(directory, way, number, path);
}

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
	char path[PIN_PATH_BYTES];
	struct stat facts;
	if (load->program_group < 0 || load->groups < 0)
		return error_set(error, CODE_UNSUPPORTED,
		                 "this kernel has no BPF for control groups (CONFIG_CGROUP_BPF)");
	if (fstat(group, &facts) != 0)
		return error_set(error, CODE_SYSTEM, "its control group: %s", strerror(errno));
	/* With 64 bits the inode is the group's id, which no later group gets. */
	key.cgroup_inode_id = facts.st_ino;
	path_of(directory, key.cgroup_inode_id, path);
	int failed = link_once(load->program_group, group, path);
	if (failed == 0)
		failed = bpf_map_update_elem(load->groups, &key, &value, BPF_ANY);
	return failed == 0 ? CODE_OK
	                   : error_set(error, CODE_SYSTEM, "cannot attach to its control group: %s",
	                               strerror(-failed));
}

/* The id of the next group that has a file; 0: there is none. */
static uint64_t next_id(DIR *stream, const char *directory)
{
	char path[PIN_PATH_BYTES];
	pin_program_path(directory, way, "", path);
	const char *start = strrchr(path, '/') + 1;
	for (const struct dirent *entry; (entry = readdir(stream)) != NULL;)
		if (strncmp(entry->d_name, start, strlen(start)) == 0)
			return strtoull(entry->d_name + strlen(start), NULL, 10);
	return 0;
}

void gate_group_fence(const struct gate_load *load, const char *directory, uint64_t expired,
                      uint64_t valid)
{
	const struct gate_group fenced = {.is_fenced = true};
	struct bpf_cgroup_storage_key key = {.attach_type = BPF_CGROUP_INET_EGRESS};
	struct gate_group group;
	DIR *stream = opendir(directory);
	if (stream == NULL)
		return;
	while ((key.cgroup_inode_id = next_id(stream, directory)) != 0)
		if (bpf_map_lookup_elem(load->groups, &key, &group) == 0 &&
		    (group.slots & expired) != 0 && (group.slots & valid) == 0)
			(void)bpf_map_update_elem(load->groups, &key, &fenced, BPF_ANY);
	(void)closedir(stream);
}

void gate_group_forget_gone(const struct gate_load *load, const char *directory)
{
	struct bpf_cgroup_storage_key key = {.attach_type = BPF_CGROUP_INET_EGRESS};
	struct gate_group group;
	char path[PIN_PATH_BYTES];
	DIR *stream = opendir(directory);
	if (stream == NULL)
		return;
	while ((key.cgroup_inode_id = next_id(stream, directory)) != 0) {
		path_of(directory, key.cgroup_inode_id, path);
		if (bpf_map_lookup_elem(load->groups, &key, &group) == -ENOENT)
			(void)unlink(path);
	}
	(void)closedir(stream);
}
