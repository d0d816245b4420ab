/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Removes the interface that an address had for itself. The kernel takes tens of milliseconds for
 * that, so it is done beside the loop, after the address is down. Meanwhile the address does not
 * come back: its new interface could be taken for the old one.
 */
#include <stdlib.h>
#include <uv.h>

#include "daemon/resource/vip/vip.h"

struct clearing {
	uv_work_t work;
	struct network_address address;
	struct vip *vip; /* NULL: it is closed */
	void (*done)(void *vip);
};

static void clear(uv_work_t *work)
{
	const struct clearing *clearing = work->data;
	struct network *network = NULL;
	/* What stays is switched off, and removed by the next incarnation of the daemon. */
	if (network_open_deaf(&network, NULL) == CODE_OK)
		(void)network_clear(network, &clearing->address, NULL);
	network_close(network);
}

static void cleared(uv_work_t *work, int status)
{
	struct clearing *clearing = work->data;
	struct vip *vip = clearing->vip;
	(void)status;
	if (vip != NULL) {
		vip->clearing = NULL;
		clearing->done(vip);
	}
	free(clearing);
}

void vip_clear(struct vip *vip, void (*done)(void *vip))
{
	if (!network_is_apart(&vip->address) || vip->clearing != NULL)
		return;
	struct clearing *clearing = calloc(1, sizeof *clearing);
	if (clearing == NULL)
		return;
	*clearing = (struct clearing){.address = vip->address, .vip = vip, .done = done};
	clearing->work.data = clearing;
	if (uv_queue_work(vip->resource->site->loop, &clearing->work, clear, cleared) == 0)
		vip->clearing = clearing;
	else
		free(clearing);
}

void vip_forget_clearing(struct vip *vip)
{
	if (vip->clearing != NULL)
		vip->clearing->vip = NULL;
	vip->clearing = NULL;
}
