unknown: no accepted write changed a compared read; list reads by POST in `api.reads`
controls   1
tried      GET /draw; GET /tickets; POST /tickets; comparing answers across a fault; comparing later answers with a run without faults
not tried  GET /status: not compared, because it changes by itself
not tried  GET /tickets/{ticketId}: never accepted
not tried  DELETE /tickets/{ticketId}: never accepted
not tried  a crash within a request: it needs a simulated program with files, and --nemesis ambush:kill
not tried  races between two requests: `accept` lists every pair
