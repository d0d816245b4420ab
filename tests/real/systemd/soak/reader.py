# SPDX-License-Identifier: Apache-2.0
"""A client of a web server whose page is its host name. Records each answer as the writers of
lab/ledger.py record a commit.

usage: reader.py FILE ADDRESS
"""

import http.client
import itertools
import sys
import time

PERIOD, PATIENCE = 0.1, 1


def main(path, address):
    with open(path, "a", buffering=1) as file:
        for number in itertools.count(1):
            time.sleep(PERIOD)
            sent = time.clock_gettime(time.CLOCK_BOOTTIME)
            connection = http.client.HTTPConnection(address, timeout=PATIENCE)
            try:
                connection.request("GET", "/")
                server = connection.getresponse().read().decode()
            except (OSError, http.client.HTTPException):
                continue
            finally:
                connection.close()
            print(0, number, sent, time.clock_gettime(time.CLOCK_BOOTTIME), server, 0, file=file)


main(*sys.argv[1:])
