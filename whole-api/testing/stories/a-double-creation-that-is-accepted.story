valid: 6 pairs of requests did no harm in 30 races (6 had an outcome that `accept` lists); 1 of 1 write operation were accepted, in 19 requests
controls   0
tried      PUT /counters/{name}; GET /counters/{name}; races between two requests
not tried  POST /counters/{name}/raise: excluded by `without`
not tried  DELETE /counters/{name}: excluded by `without`
not tried  PUT /counters/{name} #2: excluded by `without`
not tried  comparing later answers with a run without faults: no write was accepted, or no request followed a fault
not tried  a crash within a request: it needs a simulated program with files, and --nemesis ambush:kill
