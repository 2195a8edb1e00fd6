unknown: a race of PUT /counters/b with itself let both succeed, although each order refuses one, but PUT /counters/{name} goes on working after its answer; if that is intended, add to `api`: accept: ['[PUT /counters/{name}, PUT /counters/{name}] both succeeded']
suspected  a race of PUT /counters/{name} and PUT /counters/{name} had an outcome that no serial order has (both succeeded)
controls   1
tried      PUT /counters/{name}; GET /counters/{name}; races between two requests
not tried  POST /counters/{name}/raise: excluded by `without`
not tried  DELETE /counters/{name}: excluded by `without`
not tried  PUT /counters/{name} #2: excluded by `without`
not tried  comparing later answers with a run without faults: no write was accepted, or no request followed a fault
not tried  a crash within a request: it needs a simulated program with files, and --nemesis ambush:kill
