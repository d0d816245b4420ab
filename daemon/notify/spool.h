/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A queue of notices with its file. The queue in memory is what counts; the file follows, written
 * whole by another thread, because a disk may hang. Knows no command.
 */
#pragma once

#include <uv.h>

#include "daemon/io/log.h"
#include "daemon/notify/queue.h"

struct spool;

/* Blocks for reading what an earlier incarnation of the daemon left. Borrows its arguments until
 * closed. */
enum code spool_open(struct spool **spool, uv_loop_t *loop, struct log *log, const char *state_dir,
                     struct error *error);
/* Borrowed until closed. After a change, call spool_save, which does not block. */
struct notice_queue *spool_queue(struct spool *spool);
void spool_save(struct spool *spool);
/* Ends with the loop's next turns, once its file is written. Accepts NULL. */
void spool_close(struct spool *spool);
