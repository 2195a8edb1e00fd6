valid: 59 reads kept their answers; 1 of 2 write operations were accepted, in 108 requests
controls   1
tried      GET /draw; GET /tickets; POST /tickets; GET /tickets/{ticketId}; comparing answers across a fault; comparing later answers with a run without faults
not tried  GET /status: not compared, because it changes by itself
not tried  DELETE /tickets/{ticketId}: never accepted
not tried  a crash within a request: it needs a simulated program with files, and --nemesis ambush:kill
not tried  races between two requests: `accept` lists every pair
