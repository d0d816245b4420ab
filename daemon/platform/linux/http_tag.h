/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The entity tag of an answer (RFC 9110, section 8.8.3). Pure.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "daemon/platform/http.h"

/* Takes the tag, with its quotes, from a line of the head of an answer. False: it is another line,
 * or the tag does not fit; then `tag` stays as it is. */
bool http_tag_read(const char *line, size_t length, char tag[HTTP_TAG_BYTES]);
