/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The timer first says when to ask, and then when the answer is late.
 */
#include "daemon/resource/ocf/advice.h"

#include <stdlib.h>
#include <string.h>

#include "daemon/base/buffer.h"
#include "daemon/base/timer.h"
#include "daemon/resource/ocf/ask.h"

/* From one resource to the next: many processes made in one turn would delay heartbeats. */
static const struct span STAGGER = {20 * 1000000LL};

struct advice {
	struct resource *resource; /* borrowed, as is the next */
	const struct user *user;
	void (*done)(struct resource *resource, const char *problem);
	struct timer *timer;     /* owned */
	struct program *program; /* owned; NULL: none runs */
	struct buffer answer;    /* empty unless one runs */
	struct action_times times;
};

static void on_output(void *context, const char *bytes, size_t length)
{
	struct advice *advice = context;
	buffer_add(&advice->answer, "%.*s", (int)length, bytes);
}

static void take_answer(struct advice *advice)
{
	const struct buffer *answer = &advice->answer;
	struct ocf_metadata metadata;
	ocf_metadata_read(answer->length > 0 ? answer->text : "", answer->length,
	                  advice->resource->config->status_depth, &metadata);
	advice->times = metadata.advised;
	advice->resource->advised = &advice->times;
}

static void on_ended(void *context, const struct program_end *end)
{
	struct advice *advice = context;
	char problem[sizeof end->problem]; /* `end` goes with the program */
	memcpy(problem, end->problem, sizeof problem);
	if (problem[0] == '\0' && end->child.exited)
		take_answer(advice);
	timer_stop(advice->timer);
	buffer_clear(&advice->answer);
	program_close(advice->program);
	advice->program = NULL;
	advice->done(advice->resource, problem[0] == '\0' ? NULL : problem);
}

bool advice_ask(struct advice *advice)
{
	if (advice == NULL || advice->resource->advised != NULL)
		return false;
	if (advice->program != NULL)
		return true;
	const struct resource *resource = advice->resource;
	const struct ocf_question question = {resource->config, "meta-data", advice->user};
	const struct program_events events = {
	    .context = advice, .output = on_output, .ended = on_ended};
	struct error error; /* a start meets the same, and reports it */
	if (ocf_ask_begin(&advice->program, resource->site->loop, &question, &events, &error) !=
	    CODE_OK)
		return false;
	timer_set(advice->timer, span_ms(OCF_ASK_S * 1000));
	return true;
}

static void on_timer(void *context)
{
	struct advice *advice = context;
	if (advice->program == NULL) {
		(void)advice_ask(advice);
		return;
	}
	/* It advises nothing, then: no takeover is to wait for it again. */
	advice->resource->advised = &advice->times;
	if (program_kill(advice->program))
		log_write(advice->resource->site->log, LEVEL_WARNING,
		          "resource %s: meta-data took longer than %d s; set its time-outs and "
		          "status_interval in the configuration",
		          advice->resource->config->name, OCF_ASK_S);
}

struct advice *advice_open(struct resource *resource, const struct user *user,
                           void (*done)(struct resource *resource, const char *problem))
{
	struct advice *advice = malloc(sizeof *advice);
	if (advice == NULL)
		return NULL;
	*advice = (struct advice){.resource = resource, .user = user, .done = done};
	advice->timer = timer_open(resource->site->loop, on_timer, advice);
	if (advice->timer == NULL) {
		free(advice);
		return NULL;
	}
	timer_set(advice->timer,
	          span_times(STAGGER, resource->config - resource->site->config->resources));
	return advice;
}

void advice_close(struct advice *advice)
{
	if (advice == NULL)
		return;
	advice->resource->advised = NULL;
	program_close(advice->program);
	timer_close(advice->timer);
	buffer_clear(&advice->answer);
	free(advice);
}
