unknown: the state after a crash could not be compared; a control run failed: the machine is out of memory
suspected  a crash during POST /tickets left neither the old state nor the new one
controls   3
tried      GET /status; GET /draw; GET /tickets; POST /tickets; GET /tickets/{ticketId}; DELETE /tickets/{ticketId}
not tried  comparing later answers with a run without faults: a run with a crash has no such twin
owed       a crash within a request: a control run or a read failed
not tried  races between two requests: `accept` lists every pair
