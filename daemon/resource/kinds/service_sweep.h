/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The action that stops what a service has left outside its manager's sight, as after a power cut.
 */
#pragma once

#include "daemon/resource/kinds/service_action.h"

/* Stops the service like service_stop. If it is down already, runs its stop commands anyway. */
enum service_result service_sweep(const char *name);
