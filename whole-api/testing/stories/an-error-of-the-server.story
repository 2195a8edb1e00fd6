unknown: a race of DELETE /counters/c with itself let one fail with status 500, which no order explains; if that is intended, add to `api`: accept: ['[DELETE /counters/{name}, DELETE /counters/{name}] status 500']
controls   1
tried      PUT /counters/{name}; DELETE /counters/{name}; GET /counters/{name}; races between two requests
not tried  POST /counters/{name}/raise: excluded by `without`
not tried  PUT /counters/{name} #2: excluded by `without`
not tried  comparing later answers with a run without faults: no write was accepted, or no request followed a fault
not tried  a crash within a request: it needs a simulated program with files, and --nemesis ambush:kill
