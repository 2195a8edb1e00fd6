valid: 9 pairs of requests did no harm in 34 races; 4 of 4 write operations were accepted, in 72 requests
controls   0
tried      PUT /counters/{name}; POST /counters/{name}/raise; DELETE /counters/{name}; GET /counters/{name}; PUT /counters/{name} #2; races between two requests
not tried  comparing later answers with a run without faults: no write was accepted, or no request followed a fault
not tried  a crash within a request: it needs a simulated program with files, and --nemesis ambush:kill
