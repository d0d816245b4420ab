/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The end of what platform_request_port has begun.
 */
#pragma once

/* Lets every user bind the port again. Blocks. A failure is printed. */
void port_reservation_remove(void);
