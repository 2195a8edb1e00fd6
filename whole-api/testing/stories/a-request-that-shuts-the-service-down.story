unknown: n1 exited with code 0 at 0.496 s; if a request is meant to shut it down, list that in `api.without`
controls   0
tried      POST /tickets
not tried  GET /status: not compared, because it changes by itself
not tried  GET /draw: not compared
not tried  GET /tickets: not compared
not tried  GET /tickets/{ticketId}: never accepted
not tried  DELETE /tickets/{ticketId}: never accepted
not tried  comparing later answers with a run without faults: no write was accepted, or no request followed a fault
not tried  a crash within a request: it needs a simulated program with files, and --nemesis ambush:kill
