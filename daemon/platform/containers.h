/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Containers and virtual machines, both called containers here. They run under an engine such as
 * Docker or libvirt, outside the command or unit that asked for them, and the engine may start them
 * again by itself. The engine is never asked: it may be down, and a question may start it.
 */
#pragma once

enum { CONTAINER_NAME_BYTES = 64 };

/* Reports each running container by a name without blanks, such as "docker:4f1c2a9be0d3", which it
 * keeps when its engine starts it again. Returns false if this host does not show its containers,
 * nor the processes of its services. Reads only the kernel's memory, and needs no privileges. */
bool containers_list(void (*found)(void *context, const char *name), void *context);
