valid: 7 pairs of requests did no harm in 28 races (1 differed only for a while, or as a serial order may); 2 of 2 write operations were accepted, in 16 requests
suspected  a race of POST /counters/{name}/raise and POST /counters/{name}/raise had an outcome that no serial order has (changed value)
controls   1
tried      PUT /counters/{name}; POST /counters/{name}/raise; GET /counters/{name}; races between two requests
not tried  DELETE /counters/{name}: excluded by `without`
not tried  PUT /counters/{name} #2: excluded by `without`
not tried  comparing later answers with a run without faults: no write was accepted, or no request followed a fault
not tried  a crash within a request: it needs a simulated program with files, and --nemesis ambush:kill
