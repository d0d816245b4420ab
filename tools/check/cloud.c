/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Detects that this host runs in a cloud. A cloud network delivers an address to the host that the
 * provider has on record, whatever the hosts announce. Only the firmware is asked, never a metadata
 * service.
 */
#include <string.h>

#include "config/resource_type.h"
#include "daemon/platform/firmware.h"
#include "tools/check/checks.h"

enum { SIGNS_MAX = 2, AGENTS_MAX = 4 };

static const struct cloud {
	const char *name;
	struct sign {
		enum firmware_field field;
		const char *text; /* a substring of the firmware field; NULL ends the list */
	} signs[SIGNS_MAX];
	/* substrings of the names of programs that move an address */
	const char *agents[AGENTS_MAX];
	const char *remedy;
} clouds[] = {
    /* Azure is recognised by its asset tag: vendor and product are the same on any Hyper-V, where
     * announcements work. */
    {"Azure",
     {{FIRMWARE_ASSET_TAG, "7783-7084-3265-9085-8269-3286-77"}},
     {"azure-lb"},
     "add a resource of type health_port, and a load balancer with a floating IP that probes it"},
    {"AWS",
     {{FIRMWARE_VENDOR, "Amazon EC2"}, {FIRMWARE_BIOS_VERSION, "amazon"}},
     {"awsvip", "awseip", "aws-vpc-move-ip"},
     "add the agent ocf:heartbeat:awsvip or aws-vpc-move-ip, or use a load balancer and a "
     "resource of type health_port"},
    {"Google Cloud",
     {{FIRMWARE_PRODUCT, "Google Compute Engine"}},
     {"gcp-vpc-move-", "gcp-ilb"},
     "add a resource of type health_port and a passthrough load balancer that probes it, or the "
     "agent ocf:heartbeat:gcp-vpc-move-vip"},
    {"Oracle Cloud",
     {{FIRMWARE_ASSET_TAG, "OracleCloud.com"}},
     {"ocivip", "oci-"},
     "add an agent or a script that assigns the secondary private IP to the role's owner"},
    {"Alibaba Cloud",
     {{FIRMWARE_VENDOR, "Alibaba Cloud"}, {FIRMWARE_PRODUCT, "Alibaba Cloud"}},
     {"aliyun"},
     "add the agent ocf:heartbeat:aliyun-vpc-move-ip, or make the address an HaVip of all nodes"},
    {"Hetzner",
     {{FIRMWARE_VENDOR, "Hetzner"}},
     {"hcloud", "hetzner", "FloatingIP"},
     "add an agent or a script that assigns the floating IP or alias IP to the role's owner"},
    {"DigitalOcean",
     {{FIRMWARE_VENDOR, "DigitalOcean"}},
     {"doctl", "digitalocean", "floatip"},
     "add an agent or a script that assigns the reserved IP to the role's owner"},
    /* OpenStack comes last, because other clouds are built on it. */
    {"OpenStack",
     {{FIRMWARE_PRODUCT, "OpenStack"}, {FIRMWARE_ASSET_TAG, "OpenStack"}},
     {"openstack-virtual-ip", "openstack-floating-ip"},
     "make the address an allowed address pair of every node's port, or add the agent "
     "ocf:heartbeat:openstack-virtual-ip"},
};

/* Returns NULL if the firmware matches no known cloud. */
static const struct cloud *find_cloud(void)
{
	char text[FIRMWARE_TEXT_BYTES];

	for (size_t i = 0; i < sizeof clouds / sizeof *clouds; i++)
		for (unsigned s = 0; s < SIGNS_MAX && clouds[i].signs[s].text != NULL; s++) {
			platform_firmware(clouds[i].signs[s].field, text);
			if (strstr(text, clouds[i].signs[s].text) != NULL)
				return &clouds[i];
		}
	return NULL;
}

static bool tells_cloud(const struct cloud *cloud, const struct config_resource *resource)
{
	for (unsigned i = 0; i < AGENTS_MAX && cloud->agents[i] != NULL; i++)
		if (strstr(resource->start.words, cloud->agents[i]) != NULL)
			return true;
	return resource->type == RESOURCE_HEALTH_PORT;
}

static void check_role(struct check *check, const struct cloud *cloud, uint8_t index)
{
	const struct config_role *role = &check->config->roles[index];
	const struct check_name row = check_name(check->config->setup.roles[index].name, "cloud");
	const struct config_resource *means = NULL;
	bool has_address = false;

	for (uint8_t i = 0; i < role->resource_count; i++) {
		const struct config_resource *resource =
		    &check->config->resources[role->resources[i]];

		has_address |= type_is_address(resource);
		means = tells_cloud(cloud, resource) ? resource : means;
	}
	if (has_address && means != NULL)
		check_ok(check, row.text,
		         "the %s network learns which node owns the role through resource %s",
		         cloud->name, means->name);
	else if (has_address)
		check_warning(
		    check, row.text,
		    "this host runs in %s, where gratuitous ARP alone moves no address: %s; "
		    "see CLOUDS in failoverd-network(7)",
		    cloud->name, cloud->remedy);
}

/* Warns about each role whose address would not move in this host's cloud. The daemon's periodic
 * check skips this: the warning would stay forever if the remedy cannot be detected from this
 * host. */
void check_cloud(struct check *check)
{
	const struct setup *setup = &check->config->setup;
	const struct cloud *cloud = check->is_periodic ? NULL : find_cloud();

	for (uint8_t r = 0; cloud != NULL && r < setup->role_count; r++)
		if (setup_role_lists(&setup->roles[r], setup->self))
			check_role(check, cloud, r);
}
