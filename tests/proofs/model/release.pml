/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A role with a release of its own, as in proto/lease/release.c and long_promise.c. Each page may
 * ask for the long release or for the usual one, which is 0 here. Epochs and the memory of a
 * restarted process are the subject of lease.pml. Times are the ticks that are left.
 */
#define LEASE 2
#define NOBODY 2
#define NONE 0
#define SEEKING 1
#define HOLDING 2
#define RELEASING 3

typedef Voter {
	unsigned holder : 2 = NOBODY;
	unsigned promise : 3;
	unsigned abstains : 2;  /* the usual abstention after a reboot */
	unsigned forgotten : 3; /* how long a forgotten long promise may last */
};
typedef Vote {
	unsigned lease : 2;
	bit is_long
};
typedef Node {
	unsigned claim : 2;
	unsigned lease : 2;
	unsigned silent : 3; /* by then the stop has succeeded, or the host is reset */
	Vote votes[3]
};
/* A page that is on its way. All others are heard at once, or never. */
typedef Page {
	bit from;
	unsigned to : 2;
	unsigned claim : 2;
	unsigned lease : 2; /* 0: there is no such page, or it is no longer fresh */
	bit is_long;
	bit is_current /* it belongs to the sender's present claim */
};

Voter voters[3];
Node nodes[2];
Page late;
bit up[2];
byte reboots;
byte i, k; /* 0 between steps */

#define less(x) x = (x > 0 -> x - 1 : 0)
#define most(a, b) (a > b -> a : b)
#define WITH(lease, is_long) (lease + (is_long -> LONG : 0))
#define least(a, b) (a < b -> a : b)

inline forget_late() {
	late.from = 0; late.to = 0; late.claim = NONE; late.lease = 0;
	late.is_long = 0; late.is_current = 0
}

inline forget_votes(n) {
	for (k : 0 .. 2) { nodes[n].votes[k].lease = 0; nodes[n].votes[k].is_long = 0 }
	k = 0
}

#ifdef SEEKER_AFTER_REBOOT
#define FORBIDS(v, what) false
#else
#define FORBIDS(v, what) (voters[v].forgotten > 0 && what == SEEKING)
#endif

inline hear(v, n, what, left, wants_long, current) {
	if
	:: what == NONE && voters[v].holder == n -> voters[v].holder = NOBODY; voters[v].promise = 0
	:: (what == SEEKING || what == HOLDING) && voters[v].abstains == 0 && !FORBIDS(v, what) &&
	   (voters[v].holder == n || voters[v].holder == NOBODY) ->
		voters[v].holder = n;
#ifdef LONG_SHORTENED
		voters[v].promise = WITH(LEASE, wants_long);
#else
		voters[v].promise = most(voters[v].promise, WITH(LEASE, wants_long));
#endif
		if
		:: what == HOLDING ->
#ifndef FORGOTTEN_UNBOUND
			voters[v].promise = most(voters[v].promise, voters[v].forgotten);
#endif
			voters[v].forgotten = 0
		:: else
		fi;
		if
		:: current -> nodes[n].votes[v].lease = left; nodes[n].votes[v].is_long = wants_long
		:: else
		fi
	:: else
	fi
}

/* A page that is heard at once has overtaken the late one of its link. */
inline send(n, v, wants_long) {
	printf("node %d: claim %d to voter %d, long %d\n", n, nodes[n].claim, v, wants_long);
	if
	:: late.lease > 0 && late.from == n && late.to == v -> forget_late()
	:: else
	fi;
	hear(v, n, nodes[n].claim, LEASE, wants_long, true)
}

inline delay(n, v, wants_long) {
	printf("node %d: claim %d on its way to voter %d\n", n, nodes[n].claim, v);
	late.from = n; late.to = v; late.claim = nodes[n].claim; late.lease = LEASE;
	late.is_long = wants_long; late.is_current = 1
}

