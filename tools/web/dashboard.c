/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The page and its policy, which page/build.py makes.
 */
#include "tools/web/site.h"

static const unsigned char page[] = {
#embed "dashboard.html" suffix(, 0)
};

static const unsigned char policy[] = {
#embed "dashboard.policy" suffix(, 0)
};

const char *dashboard_page(void)
{
	return (const char *)page;
}

const char *dashboard_policy(void)
{
	return (const char *)policy;
}
