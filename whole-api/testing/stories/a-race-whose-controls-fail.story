unknown: a race of POST /counters/{name}/raise and POST /counters/{name}/raise had an outcome that no serial order has (changed value), but a control run failed: the machine is out of memory; if that is intended, add to `api`: accept: ['[POST /counters/{name}/raise, POST /counters/{name}/raise] changed value']
suspected  a race of POST /counters/{name}/raise and POST /counters/{name}/raise had an outcome that no serial order has (changed value)
controls   1
tried      PUT /counters/{name}; POST /counters/{name}/raise; GET /counters/{name}; races between two requests
not tried  DELETE /counters/{name}: excluded by `without`
not tried  PUT /counters/{name} #2: excluded by `without`
not tried  comparing later answers with a run without faults: no write was accepted, or no request followed a fault
not tried  a crash within a request: it needs a simulated program with files, and --nemesis ambush:kill
