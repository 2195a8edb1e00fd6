valid: 6 pairs of requests did no harm in 26 races; 2 of 2 write operations were accepted, in 16 requests
controls   0
tried      PUT /counters/{name}; POST /counters/{name}/raise; GET /counters/{name}; races between two requests
not tried  DELETE /counters/{name}: excluded by `without`
not tried  PUT /counters/{name} #2: excluded by `without`
not tried  comparing later answers with a run without faults: no write was accepted, or no request followed a fault
not tried  a crash within a request: it needs a simulated program with files, and --nemesis ambush:kill
