/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Parses the entity tag of an HTTP response (RFC 9110, section 8.8.3). Pure.
 */
#pragma once

#include <stddef.h>

#include "daemon/platform/http.h"

/* Extracts the entity tag, with its quotes, from a response header line. Returns false, and leaves
 * `tag` unchanged, if the line is another header or the tag does not fit. */
bool http_tag_read(const char *line, size_t length, char tag[HTTP_TAG_BYTES]);
