unknown: none of 167 writes was accepted; dtest try shows why
controls   0
tried      GET /draw; GET /tickets; comparing answers across a fault
not tried  GET /status: not compared, because it changes by itself
not tried  GET /tickets/{ticketId}: never accepted
not tried  DELETE /tickets/{ticketId}: never accepted
not tried  POST /tickets: excluded by `without`
not tried  comparing later answers with a run without faults: no write was accepted, or no request followed a fault
not tried  a crash within a request: it needs a simulated program with files, and --nemesis ambush:kill
not tried  races between two requests: `accept` lists every pair
