/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The table of actions: the manual of the language, printed by `scenario --help`.
 */
#include "tests/simulated/scenario/actions.h"

#include <string.h>

const struct action actions[] = {
    {"cluster", "[KEY=VALUE | WORD]...",
     "a new cluster; booted 10 ms after each other, all links take 0.2 ms, a write takes 1 ms\n"
     "nodes=3 witnesses=0           members n1 n2 ... and w1 w2 ...\n"
     "timing=lan                    or fast, ultra, wan, HEARTBEAT/LEASE/RELEASE\n"
     "roles=1, r1=n1,n2             roles on all nodes in order, or on these\n"
     "failback=10s                  of all roles\n"
     "ranks=2s                      all roles have ranking probes, whose results lag this much\n"
     "failover_limit=2/10m          of all roles\n"
     "boot_wait=15s                 of the cluster\n"
     "no_quorum=hold                of all roles\n"
     "r2.never_with=r1              this key of the configuration, for r2; likewise avoid, with,\n"
     "                              after, after_timeout, load, priority, failback,\n"
     "                              failback_between\n"
     "r2.influence=no               likewise; of use with `with`\n"
     "n1.capacity=2                 likewise, for n1\n"
     "r1.release_mode=gate          likewise; of use with `gate`\n"
     "delay=200us                   of all links, in one direction\n"
     "seed=1                        of every jitter\n"
     "drop_voter_after=10s min_voters=3  of the cluster\n"
     "new                           no state files: the cluster starts for the first time\n"
     "together                      all boot at the same moment\n"
     "two-networks                  every page goes over both\n"
     "addresses-on-second           of them; else it is not known where the addresses are\n"
     "off=n2,n3                     not booted\n"
     "mismatch=n2                   its file defines r1 differently\n"
     "passive                       the last witness is a store, which has votes\n"
     "fence                         the old owner is switched off before a role is taken\n"
     "early-status                  with fence: its agent is asked as soon as it is silent\n"
     "on-proof                      with both: and it is never switched off\n"
     "pair                          with nodes=2: they fence each other and continue alone\n"
     "older                         all report roles in full: many roles take several pages\n"
     "late                          of ten pages one comes twice, and one up to 5 s late\n"
     "no-copies                     no member is replaced by its image, which is faster\n"
     "bare                          no guard, and no memory survives the daemon\n"
     "restarts                      the guard starts the daemon again as soon as it died\n"
     "gate, lifetime, watchdog      what else of these a host has",
     false, action_cluster},
    {"request", "MEMBER COMMAND...",
     "move ROLE [NODE], stop ROLE, start ROLE, pause NODE or resume NODE, typed on MEMBER", true,
     action_request},
    {"ask", "MEMBER COMMAND...", "the same, and time passes until the answer is there", true,
     action_ask},
    {"leave", "MEMBER", "its daemon is asked to end", true, action_leave},
    {"disarm", "MEMBER DURATION",
     "failover is suspended for so long, as typed on MEMBER; 0s: until now", true, action_disarm},
    {"maintenance", "NODE ROLE role|resource|off",
     "so much of the role, which NODE owns, is in maintenance from now on", true,
     action_maintenance},
    {"timing", "MEMBER TIMING", "its file is reloaded with this timing", true, action_timing},
    {"voters", "MEMBER NAME,NAME...", "the file of MEMBER, which is down, gives the vote to these",
     true, action_voters},
    {"push", "NAME,NAME...", "all files give the vote to these, and are reloaded", true,
     action_push},
    {"force", "NODE NAME,NAME... [others-are-off]", "force-quorum, typed on NODE", true,
     action_force},
    {"join", "MEMBER...", "they boot with --join", true, action_join},
    {"constrain", "MEMBER r2.KEY=VALUE...",
     "the file of MEMBER, which is down, has this in addition; as for `cluster`", true,
     action_constrain},
    {"cut", "A B | C, A > C, or A", "no pages between them; > in this direction; A: to all others",
     true, action_cut},
    {"heal", "[A | B, A > B, or A]", "the reverse, of these links or of all", true, action_heal},
    {"unplug", "A B | C, A > C, or A", "as `cut`, of the second of two networks; `heal` ends it",
     true, action_unplug},
    {"clog", "A B | C, A > C, or A",
     "of each heartbeat only the first page arrives, as when buffers overflow; `heal` ends it",
     true, action_clog},
    {"loss", "[MEMBER] PERCENT%", "so many pages of every link are lost, or of those it sends",
     true, action_loss},
    {"replay", "MEMBER...", "the pages that were recorded come to them once more", true,
     action_replay},
    {"crash", "MEMBER... [power|guard|both]",
     "their daemons, guards, or both of them are killed, or their hosts lose power", true,
     action_crash},
    {"boot", "MEMBER... [forget]",
     "their guards and daemons start; without the memory of the last ones", true, action_boot},
    {"freeze", "MEMBER DURATION [step|guard|both|machine]",
     "its daemon stands still; in its next step, between the decision and the deed; its guard, or\n"
     "both of them; or the whole machine with its clock",
     true, action_freeze},
    {"halt", "MEMBER DURATION [clock]",
     "its machine is paused: nothing runs on it, not even the guard; nor does its clock", true,
     action_halt},
    {"agent", "NODE works|fails|says-off [time=1s] [status=100ms]",
     "what its fence agent does from now on", true, action_agent},
    {"thaw", "MEMBER", "it goes on before its time", true, action_thaw},
    {"slew", "MEMBER [-]PPM", "a time daemon makes its clock too fast by this", true, action_slew},
    {"drift", "MEMBER [-]PPM", "its clock is too fast by this", true, action_drift},
    {"disk", "MEMBER full|ok|lost|damaged|copy|old|DURATION",
     "its state file; a copy of it is made, and put back; each write takes so long", true,
     action_disk},
    {"resource", "MEMBER ROLE WORD...",
     "fails       the running resources are beyond restarting\n"
     "hangs       they have just answered for the last time, and the lease depends on that\n"
     "broken      from now on they do not start; works: they do\n"
     "unfit, fit  the host lacks what they need, such as a carrier\n"
     "penalty=N   of its ranking probes from now on; unknown: they have no result\n"
     "quickest=2s slowest=1m   before penalty=: the least and most lag of those that fail\n"
     "start=20ms stop=30ms kill=5ms   how long they take from now on\n"
     "script=8s   only its stop ends it, which takes this long by force, too",
     true, action_resource},
    {"version", "MEMBER MINOR", "it runs this minor version of failoverd from now on", true,
     action_version},
    {"run", "DURATION", "time passes", true, action_run},
    {"skip", "DURATION", "time passes, all untold", true, action_skip},
    {"record", "DURATION", "the same, and pages are kept for `replay`", true, action_record},
    {"until", "CONDITION [within DURATION]",
     "time passes, at most 1 m, until\n"
     "owner ROLE [NODE]   the role is up there\n"
     "nobody ROLE         its resources are down everywhere\n"
     "silent ROLE MEMBER  packets for its address are not answered there\n"
     "answer              every command typed has its answer\n"
     "quiet               nothing was told for two promises\n"
     "told \"TEXT\"         a line with this is told",
     true, action_until},
    {"settle", "", "until quiet and nothing is under way, all untold; then who owns what", true,
     action_settle},
    {"show", "[MEMBER...]", "what they know", true, action_show},
    {"stay", "MEMBER ROLE", "why, as MEMBER sees it, the family does not move for this follower",
     true, action_stay},
};

const unsigned action_count = sizeof actions / sizeof actions[0];

static bool act(struct stage *stage, const struct action *action, const struct words *words)
{
	if (action->needs_cluster && !stage->has_cluster)
		return stage_fail(stage, "there is no cluster yet");
	if (!action->act(stage, words))
		return stage_fail(stage, "usage: %s %s", action->name, action->operands);
	return true;
}

bool action_do(struct stage *stage, const char *line)
{
	struct words words;
	transcript_clear(&stage->transcript);
	if (!words_split(line, &words) || words.count == 0)
		return stage_fail(stage, "too many words");
	for (unsigned i = 0; i < action_count; i++)
		if (strcmp(actions[i].name, words.word[0]) == 0)
			return act(stage, &actions[i], &words);
	return stage_fail(stage, "there is no verb \"%s\"; see scenario --help", words.word[0]);
}