#define SUPPORT(n, a, b) least(nodes[n].votes[a].lease, nodes[n].votes[b].lease)
#define EXTENDS(n, a, b) (nodes[n].claim == SEEKING || nodes[n].claim == HOLDING) && \
	SUPPORT(n, a, b) > nodes[n].lease
#ifdef RELEASE_AS_WISHED
#define HAS_LONG(n, a, b) (nodes[n].votes[a].is_long || nodes[n].votes[b].is_long)
#else
#define HAS_LONG(n, a, b) (nodes[n].votes[a].is_long && nodes[n].votes[b].is_long)
#endif

inline extend(n, a, b) {
	printf("node %d counts voters %d and %d\n", n, a, b);
	nodes[n].claim = HOLDING;
	nodes[n].lease = SUPPORT(n, a, b);
	nodes[n].silent = most(nodes[n].silent, WITH(nodes[n].lease, HAS_LONG(n, a, b)));
	up[n] = 1;
	assert(!(up[0] && up[1]))
}

inline stop(n) {
	up[n] = 0;
	nodes[n].claim = NONE; nodes[n].lease = 0; nodes[n].silent = 0;
	forget_votes(n);
	late.is_current = late.is_current && late.from != n
}

inline reboot(v) {
	printf("voter %d reboots\n", v);
	reboots++;
	voters[v].holder = NOBODY; voters[v].promise = 0;
	voters[v].abstains = LEASE; voters[v].forgotten = LEASE + LONG
}

inline tick() {
	printf("tick\n");
	for (i : 0 .. 2) {
		less(voters[i].promise); less(voters[i].abstains); less(voters[i].forgotten);
		voters[i].holder = (voters[i].promise > 0 -> voters[i].holder : NOBODY)
	}
	for (i : 0 .. 1) {
		less(nodes[i].lease); less(nodes[i].silent);
		for (k : 0 .. 2) {
			less(nodes[i].votes[k].lease);
			nodes[i].votes[k].is_long =
				nodes[i].votes[k].is_long && nodes[i].votes[k].lease > 0
		}
		if
		:: up[i] && nodes[i].silent == 0 -> stop(i)
		:: up[i] && nodes[i].silent > 0 && nodes[i].lease == 0 ->
			nodes[i].claim = RELEASING; forget_votes(i)
		:: else
		fi
	}
	i = 0; k = 0;
	less(late.lease);
	if
	:: late.lease == 0 -> forget_late()
	:: else
	fi
}

/* Each node reaches a voter of its own and the one that both share, which is the one that reboots.
 * With OUTLASTS no page is late, and the first node can keep its lease without the shared voter. */
#ifdef OUTLASTS
#define MAY_DELAY(n) false
#else
#define MAY_DELAY(n) nodes[n].claim != NONE && late.lease == 0
#endif
#define SHARED 2
#define TALKS(n, v) \
	:: d_step { send(n, v, 0) } \
	:: d_step { nodes[n].claim != NONE -> send(n, v, 1) }
#define ACTS(n) \
	TALKS(n, n) TALKS(n, SHARED) \
	:: d_step { MAY_DELAY(n) -> delay(n, SHARED, 0) } \
	:: d_step { MAY_DELAY(n) -> delay(n, SHARED, 1) } \
	:: d_step { nodes[n].claim == NONE -> printf("node %d seeks\n", n); nodes[n].claim = SEEKING } \
	:: d_step { nodes[n].claim != NONE -> printf("node %d is down\n", n); stop(n) } \
	:: d_step { EXTENDS(n, n, SHARED) -> extend(n, n, SHARED) }

active proctype world() {
	do
	ACTS(0)
	ACTS(1)
#ifdef OUTLASTS
	TALKS(0, 1)
	:: d_step { EXTENDS(0, 0, 1) -> extend(0, 0, 1) }
#endif
	:: d_step { late.lease > 0 ->
		printf("the late page is heard\n");
		hear(late.to, late.from, late.claim, late.lease, late.is_long, late.is_current);
		forget_late() }
	:: d_step { reboots < REBOOTS -> reboot(SHARED) }
	:: d_step { tick() }
	od
}
